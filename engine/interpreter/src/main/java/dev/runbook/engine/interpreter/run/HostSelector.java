package dev.runbook.engine.interpreter.run;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.interpreter.model.ProblemLog;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.variables.DynamicInventory;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.interpreter.variables.VariableSources;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import dev.runbook.engine.language.inventory.pattern.HostPatternParser;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Selects the hosts of plays and steps, and keeps the state of each host from one play to the next. */
final class HostSelector {
    private final VariableSources sources;
    private final RunbookLoadResult.LoadedRunbook loaded;
    private final DynamicInventory dynamicInventory;
    private final ProblemLog problems;
    private final Map<String, HostState> states = new HashMap<>();

    HostSelector(VariableSources sources) {
        this.sources = sources;
        loaded = sources.loaded();
        dynamicInventory = sources.inventory();
        problems = sources.stages().problems();
    }

    HostState getState(InventoryHost host) {
        return states.computeIfAbsent(host.name(), _ -> new HostState(dynamicInventory.getData(host)));
    }

    HostPattern parsePattern(YamlValue value, TaskScope scope) {
        var text = String.join(
                ",",
                Values.splitList(sources.stages()
                        .evaluate(scope.task(), () -> scope.evaluateNow(value))
                        .orElse("")));
        return new HostPatternParser(problems::add)
                .parse(value.streamScalars()
                        .findFirst()
                        .orElseThrow(() -> Refusals.invalid(value, "`hosts` must name hosts"))
                        .withText(text))
                .orElseThrow(() -> Refusals.create(Refusals.FOLLOW_ON, "", ""));
    }

    /** Returns the hosts of a play. As in Ansible, an unknown group is only a warning. */
    List<HostState> selectHosts(HostPattern pattern) {
        var inventory = dynamicInventory.current();
        if (inventory.hosts().isEmpty()) {
            // Without an inventory, a playbook can only be validated.
            var settings = new ConnectionSettingsResult.ValidSettings(
                    new HostConnectionConfig.SimulatedConnection(), List.of());
            return List.of(getState(new InventoryHost("example", List.of(), Map.of(), settings)));
        }
        var candidates = new LinkedHashMap<String, InventoryHost>();
        pattern.sortByTerms(pattern.selectHostsWithinLimit(inventory, loaded.limit()), inventory)
                .forEach(host -> candidates.put(host.name(), host));
        var mismatches = pattern.select(inventory).problems();
        if (dynamicInventory.findUncertainGroups().isEmpty()) {
            mismatches.forEach(problem -> problems.add(problem.asWarning()));
        } else {
            // The forecast checks the play on every host that may join it. Any undecided host may join a missing group.
            var possible = mismatches.isEmpty()
                    ? pattern.selectHostsWithinLimit(dynamicInventory.assumeAllJoin(), loaded.limit())
                    : HostPattern.all().selectHostsWithinLimit(inventory, loaded.limit());
            for (var host : inventory.findHosts(
                    Set.copyOf(possible.stream().map(InventoryHost::name).toList()))) {
                var doubt = dynamicInventory.findDoubt(host.name());
                if (doubt.isPresent() && (!mismatches.isEmpty() || !candidates.containsKey(host.name()))) {
                    candidates.put(host.name(), host);
                    getState(host).possibleExit = doubt;
                }
            }
        }
        var selected = new ArrayList<HostState>();
        for (var host : candidates.values()) {
            if (isLocalhostOutsideLimit(host)) {
                problems.add(Problem.onCommandLine(
                                "no-hosts",
                                "as in Ansible, --limit skips the plays on localhost",
                                "to run them, add localhost to --limit")
                        .asWarning());
            } else if (loaded.unreachable().contains(host.name())) {
                // No batch of a serial play has the host, so only this warning shows that the run leaves it out.
                problems.add(Problem.onHost(
                                host.name(),
                                "declared-unreachable",
                                "skipping this host because it is declared unreachable",
                                "")
                        .asWarning());
            } else if (dynamicInventory.checkConnection(host)) {
                selected.add(getState(host));
            }
        }
        return List.copyOf(selected);
    }

    /** The steps of a runbook run on the implicit localhost whatever the limit is, but a play does not. */
    private boolean isLocalhostOutsideLimit(InventoryHost host) {
        return host.isImplicitLocalhost()
                && loaded.limit()
                        .filter(limit -> limit.select(dynamicInventory.current()).hosts().stream()
                                .noneMatch(InventoryHost::isImplicitLocalhost))
                        .isPresent();
    }

    /** Returns the hosts of a step whose pattern has been checked. */
    List<HostState> selectStepHosts(HostPattern pattern) {
        if (dynamicInventory.current().hosts().isEmpty()) {
            return selectHosts(pattern);
        }
        return pattern.selectHostsWithinLimit(loaded.inventory(), loaded.limit()).stream()
                .filter(host -> !loaded.unreachable().contains(host.name()))
                .map(this::getState)
                .toList();
    }

    /** Sorts the hosts of a runbook's serial block in the order in which the plugins want them changed. */
    List<HostState> orderForBatches(List<HostState> hosts) {
        var order = sources.reads()
                .orderForBatches(
                        sources.modules().catalog(),
                        loaded,
                        hosts.stream().map(HostState::host).toList());
        return hosts.stream()
                .sorted(Comparator.comparingInt(host -> order.indexOf(host.name())))
                .toList();
    }
}
