package dev.runbook.etcd.operations.restore;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.SimulatedMemberData;
import java.time.Duration;
import java.util.List;

/**
 * Shuts down a temporary member that has replayed its log, and turns its database into a snapshot file. No client
 * connects to the member, so this also works if etcd authentication is enabled.
 *
 * @param path the snapshot file in the temporary directory. In any other directory, the file stays on the host. It is
 *     then only the database, and {@code PATH.sha256} has its SHA-256 and its size.
 * @param fallback the remaining options if the member fails on this data
 */
@StoredName("temporary.save-member-data")
public record SaveTemporaryMemberData(
        RemoteTemporaryDirectory scratch, String name, String path, Duration deadline, Fallback fallback)
        implements TemporaryClusterAction {
    /**
     * What to do if a write-ahead log cannot be replayed.
     *
     * @param survivors the other data to try, best first, as values of the input "survivor"
     * @param advice the lines to print if no survivor is left
     */
    public record Fallback(List<String> survivors, List<String> advice) {
        public Fallback {
            survivors = List.copyOf(survivors);
            advice = List.copyOf(advice);
        }
    }

    @Override
    public String describe() {
        return "stop temporary member " + name + " and save its database as " + path;
    }

    @Override
    public String describeProgress() {
        return "saving the database of " + name;
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return path.startsWith(directory() + "/")
                ? RollbackStrategy.NONE
                : RollbackStrategy.ofActions(
                        new FileAction.RemoveUploadedFile(path), new FileAction.RemoveUploadedFile(path + ".sha256"));
    }

    @Override
    public PredictedHostState applyToPredictedState(PredictedHostState before) {
        return before.withPath(path, new PathState.FileWithUnknownContent(PathAttributes.PRIVATE_FILE));
    }

    @Override
    public ShellCall execution(ActionId id) {
        return SCRIPT.call("rb_save_temporary_member", directory(), name, normalizePath(path), formatSeconds(deadline));
    }

    @Override
    public ActionResult simulateInDirectory(SimulatedControlPlane host) {
        return SimulatedMemberData.copyMemberData(host.fileSystem(), directory() + "/" + name, path);
    }
}
