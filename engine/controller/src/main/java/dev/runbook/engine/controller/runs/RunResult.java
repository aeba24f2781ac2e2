package dev.runbook.engine.controller.runs;

import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.runtime.execute.LoginReport;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.transport.NodeSet;
import java.util.List;
import java.util.Optional;

/**
 * The result of applying, resuming or rolling back a run.
 *
 * @param run the ID of the run
 * @param lockedHosts the hosts that are still locked, because the run is unfinished or a host did not respond
 * @param supersededRuns the earlier runs that this run has replaced. They remain unfinished on hosts that are down.
 * @param logins what the check of new logins has found. With an error, the user must act, whatever the outcome is.
 * @param lockOut present if hosts refuse new logins, but their sessions are open until the caller closes them
 */
public record RunResult(
        String run,
        RunOutcome outcome,
        List<String> lockedHosts,
        List<String> supersededRuns,
        LoginReport logins,
        Optional<LockOut> lockOut) {
    /** Creates the result of a run that another process has executed. */
    public RunResult(String run, RunOutcome outcome) {
        this(run, outcome, List.of(), List.of(), LoginReport.NONE, Optional.empty());
    }

    /**
     * What {@code Engine.planRevertThroughOpenSessions} needs of a run.
     *
     * @param sessions the hosts that refuse new logins
     */
    public record LockOut(NodeSet sessions, Secrets secrets) {}
}
