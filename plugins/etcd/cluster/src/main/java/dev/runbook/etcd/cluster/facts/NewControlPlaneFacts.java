package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.facts.PluginFacts;
import dev.runbook.api.model.Problem;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The facts needed to install a control plane on new hosts.
 *
 * @param hosts the new hosts whose facts could be gathered
 * @param problems the errors and warnings from fact gathering, including the reason why a host was omitted
 * @param written the etcd keys to rewrite in the restored snapshot, with their new values
 * @param removed the etcd keys to delete from the restored snapshot, because they refer to the original hosts
 */
public record NewControlPlaneFacts(
        Map<String, NewControlPlaneHost> hosts,
        List<Problem> problems,
        SortedMap<String, String> written,
        List<String> removed)
        implements PluginFacts {
    public static final NewControlPlaneFacts NONE = fromProblems(List.of());

    /** The warning code for manual steps that the user must perform after the run. */
    public static final String FOLLOW_UP_CODE = "manual-steps-required";

    public NewControlPlaneFacts {
        hosts = Map.copyOf(hosts);
        problems = List.copyOf(problems);
        written = Collections.unmodifiableSortedMap(new TreeMap<>(written));
        removed = List.copyOf(removed);
    }

    public static NewControlPlaneFacts fromProblems(List<Problem> problems) {
        return new NewControlPlaneFacts(Map.of(), problems, new TreeMap<>(), List.of());
    }

    /** Creates a note about a task that remains even if the cluster is healthy. */
    public static Problem createFollowUpNote(String summary, String advice) {
        return Problem.onCommandLine(FOLLOW_UP_CODE, summary, advice).asNote();
    }

    public static Problem createFollowUpWarning(String summary, String advice) {
        return Problem.onCommandLine(FOLLOW_UP_CODE, summary, advice).asWarning();
    }

    public Optional<NewControlPlaneHost> host(String name) {
        return Optional.ofNullable(hosts.get(name));
    }
}
