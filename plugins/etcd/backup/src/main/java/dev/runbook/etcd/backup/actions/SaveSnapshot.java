package dev.runbook.etcd.backup.actions;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.getParentDirectory;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.shell.EtcdToolScript;
import dev.runbook.etcd.cluster.shell.EtcdToolScriptRenderer;
import dev.runbook.etcd.cluster.simulation.ControlPlaneLatencies;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.TimedAction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/** Saves a snapshot by running etcdctl on the host. */
@StoredName("data.save-snapshot")
public record SaveSnapshot(
        EtcdTool tool, EtcdConnectionConfig access, String path, Duration deadline, Optional<BackupSide> side)
        implements ControlPlaneAction, TimedAction, SnapshotAction {
    private static final ShellScript SCRIPT =
            ShellScript.of(SaveSnapshot.class, "snapshot.sh").requiring(EtcdToolScript.SCRIPT);
    private static final String ETCDCTL = "etcdctl";

    @Override
    public String describe() {
        return "save a snapshot of " + access.url() + " to " + path;
    }

    @Override
    public String describeProgress() {
        return "saving a snapshot of " + access.url();
    }

    /** Returns no undo, because snapshots are retained. */
    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.NONE;
    }

    @Override
    public PredictedHostState applyToPredictedState(PredictedHostState before) {
        return before.withPath(path, new PathState.FileWithUnknownContent(PathAttributes.PRIVATE_FILE));
    }

    @Override
    public boolean requiresFreeDiskSpace() {
        return true;
    }

    @Override
    public boolean reattachesToProcess() {
        return true;
    }

    @Override
    public ShellCall execution(ActionId id) {
        var container = EtcdToolScriptRenderer.formatContainerName(id);
        var file = normalizePath(path);
        var directories = new LinkedHashSet<String>();
        directories.add(getParentDirectory(file));
        access.tls().ifPresent(tls -> directories.addAll(EtcdToolScriptRenderer.collectCertificateDirectories(tls)));
        var arguments = new ArrayList<>(
                List.of(file, EtcdToolScriptRenderer.runsInContainer(tool) ? container : "", formatSeconds(deadline)));

        arguments.addAll(EtcdToolScriptRenderer.buildCommandPrefix(
                resolveEtcdctlInSameLocation(tool), container, directories, true));
        arguments.add("--endpoints=" + access.url());
        access.tls().ifPresent(tls -> arguments.addAll(EtcdToolScriptRenderer.buildTlsFlags(tls)));
        arguments.addAll(List.of("snapshot", "save", file + ".part"));
        return SCRIPT.call("rb_save_snapshot", arguments);
    }

    private static EtcdTool resolveEtcdctlInSameLocation(EtcdTool tool) {
        return switch (tool) {
            case EtcdTool.EtcdBinary plain -> resolveEtcdctlInSameLocation(plain);
            case EtcdTool.ResourceLimitedBinary(var plain, var memory) ->
                new EtcdTool.ResourceLimitedBinary(resolveEtcdctlInSameLocation(plain), memory);
        };
    }

    /** Returns the etcdctl that is installed next to the given tool, because only etcdctl can save snapshots. */
    private static EtcdTool.EtcdBinary resolveEtcdctlInSameLocation(EtcdTool.EtcdBinary tool) {
        return switch (tool) {
            case EtcdTool.HostBinary(var program, var path) ->
                new EtcdTool.HostBinary(
                        ETCDCTL, path.endsWith("/" + program) ? getParentDirectory(path) + "/" + ETCDCTL : path);
            case EtcdTool.ImageBinary image -> image.withProgram(ETCDCTL);
        };
    }

    @Override
    public ActionResult simulateOn(SimulatedControlPlane host) {
        var tree = host.fileSystem();
        boolean partial = host.node().isActionInterrupted();
        var originSuffix = " by " + host.node().currentRunId() + "/" + host.actionNumber();
        var existing = tree.findContent(path);
        if (existing.isPresent()) {
            return existing.get().endsWith(originSuffix)
                    ? createUnchangedResult()
                    : createPreconditionFailedResult(
                            path + " already exists; refusing to overwrite it with a snapshot");
        }
        try (var reader = host.createMemberClient(access)) {
            var status = reader.readStatus();
            tree.createEntry(
                    partial ? path + ".part" : path,
                    "snapshot of " + status.memberId() + " at " + status.revision() + originSuffix,
                    PathAttributes.PRIVATE_FILE);
            return createSuccessResult();
        } catch (MemberUnreachableException e) {
            return createFailedResult(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Duration simulatedDuration() {
        return ControlPlaneLatencies.SAVE;
    }
}
