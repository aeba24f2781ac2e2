package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.checks.PreflightStep;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Waits until the trial API server is ready, and lists every stored resource. The type of the result is the verdict:
 *
 * <ul>
 *   <li>A success without a note: every list has succeeded.
 *   <li>A success with a note: the data has errors that the operator has accepted.
 *   <li>An ignored failure: a drill has found other errors, and goes on to remove its cluster.
 *   <li>A skipped action: the trial says nothing about the data.
 *   <li>A failure: a restore has found such errors.
 * </ul>
 *
 * @param snapshot the file on the controller that has the keys. Without that file, only resources can be named. It is not
 * a {@code Path}, which would make another controller distrust the plan, because {@code sha256} limits the access.
 * @param sha256 the checksum without which the file is not used, so that a plan from a host can read only what that host knows
 * @param prefix the value of {@code --etcd-prefix}, with a leading and a final slash
 * @param timeout the time for becoming ready, and again for the lists
 * @param acceptsFailure whether the data may keep the server from becoming ready
 * @param acceptsErrors whether a ready server may be unable to read some objects. False if absent.
 * @param isDrill false if absent
 */
@StoredName("temporary.verify-api-server")
public record VerifyTrialApiServer(
        RemoteTemporaryDirectory scratch,
        String snapshot,
        String sha256,
        String prefix,
        Duration timeout,
        boolean acceptsFailure,
        Optional<Boolean> acceptsErrors,
        Optional<Boolean> isDrill)
        implements TemporaryClusterAction {
    /** The line of the run's summary for a trial that has passed. */
    public static final String PASSED =
            "a trial API server became ready, and listed every stored resource that needs no webhook";

    static final String FOUND_ERRORS = "trial-found-errors";

    private static final String NOT_READY = "the data in the snapshot keeps a trial API server from becoming ready";

    @Override
    public String describe() {
        return "read the data through the trial API server";
    }

    @Override
    public String describeProgress() {
        return "waiting for the trial API server";
    }

    @Override
    public Duration deadline() {
        return timeout.multipliedBy(2).plusMinutes(3);
    }

    @Override
    public boolean changesHostState() {
        return false;
    }

    @Override
    public Execution.ControllerTask execution(ActionId id) {
        return this::verify;
    }

    private ActionResult verify(Execution.Context context) throws NodeUnreachableException {
        var verdict = TrialExaminer.examine(this, context);
        if (context.isCancelled()) {
            // A resumed run must repeat the trial.
            return new ActionResult.FailedResult(OperationFailure.of("cancelled"), Duration.ZERO);
        }
        return switch (verdict) {
            case TrialExaminer.Passed _ -> new ActionResult.SuccessResult(Duration.ZERO);
            case TrialExaminer.Inconclusive(var reason) ->
                new ActionResult.UnchangedResult(Duration.ZERO, Optional.of(reason));
            case TrialExaminer.Unreadable(var details) ->
                reportErrors(
                        FOUND_ERRORS,
                        acceptsErrors.orElse(false),
                        "a trial API server became ready, but cannot read all of the data",
                        details);
            case TrialExaminer.NotReady(var details) ->
                reportErrors(PreflightStep.TRIAL_FAILED, acceptsFailure, NOT_READY, details);
        };
    }

    private ActionResult reportErrors(String code, boolean isAccepted, String summary, String details) {
        if (isAccepted) {
            return new ActionResult.SuccessResult(Duration.ZERO, Optional.of(summary + "\n" + details));
        }
        var advice = "Add a missing encryption key, or choose another snapshot. To accept these errors, "
                + AcceptanceHint.format(code);
        return isDrill.orElse(false)
                ? new ActionResult.SuccessResult(
                        Duration.ZERO,
                        Optional.of(summary + "\n" + details + "\n" + advice),
                        Optional.empty(),
                        Optional.of(true))
                : new ActionResult.FailedResult(
                        new OperationFailure(summary + ". " + advice, Optional.empty(), OptionalInt.empty(), details),
                        Duration.ZERO);
    }

    /** Returns the warning for a result of this action that has neither passed nor failed. */
    public static Optional<Problem> findWarning(String host, ActionResult result) {
        if (result instanceof ActionResult.UnchangedResult(var _, var skipReason)) {
            return skipReason.map(
                    reason -> warnAboutSkippedTrial("the trial on " + host + " has no result: " + reason));
        }
        if (result instanceof ActionResult.SuccessResult success) {
            return success.note()
                    .map(note -> Problem.onHost(
                                    host,
                                    FOUND_ERRORS,
                                    note.lines().findFirst().orElse(note),
                                    "the output of the step names the errors and the keys. A cluster with this data has the same errors. Add"
                                            + " a missing encryption key, definition or Service. Remove a corrupt object with `etcdctl del KEY`, after you have saved its value")
                            .asWarning());
        }
        return Optional.empty();
    }

    static Problem warnAboutSkippedTrial(String reason) {
        return Problem.onCommandLine(
                        "trial-skipped",
                        "only etcd is tested, because " + reason,
                        "to learn whether Kubernetes can read the snapshot, remove the cause and run the runbook `drill`")
                .asWarning();
    }
}
