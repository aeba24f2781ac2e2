package dev.runbook.engine.runtime.simulator;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The systemd units of a simulated host, consisting of the initial units and any drop-ins written later. The initial
 * properties already include the initial drop-ins, so an initial drop-in that sorts after a new drop-in overrides the
 * new drop-in.
 */
final class SimulatedSystemdUnits {
    private static final Pattern BLOCKING_CONDITION = Pattern.compile("(?m)^ConditionPathExists=!(/.*)$");
    private static final Comparator<String> BY_NAME =
            Comparator.comparing(path -> path.substring(path.lastIndexOf('/') + 1));

    private final Map<String, Map<String, String>> seeded = new LinkedHashMap<>();
    private final Map<String, Map<String, String>> loaded = new HashMap<>();
    private final Map<String, Set<String>> blockingPaths = new HashMap<>();

    /** Adds a unit with its properties, as printed by {@code systemctl show}. */
    void install(String unit, Map<String, String> properties) {
        seeded.put(unit, properties);
        loaded.put(unit, properties);
    }

    SortedSet<String> listUnits() {
        return new TreeSet<>(seeded.keySet());
    }

    /** Returns the units whose initial command line runs a binary with the given name. */
    List<String> listUnitsByBinary(String program) {
        return seeded.entrySet().stream()
                .filter(unit -> unit.getValue().getOrDefault("ExecStart", "").contains("/" + program + " ;"))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns whether a start condition blocks the unit. {@code present} tests whether a path exists. */
    boolean isStartBlocked(String unit, Predicate<String> present) {
        return blockingPaths.getOrDefault(unit, Set.of()).stream().anyMatch(present);
    }

    /** Returns the properties that {@code systemctl show} prints for a unit, or empty if the unit does not exist. */
    Optional<Map<String, String>> findUnitProperties(String unit) {
        return Optional.ofNullable(loaded.get(unit));
    }

    /** Simulates {@code systemctl daemon-reload}, given the paths and contents of all files on the host. */
    void reloadUnitFiles(Set<String> paths, Function<String, Optional<String>> content, List<HostModel> models) {
        for (var entry : seeded.entrySet()) {
            var unit = entry.getKey();
            var directory = "/etc/systemd/system/" + unit + ".d/";
            var before = entry.getValue();
            var seededDropIns =
                    Arrays.asList(before.getOrDefault("DropInPaths", "").split("\\s+"));
            var dropIns = new ArrayList<>(paths.stream()
                    .filter(path -> path.startsWith(directory) && path.endsWith(".conf"))
                    .toList());
            seededDropIns.stream()
                    .filter(path -> !path.isEmpty() && !dropIns.contains(path))
                    .forEach(dropIns::add);
            dropIns.sort(BY_NAME);
            var properties = new LinkedHashMap<>(before);
            var conditionPaths = new HashSet<String>();
            for (var path : dropIns) {
                // Skip the drop-ins that existed when the simulation started, because the initial unit properties
                // already include them.
                var text = seededDropIns.contains(path) ? Optional.<String>empty() : content.apply(path);
                if (text.isPresent()) {
                    BLOCKING_CONDITION
                            .matcher(text.get())
                            .results()
                            .map(found -> found.group(1))
                            .forEach(conditionPaths::add);
                    for (var model : models) {
                        model.applyDropIn(properties, text.get());
                    }
                } else {
                    conditionPaths.clear();
                    properties = new LinkedHashMap<>(before);
                }
            }
            if (!dropIns.isEmpty()) {
                properties.put("DropInPaths", String.join(" ", dropIns));
            }
            loaded.put(unit, properties);
            blockingPaths.put(unit, conditionPaths);
        }
    }
}
