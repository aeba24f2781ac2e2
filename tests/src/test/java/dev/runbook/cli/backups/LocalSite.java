package dev.runbook.cli.backups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import dev.runbook.LocalBinaries;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.factory.TransportExtension;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.HostService;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.SshSettings;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.probes.ControlPlaneTransport;
import dev.runbook.etcd.core.client.EtcdGateway;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import dev.runbook.etcd.history.shipping.ShippedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Three real etcd members on localhost, and the record of the writes that they have acknowledged. */
final class LocalSite implements AutoCloseable {
    static final String CANARY = "canary-of-a-secret";

    final Map<String, LocalEtcd> running = new TreeMap<>();
    final Map<String, String> peers = new TreeMap<>();

    /** The keys and values at each revision of the present history. */
    NavigableMap<Long, Map<String, String>> states;

    private final Path directory;
    private final String token;
    private final Random random;
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();

    /** Starts a new cluster, from a snapshot if there is one. */
    LocalSite(
            Path parent,
            String token,
            Random random,
            Optional<Path> snapshot,
            NavigableMap<Long, Map<String, String>> states)
            throws Exception {
        directory = Files.createDirectory(parent.resolve(token));
        this.token = token;
        this.random = random;
        this.states = new TreeMap<>(states);
        for (var suffix : List.of("a", "b", "c")) {
            peers.put(token + suffix, LocalEtcd.newPeerUrl());
        }
        for (var name : snapshot.isPresent() ? peers.keySet() : Set.<String>of()) {
            LocalBinaries.run(
                    directory,
                    "etcdctl",
                    "snapshot",
                    "restore",
                    snapshot.orElseThrow().toString(),
                    "--data-dir=data/" + name,
                    "--name=" + name,
                    "--initial-cluster=" + InitialCluster.of(peers),
                    "--initial-advertise-peer-urls=" + peers.get(name),
                    "--initial-cluster-token=" + token);
        }
        start(List.copyOf(peers.keySet()), "new");
    }

    void start(List<String> names, String clusterState) throws Exception {
        for (var name : names) {
            running.put(
                    name,
                    LocalEtcd.start(
                            directory,
                            name,
                            "data/" + name,
                            peers,
                            token,
                            "--initial-cluster-state=" + clusterState,
                            "--strict-reconfig-check=false",
                            "--unsafe-no-fsync",
                            "--pre-vote"));
        }
        awaitLeader();
    }

    void awaitLeader() throws InterruptedException {
        for (var member : running.values()) {
            EtcdGateway.readAllKeys(member);
        }
    }

    void kill(List<String> names) {
        names.forEach(name -> Objects.requireNonNull(running.remove(name)).kill());
    }

    List<String> listRunning() {
        return List.copyOf(running.keySet());
    }

    LocalEtcd getMember(String name) {
        return Objects.requireNonNull(running.get(name));
    }

    LocalEtcd getAnyMember() {
        return getMember(listRunning().getFirst());
    }

    String findLeader() throws Exception {
        while (true) {
            awaitLeader();
            for (var name : running.keySet()) {
                var status = EtcdGateway.call(getMember(name), "maintenance/status", Map.of());
                if (status.path("leader").equals(status.at("/header/member_id"))) {
                    return name;
                }
            }
        }
    }

    void runShell(String script) throws Exception {
        LocalBinaries.run(directory, "sh", "-ec", script);
    }

    /** Writes and deletes a few keys. A write without an answer is repeated, unless a read shows that it has happened. */
    void write() throws Exception {
        for (int count = 1 + random.nextInt(4); count > 0; count--) {
            var state = new TreeMap<>(states.lastEntry().getValue());
            var key = "key-" + random.nextInt(20);
            var value = CANARY + "-" + random.nextLong();
            boolean deletes = state.containsKey(key) && random.nextInt(4) == 0;
            long revision = states.lastKey() + 1;
            // The comparison makes a repetition harmless.
            var request = Map.of(
                    "compare",
                    List.of(Map.of(
                            "key", key.getBytes(UTF_8), "target", "MOD", "result", "LESS", "mod_revision", revision)),
                    "success",
                    List.of(
                            deletes
                                    ? Map.of("request_delete_range", Map.of("key", key.getBytes(UTF_8)))
                                    : Map.of(
                                            "request_put",
                                            Map.of("key", key.getBytes(UTF_8), "value", value.getBytes(UTF_8)))));
            var response = EtcdGateway.call(getAnyMember(), "kv/txn", request);
            while (!response.has("header")) {
                awaitLeader();
                response = EtcdGateway.call(getAnyMember(), "kv/txn", request);
            }
            assertThat(EtcdGateway.getRevision(response)).isEqualTo(revision);
            state.compute(key, (_, _) -> deletes ? null : value);
            states.put(revision, state);
        }
    }

    ShippedCluster.Member connect(String name) {
        var node = nodes.computeIfAbsent(
                name,
                _ -> new RemoteShellNode(
                        name,
                        "root",
                        new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation(),
                        LocalTransport::new,
                        ShellSettings.forDirectory(directory + "/state-" + name),
                        new ControlPlaneTransport()
                                .createServiceFactories(
                                        new TransportExtension.Controller(SshSettings.defaults(directory), "test", "0"))
                                .toArray(HostService.Factory[]::new)));
        return new ShippedCluster.Member(
                node,
                new EtcdConnectionConfig("127.0.0.1", getMember(name).clientPort, Optional.empty()),
                directory + "/data/" + name + "/member/wal");
    }

    ObservedMember observe(String name, List<ClusterRecord> records) {
        var member = connect(name);
        try (var client = EtcdMemberClient.open(member.node(), member.access())) {
            var status = client.readStatus(Duration.ofSeconds(30));
            return new ObservedMember(
                    name,
                    name,
                    status.clusterId(),
                    status.memberId(),
                    List.of(peers.getOrDefault(name, "")),
                    status.leaderId(),
                    client.listMembers().stream()
                            .map(entry -> new ObservedMember.ListedMember(entry.id(), entry.peerUrls()))
                            .toList(),
                    status.revision(),
                    false,
                    false,
                    Optional.empty(),
                    records);
        } catch (NodeUnreachableException | MemberUnreachableException e) {
            throw new AssertionError(name + " does not answer", e);
        }
    }

    /** Returns the running members, on hosts without keys, runs or archives. */
    ShippedCluster asShippedCluster(Runnable backup) {
        return new ShippedCluster() {
            @Override
            public Examination examine() {
                var names = listRunning();
                var observed =
                        names.stream().map(name -> observe(name, List.of())).toList();
                return new Examination(
                        CurrentCluster.decide(observed, List.of(), Optional.empty()),
                        Maps.toMap(names, LocalSite.this::connect),
                        Set.of());
            }

            @Override
            public boolean hasChanged() {
                return false;
            }

            @Override
            public Optional<String> findActiveRun() {
                return Optional.empty();
            }

            @Override
            public void backUp() {
                backup.run();
            }

            @Override
            public List<WriteAheadLog> readArchive(ClusterId clusterId, long index) {
                return List.of();
            }
        };
    }

    @Override
    public void close() {
        kill(listRunning());
        nodes.values().forEach(Node::close);
    }
}
