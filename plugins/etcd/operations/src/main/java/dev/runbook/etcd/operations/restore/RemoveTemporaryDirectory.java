package dev.runbook.etcd.operations.restore;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;
import java.util.List;

/**
 * Stops all processes in the temporary directory and deletes the directory. The action rejects any path other than
 * a temporary directory created by the same run.
 */
@StoredName("temporary.remove-directory")
public record RemoveTemporaryDirectory(RemoteTemporaryDirectory scratch) implements TemporaryClusterAction {
    @Override
    public String describe() {
        return "stop all processes in " + directory() + " and delete the directory";
    }

    @Override
    public String describeProgress() {
        return "deleting " + directory();
    }

    @Override
    public Duration deadline() {
        return Duration.ofMinutes(2);
    }

    @Override
    public boolean requiresFreeDiskSpace() {
        return false;
    }

    @Override
    public PredictedHostState applyToPredictedState(PredictedHostState before) {
        return before.withoutDirectory(directory());
    }

    @Override
    public ShellCall execution(ActionId id) {
        return SCRIPT.call("rb_remove_temporary_directory", directory());
    }

    @Override
    public ActionResult simulateInDirectory(SimulatedControlPlane host) {
        var node = host.node();
        if (!node.fileSystem().exists(directory())) {
            return createUnchangedResult();
        }
        host.cluster().temporaryClusters().stopMembers(node.name());
        if (!node.isActionInterrupted()) {
            node.fileSystem().removeAll(List.of(directory()));
        }
        return createSuccessResult();
    }
}
