package dev.runbook.etcd.cluster.planning;

import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.facts.NewControlPlaneFacts;
import dev.runbook.etcd.cluster.facts.VersionFacts;
import java.util.List;
import java.util.Set;

/** Finds the warnings of a plan that the operator must act on after the run. */
public final class FollowUpTasks {
    /** The codes of warnings about skipped members. The hints of these warnings are printed again after the run. */
    private static final Set<String> REPEAT_HINT_CODES =
            Set.of("fewer-members", "unreachable-majority", "member-unavailable");

    /** The codes of warnings that need follow-up work, and so are repeated in full after a successful run. */
    private static final Set<String> REPEAT_IN_FULL_CODES =
            Set.of(NewControlPlaneFacts.FOLLOW_UP_CODE, VersionFacts.KUBELET_SKEW);

    private FollowUpTasks() {}

    /** Returns the follow-up tasks for a successful run that skipped members or restored onto new hosts. */
    public static List<String> listFollowUpTasks(List<Problem> warnings) {
        return warnings.stream()
                .filter(problem ->
                        REPEAT_HINT_CODES.contains(problem.code()) || REPEAT_IN_FULL_CODES.contains(problem.code()))
                .map(problem -> REPEAT_IN_FULL_CODES.contains(problem.code())
                        ? problem.summary() + "; " + problem.next()
                        : problem.next())
                .toList();
    }
}
