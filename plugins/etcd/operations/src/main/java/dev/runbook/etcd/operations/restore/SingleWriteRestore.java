package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.Execution;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.transport.SudoLogPolicy;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellQuoter;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.facts.gather.RemoteDatabase;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.snapshot.RestoreEdits;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CancellationException;

/**
 * Makes a snapshot on a host the database of a new member, without the copy that etcdutl would write.
 *
 * <p>The edits are computed from the host's own file when the action runs. They contain values of the snapshot, so
 * they are in no plan or journal, and a takeover needs no file from the first controller. If they cannot be computed,
 * or the host's etcdutl disagrees with them, that etcdutl restores the snapshot.
 *
 * @param withTool the call that restores the snapshot with etcdutl
 * @param stubCommands the commands that restore the stub and print the status of the result
 */
record SingleWriteRestore(
        RestoreSnapshot restore,
        RestoreSnapshot.DatabaseSource source,
        ShellCall withTool,
        List<List<String>> stubCommands)
        implements Execution.ControllerTask {

    @Override
    public ActionResult run(Execution.Context context) throws NodeUnreachableException {
        var node = TunnelledMemberConnector.of(context.host()).node();
        var arguments = new ArrayList<>(List.of(selectHandling()));
        arguments.addAll(describeEdits(node));
        arguments.addAll(withTool.arguments());
        try {
            while (!node.tryWithdrawSharedFile(restore.snapshot())) {
                context.reportStatus("other hosts are still downloading the snapshot from this host");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new CancellationException();
        }
        return context.finishOnHost(RestoreScript.SCRIPT.call("rb_restore_with_edits", arguments));
    }

    private String selectHandling() {
        return switch (source) {
            case MOVED_SNAPSHOT -> "move";
            case COPIED_SNAPSHOT -> restore.tool() instanceof EtcdTool.ResourceLimitedBinary ? "copy-gently" : "copy";
        };
    }

    private List<String> describeEdits(RemoteShellNode node) {
        if (node.sessionLimits().hasSudoLog() && node.sudoLogPolicy() == SudoLogPolicy.REFUSE) {
            return describeObstacle("sudo would record parts of the snapshot");
        }
        var member = restore.member();
        try {
            var database = new RemoteDatabase(node, restore.snapshot()).open();
            return RestoreEdits.compute(
                            database, InitialCluster.parse(member.initialCluster()), member.token(), member.bump())
                    .map(this::encode)
                    .orElseGet(() -> describeObstacle("the snapshot has other buckets than usual"));
        } catch (CorruptPageException | NodeUnreachableException e) {
            // An earlier attempt may have moved the snapshot. The host then has the edits of that attempt.
            return describeObstacle("its pages could not be read: " + e.getMessage());
        }
    }

    private List<String> encode(RestoreEdits edits) {
        var base64 = Base64.getEncoder();
        return List.of(
                "",
                base64.encodeToString(edits.stub()),
                ShellQuoter.quoteAll(stubCommands.getFirst()),
                ShellQuoter.quoteAll(stubCommands.getLast()),
                Long.toHexString(edits.restoredStubHash()),
                Long.toString(edits.patch().offset()),
                base64.encodeToString(edits.patch().pages()),
                base64.encodeToString(edits.patch().metaPages()));
    }

    private static List<String> describeObstacle(String reason) {
        return List.of(reason, "", "", "", "", "", "", "");
    }
}
