package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Deletes the data written by {@link RestoreSnapshot}. If the path holds other data, nothing is deleted and the
 * action succeeds. If a member has run on the data, the host retains it instead, because clients may have written to it.
 * A simulated cluster has no clients, so a simulation always deletes the data.
 */
@StoredName("data.remove-restored")
public record RemoveRestoredData(String dataDir, Optional<String> walDir) implements ControlPlaneAction {
    @Override
    public String describe() {
        return "delete the restored data in " + dataDir;
    }

    @Override
    public String describeProgress() {
        return "deleting " + dataDir;
    }

    /** Returns a timeout of five minutes, because deleting a large file is slow on some disks. */
    @Override
    public Duration deadline() {
        return Duration.ofMinutes(5);
    }

    @Override
    public PredictedHostState applyToPredictedState(PredictedHostState before) {
        return before.withPath(dataDir, new PathState.AbsentPath())
                .withPath(dataDir + "/member", new PathState.AbsentPath());
    }

    @Override
    public ShellCall execution(ActionId id) {
        return RestoreScript.SCRIPT.call(
                "rb_remove_restored",
                Stream.concat(Stream.of(dataDir), walDir.stream()).toList());
    }

    @Override
    public ActionResult simulateOn(SimulatedControlPlane host) {
        var tree = host.fileSystem();
        var node = host.node();
        var trees = new ArrayList<>(List.of(dataDir + ".part", dataDir + RestoreSnapshot.RESTORE_MARKER_SUFFIX));
        Stream.concat(Stream.of(dataDir), walDir.stream())
                .filter(path -> RestoreSnapshot.findDataInode(tree, path)
                        .filter(host.restoredInodes()::contains)
                        .isPresent())
                .forEach(trees::add);
        if (trees.stream().anyMatch(host.services()::affectsRunningMember)) {
            node.simulation()
                    .recordViolation(node.name() + " deleted " + dataDir + " while a running member was using it");
        }
        return tree.removeAll(trees);
    }
}
