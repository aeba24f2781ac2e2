package dev.runbook.etcd.cluster.action.execution;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.concatArguments;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;
import static dev.runbook.etcd.cluster.shell.ControlPlaneScript.toCall;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.shell.result.QueryResultParser;
import dev.runbook.etcd.cluster.action.AdvanceRaftIndexAction;
import dev.runbook.etcd.cluster.action.BackupAction;
import dev.runbook.etcd.cluster.action.ContainerAction;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.action.ControlPlaneProbe;
import dev.runbook.etcd.cluster.action.ControlPlaneQuery;
import dev.runbook.etcd.cluster.action.EncryptionAction;
import dev.runbook.etcd.cluster.action.EtcdDataAction;
import dev.runbook.etcd.cluster.action.MaintenanceAction;
import dev.runbook.etcd.cluster.action.MembershipAction;
import dev.runbook.etcd.cluster.action.ReplaceKubeadmConfigAction;
import dev.runbook.etcd.cluster.action.StreamSnapshot;
import dev.runbook.etcd.cluster.action.TemporaryClusterAction;
import dev.runbook.etcd.cluster.action.VerifyLogUnchangedAction;
import dev.runbook.etcd.cluster.action.VerifyReplayAction;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.node.JsonNodeFactory;

/** Maps each action, probe and query of the control plane to a shell call or to code on the controller. */
public final class ControlPlaneExecutions {
    private ControlPlaneExecutions() {}

    public static Execution forAction(ControlPlaneAction action, ActionId id) {
        var containerName = "runbook-" + id.run() + "-" + id.number();
        return switch (action) {
            case EtcdDataAction data -> toCall(EtcdToolScriptRenderer.render(data, containerName));
            case MembershipAction change -> toCall(EtcdctlScriptRenderer.render(change, containerName));
            case MaintenanceAction maintenance -> toCall(EtcdctlScriptRenderer.render(maintenance, containerName));
            case TemporaryClusterAction scratch -> toCall(TemporaryClusterScriptRenderer.render(scratch));
            case ContainerAction container -> toCall(renderContainerAction(container));
            case ReplaceKubeadmConfigAction replace -> toCall(renderKubeadmConfigUpdate(replace));
            case StreamSnapshot stream -> toTask(tasks -> tasks.downloadSnapshot(stream));
            case VerifyReplayAction verify -> toTask(tasks -> tasks.verifyReplay(verify));
            case VerifyLogUnchangedAction verify -> toTask(tasks -> tasks.verifyLogUnchanged(verify));
            case BackupAction backup -> toTask(tasks -> tasks.writeBackup(backup, id.run()));
            case AdvanceRaftIndexAction advance -> toTask(tasks -> tasks.advanceRaftLog(advance));
            case EncryptionAction.StageEncryptionConfig stage -> toTask(tasks -> tasks.stageEncryptionConfig(stage));
            case EncryptionAction.RewriteEncryptedObjects rewrite -> toTask(tasks -> tasks.rewriteObjects(rewrite));
        };
    }

    public static PluginProbe.Evaluation forProbe(ControlPlaneProbe probe) {
        return switch (probe) {
            case ControlPlaneProbe.ShellProbe onHost -> toCall(renderProbe(onHost));
            case ControlPlaneProbe.SshTunnelProbe tunnelled ->
                (PluginProbe.ControllerCheck)
                        (host, timeout) -> new TunnelledProbeRunner(host.service(TunnelledMemberConnector.class))
                                .evaluateProbe(tunnelled, timeout);
        };
    }

    public static ShellCall forQuery(ControlPlaneQuery query) {
        return toCall(
                switch (query) {
                    case ControlPlaneQuery.KubeadmConfigQuery(var server) -> List.of("rb_print_kubeadm_config", server);
                    case ControlPlaneQuery.ContainerLogQuery(var container) ->
                        List.of("rb_read_container_log", container);
                    case ControlPlaneQuery.OpenWalFilesQuery() -> List.of("rb_list_open_wal_files");
                    case ControlPlaneQuery.StartupRequirementQuery(var need) ->
                        concatArguments(
                                List.of("rb_print_prerequisite_problem"), PrerequisiteScriptRenderer.render(need));
                    case ControlPlaneQuery.RunningContainersQuery() -> List.of("rb_list_running_containers");
                });
    }

    /** Parses the output of the call that {@link #forQuery} returns. */
    public static HostQueryResult parse(ControlPlaneQuery query, String text) {
        return switch (query) {
            case ControlPlaneQuery.KubeadmConfigQuery _, ControlPlaneQuery.ContainerLogQuery _ ->
                new HostQueryResult.TextResult(text);
            case ControlPlaneQuery.StartupRequirementQuery(var need) ->
                new HostQueryResult.RequirementCheckResult(
                        Optional.of(text.strip()).filter(why -> !why.isEmpty()));
            case ControlPlaneQuery.OpenWalFilesQuery() ->
                new HostQueryResult.NameList(text.lines().toList());
            case ControlPlaneQuery.RunningContainersQuery() ->
                new HostQueryResult.ContainerList(ContainerListParser.parse(QueryResultParser.splitFields(text)));
        };
    }

    private static Execution.ControllerTask toTask(Function<ControllerTasks, ActionResult> task) {
        return context -> task.apply(new ControllerTasks(context));
    }

    private static List<String> renderProbe(ControlPlaneProbe.ShellProbe probe) {
        return switch (probe) {
            case ControlPlaneProbe.ContainerRunningProbe(var name) -> List.of("rb_is_container_running", name);
            case ControlPlaneProbe.ContainerStoppedProbe(var name) -> List.of("rb_is_container_stopped", name);
            case ControlPlaneProbe.StartupRequirementsProbe(var needs) -> {
                var arguments = new ArrayList<>(List.of("rb_has_prerequisites"));
                needs.forEach(need -> arguments.addAll(PrerequisiteScriptRenderer.render(need)));
                yield arguments;
            }
            case ControlPlaneProbe.RaftSnapshotVersionProbe(var snapshots, var log) ->
                List.of("rb_is_raft_snapshot_saved", normalizePath(snapshots), normalizePath(log));
            case ControlPlaneProbe.V2StoreEmptyProbe(var snapshots) ->
                List.of("rb_has_no_v2_keys", normalizePath(snapshots));
            case ControlPlaneProbe.WalV2RequestProbe(var log) -> List.of("rb_has_no_v2_requests", normalizePath(log));
            case ControlPlaneProbe.BinaryVersionProbe(var path, var version) ->
                List.of("rb_has_version", normalizePath(path), version);
        };
    }

    private static List<String> renderContainerAction(ContainerAction action) {
        return switch (action) {
            case ContainerAction.StopContainers stop ->
                concatArguments(
                        List.of("rb_stop_containers", stop.kubelet(), formatSeconds(stop.grace())), stop.containers());
            case ContainerAction.TerminateContainers end -> {
                var arguments =
                        new ArrayList<>(List.of("rb_terminate_containers", end.kubelet(), formatSeconds(end.grace())));
                for (var each : end.containers()) {
                    arguments.add(each.container());
                    arguments.add(formatSeconds(each.timeout()));
                }
                yield arguments;
            }
        };
    }

    private static List<String> renderKubeadmConfigUpdate(ReplaceKubeadmConfigAction replace) {
        var patch = JsonNodeFactory.instance.arrayNode();
        var path = "/data/ClusterConfiguration";
        patch.addObject().put("op", "test").put("path", path).put("value", replace.before());
        patch.addObject().put("op", "replace").put("path", path).put("value", replace.after());
        return List.of(
                "rb_replace_kubeadm_config", replace.server(), replace.before(), replace.after(), patch.toString());
    }
}
