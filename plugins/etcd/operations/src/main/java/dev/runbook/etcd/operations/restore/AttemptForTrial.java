package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Performs an action that prepares a trial API server. A failure says nothing about the snapshot, and must not block a
 * recovery. It therefore only skips the later attempts, and {@link VerifyTrialApiServer} reports the reason.
 */
@StoredName("temporary.attempt-for-trial")
public record AttemptForTrial(RemoteTemporaryDirectory scratch, Preparation action) implements TemporaryClusterAction {
    /** An action that calls a shell function, and can be confined to the temporary directory. */
    public sealed interface Preparation extends PluginAction
            permits CheckTrialHost,
                    DisableAuthentication,
                    RestoreSnapshot,
                    StartTemporaryMember,
                    AwaitTemporaryMembers,
                    StartTrialApiServer {}

    /** The functions of the trial, and those of every action that a trial attempts. */
    static final ShellScript TRIAL_SCRIPT =
            ShellScript.of(AttemptForTrial.class, "trial.sh").requiring(SCRIPT).requiring(RestoreScript.SCRIPT);

    @Override
    public String describe() {
        return action.describe();
    }

    @Override
    public String describeProgress() {
        return "preparing the trial API server";
    }

    @Override
    public Duration deadline() {
        return action.deadline().plusSeconds(30);
    }

    @Override
    public boolean reattachesToProcess() {
        return action.reattachesToProcess();
    }

    @Override
    public boolean requiresFreeDiskSpace() {
        return false;
    }

    @Override
    public ShellCall execution(ActionId id) {
        if (!(action.execution(id) instanceof ShellCall call)) {
            throw new IllegalArgumentException("a trial can attempt only a shell function: " + action.describe());
        }
        var arguments = new ArrayList<>(List.of(directory(), action.describe(), call.function()));
        arguments.addAll(call.arguments());
        return TRIAL_SCRIPT.call("rb_attempt_for_trial", arguments);
    }
}
