package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.step.FactRequest;
import dev.runbook.engine.runtime.facts.FactProvider;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.gather.RemoteDatabase;
import dev.runbook.etcd.cluster.facts.gather.RunningClusterReader;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.DatabaseSampler;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The number of revisions that a restore adds. Clients resume their watches at revisions of the old cluster, so the
 * restored cluster must start above the highest revision that any client may have seen. Otherwise, clients silently
 * miss events.
 */
sealed interface RevisionBump {
    /** The margin, in revisions, for writes that occur between fact gathering and stopping the members. */
    long MARGIN = DataFingerprint.RESTORE_BUMP;

    /** The margin, in revisions, when a configured member is unreachable and may be ahead of the reachable members. */
    long MARGIN_WITH_UNREACHABLE_MEMBER = 100_000_000;

    /** The margin, in revisions, if no member reports how far the old cluster got, as the etcd documentation recommends. */
    long MARGIN_FOR_UNKNOWN_REVISION = 1_000_000_000;

    /** Requests the comparison of a snapshot with the running cluster. */
    record Request(Path snapshot) implements FactRequest.PluginRequest {}

    /** A revision bump that is computed from the current revisions of the etcd members. */
    record AutomaticBump() implements RevisionBump {}

    record NoBump() implements RevisionBump {}

    record FixedBump(long revisions) implements RevisionBump {
        public FixedBump {
            if (revisions < 1) {
                throw new IllegalArgumentException(
                        "`bump` must be `auto`, `none` or a positive number, not " + revisions);
            }
        }
    }

    /** Records whether the running cluster has a write in common with the snapshot. Its revision cannot show that. */
    static ClusterFacts compareWithCluster(Request request, ClusterFacts cluster, FactProvider.FactSources sources) {
        var snapshots = CachingSnapshotReader.of(sources.files());
        if (sources.simulated()
                || cluster.listServingHosts().isEmpty()
                || !(snapshots.read(request.snapshot())
                        instanceof SnapshotReader.SnapshotReadResult.ValidSnapshot(var facts))) {
            return cluster;
        }
        var snapshot = new DataFingerprint(
                "",
                facts.revision(),
                facts.revision(),
                Optional.empty(),
                Optional.empty(),
                snapshots.sampleWrites(request.snapshot()));
        if (snapshot.listWrites().isEmpty()
                || hasWritesInDatabaseFile(snapshot, cluster, sources.fleet())
                || new RunningClusterReader(sources.fleet(), cluster)
                        .readFingerprint(snapshot)
                        .filter(snapshot::sharesWriteWith)
                        .isPresent()) {
            return cluster;
        }
        return cluster.withOnDemandFacts(cluster.forSteps()
                .withHistory(cluster.forSteps().historyOrNone().withUnrelatedSnapshot()));
    }

    /**
     * Returns whether a few pages of a member's database have at least a quarter of the snapshot's samples. That saves the
     * list of all keys, which takes 45 MB and 13 s for a database of 2 GB. False proves nothing.
     */
    private static boolean hasWritesInDatabaseFile(DataFingerprint snapshot, ClusterFacts cluster, NodeSet fleet) {
        var host = cluster.listServingHosts().stream()
                .max(Comparator.comparing(HostFacts::isLeader))
                .orElseThrow();
        try {
            var database = new RemoteDatabase(
                            fleet.node(host.host()), host.member().orElseThrow().databasePath())
                    .open();
            long shared = DatabaseSampler.sampleWrites(database, snapshot.revision()).orElse(List.of()).stream()
                    .filter(snapshot.listWrites()::contains)
                    .count();
            return 4 * shared >= snapshot.listWrites().size();
        } catch (NodeUnreachableException | CorruptPageException e) {
            // The member may have rewritten a page. The caller then asks the member itself.
            return false;
        }
    }

    static RevisionBump parse(String text) {
        return switch (text) {
            case "auto" -> new AutomaticBump();
            case "none" -> new NoBump();
            default -> {
                try {
                    yield new FixedBump(Long.parseLong(text));
                } catch (NumberFormatException _) {
                    throw new IllegalArgumentException(
                            "`bump` must be `auto`, `none` or a positive number, not " + text);
                }
            }
        };
    }

    /**
     * Returns whether a responding member continues the snapshot. A cluster that has started again without its data
     * says nothing about the revisions that clients have seen.
     */
    private static boolean isCurrentRevisionKnown(ClusterFacts cluster, long snapshotRevision) {
        return cluster.highestRevision().orElse(-1) >= snapshotRevision
                && !cluster.forSteps().historyOrNone().isUnrelatedToSnapshot();
    }

    /** Returns whether a member that does not respond may be ahead of the highest known revision. */
    static boolean isHighestRevisionUncertain(ClusterFacts cluster, long snapshotRevision) {
        var listedElsewhere = cluster.findMembersOnOtherHosts();
        // The members on other hosts may have gone on for days after the reachable members lost their leader.
        boolean mayBeCutOff = !listedElsewhere.isEmpty() && !cluster.hasMemberWithLeader();
        boolean hasUnlistedHost = cluster.findUnreachableInGroup("etcd").size() > listedElsewhere.size();
        return isCurrentRevisionKnown(cluster, snapshotRevision)
                && (mayBeCutOff
                        || hasUnlistedHost
                        || cluster.memberStatuses().count() < cluster.members().size());
    }

    /** Returns the value for {@code --bump-revision}, or empty if the revision is not bumped. */
    default OptionalLong computeBumpAmount(ClusterFacts cluster, long snapshotRevision) {
        return switch (this) {
            case NoBump() -> OptionalLong.empty();
            case FixedBump(var revisions) -> OptionalLong.of(revisions);
            case AutomaticBump() -> {
                long highest =
                        Math.max(snapshotRevision, cluster.highestRevision().orElse(0));
                // After an earlier restore, the data of a stopped member is ahead of the snapshot by more than any
                // margin.
                for (var directory : RecoverySource.listDirectories(cluster)) {
                    if (directory.ownData()) {
                        highest = Math.max(highest, directory.highestRevision());
                    }
                }
                // A record still has the revision of an earlier restore, even if that data no longer exists.
                for (var record : cluster.findCurrent().lineage().records()) {
                    highest = Math.max(
                            highest,
                            record.restore()
                                    .map(ClusterRecord.RestoredRevisions::first)
                                    .orElse(0L));
                }
                yield OptionalLong.of(highest - snapshotRevision + selectMargin(cluster, snapshotRevision));
            }
        };
    }

    private static long selectMargin(ClusterFacts cluster, long snapshotRevision) {
        if (!isCurrentRevisionKnown(cluster, snapshotRevision)) {
            return MARGIN_FOR_UNKNOWN_REVISION;
        }
        return isHighestRevisionUncertain(cluster, snapshotRevision) ? MARGIN_WITH_UNREACHABLE_MEMBER : MARGIN;
    }
}
