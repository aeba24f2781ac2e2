package dev.runbook.node.sim;

import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.identity.InitialCluster;
import dev.runbook.model.ActionResult;
import dev.runbook.model.Attributes;
import dev.runbook.model.Failure;
import dev.runbook.model.action.EtcdDataAction;
import dev.runbook.node.MemberReader;
import dev.runbook.node.MemberUnreachable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What etcd's own program does to a simulated node. */
final class SimEtcdData {
    private final SimNode node;
    private final SimCluster cluster;
    private final SimTree tree;

    /** Inodes of what was restored. */
    private final Set<Integer> written = new HashSet<>();

    SimEtcdData(SimNode node) {
        this.node = node;
        this.cluster = node.cluster();
        this.tree = node.tree;
    }

    /** @param origin the run, and the number of the action in it */
    ActionResult apply(EtcdDataAction action, String origin, boolean half) {
        return switch (action) {
            case EtcdDataAction.RestoreData restore -> restore(restore, half);
            case EtcdDataAction.RemoveRestored remove -> remove(remove);
            case EtcdDataAction.ChangeKeys _ ->
                new ActionResult.Failed(Failure.of("a simulated member takes no writes"), Duration.ZERO);
            case EtcdDataAction.SaveSnapshot save -> save(save, origin, half);
        };
    }

    /**
     * As etcdutl does it: IDs come from the initial cluster and the token, the store from the bytes that were sent. What the
     * plan predicted is not looked at.
     */
    private ActionResult restore(EtcdDataAction.RestoreData restore, boolean half) {
        var before = tree.beforeRestore(restore);
        if (before.isPresent()) {
            return before.get();
        }
        var sha256 = tree.content(restore.snapshot()).orElseThrow();
        var sent = tree.sent(sha256);
        if (sent.isEmpty()) {
            return SimTree.failed(restore.snapshot() + " was not sent by a run: a simulated node cannot read it");
        }
        var spec = restore.member();
        try {
            var snapshot = cluster.snapshots().read(sent.get().source(), sha256);
            if (!snapshot.whole() && !restore.skipHashCheck()) {
                return SimTree.failed(restore.snapshot() + ": expected sha256 does not match");
            }
            var initial = InitialCluster.parse(spec.initialCluster());
            var membership = initial.membership(spec.token());
            var store = snapshot.store().predict(spec.bump());
            var members = initial.members().entrySet().stream()
                    .map(member -> new MemberReader.Member(
                            membership.member(member.getKey()).toString(),
                            member.getKey(),
                            member.getValue().stream().map(Object::toString).toList(),
                            List.of(),
                            false))
                    .toList();
            var who = membership.member(spec.name()) + "@" + membership.clusterId();
            cluster.keep(
                    who,
                    new SimStore(
                            snapshot.version().orElse("3.5.0"),
                            members,
                            snapshot.alarms(),
                            new SimStore.Origin.Snapshot(snapshot, store.revision(), store.hash()),
                            List.of()));
            var restored = tree.restored(restore, who, half);
            inode(restore.dataDir()).ifPresent(written::add);
            restore.walDir().flatMap(this::inode).ifPresent(written::add);
            return restored;
        } catch (BadSnapshot | IllegalArgumentException e) {
            return SimTree.failed("etcdutl snapshot restore: " + e.getMessage());
        }
    }

    private ActionResult remove(EtcdDataAction.RemoveRestored remove) {
        var trees = new ArrayList<>(List.of(remove.dataDir() + ".part", remove.dataDir() + SimTree.MARKER));
        Stream.concat(Stream.of(remove.dataDir()), remove.walDir().stream())
                .filter(tree -> inode(tree).filter(written::contains).isPresent())
                .forEach(trees::add);
        if (trees.stream().anyMatch(node.services::disturbs)) {
            cluster.violation(node.name() + " deletes " + remove.dataDir() + " below a running member");
        }
        return tree.removeAll(trees);
    }

    /** The same wherever the data is moved: where its folder is a mount point, only what is in it moves. */
    private Optional<Integer> inode(String folder) {
        return tree.thing(folder + "/member").or(() -> tree.thing(folder)).map(SimTree.Thing::inode);
    }

    private ActionResult save(EtcdDataAction.SaveSnapshot save, String origin, boolean half) {
        var mine = " by " + origin;
        var there = tree.content(save.path());
        if (there.isPresent()) {
            return there.get().endsWith(mine)
                    ? SimTree.already()
                    : SimTree.refused(save.path() + " is there already, and a snapshot replaces no file");
        }
        try (var reader = node.reader(save.access())) {
            var status = reader.status();
            tree.setUp(
                    half ? save.path() + ".part" : save.path(),
                    "snapshot of " + status.memberId() + " at " + status.revision() + mine,
                    Attributes.PRIVATE_FILE);
            return SimTree.done();
        } catch (MemberUnreachable e) {
            return SimTree.failed(String.valueOf(e.getMessage()));
        }
    }
}
