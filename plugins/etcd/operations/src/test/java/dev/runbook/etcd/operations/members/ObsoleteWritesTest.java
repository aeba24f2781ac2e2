package dev.runbook.etcd.operations.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HistoryFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.facts.OnDemandFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.LocalEtcd;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real members on localhost. Member a is recovered by hand, and b and c become obsolete. */
@Tag("slow")
class ObsoleteWritesTest {
    private static final String BEFORE = "before the outage or at an unknown time, ";

    @TempDir
    Path directory;

    private final Map<String, String> peers = new TreeMap<>();
    private final Map<String, LocalEtcd> running = new HashMap<>();
    private final SequencedMap<String, Node> nodes = new TreeMap<>();
    private List<ClusterRecord> records = List.of();
    private Path binary = Path.of("etcd");

    @AfterEach
    void stopMembers() {
        running.values().forEach(LocalEtcd::kill);
        new NodeSet(nodes).close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void separatesWritesBeforeOutageFromLaterWrites(boolean isTrixie) throws Exception {
        binary = isTrixie ? LocalBinaries.fromDebian("etcd", "trixie").resolve("etcd") : binary;
        for (var name : List.of("a", "b", "c")) {
            peers.put(name, LocalEtcd.newPeerUrl());
            nodes.put(name, connect(name));
        }
        start("a", "b", "c");
        put("a", "changed", "deleted", "shared", "changed-by-current", "deleted-by-current");
        long fork = readStatus("a").revision();
        var excluded = new ArrayList<ClusterRecord.ExcludedMember>();
        for (var name : List.of("b", "c")) {
            excluded.add(new ClusterRecord.ExcludedMember(
                    name, List.of(), Optional.of(readStatus(name).memberId())));
        }
        // A log records a commit only with its next entry, and --force-new-cluster drops what is not recorded.
        run("a", "lease", "grant", "600");
        run("a", "lease", "grant", "600");
        var survivor = readStatus("a").memberId();
        kill("a");
        // A write that is forwarded to the dead leader would time out.
        while (readStatus("b").leaderId().orElse(survivor).equals(survivor)) {
            Thread.sleep(50);
        }
        run("b", "put", "changed", "secret");
        run("b", "del", "deleted");
        put("b", "/registry/leases/kube-system/lock", "/registry/configmaps/shop/lost", "on-both");
        kill("b", "c");

        // With another peer URL, the old members cannot learn that they were removed.
        running.put(
                "a",
                LocalEtcd.start(
                                binary,
                                directory,
                                "a",
                                "a",
                                Map.of("a", LocalEtcd.newPeerUrl()),
                                "token",
                                "--force-new-cluster")
                        .awaitReady());
        run("a", "put", "changed-by-current", "new");
        run("a", "del", "deleted-by-current");
        // The sides make the same write at the same revision here, which must not count as shared history.
        put("a", "new", "new", "on-both");
        assertThat(read().describe())
                .as("without a record, the last shared writes are in doubt")
                .contains(BEFORE + "2 keys were changed only on the obsolete side: changed, changed-by-current");
        records = List.of(new ClusterRecord(
                "run",
                "new",
                List.of(),
                excluded,
                List.of(),
                Optional.of(new ClusterRecord.RestoredRevisions(fork, fork))));
        var lost = List.of(
                BEFORE + "1 key was created only on the obsolete side: configmaps/shop/lost",
                BEFORE + "1 key was changed only on the obsolete side: changed",
                BEFORE + "1 key was deleted only on the obsolete side: deleted");
        assertThat(read().describe())
                .as("killed, with the writes only in the log")
                .isEqualTo(lost);

        start("b", "c");
        put("b", "late");
        var late = "after the outage, 1 key was created only on the obsolete side: late";
        assertThat(read().describe())
                .as("serving")
                .containsAll(lost)
                .endsWith(late)
                .hasSize(4);

        assertThat(read(Set.of("b")).describe())
                .as("after c has left the obsolete side")
                .endsWith(late);

        run("b", "compact", "--physical", Long.toString(readStatus("b").revision()));
        kill("c");
        assertThat(read().describe())
                .as("compacted, without quorum")
                .containsAll(lost)
                .endsWith(late)
                .hasSize(4);

        run("a", "put", "changed", "secret");
        run("a", "del", "deleted");
        put("a", "/registry/configmaps/shop/lost");
        assertThat(read().mayHaveWritesFromBeforeOutage()).isFalse();
        put("a", "late");
        assertThat(read().isEmpty()).isTrue();

        kill("b");
        Files.writeString(directory.resolve("c/member/snap/db"), "");
        assertThat(read()).isInstanceOf(ObsoleteWrites.NotCompared.class);
    }

    @Test
    void doesNotTakeSecondEtcdForCopyOfMember() throws Exception {
        peers.put("a", LocalEtcd.newPeerUrl());
        nodes.put("a", connect("a"));
        start("a");
        put("a", "key");
        kill("a");
        Files.move(directory.resolve("a"), directory.resolve("a.bak"));
        running.put(
                "a-events",
                LocalEtcd.start(
                                binary,
                                directory,
                                "a-events",
                                "a-events",
                                Map.of("a-events", LocalEtcd.newPeerUrl()),
                                "token")
                        .awaitReady());
        put("a-events", "first", "second");
        kill("a-events");

        var host = ClusterFactCollector.addMemberDataOnDisk(new NodeSet(nodes), describe("a"));

        assertThat(RecoverySource.listDirectories(new ClusterFacts(new LinkedHashMap<>(Map.of("a", host)), Map.of())))
                .extracting(found -> found.data().folder())
                .containsExactly(directory + "/a.bak");
    }

    private Node connect(String name) {
        return new RemoteShellNode(
                name,
                "root",
                new PrivilegeEscalation.NoPrivilegeEscalation(),
                LocalTransport::new,
                ShellSettings.forDirectory(directory + "/state"),
                new JetcdMemberDialer());
    }

    private void start(String... names) throws Exception {
        for (var name : names) {
            running.put(
                    name,
                    LocalEtcd.start(
                            binary,
                            directory,
                            name,
                            name,
                            peers,
                            "token",
                            "--heartbeat-interval=50",
                            "--election-timeout=500",
                            "--backend-batch-interval=1h"));
        }
        for (var name : names) {
            Objects.requireNonNull(running.get(name)).awaitReady();
        }
    }

    private void kill(String... names) {
        for (var name : names) {
            Objects.requireNonNull(running.remove(name)).kill();
        }
    }

    private void put(String member, String... keys) throws Exception {
        for (var key : keys) {
            run(member, "put", key, "value");
        }
    }

    private void run(String member, String... arguments) throws Exception {
        Objects.requireNonNull(running.get(member)).etcdctl(arguments);
    }

    private ObsoleteWrites read() throws Exception {
        return read(Set.of("b", "c"));
    }

    private ObsoleteWrites read(Set<String> obsolete) throws Exception {
        var fleet = new NodeSet(nodes);
        var hosts = new LinkedHashMap<String, HostFacts>();
        for (var name : peers.keySet()) {
            hosts.put(
                    name,
                    running.containsKey(name)
                            ? describe(name)
                            : ClusterFactCollector.addMemberDataOnDisk(fleet, describe(name)));
        }
        var cluster = new ClusterFacts(hosts, Map.of())
                .withOnDemandFacts(OnDemandFacts.NONE.withHistory(
                        HistoryFacts.NONE.withRecords(records).withSurvivor("a")));
        var side = cluster.findCurrent().listObsolete().getFirst();
        // The side may have been observed before the data of a member became unreadable.
        var members = new ArrayList<>(side.members());
        if (!side.hosts().contains("c")) {
            members.add(ObservedMember.ofStatus("c", side.clusterId(), "c", List.of(), Optional.empty(), List.of(), 2));
        }
        members.removeIf(member -> !obsolete.contains(member.name()));
        return ObsoleteWrites.read(fleet, cluster, new ClusterSide(side.clusterId(), members), _ -> Optional.empty());
    }

    private EtcdConnectionConfig getAccess(String name) {
        return new EtcdConnectionConfig(
                "127.0.0.1", running.containsKey(name) ? running.get(name).clientPort : 1, Optional.empty());
    }

    private MemberStatusResult.ReachableMemberStatus readStatus(String name) throws Exception {
        try (var client = EtcdMemberClient.open(new NodeSet(nodes).node(name), getAccess(name))) {
            var status = client.readStatus();
            var members = client.listMembers().stream()
                    .map(member ->
                            new MemberStatusResult.ClusterMember(member.id(), member.name(), member.peerUrls(), false))
                    .toList();
            return new MemberStatusResult.ReachableMemberStatus(
                    status.memberId(),
                    status.clusterId(),
                    status.leaderId(),
                    status.version(),
                    status.revision(),
                    members,
                    List.of(),
                    List.of(),
                    Optional.empty());
        }
    }

    private HostFacts describe(String name) throws Exception {
        var sample = SampleFacts.external().of("etcd1");
        var member = new MemberFacts(
                name,
                List.of(peers.get(name)),
                List.of(),
                getAccess(name),
                sample.member().orElseThrow().source(),
                Map.of(),
                Optional.empty(),
                SampleFacts.data(directory + "/" + name, 0),
                Optional.empty(),
                running.containsKey(name)
                        ? readStatus(name)
                        : new MemberStatusResult.UnreachableMemberStatus(
                                "stopped", MemberUnreachableReason.NOTHING_LISTENS));
        return new HostFacts(
                name,
                sample.identity(),
                Duration.ZERO,
                Map.of(),
                Optional.empty(),
                Map.of(),
                List.of(),
                Optional.of(member),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
