package dev.runbook.etcd.history.shipping;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.wal.RemoteWalFollower;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.wal.LogGapException;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.commons.io.function.IORunnable;

/** Ships the log of one member, until anything fails. */
final class MemberSession implements AutoCloseable {
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofMinutes(1);

    /** A prefix without keys. */
    private static final String UNUSED_PREFIX = "\0runbook";

    private final String host;
    private final Clock clock;
    private final LogAppender appender;
    private final RemoteWalFollower follower;
    private final EtcdMemberClient client;
    private final RecentWrites recentWrites = new RecentWrites();
    private boolean hasMemberChange;
    private boolean isFirstRound = true;

    /** What the last round has read, if that is worth a piece. */
    private Optional<Unpublished> unpublished = Optional.empty();

    private record Unpublished(long revision, Instant time, List<SampledWrite> writes) {}

    MemberSession(ShippingTarget target, ShippedCluster.Member member, LogAppender.End end, Clock clock)
            throws NodeUnreachableException, MemberUnreachableException {
        this.clock = clock;
        host = member.node().name();
        appender = new LogAppender(target, end);
        follower = new RemoteWalFollower(
                member.node(),
                member.walDirectory(),
                end.history().clusterId(),
                end.position().index());
        client = EtcdMemberClient.open(member.node(), member.access());
    }

    String host() {
        return host;
    }

    LogAppender appender() {
        return appender;
    }

    /** Returns whether the members have changed since the last call. */
    boolean takeMemberChange() {
        boolean result = hasMemberChange;
        hasMemberChange = false;
        return result;
    }

    /**
     * Reads every write that was acknowledged before this call.
     *
     * @param onProgress is called after the status and before each entry, and may end the round by throwing
     */
    void readRound(IORunnable onProgress) throws IOException, NodeUnreachableException, MemberUnreachableException {
        var time = clock.instant();
        awaitAcknowledgedWrites(/* mayRetry= */ true);
        var status = client.readStatus();
        onProgress.run();
        var published = appender.published();
        if (!ClusterId.parse(status.clusterId()).equals(published.history().clusterId())) {
            throw new LogGapException("the member belongs to another cluster");
        }
        if (status.raftAppliedIndex() < published.position().index()) {
            throw new LogGapException.DivergedException("the member's log ends before the shipped entry "
                    + published.position().index());
        }
        boolean hasLaterEntries = follower.readTo(status, entry -> {
            onProgress.run();
            appender.append(entry);
            recentWrites.add(entry);
            hasMemberChange |= entry.isConfigurationChange();
        });
        appender.requireContinued();
        if (isFirstRound
                || appender.hasNewEntries()
                || Duration.between(published.time(), time).abs().compareTo(HEARTBEAT_INTERVAL) >= 0) {
            // etcd raises its revision just before its applied index, so the revision may be that of the next entry.
            boolean mayBeAhead = hasLaterEntries && appender.lastIndex() == status.raftAppliedIndex();
            long revision = status.revision() - (mayBeAhead ? 1 : 0);
            // The first round has read the segment from its start, and its piece must keep the earlier samples.
            long previous = isFirstRound ? 0 : published.revision();
            unpublished = Optional.of(new Unpublished(revision, time, recentWrites.sample(client, previous, revision)));
        }
        isFirstRound = false;
    }

    /** Uploads what {@link #readRound} has read. Needs nothing from the member. */
    void publishRound() throws IOException {
        if (unpublished.orElse(null) instanceof Unpublished(var revision, var time, var writes)) {
            unpublished = Optional.empty();
            appender.publish(revision, time, writes);
        }
    }

    /** A linearizable read adds no entry. It fails on a member that lags, and on a leader that has been cut off. */
    private void awaitAcknowledgedWrites(boolean mayRetry) throws MemberUnreachableException {
        try {
            client.visitValues(UNUSED_PREFIX, _ -> {});
        } catch (MemberUnreachableException e) {
            // etcd checks the permissions after it has waited. An election fails the reads that are in progress.
            if (mayRetry && e.reason() == MemberUnreachableReason.OTHER) {
                awaitAcknowledgedWrites(/* mayRetry= */ false);
            } else if (e.reason() != MemberUnreachableReason.DENIED) {
                throw e;
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (appender) {
            client.close();
        }
    }
}
