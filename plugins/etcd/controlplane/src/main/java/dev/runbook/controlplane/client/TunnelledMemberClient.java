package dev.runbook.controlplane.client;

import dev.runbook.controlplane.facts.MemberUnreachableReason;
import dev.runbook.controlplane.model.EtcdConnectionConfig;
import dev.runbook.etcd.client.KeyEntry;
import dev.runbook.etcd.copies.SampledWrite;
import dev.runbook.transport.shell.wire.PortForwardTunnel;
import dev.runbook.transport.shell.wire.TunnelFailure;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * Reads from an etcd member through an SSH tunnel. If the connection is lost, reports the tunnel's error, which is more
 * specific.
 */
final class TunnelledMemberClient implements EtcdMemberClient {
    private final EtcdMemberClient reader;
    private final EtcdConnectionConfig access;
    private final PortForwardTunnel tunnel;
    private final MemberConnectionCache connectionCache;
    private volatile boolean failed;

    TunnelledMemberClient(
            EtcdMemberClient reader,
            EtcdConnectionConfig access,
            PortForwardTunnel tunnel,
            MemberConnectionCache connectionCache) {
        this.reader = reader;
        this.access = access;
        this.tunnel = tunnel;
        this.connectionCache = connectionCache;
    }

    @FunctionalInterface
    private interface MemberRequest<T> {
        T send() throws MemberUnreachableException;
    }

    private <T> T executeRequest(MemberRequest<T> request) throws MemberUnreachableException {
        try {
            return request.send();
        } catch (MemberUnreachableException e) {
            failed = true;
            throw withTunnelError(e, access, tunnel);
        }
    }

    /**
     * Replaces a connection failure with the tunnel's error, if any. TLS errors and timeouts are unchanged, because
     * they show that the connection was established.
     */
    static MemberUnreachableException withTunnelError(
            MemberUnreachableException failure, EtcdConnectionConfig access, PortForwardTunnel tunnel) {
        boolean lost = failure.reason() == MemberUnreachableReason.OTHER
                || failure.reason() == MemberUnreachableReason.NOTHING_LISTENS;
        return tunnel.lastFailure()
                .filter(_ -> lost)
                .map(trouble -> new MemberUnreachableException(
                        "etcd at " + access.host() + ":" + access.port() + " is unreachable: " + trouble.message(),
                        toReason(trouble.kind())))
                .orElse(failure);
    }

    @Override
    public MemberStatusReport readStatus() throws MemberUnreachableException {
        return executeRequest(() -> reader.readStatus());
    }

    @Override
    public List<MemberListEntry> listMembers() throws MemberUnreachableException {
        return executeRequest(() -> reader.listMembers());
    }

    @Override
    public HashKvResult computeHashAt(long revision) throws MemberUnreachableException {
        return executeRequest(() -> reader.computeHashAt(revision));
    }

    @Override
    public List<String> listAlarms() throws MemberUnreachableException {
        return executeRequest(() -> reader.listAlarms());
    }

    @Override
    public void probeWrite() throws MemberUnreachableException {
        executeRequest(() -> {
            reader.probeWrite();
            return true;
        });
    }

    @Override
    public List<String> listKeys(String prefix, int limit) throws MemberUnreachableException {
        return executeRequest(() -> reader.listKeys(prefix, limit));
    }

    @Override
    public List<String> listApiServers() throws MemberUnreachableException {
        return executeRequest(reader::listApiServers);
    }

    @Override
    public long visitKeys(long revision, String prefix, Consumer<KeyEntry> visitor) throws MemberUnreachableException {
        return executeRequest(() -> reader.visitKeys(revision, prefix, visitor));
    }

    @Override
    public void visitValues(String prefix, Consumer<KeyEntry> visitor) throws MemberUnreachableException {
        executeRequest(() -> {
            reader.visitValues(prefix, visitor);
            return true;
        });
    }

    @Override
    public List<SampledWrite> sampleWrites(long revision, List<SampledWrite> wanted) throws MemberUnreachableException {
        return executeRequest(() -> reader.sampleWrites(revision, wanted));
    }

    @Override
    public long countKeys(long revision) throws MemberUnreachableException {
        return executeRequest(() -> reader.countKeys(revision));
    }

    @Override
    public SortedMap<String, Long> countObjects(long revision) throws MemberUnreachableException {
        return executeRequest(() -> reader.countObjects(revision));
    }

    @Override
    public Optional<byte[]> readValue(String key) throws MemberUnreachableException {
        return executeRequest(() -> reader.readValue(key));
    }

    @Override
    public String fetchMetrics() throws MemberUnreachableException {
        return executeRequest(() -> reader.fetchMetrics());
    }

    /** Returns the connection to the cache for reuse, or closes it if a request has failed. */
    @Override
    public void close() {
        if (failed) {
            closeConnection();
        } else {
            connectionCache.put(access, this);
        }
    }

    void closeConnection() {
        reader.close();
    }

    private static MemberUnreachableReason toReason(TunnelFailure.Kind kind) {
        return switch (kind) {
            case NOTHING_LISTENS -> MemberUnreachableReason.NOTHING_LISTENS;
            case FORWARDING_REFUSED -> MemberUnreachableReason.FORWARDING_REFUSED;
            case TIMED_OUT -> MemberUnreachableReason.TIMED_OUT;
            case OTHER -> MemberUnreachableReason.OTHER;
        };
    }
}
