package dev.runbook.etcd.operations.restore;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.concatArguments;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.simulation.ControlPlaneLatencies;
import dev.runbook.etcd.cluster.simulation.TimedAction;
import java.time.Duration;
import java.util.List;

/**
 * Waits until the members of the temporary etcd cluster accept client requests. If a member exits, the action fails
 * immediately and reports the member's log.
 */
@StoredName("temporary.await-members")
public record AwaitTemporaryMembers(RemoteTemporaryDirectory scratch, List<String> names, Duration deadline)
        implements TemporaryClusterAction, TimedAction, AttemptForTrial.Preparation {
    public AwaitTemporaryMembers {
        names = List.copyOf(names);
    }

    @Override
    public String describe() {
        return "wait until " + String.join(", ", names)
                + (names.size() == 1 ? " is serving requests" : " are serving requests");
    }

    @Override
    public String describeProgress() {
        return "waiting for " + String.join(", ", names);
    }

    @Override
    public boolean changesHostState() {
        return false;
    }

    @Override
    public ShellCall execution(ActionId id) {
        return SCRIPT.call(
                "rb_await_temporary_members", concatArguments(List.of(directory(), formatSeconds(deadline)), names));
    }

    @Override
    public Duration simulatedDuration() {
        return ControlPlaneLatencies.UNIT_STARTUP;
    }
}
