package dev.runbook.etcd.client;

import com.google.protobuf.ByteString;
import dev.runbook.etcd.identity.Alarm;
import dev.runbook.etcd.identity.ClusterId;
import dev.runbook.etcd.identity.Member;
import dev.runbook.etcd.identity.MemberId;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A client of one member that never changes a key.
 *
 * <p>Every call ends by its deadline, with a result or an {@link EtcdFailure}. No call waits for a member to start, and no
 * call is retried. Several threads may use it.
 */
public final class EtcdReader implements AutoCloseable {
    /** For a key a member reads its value, too, each from another place on its disk. */
    private static final int SLOWEST_KEY_MILLISECONDS = 10;
    /** HashKV reads the whole database: 2 GB in 0.3 s from memory, and in minutes from a slow disk beside writes. */
    private static final int SLOWEST_HASHED_BYTES_PER_SECOND = 20_000_000;
    /** {@code hash_revision} of HashKVResponse, since 3.6 (etcd: api/etcdserverpb/rpc.proto). */
    private static final int HASH_REVISION = 4;

    /** A lease that could not be revoked expires after this time. */
    private static final int PROBE_LEASE_SECONDS = 30;

    private final MemberChannels.Open connection;
    private final ManagedChannel channel;
    private final String address;
    private final Duration deadline;
    private final String weakness;

    private EtcdReader(MemberChannels.Open connection, String address, Duration deadline, String weakness) {
        this.connection = connection;
        this.channel = connection.channel();
        this.address = address;
        this.deadline = deadline;
        this.weakness = weakness;
    }

    /** Whether a result must hold for the whole cluster. */
    public enum Consistency {
        /** The member confirms with the others first, so it needs a quorum. */
        LINEARIZABLE,
        /** The member's own data, which may be stale. */
        LOCAL
    }

    /**
     * Creates a client; the first call connects.
     *
     * @param address of the member, or of the near end of a tunnel to it
     * @param tls empty for a member without TLS
     * @param authority name or IP address that the server's certificate must contain, with or without a port: that of the member,
     *     not of the tunnel
     * @param deadline of each call, longer where the member reads much
     * @throws EtcdFailure when the certificates cannot be used
     */
    public static EtcdReader open(
            InetSocketAddress address, Optional<TlsMaterial> tls, String authority, Duration deadline)
            throws EtcdFailure {
        var weakness = tls.flatMap(TlsMaterial::weakness).orElse("");
        return new EtcdReader(MemberChannels.open(address, tls, authority), authority, deadline, weakness);
    }

    /** The member's status; needs no quorum. */
    public MemberStatus status() throws EtcdFailure {
        StatusResponse status = query(
                0, () -> timed(MaintenanceGrpc.newBlockingStub(channel)).status(StatusRequest.getDefaultInstance()));
        return new MemberStatus(
                new MemberId(status.getHeader().getMemberId()),
                new ClusterId(status.getHeader().getClusterId()),
                status.getHeader().getRevision(),
                status.getRaftTerm(),
                status.getRaftAppliedIndex(),
                status.getLeader() == 0 ? Optional.empty() : Optional.of(new MemberId(status.getLeader())),
                status.getVersion(),
                status.getDbSize(),
                status.getDbSizeInUse(),
                status.getIsLearner(),
                status.getErrorsList());
    }

    /** The member list of this member; since etcd 3.5 the read is linearizable, so it needs a quorum. */
    public List<Member> memberList() throws EtcdFailure {
        return query(
                0,
                () -> timed(ClusterGrpc.newBlockingStub(channel))
                        .memberList(MemberListRequest.getDefaultInstance())
                        .getMembersList()
                        .stream()
                        .map(member -> new Member(
                                new MemberId(member.getID()),
                                member.getName(),
                                member.getPeerURLsList(),
                                member.getClientURLsList(),
                                member.getIsLearner()))
                        .toList());
    }

    /**
     * The hash of the member's own store at a revision. The deadline grows with the database.
     *
     * @param revision 0 for the current one, which may change between two calls
     */
    public KvHash hashKv(long revision) throws EtcdFailure {
        var within = deadline.plusSeconds(status().dbSize() / SLOWEST_HASHED_BYTES_PER_SECOND);
        try {
            return queryHash(revision, within);
        } catch (EtcdFailure failure) {
            if (!(failure.reason() instanceof EtcdFailure.Compacted)) {
                throw failure;
            }
            // Before 3.4.27 and 3.5.10, a store whose last revision is compacted returns its hash only for revision 0.
            KvHash current = queryHash(0, within);
            if (current.currentRevision() != revision) {
                throw failure;
            }
            return current;
        }
    }

    private KvHash queryHash(long revision, Duration within) throws EtcdFailure {
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
        HashKVResponse response = query(
                revision,
                () -> MaintenanceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(within)
                        .hashKV(request));
        return new KvHash(
                Integer.toUnsignedLong(response.getHash()),
                response.getCompactRevision(),
                response.getUnknownFields().getField(HASH_REVISION).getVarintList().stream()
                        .findFirst()
                        .orElse(revision == 0 ? response.getHeader().getRevision() : revision),
                response.getHeader().getRevision());
    }

    /** The alarms of all members. */
    public List<Alarm> alarms() throws EtcdFailure {
        AlarmRequest request = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.GET)
                .build();
        return query(
                0,
                () -> timed(MaintenanceGrpc.newBlockingStub(channel)).alarm(request).getAlarmsList().stream()
                        .map(alarm -> Alarm.of(new MemberId(alarm.getMemberID()), alarm.getAlarmValue()))
                        .toList());
    }

    /**
     * Grants a lease and revokes it. Like a put, a grant needs a quorum, is checked against the quota and is rejected under an alarm
     * (etcd: server/etcdserver/api/v3rpc/quota.go, applierV3Capped). Unlike a put, it changes neither the revision nor HashKV.
     */
    public void probeWrite() throws EtcdFailure {
        var grant = LeaseGrantRequest.newBuilder().setTTL(PROBE_LEASE_SECONDS).build();
        long lease = query(
                0,
                () -> timed(LeaseGrpc.newBlockingStub(channel))
                        .leaseGrant(grant)
                        .getID());
        var revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
        query(0, () -> timed(LeaseGrpc.newBlockingStub(channel)).leaseRevoke(revoke));
    }

    /** One key; empty when the store does not have it. */
    public Optional<KeyEntry> get(ByteString key, Consistency consistency) throws EtcdFailure {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(key)
                .setSerializable(consistency == Consistency.LOCAL)
                .build();
        return range(request).getKvsList().stream().map(KeyEntry::of).findFirst();
    }

    /** All keys that start with a prefix, without their values, in byte order, as of one revision. */
    public List<KeyEntry> listKeys(ByteString prefix, Consistency consistency) throws EtcdFailure {
        List<KeyEntry> keys = new ArrayList<>();
        visitKeys(0, prefix, consistency, keys::add);
        return List.copyOf(keys);
    }

    /**
     * Passes all keys that start with a prefix to a visitor, without their values, in byte order, as of one revision. Only a
     * page of them is in memory at a time.
     *
     * @param revision 0 for the current one
     * @return that revision
     */
    public long visitKeys(long revision, ByteString prefix, Consistency consistency, Consumer<KeyEntry> visitor)
            throws EtcdFailure {
        return new KeyPages(this::range, revision, prefix, consistency == Consistency.LOCAL).visit(visitor);
    }

    /**
     * Counts the keys of each family under a prefix at a revision, and reads one key of each family and no value: to list keys, a
     * member reads their values too, which is its whole store.
     *
     * @param family of a key: what all its keys begin with
     */
    public SortedMap<ByteString, Long> countFamilies(long revision, ByteString prefix, UnaryOperator<ByteString> family)
            throws EtcdFailure {
        return new KeyFamilies(this::range, revision).count(prefix, family);
    }

    /** Addresses of the API servers that keep a lease, as this member sees them, below whatever prefix. */
    public List<String> apiServers() throws EtcdFailure {
        return new ApiServerLeases(this::range).addresses();
    }

    /** The number of keys at a revision; a bump's record, which has the key "", is none. */
    public long countKeys(long revision, Consistency consistency) throws EtcdFailure {
        return range(RangeRequest.newBuilder()
                        .setKey(KeyRanges.FIRST)
                        .setRangeEnd(KeyRanges.endOf(ByteString.EMPTY))
                        .setRevision(revision)
                        .setCountOnly(true)
                        .setSerializable(consistency == Consistency.LOCAL)
                        .build())
                .getCount();
    }

    /**
     * Passes a snapshot of the member's store to a target, as fast as that takes it, and checks the SHA-256 at its end.
     *
     * @param file of the member, for the larger part of a large snapshot
     * @param within deadline of the whole transfer
     * @throws IOException of the target, or of the file
     */
    public StreamedSnapshot streamSnapshot(
            DatabaseFile file, Duration within, OutputStream target, SnapshotProgress progress)
            throws EtcdFailure, IOException {
        Context.CancellableContext transfer = Context.current().withCancellation();
        Context outer = transfer.attach();
        long begun = System.nanoTime();
        try {
            channel.resetConnectBackoff();
            var messages = new SnapshotMessages();
            MaintenanceGrpc.newStub(channel)
                    .withDeadlineAfter(within)
                    .snapshot(SnapshotRequest.getDefaultInstance(), messages);
            return new SnapshotTransfer(messages, target, progress).from(file);
        } catch (StatusRuntimeException failure) {
            throw explained(failure, begun, 0);
        } finally {
            transfer.detach(outer);
            // Ends the member's transaction, too, if it is still open.
            transfer.close();
        }
    }

    private RangeResponse range(RangeRequest request) throws EtcdFailure {
        return query(
                request.getRevision(),
                () -> KVGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(deadline.plusMillis(request.getLimit() * SLOWEST_KEY_MILLISECONDS))
                        .range(request));
    }

    private <S extends AbstractStub<S>> S timed(S stub) {
        return stub.withDeadlineAfter(deadline);
    }

    private <T> T query(long revision, Supplier<T> call) throws EtcdFailure {
        long begun = System.nanoTime();
        try {
            // After an outage gRPC would wait for minutes before it reconnects.
            channel.resetConnectBackoff();
            return call.get();
        } catch (StatusRuntimeException failure) {
            throw explained(failure, begun, revision);
        }
    }

    private EtcdFailure explained(StatusRuntimeException failure, long begun, long revision) {
        var waited = Duration.ofNanos(System.nanoTime() - begun);
        var found = GrpcFailures.of(failure.getStatus(), address, waited, revision);
        return found.reason() instanceof EtcdFailure.TlsRefused(var where, var detail) && !weakness.isEmpty()
                ? new EtcdFailure(new EtcdFailure.TlsRefused(where, detail + " (" + weakness + ")"))
                : found;
    }

    /** Closes the connection; calls in flight fail. */
    @Override
    public void close() {
        connection.close();
    }
}
