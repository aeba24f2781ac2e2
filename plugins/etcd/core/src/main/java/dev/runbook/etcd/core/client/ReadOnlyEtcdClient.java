package dev.runbook.etcd.core.client;

import com.google.protobuf.ByteString;
import dev.runbook.etcd.core.client.EtcdClientException.FailureReason;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.identity.Alarm;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.identity.Member;
import dev.runbook.etcd.core.identity.MemberId;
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
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A client for one etcd member that never modifies keys.
 *
 * <p>Every call completes by its deadline, with either a result or an {@link EtcdClientException}. Calls are never
 * retried and do not wait for the member to start. This class is thread-safe.
 */
public final class ReadOnlyEtcdClient implements AutoCloseable {
    /**
     * The worst-case time to list one key, in milliseconds. Listing is slow because the member also reads each key's
     * value from disk.
     */
    private static final int SLOWEST_KEY_MILLISECONDS = 10;
    /**
     * The worst-case throughput of HashKV, which reads the whole database. Hashing 2 GB takes 0.3 s from memory, but
     * minutes from a slow disk under write load.
     */
    private static final int SLOWEST_HASHED_BYTES_PER_SECOND = 20_000_000;
    /** How many times longer than for a call the client waits for the next part of a snapshot. */
    private static final int SNAPSHOT_STALL_FACTOR = 6;

    /** The field number of {@code hash_revision} in HashKVResponse, added in 3.6 (etcd: api/etcdserverpb/rpc.proto). */
    private static final int HASH_REVISION = 4;

    /** The TTL of the lease that is granted to test writes, so that the lease expires if it cannot be revoked. */
    private static final int PROBE_LEASE_SECONDS = 30;

    private final GrpcChannelFactory.ChannelHandle connection;
    private final ManagedChannel channel;
    private final String address;
    private final Duration deadline;
    private final String keyUsageWarning;

    private ReadOnlyEtcdClient(
            GrpcChannelFactory.ChannelHandle connection, String address, Duration deadline, String keyUsageWarning) {
        this.connection = connection;
        this.channel = connection.channel();
        this.address = address;
        this.deadline = deadline;
        this.keyUsageWarning = keyUsageWarning;
    }

    /**
     * Creates a client, which connects on the first call.
     *
     * @param address the address of the member, or the local end of a tunnel to it
     * @param tls the TLS material, or empty for a member without TLS
     * @param authority the member's name or IP address (not the tunnel's), with an optional port, which the server's
     *     certificate must contain
     * @param deadline the timeout of each call, which is extended for calls that read a lot of data
     * @throws EtcdClientException if the certificates cannot be used
     */
    public static ReadOnlyEtcdClient open(
            InetSocketAddress address, Optional<TlsMaterial> tls, String authority, Duration deadline)
            throws EtcdClientException {
        var keyUsageWarning = tls.flatMap(TlsMaterial::findKeyUsageWarning).orElse("");
        return new ReadOnlyEtcdClient(
                GrpcChannelFactory.open(address, tls, authority), authority, deadline, keyUsageWarning);
    }

    /** Loads the libraries of the client in the background, which takes about as long as a login. Sends nothing. */
    public static void warmUp() {
        Thread.ofPlatform().daemon().name("etcd-start").start(() -> {
            PemKey.loadLibrary();
            try {
                var unused = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
                GrpcChannelFactory.open(unused, Optional.empty(), "localhost").close();
            } catch (EtcdClientException e) {
                throw new IllegalStateException("a channel without TLS has no certificate that could be invalid", e);
            }
        });
    }

    /** Returns the member's status. Does not require a quorum. */
    public MemberStatus getStatus() throws EtcdClientException {
        return getStatus(deadline);
    }

    /** Like {@link #getStatus()}, with another timeout than that of the client. */
    public MemberStatus getStatus(Duration timeout) throws EtcdClientException {
        StatusResponse status = executeRpc(() -> MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(timeout)
                .status(StatusRequest.getDefaultInstance()));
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
                status.getIsLearner());
    }

    /** Returns the member list. Since etcd 3.5, the read is linearizable and requires a quorum. */
    public List<Member> listMembers() throws EtcdClientException {
        return executeRpc(() -> withDeadline(ClusterGrpc.newBlockingStub(channel))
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

    /** Calls HashKV for a revision, where 0 means the current revision. The timeout grows with the database size. */
    public HashKvResponse hashKv(long revision) throws EtcdClientException {
        var timeout = deadline.plusSeconds(getStatus().dbSize() / SLOWEST_HASHED_BYTES_PER_SECOND);
        try {
            return queryHash(revision, timeout);
        } catch (EtcdClientException failure) {
            if (!(failure.reason() instanceof EtcdClientException.CompactedRevisionReason)) {
                throw failure;
            }
            // Before etcd 3.4.27 and 3.5.10, if the latest revision is compacted, HashKV succeeds only for revision 0.
            HashKvResponse current = queryHash(0, timeout);
            if (current.currentRevision() != revision) {
                throw failure;
            }
            return current;
        }
    }

    private HashKvResponse queryHash(long revision, Duration timeout) throws EtcdClientException {
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
        HashKVResponse response = executeRpc(
                revision,
                () -> MaintenanceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(timeout)
                        .hashKV(request));
        return new HashKvResponse(
                Integer.toUnsignedLong(response.getHash()),
                response.getCompactRevision(),
                response.getUnknownFields().getField(HASH_REVISION).getVarintList().stream()
                        .findFirst()
                        .orElse(revision == 0 ? response.getHeader().getRevision() : revision),
                response.getHeader().getRevision());
    }

    public List<Alarm> listAlarms() throws EtcdClientException {
        AlarmRequest request = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.GET)
                .build();
        return executeRpc(() ->
                withDeadline(MaintenanceGrpc.newBlockingStub(channel)).alarm(request).getAlarmsList().stream()
                        .map(alarm -> Alarm.of(new MemberId(alarm.getMemberID()), alarm.getAlarmValue()))
                        .toList());
    }

    /**
     * Tests whether the cluster accepts writes by granting and revoking a lease. Like a put, a grant needs a quorum, is
     * checked against the quota and is rejected under an alarm (etcd: server/etcdserver/api/v3rpc/quota.go,
     * applierV3Capped). Unlike a put, it changes neither the revision nor HashKV.
     */
    public void checkClusterAcceptsWrites() throws EtcdClientException {
        var grant = LeaseGrantRequest.newBuilder().setTTL(PROBE_LEASE_SECONDS).build();
        long lease = executeRpc(() -> withDeadline(LeaseGrpc.newBlockingStub(channel))
                .leaseGrant(grant)
                .getID());
        var revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
        executeRpc(() -> withDeadline(LeaseGrpc.newBlockingStub(channel)).leaseRevoke(revoke));
    }

    /** Returns the entry for a key from the member's local data, or empty if the key does not exist. */
    public Optional<KeyEntry> getKeyEntry(ByteString key) throws EtcdClientException {
        RangeRequest request =
                RangeRequest.newBuilder().setKey(key).setSerializable(true).build();
        return readRange(request).getKvsList().stream().map(KeyEntry::of).findFirst();
    }

    /** Lists all keys with the given prefix in byte order, at a single revision and without their values. */
    public List<KeyEntry> listKeys(ByteString prefix) throws EtcdClientException {
        List<KeyEntry> keys = new ArrayList<>();
        visitKeys(0, prefix, keys::add);
        return List.copyOf(keys);
    }

    /**
     * Passes all keys with the given prefix to a visitor in byte order, at a single revision and without their values.
     * Only one page of keys is held in memory at a time. The member returns its local data, which may be stale.
     *
     * @param revision the revision to read, or 0 for the current revision
     * @return the revision that was read
     */
    public long visitKeys(long revision, ByteString prefix, Consumer<KeyEntry> visitor) throws EtcdClientException {
        return new PagedKeyLister(this::readRange, revision, prefix, true).visitKeys(visitor);
    }

    /**
     * Samples the writes up to a revision that the member has reached.
     *
     * @param wanted the samples of another copy to look up, or an empty list to choose samples of every age
     */
    public List<SampledWrite> sampleWrites(long revision, List<SampledWrite> wanted) throws EtcdClientException {
        var sampler = new MemberSampler(this::readRange, revision, wanted);
        try {
            return sampler.sampleAt(revision);
        } catch (EtcdClientException failure) {
            if (!(failure.reason() instanceof EtcdClientException.CompactedRevisionReason)) {
                throw failure;
            }
            return sampler.sampleAt(0);
        }
    }

    /** Passes all keys with the given prefix and their values to a visitor. The read is linearizable. */
    public void visitValues(ByteString prefix, Consumer<KeyEntry> visitor) throws EtcdClientException {
        new PagedKeyLister(this::readRange, 0, prefix, false).includeValues().visitKeys(visitor);
    }

    /**
     * Counts the keys under a prefix at a revision, grouped by sub-prefix. Only one key per group is fetched, because
     * listing all keys would make the member read every value in its store.
     *
     * @param groupPrefix maps a key to the prefix of its group
     */
    public SortedMap<ByteString, Long> countKeysByGroup(
            long revision, ByteString prefix, UnaryOperator<ByteString> groupPrefix) throws EtcdClientException {
        return new KeyPrefixCounter(this::readRange, revision).count(prefix, groupPrefix);
    }

    /** Returns the addresses of the API servers that hold a lease, as seen by this member, under any etcd prefix. */
    public List<String> findApiServers() throws EtcdClientException {
        return new ApiServerLeases(this::readRange).findAddresses();
    }

    /**
     * Returns the number of keys at a revision. The count excludes the empty key that {@code etcdutl snapshot restore
     * --bump-revision} writes.
     */
    public long countKeys(long revision) throws EtcdClientException {
        return readRange(RangeRequest.newBuilder()
                        .setKey(KeyRanges.FIRST)
                        .setRangeEnd(KeyRanges.getPrefixRangeEnd(ByteString.EMPTY))
                        .setRevision(revision)
                        .setCountOnly(true)
                        .setSerializable(true)
                        .build())
                .getCount();
    }

    /**
     * Streams a snapshot of the member's database to an output stream, with backpressure, and verifies the trailing
     * SHA-256.
     *
     * @param file the member's database file. If the snapshot is large enough that copying the file is faster than
     *     gRPC, most of the data is read from this file.
     * @param timeout the timeout for the whole transfer. A member that stops sending fails the transfer earlier.
     * @throws IOException if writing to the output stream or reading the file fails
     */
    public SnapshotTransferResult streamSnapshot(
            DatabaseFile file, Duration timeout, OutputStream target, SnapshotProgressListener progress)
            throws EtcdClientException, IOException {
        Context.CancellableContext transfer = Context.current().withCancellation();
        Context outer = transfer.attach();
        long startNanos = System.nanoTime();
        try {
            channel.resetConnectBackoff();
            var messages = new SnapshotResponseIterator(deadline.multipliedBy(SNAPSHOT_STALL_FACTOR));
            MaintenanceGrpc.newStub(channel)
                    .withDeadlineAfter(timeout)
                    .snapshot(SnapshotRequest.getDefaultInstance(), messages);
            return new SnapshotTransfer(messages, target, progress).transfer(file);
        } catch (StatusRuntimeException failure) {
            throw toEtcdFailure(failure, startNanos, 0);
        } finally {
            transfer.detach(outer);
            // Cancelling the gRPC context also ends the member's read transaction if it is still open.
            transfer.close();
        }
    }

    private RangeResponse readRange(RangeRequest request) throws EtcdClientException {
        return executeRpc(
                request.getRevision(),
                () -> KVGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(deadline.plusMillis(request.getLimit() * SLOWEST_KEY_MILLISECONDS))
                        .range(request));
    }

    private <S extends AbstractStub<S>> S withDeadline(S stub) {
        return stub.withDeadlineAfter(deadline);
    }

    private <T> T executeRpc(Supplier<T> call) throws EtcdClientException {
        return executeRpc(0, call);
    }

    private <T> T executeRpc(long revision, Supplier<T> call) throws EtcdClientException {
        long startNanos = System.nanoTime();
        try {
            // Reset gRPC's reconnection back-off, because after an outage gRPC would otherwise wait for minutes before
            // reconnecting.
            channel.resetConnectBackoff();
            return call.get();
        } catch (StatusRuntimeException failure) {
            throw toEtcdFailure(failure, startNanos, revision);
        }
    }

    private EtcdClientException toEtcdFailure(StatusRuntimeException failure, long startNanos, long revision) {
        var waited = Duration.ofNanos(System.nanoTime() - startNanos);
        var reason = classifyFailure(failure.getStatus(), address, waited, revision);
        if (reason instanceof EtcdClientException.TlsHandshakeFailureReason(var where, var detail)
                && !keyUsageWarning.isEmpty()) {
            reason = new EtcdClientException.TlsHandshakeFailureReason(where, detail + " (" + keyUsageWarning + ")");
        }
        return new EtcdClientException(reason);
    }

    /** Closes the connection to etcd, which causes any calls in progress to fail. */
    @Override
    public void close() {
        connection.close();
    }

    /**
     * Maps a gRPC status to an {@link EtcdClientException}. The etcd error messages are defined in
     * api/v3rpc/rpctypes/error.go.
     *
     * @param revision the requested revision, or 0 if none was requested
     */
    private static FailureReason classifyFailure(Status status, String address, Duration waited, long revision) {
        String detail = toSingleLine(status.getDescription());
        var code = status.getCode();
        if (code == Status.Code.UNAVAILABLE) {
            return classifyUnavailableError(status, address, waited, detail);
        }
        // etcd receives the client's deadline and may detect the timeout before the client does.
        if (code == Status.Code.DEADLINE_EXCEEDED
                || (code == Status.Code.UNKNOWN && detail.contains("context deadline exceeded"))) {
            return new EtcdClientException.RequestTimeoutReason(address, waited);
        }
        if (code == Status.Code.UNAUTHENTICATED
                || code == Status.Code.PERMISSION_DENIED
                || (code == Status.Code.INVALID_ARGUMENT && detail.contains("user name is empty"))
                // The Maintenance service passes on the errors of the auth package without a status code.
                || (code == Status.Code.UNKNOWN && detail.startsWith("auth: "))) {
            return new EtcdClientException.PermissionDeniedReason(detail);
        }
        if (code == Status.Code.OUT_OF_RANGE && detail.contains("compacted")) {
            return new EtcdClientException.CompactedRevisionReason(revision);
        }
        if (code == Status.Code.OUT_OF_RANGE && detail.contains("future revision")) {
            return new EtcdClientException.FutureRevisionReason(revision);
        }
        return new EtcdClientException.ServerErrorReason(code.name(), detail);
    }

    private static FailureReason classifyUnavailableError(
            Status status, String address, Duration waited, String detail) {
        if (detail.startsWith("etcdserver: ")) {
            return new EtcdClientException.QuorumLossReason(detail.substring("etcdserver: ".length()));
        }
        // A hung process still accepts connections, so a handshake timeout does not indicate a certificate problem.
        if (findCause(status.getCause(), SslHandshakeTimeoutException.class).isPresent()) {
            return new EtcdClientException.RequestTimeoutReason(address, waited);
        }
        Optional<SSLException> tls = findCause(status.getCause(), SSLException.class);
        if (tls.isPresent()) {
            return new EtcdClientException.TlsHandshakeFailureReason(address, getRootCauseMessage(tls.get()));
        }
        return new EtcdClientException.ConnectionFailureReason(
                address,
                findCause(status.getCause(), IOException.class)
                        .map(ReadOnlyEtcdClient::getRootCauseMessage)
                        .orElse(detail));
    }

    private static <T extends Throwable> Optional<T> findCause(@Nullable Throwable failure, Class<T> kind) {
        for (Throwable at = failure; at != null; at = at.getCause()) {
            if (kind.isInstance(at)) {
                return Optional.of(kind.cast(at));
            }
        }
        return Optional.empty();
    }

    /** Returns the message of the root cause, which is the most specific, such as an expired certificate. */
    private static String getRootCauseMessage(Throwable failure) {
        String text = failure instanceof ClosedChannelException
                ? "the peer closed the connection immediately"
                : toSingleLine(failure.getMessage());
        for (Throwable at = failure.getCause(); at != null; at = at.getCause()) {
            text = at.getMessage() == null ? text : toSingleLine(at.getMessage());
        }
        return text;
    }

    private static String toSingleLine(@Nullable String text) {
        return text == null ? "no reason given" : text.replaceAll("\\s+", " ").strip();
    }
}
