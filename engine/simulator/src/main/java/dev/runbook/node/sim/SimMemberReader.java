package dev.runbook.node.sim;

import dev.runbook.etcd.client.KeyEntry;
import dev.runbook.etcd.objects.ObjectKey;
import dev.runbook.facts.Silence;
import dev.runbook.model.EtcdAccess;
import dev.runbook.node.MemberReader;
import dev.runbook.node.MemberUnreachable;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Reads the member that runs on a simulated node, as it is at each call. */
final class SimMemberReader implements MemberReader {
    private final SimCluster cluster;
    private final String host;
    private final EtcdAccess access;
    private final String asker;

    /** @param asker the node that it is asked through */
    SimMemberReader(SimCluster cluster, String host, EtcdAccess access, String asker) {
        this.cluster = cluster;
        this.host = host;
        this.access = access;
        this.asker = asker;
    }

    private RunningMember running() throws MemberUnreachable {
        var way = cluster.silence(asker).filter(silent -> silent.kind() == Silence.FORWARDING_REFUSED);
        if (way.isPresent()) {
            throw new MemberUnreachable(way.get().why(), way.get().kind());
        }
        var scratch = cluster.scratch().at(asker + ":" + access.port());
        if (scratch.isPresent()) {
            return scratch.get();
        }
        var running = Optional.ofNullable(cluster.members().get(host));
        if (running.isEmpty()) {
            throw new MemberUnreachable(access.url() + ": connection refused");
        }
        if (cluster.isHanging(host)) {
            throw new MemberUnreachable(access.url() + ": it did not respond within 5 s", Silence.TIMED_OUT);
        }
        var silence = cluster.silence(host);
        boolean silent = running.get().memberId().equals(SimCluster.SILENT);
        // What certificates or users forbid now they forbid after a restart, too.
        if (silent || (silence.isPresent() && silence.get().kind().outlastsRestore())) {
            throw silence.map(known -> new MemberUnreachable(known.why(), known.kind()))
                    .orElseGet(() -> new MemberUnreachable(access.url() + ": connection refused"));
        }
        return running.get();
    }

    SimStore store() throws MemberUnreachable {
        return cluster.store(running());
    }

    private Optional<String> leader() throws MemberUnreachable {
        var clusterId = running().clusterId();
        var scratch = cluster.scratch().leader(clusterId, store().members().size());
        return scratch.isPresent() ? scratch : cluster.leader(clusterId);
    }

    @Override
    public Status status() throws MemberUnreachable {
        synchronized (cluster) {
            var self = running();
            var store = store();
            boolean learner = cluster.membersOf(self.clusterId(), store).stream()
                    .anyMatch(member -> member.id().equals(self.memberId()) && member.learner());
            return new Status(
                    self.memberId(),
                    self.clusterId(),
                    leader(),
                    store.version(),
                    store.revision(),
                    2,
                    store.revision(),
                    SimQueries.DATABASE,
                    SimQueries.DATABASE,
                    learner);
        }
    }

    @Override
    public List<Member> members() throws MemberUnreachable {
        synchronized (cluster) {
            return cluster.membersOf(running().clusterId(), store());
        }
    }

    @Override
    public Hash hashAt(long revision) throws MemberUnreachable {
        synchronized (cluster) {
            var hash = store().hashAt(revision);
            // What is damaged has another hash, whichever.
            return new Hash(running().sound() ? hash : hash ^ 1, -1, revision);
        }
    }

    @Override
    public List<String> alarms() throws MemberUnreachable {
        synchronized (cluster) {
            if (leader().isEmpty()) {
                throw new MemberUnreachable(access.url() + ": etcdserver: request timed out");
            }
            return store().alarms();
        }
    }

    @Override
    public void probeWrite() throws MemberUnreachable {
        var alarms = alarms();
        if (!alarms.isEmpty()) {
            throw new MemberUnreachable(access.url() + ": the write is rejected under alarm " + alarms.getFirst());
        }
    }

    @Override
    public List<String> keys(String prefix, int limit) throws MemberUnreachable {
        synchronized (cluster) {
            return store().keys(prefix).keySet().stream().limit(limit).toList();
        }
    }

    @Override
    public List<String> apiServers() throws MemberUnreachable {
        synchronized (cluster) {
            return store().keys("/").keySet().stream()
                    .filter(key -> key.matches("(/[^/]+){1,2}/masterleases/[^/]+"))
                    .map(key -> key.substring(key.lastIndexOf('/') + 1))
                    .distinct()
                    .toList();
        }
    }

    @Override
    public long visitKeys(long revision, String prefix, Consumer<KeyEntry> visitor) throws MemberUnreachable {
        throw new MemberUnreachable(access.url() + ": a simulated member keeps no revisions of single keys");
    }

    @Override
    public long countKeys(long revision) throws MemberUnreachable {
        synchronized (cluster) {
            return store().countKeys();
        }
    }

    @Override
    public SortedMap<String, Long> countObjects(long revision) throws MemberUnreachable {
        synchronized (cluster) {
            return store().keys("/registry/").keySet().stream()
                    .collect(Collectors.groupingBy(
                            key -> ObjectKey.of(key).resource(), TreeMap::new, Collectors.counting()));
        }
    }

    @Override
    public Optional<byte[]> value(String key) throws MemberUnreachable {
        synchronized (cluster) {
            return Optional.ofNullable(store().keys(key).get(key));
        }
    }

    /** Those of a healthy member. */
    @Override
    public String metrics() throws MemberUnreachable {
        synchronized (cluster) {
            running();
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
                            SimQueries.DATABASE,
                            clusterVersion(),
                            leader().equals(Optional.of(running().memberId())) ? 1 : 0,
                            cluster.members().size() - 1);
        }
    }

    private String clusterVersion() throws MemberUnreachable {
        var known = cluster.versions().of(running().clusterId());
        return known.isPresent() ? known.get() : store().version().replaceFirst("^(\\d+\\.\\d+).*", "$1");
    }

    @Override
    public void close() {}
}
