package dev.runbook.etcd.operations.restore;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.model.MemberDataFiles;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.SimulatedMemberData;
import java.time.Duration;

/**
 * Creates a snapshot file from the database of a member that is down or has lost quorum. The database is copied to
 * {@code path} in the temporary directory, and its SHA-256 checksum is appended.
 */
@StoredName("temporary.copy-database")
public record CopyDatabase(RemoteTemporaryDirectory scratch, String path, MemberDataFiles files, Duration deadline)
        implements TemporaryClusterAction {
    @Override
    public String describe() {
        return "copy " + files.databasePath() + " to " + path + " without the WAL";
    }

    @Override
    public String describeProgress() {
        return "copying " + files.databasePath();
    }

    @Override
    public PredictedHostState applyToPredictedState(PredictedHostState before) {
        return before.withPath(path, new PathState.FileWithUnknownContent(PathAttributes.PRIVATE_FILE));
    }

    @Override
    public ShellCall execution(ActionId id) {
        return SCRIPT.call(
                "rb_copy_database",
                directory(),
                normalizePath(path),
                normalizePath(files.dataDirectory()),
                Integer.toString(files.metaBytes()),
                formatSeconds(deadline));
    }

    @Override
    public ActionResult simulateInDirectory(SimulatedControlPlane host) {
        return SimulatedMemberData.copyMemberData(host.fileSystem(), files.dataDirectory(), path);
    }
}
