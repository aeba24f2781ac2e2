package dev.runbook.engine.runtime.simulator;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.ActionResult;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Simulates systemd on a host. A drop-in takes effect when the unit files are reloaded. */
public final class SimulatedServiceManager {
    private final SimulatedNode node;
    private final SimulatedFileSystem tree;
    private final TreeMap<String, Boolean> units = new TreeMap<>();

    /** The units that are missing from the facts and are assumed to be running, because the run restarted them. */
    private final Set<String> restartedUnknownUnits = new TreeSet<>();

    final SimulatedSystemdUnits unitFiles = new SimulatedSystemdUnits();
    private final Set<String> startedAtBoot = new TreeSet<>();

    public Duration now = Duration.ZERO;

    private boolean booted;

    SimulatedServiceManager(SimulatedNode node) {
        this.node = node;
        this.tree = node.tree;
    }

    /** Adds a unit with its properties, as printed by {@code systemctl show}. */
    public void install(String unit, Map<String, String> properties, boolean startsAtBoot) {
        unitFiles.install(unit, properties);
        if (startsAtBoot) {
            startedAtBoot.add(unit);
        }
    }

    /** Starts all systemd units that should be running. Called once, when the simulated host is set up. */
    void boot() {
        for (var unit : unitFiles.listUnits()) {
            units.put(unit, false);
            if (startedAtBoot.contains(unit)) {
                start(unit);
            }
        }
        booted = true;
    }

    public boolean hasBooted() {
        return booted;
    }

    /** Marks a unit as running, without checking its start conditions or notifying the host's models. */
    public void markRunning(String unit) {
        units.put(unit, true);
    }

    /** Starts or stops a unit. A unit that is not installed is assumed to be running until it is stopped. */
    void setActive(String unit, boolean active) {
        units.putIfAbsent(unit, true);
        var _ = active ? start(unit) : stop(unit);
        if (active && properties(unit).isEmpty()) {
            units.remove(unit);
            restartedUnknownUnits.add(unit);
        }
    }

    /** Returns whether each unit is running, by unit name. */
    public Map<String, Boolean> runningStateByUnit() {
        return Collections.unmodifiableMap(units);
    }

    public boolean isRunning(String unit) {
        return units.getOrDefault(unit, restartedUnknownUnits.contains(unit));
    }

    ActionResult restart(String unit) {
        // A systemd unit that is missing from the facts is assumed to be running before and after a restart.
        boolean isUnknown = units.putIfAbsent(unit, true) == null;
        stop(unit);
        start(unit);
        if (isUnknown) {
            units.remove(unit);
            restartedUnknownUnits.add(unit);
        }
        return createSuccessResult();
    }

    ActionResult reloadUnitFiles() {
        unitFiles.reloadUnitFiles(tree.copyEntries().keySet(), tree::findContent, node.models);
        return createSuccessResult();
    }

    /** Returns the primary name of a unit. */
    String resolveAlias(String name) {
        return units.keySet().stream()
                .filter(unit ->
                        !units.containsKey(name) && listUnitsIn(unit, "Names").contains(name))
                .findFirst()
                .orElse(name);
    }

    /** Returns the units that systemd stops or restarts because it stops or restarts the given unit. */
    List<String> listDependents(String unit) {
        return units.keySet().stream()
                .filter(other -> Stream.of("Requires", "BindsTo", "PartOf")
                        .anyMatch(dependency -> listUnitsIn(other, dependency).contains(unit)))
                .toList();
    }

    private List<String> listUnitsIn(String unit, String property) {
        return new SystemdUnitFacts(unit, properties(unit).orElse(Map.of()), false).listUnitsIn(property);
    }

    public ActionResult start(String unit) {
        if (isRunning(unit)) {
            return createUnchangedResult();
        }
        // An unmet unit condition is not an error: systemctl start succeeds without starting the unit.
        if (!unitFiles.isStartBlocked(unit, path -> tree.copyEntries().containsKey(path))) {
            markRunning(unit);
            if (!node.models.stream().allMatch(model -> model.onUnitStart(unit))) {
                units.put(unit, false);
            }
        }
        return createSuccessResult();
    }

    /** Stops a unit and waits for it to exit, as systemctl does. */
    public ActionResult stop(String unit) {
        if (!isRunning(unit)) {
            return createUnchangedResult();
        }
        units.put(unit, false);
        node.models.forEach(model -> model.onUnitStop(unit));
        return createSuccessResult();
    }

    /** Simulates a reboot by stopping every service and then starting the services that were running. */
    void reboot() {
        var running = units.keySet().stream().filter(this::isRunning).toList();
        node.simulation().recordEvent(node.name() + " reboots");
        node.models.forEach(HostModel::onShutdown);
        running.forEach(this::stop);
        advanceTime(SimulatedLatencies.BOOT);
        running.forEach(this::start);
    }

    /** Sets the host's virtual time. Subsequent simulation events are scheduled relative to this time. */
    void setTime(Duration instant) {
        now = instant;
    }

    /** Advances virtual time while an action waits for a service. */
    public void advanceTime(Duration duration) {
        node.advanceTime(duration);
        now = now.plus(duration);
    }

    public Duration now() {
        return now;
    }

    /** Returns the unit's properties as {@code systemctl show} prints them, excluding whether the unit is running. */
    public Optional<Map<String, String>> properties(String unit) {
        return unitFiles.findUnitProperties(unit);
    }
}
