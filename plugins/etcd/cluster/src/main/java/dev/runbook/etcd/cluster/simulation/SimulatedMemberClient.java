package dev.runbook.etcd.cluster.simulation;

import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.KeyEntry;
import dev.runbook.etcd.core.objects.RegistryKey;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** An etcd client for the member on a simulated host. Each call sees the member's current state. */
public record SimulatedMemberClient(SimulatedCluster cluster, String host, EtcdConnectionConfig access, String viaNode)
        implements EtcdMemberClient {

    private SimulatedEtcdMember requireRunningMember() throws MemberUnreachableException {
        var forwardingFailure = cluster.unreachableReason(viaNode)
                .filter(status -> status.cause() == MemberUnreachableReason.FORWARDING_REFUSED);
        if (forwardingFailure.isPresent()) {
            throw new MemberUnreachableException(
                    forwardingFailure.get().reason(), forwardingFailure.get().cause());
        }
        var temporary = cluster.temporaryClusters.findMember(viaNode + ":" + access.port());
        if (temporary.isPresent()) {
            return temporary.get();
        }
        var running = cluster.members().get(host);
        if (running == null) {
            throw new MemberUnreachableException(
                    access.url() + ": connection refused", MemberUnreachableReason.NOTHING_LISTENS);
        }
        if (cluster.isMemberUnresponsive(host)) {
            throw new MemberUnreachableException(
                    access.url() + ": no response within 5 s", MemberUnreachableReason.TIMED_OUT);
        }
        var recorded = cluster.unreachableReason(host);
        boolean isPlaceholder = running.memberId().equals(SimulatedCluster.UNREACHABLE_MEMBER_ID);
        // Certificate and authorization errors keep the etcd member unreachable even after the member restarts.
        if (isPlaceholder || (recorded.isPresent() && recorded.get().cause().preventsVerificationAfterRestore())) {
            throw recorded.map(known -> new MemberUnreachableException(known.reason(), known.cause()))
                    .orElseGet(() -> new MemberUnreachableException(
                            access.url() + ": connection refused", MemberUnreachableReason.NOTHING_LISTENS));
        }
        return running;
    }

    SimulatedEtcdStore store() throws MemberUnreachableException {
        return cluster.getOrCreateStore(requireRunningMember());
    }

    private Optional<String> findLeader() throws MemberUnreachableException {
        var clusterId = requireRunningMember().clusterId();
        var temporary = cluster.temporaryClusters.findLeader(
                clusterId, store().members().size());
        return temporary.isPresent() ? temporary : cluster.findLeader(clusterId);
    }

    @Override
    public MemberStatusReport readStatus() throws MemberUnreachableException {
        synchronized (cluster.simulation) {
            var self = requireRunningMember();
            var store = store();
            boolean learner = cluster.findMembers(self.clusterId(), store).stream()
                    .anyMatch(member -> member.id().equals(self.memberId()) && member.learner());
            return new MemberStatusReport(
                    self.memberId(),
                    self.clusterId(),
                    findLeader(),
                    store.version(),
                    store.revision(),
                    2,
                    store.revision(),
                    SimulatedDataDirectory.DATABASE_BYTES,
                    SimulatedDataDirectory.DATABASE_BYTES,
                    learner);
        }
    }

    @Override
    public List<MemberListEntry> listMembers() throws MemberUnreachableException {
        synchronized (cluster.simulation) {
            return cluster.findMembers(requireRunningMember().clusterId(), store());
        }
    }

    @Override
    public HashKvResult computeHashAt(long revision) throws MemberUnreachableException {
        synchronized (cluster.simulation) {
            var hash = store().computeHashAt(revision);
            // Flip one bit, because corrupted data only needs to produce a hash that differs from the correct hash.
            return new HashKvResult(requireRunningMember().intact() ? hash : hash ^ 1, -1, revision);
        }
    }

    @Override
    public List<String> listAlarms() throws MemberUnreachableException {
        synchronized (cluster.simulation) {
            if (findLeader().isEmpty()) {
                throw new MemberUnreachableException(
                        access.url() + ": etcdserver: request timed out", MemberUnreachableReason.TIMED_OUT);
            }
            return store().alarms();
        }
    }

    @Override
    public void probeWrite() throws MemberUnreachableException {
        var alarms = listAlarms();
        if (!alarms.isEmpty()) {
            throw new MemberUnreachableException(
                    access.url() + ": the write was rejected because of alarm " + alarms.getFirst());
        }
    }

    @Override
    public List<String> listKeys(String prefix, int limit) throws MemberUnreachableException {
        synchronized (cluster.simulation) {
            return store().readKeys(prefix).keySet().stream().limit(limit).toList();
        }
    }

    @Override
    public List<String> listApiServers() throws MemberUnreachableException {
        synchronized (cluster.simulation) {
            return store().readKeys("/").keySet().stream()
                    .filter(key -> key.matches("(/[^/]+){1,2}/masterleases/[^/]+"))
                    .map(key -> key.substring(key.lastIndexOf('/') + 1))
                    .distinct()
                    .toList();
        }
    }

    @Override
    public long visitKeys(long revision, String prefix, Consumer<KeyEntry> visitor) throws MemberUnreachableException {
        throw new MemberUnreachableException(access.url() + ": a simulated member does not store per-key revisions");
    }

    @Override
    public void visitValues(String prefix, Consumer<KeyEntry> visitor) throws MemberUnreachableException {
        throw new MemberUnreachableException(access.url() + ": a simulated member does not store per-key revisions");
    }

    @Override
    public long countKeys(long revision) throws MemberUnreachableException {
        synchronized (cluster.simulation) {
            return store().countKeys();
        }
    }

    @Override
    public SortedMap<String, Long> countObjects(long revision) throws MemberUnreachableException {
        synchronized (cluster.simulation) {
            return store().readKeys("/registry/").keySet().stream()
                    .collect(Collectors.groupingBy(
                            key -> RegistryKey.of(key).resource(), TreeMap::new, Collectors.counting()));
        }
    }

    @Override
    public Optional<byte[]> readValue(String key) throws MemberUnreachableException {
        synchronized (cluster.simulation) {
            return Optional.ofNullable(store().readKeys(key).get(key));
        }
    }

    /** Returns synthetic Prometheus metrics that describe a healthy etcd member. */
    @Override
    public String fetchMetrics() throws MemberUnreachableException {
        synchronized (cluster.simulation) {
            requireRunningMember();
            return """
                etcd_mvcc_db_total_size_in_bytes %1$d
                etcd_mvcc_db_total_size_in_use_in_bytes %1$d
                etcd_server_quota_backend_bytes 2.147483648e+09
                etcd_disk_wal_fsync_duration_seconds_bucket{le="0.002"} 100
                etcd_disk_backend_commit_duration_seconds_bucket{le="0.004"} 100
                etcd_network_peer_round_trip_time_seconds_bucket{To="1",le="0.001"} 100
                etcd_server_leader_changes_seen_total 1
                etcd_server_slow_apply_total 0
                etcd_server_is_leader %3$d
                etcd_network_active_peers %4$d
                etcd_server_proposals_failed_total 0
                etcd_server_proposals_pending 0
                etcd_cluster_version{cluster_version="%2$s"} 1
                """.formatted(
                    SimulatedDataDirectory.DATABASE_BYTES,
                    findClusterVersion(),
                    findLeader().equals(Optional.of(requireRunningMember().memberId())) ? 1 : 0,
                    cluster.members().size() - 1);
        }
    }

    private String findClusterVersion() throws MemberUnreachableException {
        var known = cluster.versions.findClusterVersion(requireRunningMember().clusterId());
        return known.isPresent() ? known.get() : store().version().replaceFirst("^(\\d+\\.\\d+).*", "$1");
    }

    @Override
    public void close() {}
}
