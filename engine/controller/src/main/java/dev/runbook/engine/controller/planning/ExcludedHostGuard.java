package dev.runbook.engine.controller.planning;

import dev.runbook.api.facts.Facts;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.HostConnector;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.runtime.execute.OutageGuard;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tries the excluded hosts again for a resumed run that has only prepared its outage. The earlier process may have ended
 * before its attempts did.
 *
 * @param inventory provides the hosts. As in a new run, a host that the inventory omits is not tried.
 */
public record ExcludedHostGuard(
        HostConnector connector, RunbookLoadRequest inventory, Set<String> hosts, RunListener listener)
        implements OutageGuard {
    @Override
    public Optional<RunEvent.StopCause> findObstacle() {
        try {
            var excluded = ExcludedHosts.start(
                    connector,
                    RunbookLoader.loadInventory(inventory).inventory().findHosts(hosts));
            return awaitAttempts(excluded, new Facts(new LinkedHashMap<>(), Map.of()), listener);
        } catch (UsageException e) {
            return Optional.of(new RunEvent.StopCause.TaskFailed(
                    "", Optional.empty(), "cannot check that the excluded hosts are unreachable: " + e.getMessage()));
        }
    }

    /** Waits for the attempts during a run, and returns the error for the first host that has responded. */
    static Optional<RunEvent.StopCause> awaitAttempts(ExcludedHosts excluded, Facts facts, RunListener listener) {
        excluded.retryInBackground(facts);
        if (excluded.hasPendingAttempts()) {
            listener.onNotice("Nothing is stopped until the attempts to reach the excluded hosts have failed.");
        }
        return excluded.confirmUnreachable(facts, _ -> ProgressTracker.NONE).stream()
                .findFirst()
                .map(problem -> PreApplyDriftCheck.toUnresolvedAction(problem, "confirm that the host is unreachable"))
                .map(failed -> new RunEvent.StopCause.TaskFailed(
                        "", Optional.of(failed.host()), failed.failure().summary()));
    }
}
