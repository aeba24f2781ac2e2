package dev.runbook.engine.runtime.journal;

import dev.runbook.api.action.Action;
import dev.runbook.engine.language.catalog.Catalog;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The parts of a run that are not steps of its plan. They are stored with the plan, so that a saved plan and a resumed
 * run have them too.
 *
 * @param finalActions the actions of the {@code finally} section, in order
 * @param probes the probe results on which the plan depends
 * @param secretChecks a check value for each secret that the plan writes to a file, by input name
 * @param plugins the version of each external plugin whose step types the plan uses, by name
 * @param matchedSecrets the names of the secrets that planning found in the files of each host. Output must be masked
 *     for them, even if no action writes them.
 * @param hosts the hosts of the cluster by name, so that one host is enough to take over the run
 */
public record SupplementaryPlanData(
        List<FinallyAction> finalActions,
        List<RecordedProbeResult> probes,
        Map<String, String> secretChecks,
        Optional<SortedMap<String, String>> plugins,
        Optional<Map<String, List<String>>> matchedSecrets,
        Optional<SortedMap<String, RecordedHost>> hosts) {
    public static final SupplementaryPlanData NONE = new SupplementaryPlanData(
            List.of(), List.of(), Map.of(), Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * What every host of a run may know about another host. The login settings are not part of it.
     *
     * @param addresses the addresses at which another controller may reach the host, in the order of preference
     * @param groups the groups of the host that have a meaning to a plugin
     */
    public record RecordedHost(List<String> addresses, List<String> groups) {
        public RecordedHost {
            addresses = List.copyOf(addresses);
            groups = List.copyOf(groups);
        }
    }

    /** An action of the {@code finally} section, which runs locally if the run ends in the given state. */
    public record FinallyAction(String step, RunEvent.ExitState outcome, Action action) {}

    /**
     * A probe to repeat once the hosts are locked.
     *
     * @param digests the SHA-256 of each field of the result that the plan used, by field name
     * @param maskedSecrets the names of the secrets that the controller masked before it computed the digests
     */
    public record RecordedProbeResult(
            String probe,
            String host,
            Action command,
            Map<String, String> digests,
            Optional<List<String>> maskedSecrets) {

        public RecordedProbeResult {
            digests = Map.copyOf(digests);
        }
    }

    public SupplementaryPlanData {
        finalActions = List.copyOf(finalActions);
        probes = List.copyOf(probes);
        secretChecks = Map.copyOf(secretChecks);
    }

    /** Returns a copy without the probes, which would let a plan that is not trusted ask for more secrets. */
    public SupplementaryPlanData withoutProbes() {
        return new SupplementaryPlanData(finalActions, List.of(), secretChecks, plugins, matchedSecrets, hosts);
    }

    /** Returns the name and version of each plugin that the plan uses and that the catalog lacks in that version. */
    public List<String> listMissingPlugins(Catalog catalog) {
        var missing = new TreeMap<>(plugins.orElse(Collections.emptySortedMap()));
        catalog.plugins().forEach(plugin -> missing.remove(plugin.name(), plugin.version()));
        return missing.entrySet().stream()
                .map(plugin -> plugin.getKey() + " (" + plugin.getValue() + ")")
                .toList();
    }
}
