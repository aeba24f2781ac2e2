package dev.runbook.etcd.operations.restore;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.runtime.simulator.SimulatedFileSystem;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Instant;
import java.util.Optional;

/**
 * Creates the temporary directory if the host has enough disk space and memory.
 *
 * @param disk the disk space that all subsequent actions need, in bytes
 * @param memory the memory that all members need together, in bytes
 * @param newestObjectTime the creation time of the newest object in the snapshot, for the report
 */
@StoredName("temporary.create-directory")
public record CreateTemporaryDirectory(
        RemoteTemporaryDirectory scratch, long disk, long memory, Optional<Instant> newestObjectTime)
        implements TemporaryClusterAction {
    private static final long MEBIBYTE = 1 << 20;

    @Override
    public String describe() {
        return "create temporary directory " + directory() + " (requires " + disk / MEBIBYTE
                + " MiB of free disk space and " + memory / MEBIBYTE + " MiB of free memory)";
    }

    @Override
    public String describeProgress() {
        return "creating " + directory();
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.ofActions(new RemoveTemporaryDirectory(scratch));
    }

    @Override
    public PredictedHostState applyToPredictedState(PredictedHostState before) {
        return before.withPath(directory(), new PathState.Directory(PathAttributes.PRIVATE_DIRECTORY));
    }

    @Override
    public ShellCall execution(ActionId id) {
        return SCRIPT.call("rb_create_temporary_directory", directory(), Long.toString(disk), Long.toString(memory));
    }

    @Override
    public ActionResult simulateInDirectory(SimulatedControlPlane host) {
        var tree = host.fileSystem();
        if (host.cluster().temporaryClusters().addDirectory(host.node().name(), directory())
                || !tree.exists(directory())) {
            tree.createEntry(directory(), SimulatedFileSystem.DIRECTORY, PathAttributes.PRIVATE_DIRECTORY);
        }
        return createSuccessResult();
    }
}
