package dev.runbook.engine.controller.reports;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/** Sample events for a successful run, and for a failed run whose rollback cannot undo one action. */
final class SampleRuns {
    private SampleRuns() {}

    private static final Instant START_TIME = Instant.parse("2026-01-02T03:04:05Z");
    static final OperationFailure FAILURE = new OperationFailure(
            "it ended with status 1",
            Optional.of("systemctl stop etcd"),
            OptionalInt.of(1),
            "Failed to stop\nsee journal");
    private static final Action ROLLBACK_WAIT = new WaitForProbeAction(
            new Probe.SystemdUnitActiveProbe("etcd.service"), Duration.ofMinutes(2), ActionExecutionPhase.BACKWARD);
    private static final Action STOP = new SystemdUnitAction.StopUnit("etcd.service");
    private static final Action MAKE_DIRECTORY =
            new FileAction.CreateDirectory("/etc/run", PathAttributes.PRIVATE_DIRECTORY);

    private static Instant at(double seconds) {
        return START_TIME.plusMillis((long) (seconds * 1000));
    }

    private static ActionResult done(double seconds) {
        return new ActionResult.SuccessResult(Duration.ofMillis((long) (seconds * 1000)));
    }

    private static RunEvent stepIntended(double seconds, int step, String name, List<Action> actions) {
        return new RunEvent.StepIntended(
                at(seconds),
                step,
                name,
                "stop-etcd",
                Set.of(StepExecutionRole.STOPS_MEMBERS),
                new TreeMap<>(Map.of("etcd1", actions, "etcd2", actions)));
    }

    private static RunEvent actionEnded(double seconds, int step, String host, int index, ActionResult result) {
        return new RunEvent.ActionEnded(at(seconds), step, host, index, result);
    }

    private static List<RunEvent> initialEvents() {
        return new ArrayList<>(List.of(
                new RunEvent.RunBegan(
                        at(0),
                        "20260102-030405-abcd",
                        "Restore",
                        List.of("etcd1", "etcd2"),
                        1,
                        new RunEvent.RunInvocation("restore.yml", List.of(), Map.of(), "/artifacts"),
                        Optional.empty()),
                stepIntended(0, 0, "Make folders", List.of(MAKE_DIRECTORY)),
                actionEnded(0.1, 0, "etcd1", 0, done(0.1)),
                actionEnded(0.2, 0, "etcd2", 0, new ActionResult.UnchangedResult(Duration.ofMillis(200))),
                new RunEvent.StepEnded(at(0.3), 0),
                stepIntended(0.3, 1, "Stop every member", List.of(ROLLBACK_WAIT, STOP)),
                actionEnded(0.3, 1, "etcd1", 0, done(0)),
                actionEnded(0.3, 1, "etcd2", 0, done(0))));
    }

    static List<RunEvent> successfulRun() {
        var events = initialEvents();
        events.addAll(List.of(
                actionEnded(4.3, 1, "etcd1", 1, done(4)),
                actionEnded(5.3, 1, "etcd2", 1, done(5)),
                new RunEvent.StepEnded(at(5.4), 1),
                new RunEvent.CommitBegan(at(5.4), 2),
                new RunEvent.RunCommitted(at(5.5), 2),
                stepIntended(5.5, 3, "Nothing", List.of()),
                new RunEvent.StepEnded(at(5.5), 3),
                new RunEvent.RunEnded(at(5.6), RunEvent.ExitState.SUCCEEDED)));
        return events;
    }

    static List<RunEvent> failedRun() {
        var events = initialEvents();
        events.addAll(List.of(
                actionEnded(2.3, 1, "etcd2", 1, new ActionResult.FailedResult(FAILURE, Duration.ofSeconds(2))),
                actionEnded(
                        3.3,
                        1,
                        "etcd1",
                        1,
                        new ActionResult.UnknownOutcomeResult(
                                OperationFailure.of("the connection is lost"), Duration.ofSeconds(3))),
                new RunEvent.RollbackBegan(
                        at(3.4),
                        new RunEvent.StopCause.ActionFailed(
                                1, "Stop every member", "etcd2", "stop etcd.service", FAILURE)),
                new RunEvent.StepUndoBegan(at(3.4), 1, List.of("etcd1", "etcd2")),
                new RunEvent.UndoEnded(
                        at(4), 1, "etcd1", 1, new ActionResult.FailedResult(FAILURE, Duration.ofSeconds(1))),
                new RunEvent.UndoEnded(at(4), 1, "etcd1", 0, new ActionResult.NotStartedResult()),
                new RunEvent.UndoEnded(at(4), 1, "etcd2", 1, done(1)),
                new RunEvent.UndoEnded(at(5), 1, "etcd2", 0, done(1)),
                new RunEvent.StepUndoBegan(at(5), 0, List.of("etcd2")),
                new RunEvent.RunEnded(at(5.6), RunEvent.ExitState.STUCK)));
        return events;
    }
}
