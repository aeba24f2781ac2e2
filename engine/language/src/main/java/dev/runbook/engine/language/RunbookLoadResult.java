package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The result of loading a runbook. */
public sealed interface RunbookLoadResult {
    /**
     * A valid runbook with its inventory and inputs.
     *
     * @param inputs the input values by name, including defaults. Each is a String, Long, Boolean, Duration, Path,
     *     Secret or List of String.
     * @param unreachable the hosts that are declared to be down
     */
    record LoadedRunbook(
            Runbook runbook,
            Inventory inventory,
            Map<String, Object> inputs,
            Optional<HostPattern> limit,
            RunOptions options,
            Set<String> unreachable,
            List<Problem> warnings)
            implements RunbookLoadResult {
        public LoadedRunbook {
            inputs = Collections.unmodifiableMap(new LinkedHashMap<>(inputs));
            unreachable = Collections.unmodifiableSet(new LinkedHashSet<>(unreachable));
            warnings = List.copyOf(warnings);
        }

        /** Returns a result with other steps and warnings, and the same files, inventory and options. */
        public LoadedRunbook withSteps(List<Step> steps, List<Problem> otherWarnings) {
            return withRunbook(runbook.withSteps(steps, runbook.includedFiles()), otherWarnings);
        }

        /** Returns a result with another runbook and other warnings, and the same inventory and options. */
        public LoadedRunbook withRunbook(Runbook other, List<Problem> otherWarnings) {
            return new LoadedRunbook(other, inventory, inputs, limit, options, unreachable, otherWarnings);
        }

        /** Returns the runbook steps that match the tags on the command line, in order. */
        public List<Step> selectedSteps() {
            return runbook.steps().stream()
                    .filter(step -> step.isSelectedBy(options))
                    .toList();
        }

        /** Returns the hosts of a step in inventory order, restricted by {@code --limit}. */
        public List<InventoryHost> selectHostsOf(Step step) {
            return step.hosts().selectHostsWithinLimit(inventory, limit);
        }

        /** Returns whether the runbook's {@code require_hosts} selects the host. */
        public boolean requiresHost(String name) {
            return runbook.requiredHosts().stream()
                    .flatMap(pattern -> pattern.select(inventory).hosts().stream())
                    .anyMatch(host -> host.name().equals(name));
        }

        /** Returns the step's {@code delegate_to} host. As in Ansible, {@code --limit} does not apply to it. */
        public Optional<InventoryHost> findDelegateHost(Step step) {
            return step.delegate()
                    .flatMap(pattern ->
                            pattern.select(inventory).hosts().stream().findFirst());
        }

        /** Returns the step's {@code delegate_to} host if it has one, and otherwise the step's own hosts. */
        public List<InventoryHost> selectExecutingHosts(Step step) {
            var hosts = selectHostsOf(step);
            return hosts.isEmpty()
                    ? hosts
                    : findDelegateHost(step).map(List::of).orElse(hosts);
        }
    }

    /**
     * An invalid runbook. The problems include warnings and are ordered by file, line and column.
     *
     * @param partialResult the valid parts, which may be used to find further problems but must not be planned
     */
    record LoadFailure(List<Problem> problems, Optional<LoadedRunbook> partialResult) implements RunbookLoadResult {
        public LoadFailure {
            problems = List.copyOf(problems);
        }
    }
}
