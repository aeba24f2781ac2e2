package dev.runbook.etcd.cluster.client;

import com.google.protobuf.ByteString;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.core.client.EtcdClientException;
import dev.runbook.etcd.core.client.KeyEntry;
import dev.runbook.etcd.core.client.ReadOnlyEtcdClient;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.objects.RegistryKey;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Reads from one etcd member through the jetcd client library. */
record JetcdMemberClient(ReadOnlyEtcdClient reader, MetricsClient metrics, Optional<MemberTunnel> tunnel)
        implements EtcdMemberClient {

    @FunctionalInterface
    private interface EtcdRequest<T> {
        T send() throws EtcdClientException;
    }

    private <T> T executeRequest(EtcdRequest<T> request) throws MemberUnreachableException {
        try {
            return request.send();
        } catch (EtcdClientException e) {
            var failure = toMemberUnreachableException(e);
            throw tunnel.map(used -> used.recordFailure(failure)).orElse(failure);
        }
    }

    @Override
    public MemberStatusReport readStatus() throws MemberUnreachableException {
        return readStatus(JetcdMemberDialer.DEADLINE);
    }

    @Override
    public MemberStatusReport readStatus(Duration timeout) throws MemberUnreachableException {
        var status = executeRequest(() -> reader.getStatus(timeout));
        return new MemberStatusReport(
                status.member().toString(),
                status.cluster().toString(),
                status.leader().map(Object::toString),
                status.version(),
                status.revision(),
                status.raftTerm(),
                status.raftAppliedIndex(),
                status.dbSize(),
                status.dbSizeInUse(),
                status.learner());
    }

    @Override
    public List<MemberListEntry> listMembers() throws MemberUnreachableException {
        return executeRequest(reader::listMembers).stream()
                .map(member -> new MemberListEntry(
                        member.id().toString(),
                        member.name(),
                        member.peerUrls(),
                        member.clientUrls(),
                        member.learner()))
                .toList();
    }

    @Override
    public HashKvResult computeHashAt(long revision) throws MemberUnreachableException {
        var response = executeRequest(() -> reader.hashKv(revision));
        return new HashKvResult(response.hash(), response.compactRevision(), response.hashRevision());
    }

    @Override
    public List<String> listAlarms() throws MemberUnreachableException {
        return executeRequest(reader::listAlarms).stream()
                .map(alarm -> alarm.type() + " " + alarm.member())
                .toList();
    }

    @Override
    public void probeWrite() throws MemberUnreachableException {
        executeRequest(() -> {
            reader.checkClusterAcceptsWrites();
            return true;
        });
    }

    @Override
    public List<String> listKeys(String prefix, int limit) throws MemberUnreachableException {
        return executeRequest(() -> reader.listKeys(ByteString.copyFromUtf8(prefix))).stream()
                .limit(limit)
                .map(entry -> entry.key().toStringUtf8())
                .toList();
    }

    @Override
    public List<String> listApiServers() throws MemberUnreachableException {
        return executeRequest(reader::findApiServers);
    }

    @Override
    public long visitKeys(long revision, String prefix, Consumer<KeyEntry> visitor) throws MemberUnreachableException {
        return executeRequest(() -> reader.visitKeys(revision, ByteString.copyFromUtf8(prefix), visitor));
    }

    @Override
    public void visitValues(String prefix, Consumer<KeyEntry> visitor) throws MemberUnreachableException {
        executeRequest(() -> {
            reader.visitValues(ByteString.copyFromUtf8(prefix), visitor);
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
        var families = executeRequest(() -> reader.countKeysByGroup(
                revision,
                ByteString.copyFromUtf8("/registry/"),
                key -> ByteString.copyFromUtf8(RegistryKey.getResourcePrefix(key.toStringUtf8()))));
        var counts = new TreeMap<String, Long>();
        families.forEach((family, count) ->
                counts.merge(RegistryKey.of(family.toStringUtf8()).resource(), count, Long::sum));
        return counts;
    }

    @Override
    public Optional<byte[]> readValue(String key) throws MemberUnreachableException {
        return executeRequest(() -> reader.getKeyEntry(ByteString.copyFromUtf8(key)))
                .map(entry -> entry.value().toByteArray());
    }

    @Override
    public Optional<KeyEntry> readEntry(byte[] key) throws MemberUnreachableException {
        return executeRequest(() -> reader.getKeyEntry(ByteString.copyFrom(key)));
    }

    @Override
    public String fetchMetrics() throws MemberUnreachableException {
        return executeRequest(metrics::fetchMetricsPage);
    }

    @Override
    public boolean hasV2Keys() throws MemberUnreachableException {
        return executeRequest(metrics::hasV2Keys);
    }

    @Override
    public void close() {
        tunnel.ifPresentOrElse(used -> used.release(this), this::closeConnection);
    }

    void closeConnection() {
        reader.close();
    }

    static MemberUnreachableException toMemberUnreachableException(EtcdClientException failure) {
        return new MemberUnreachableException(
                String.valueOf(failure.getMessage()), toUnreachableReason(failure.reason()));
    }

    private static MemberUnreachableReason toUnreachableReason(EtcdClientException.FailureReason reason) {
        return switch (reason) {
            case EtcdClientException.ConnectionFailureReason(var _, var detail) ->
                detail.toLowerCase(Locale.ROOT).contains("refused")
                        ? MemberUnreachableReason.NOTHING_LISTENS
                        : MemberUnreachableReason.OTHER;
            case EtcdClientException.TlsHandshakeFailureReason _, EtcdClientException.InvalidTlsConfigReason _ ->
                MemberUnreachableReason.TLS;
            case EtcdClientException.PermissionDeniedReason _ -> MemberUnreachableReason.DENIED;
            case EtcdClientException.RequestTimeoutReason _ -> MemberUnreachableReason.TIMED_OUT;
            case EtcdClientException.CompactedRevisionReason _ -> MemberUnreachableReason.COMPACTED;
            case EtcdClientException.QuorumLossReason _,
                    EtcdClientException.FutureRevisionReason _,
                    EtcdClientException.SnapshotDownloadFailureReason _,
                    EtcdClientException.ServerErrorReason _ -> MemberUnreachableReason.OTHER;
        };
    }
}
