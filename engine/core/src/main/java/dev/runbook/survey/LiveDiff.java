package dev.runbook.survey;

import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.client.KeyEntry;
import dev.runbook.etcd.objects.KeyChange;
import dev.runbook.etcd.objects.MirrorPods;
import dev.runbook.etcd.objects.StoreDiff;
import dev.runbook.etcd.snapshot.StoreView;
import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.LiveMember;
import dev.runbook.node.MemberReader;
import dev.runbook.node.MemberUnreachable;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Compares a snapshot with a running cluster. Reads keys only, page by page, with serializable reads from one member,
 * preferably a follower; API servers are not involved.
 */
public final class LiveDiff {
    private static final int MOST_NODES = 20_000;

    private LiveDiff() {}

    /** Result of the comparison. */
    public sealed interface Result {
        /**
         * All keys are compared.
         *
         * @param revision of the cluster at which its keys were read
         * @param mirrorPods keys of the objects of static pods that a restore deletes
         */
        record Compared(String host, long revision, Set<String> mirrorPods) implements Result {
            public Compared {
                mirrorPods = Set.copyOf(mirrorPods);
            }
        }

        /** No member answers, so the cluster's present keys are unknown. */
        record NoMemberAnswers() implements Result {}

        /** The connection to the member was lost, so the changes shown so far are incomplete. */
        record Lost(String host, String reason) implements Result {}
    }

    /** A host whose member answers. */
    private record Answering(String host, LiveMember.Answers answers) {
        private boolean leader() {
            return answers.leaderId().equals(Optional.of(answers.memberId()));
        }
    }

    /**
     * Compares the keys.
     *
     * @param read counts the keys of the cluster as they come
     * @throws BadSnapshot when the snapshot turns out to be damaged
     */
    public static Result compare(
            NodeSet fleet, ClusterFacts facts, StoreView snapshot, LongAdder read, Consumer<KeyChange> changes)
            throws BadSnapshot {
        return compare(fleet, facts, snapshot, read, changes, StoreDiff::end);
    }

    /** The same for who only counts, in a fraction of the time where a restore brings back millions of keys. */
    public static Result count(
            NodeSet fleet, ClusterFacts facts, StoreView snapshot, LongAdder read, Consumer<KeyChange> changes)
            throws BadSnapshot {
        return compare(fleet, facts, snapshot, read, changes, StoreDiff::endUnsorted);
    }

    private interface Ending {
        void of(StoreDiff diff) throws BadSnapshot;
    }

    private static Result compare(
            NodeSet fleet,
            ClusterFacts facts,
            StoreView snapshot,
            LongAdder read,
            Consumer<KeyChange> changes,
            Ending ending)
            throws BadSnapshot {
        var newest = facts.hosts().entrySet().stream()
                .flatMap(entry -> entry.getValue().member().stream()
                        .map(member -> member.live())
                        .filter(LiveMember.Answers.class::isInstance)
                        .map(live -> new Answering(entry.getKey(), (LiveMember.Answers) live)))
                .max(Comparator.comparingLong((Answering one) -> one.answers().revision())
                        .thenComparing(one -> !one.leader()));
        if (newest.isEmpty()) {
            return new Result.NoMemberAnswers();
        }
        var host = newest.get().host();
        var access = facts.of(host).member().orElseThrow().access();
        var pods = new ArrayList<String>();
        var diff = new StoreDiff(snapshot, change -> {
            if (MirrorPods.deletesPod(change)) {
                pods.add(change.key());
            }
            changes.accept(change);
        });
        try (var reader = fleet.node(host).openMember(access)) {
            long revision = reader.visitKeys(0, "", key -> {
                read.increment();
                accept(diff, key);
            });
            ending.of(diff);
            return new Result.Compared(host, revision, mirrorPods(reader, pods));
        } catch (MemberUnreachable | NodeUnreachable e) {
            return new Result.Lost(host, String.valueOf(e.getMessage()));
        } catch (Damage damage) {
            throw damage.bad;
        }
    }

    private static Set<String> mirrorPods(MemberReader reader, List<String> pods) throws MemberUnreachable {
        var found = new HashSet<String>();
        if (!pods.isEmpty()) {
            var prefix = MirrorPods.nodesBeside(pods.getFirst());
            var nodes = reader.keys(prefix, MOST_NODES).stream()
                    .map(key -> key.substring(prefix.length()))
                    .toList();
            for (var pod : MirrorPods.candidates(pods, nodes)) {
                if (reader.value(pod).filter(MirrorPods::isOne).isPresent()) {
                    found.add(pod);
                }
            }
        }
        return found;
    }

    private static void accept(StoreDiff diff, KeyEntry key) {
        try {
            diff.current(
                    key.key().toByteArray(),
                    new StoreDiff.History(key.createRevision(), key.modRevision(), key.version()));
        } catch (BadSnapshot bad) {
            throw new Damage(bad);
        }
    }

    /** Carries a checked exception through the client's callback. */
    private static final class Damage extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient BadSnapshot bad;

        private Damage(BadSnapshot bad) {
            super(bad);
            this.bad = bad;
        }
    }
}
