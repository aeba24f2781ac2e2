package dev.runbook.etcd.cluster.action.execution;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;

import dev.runbook.engine.transport.shell.script.ScriptArguments;
import dev.runbook.etcd.cluster.action.MaintenanceAction;
import dev.runbook.etcd.cluster.action.MembershipAction;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Collectors;

/** Renders etcdctl operations on a cluster as calls to {@code membership.sh} and {@code maintenance.sh}. */
final class EtcdctlScriptRenderer {
    private EtcdctlScriptRenderer() {}

    static List<String> render(MembershipAction action, String container) {
        var call = switch (action) {
            case MembershipAction.AddLearner add ->
                List.of("rb_add_learner", add.name(), String.join(",", add.peerUrls()));
            case MembershipAction.PromoteLearner promote ->
                List.of("rb_promote_learner", String.join(",", promote.peerUrls()));
            case MembershipAction.RemoveAddedMember remove ->
                List.of("rb_remove_member", remove.peerUrls().getFirst());
            case MembershipAction.RemoveMember remove -> List.of("rb_remove_member", remove.id());
            case MembershipAction.MoveLeader move ->
                List.of("rb_move_leader", Long.toUnsignedString(Long.parseUnsignedLong(move.from(), 16)), move.to());
        };
        return buildShellFunctionCall(call, action.clusterAccess(), action.deadline(), container);
    }

    static List<String> render(MaintenanceAction action, String container) {
        var call = switch (action) {
            case MaintenanceAction.EnableDowngrade enable -> List.of("rb_enable_downgrade", enable.version());
            case MaintenanceAction.CancelDowngrade _ -> List.of("rb_cancel_downgrade");
            case MaintenanceAction.CompactHistory compact -> List.of("rb_compact", Long.toString(compact.revision()));
            case MaintenanceAction.DefragmentMember defragment ->
                List.of(
                        "rb_defragment",
                        defragment
                                .longestPause()
                                .map(ScriptArguments::formatSeconds)
                                .orElse(""));
            case MaintenanceAction.DisarmNoSpaceAlarm _ -> List.of("rb_disarm_no_space");
            case MaintenanceAction.CheckWriteLatency write ->
                List.of("rb_check_write_latency", Long.toString(write.within().toMillis()));
        };
        return buildShellFunctionCall(call, action.clusterAccess(), action.deadline(), container);
    }

    private static List<String> buildShellFunctionCall(
            List<String> call, MembershipAction.EtcdctlConnection through, Duration deadline, String container) {
        var words = new ArrayList<>(List.of(
                call.getFirst(),
                EtcdToolScriptRenderer.runsInContainer(through.etcdctl()) ? container : "",
                formatSeconds(deadline)));
        words.addAll(call.subList(1, call.size()));
        var tls = through.members().getFirst().tls();
        words.addAll(EtcdToolScriptRenderer.buildCommandPrefix(
                through.etcdctl(),
                container,
                tls.map(EtcdToolScriptRenderer::collectCertificateDirectories).orElseGet(LinkedHashSet::new),
                true));
        words.add("--endpoints="
                + through.members().stream().map(EtcdConnectionConfig::url).collect(Collectors.joining(",")));
        tls.ifPresent(files -> words.addAll(EtcdToolScriptRenderer.buildTlsFlags(files)));
        return words;
    }
}
