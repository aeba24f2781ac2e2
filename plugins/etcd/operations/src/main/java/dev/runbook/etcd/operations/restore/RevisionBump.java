package dev.runbook.etcd.operations.restore;

import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.core.copies.DataFingerprint;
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

    /** The revision bump to use when no etcd member is reachable, as recommended by the etcd documentation. */
    long BUMP_WITHOUT_REACHABLE_MEMBER = 1_000_000_000;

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

    /** Returns whether the cluster's highest revision is uncertain because some members are unreachable. */
    static boolean isHighestRevisionUncertain(ClusterFacts cluster) {
        // The members on other hosts may have gone on for days after the reachable members lost their leader.
        boolean mayBeCutOff = !cluster.findMembersOnOtherHosts().isEmpty()
                && cluster.memberStatuses().allMatch(status -> status.leaderId().isEmpty());
        return cluster.highestRevision().isPresent()
                && (mayBeCutOff
                        || cluster.memberStatuses().count() < cluster.members().size());
    }

    private static long computeRevisionSafetyMargin(ClusterFacts cluster) {
        return isHighestRevisionUncertain(cluster) ? MARGIN_WITH_UNREACHABLE_MEMBER : MARGIN;
    }

    /** Returns the value for {@code --bump-revision}, or empty if the revision is not bumped. */
    default OptionalLong computeBumpAmount(ClusterFacts cluster, long snapshotRevision) {
        return switch (this) {
            case NoBump() -> OptionalLong.empty();
            case FixedBump(var revisions) -> OptionalLong.of(revisions);
            case AutomaticBump() -> {
                var highest = cluster.highestRevision();
                yield OptionalLong.of(
                        highest.isPresent()
                                ? Math.max(0, highest.getAsLong() - snapshotRevision)
                                        + computeRevisionSafetyMargin(cluster)
                                : BUMP_WITHOUT_REACHABLE_MEMBER);
            }
        };
    }
}
