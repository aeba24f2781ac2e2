package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.InventoryLoader;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import dev.runbook.engine.runtime.plan.FullPlanText;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.SimulatedQueryExecutor;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.discovery.ClusterMembership;
import dev.runbook.etcd.cluster.discovery.InventoryRenderer;
import dev.runbook.etcd.cluster.discovery.InventoryRenderer.ConnectionVariable;
import dev.runbook.etcd.cluster.discovery.MemberHostMatcher;
import dev.runbook.etcd.cluster.discovery.MembershipReader;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.simulation.SimulatedClusterSpec;
import dev.runbook.etcd.cluster.simulation.SimulatedHostSpec;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that every discovery source yields the same restore plan as a handwritten inventory. */
class DiscoveredPlanTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final List<String> MEMBERS = List.of("etcd1", "etcd2", "etcd3");
    private static final Map<String, List<String>> HANDWRITTEN_GROUPS =
            Map.of("etcd", MEMBERS, "kube_control_plane", List.of("cp8"));

    private static final Map<String, String> ADDRESSES =
            Map.of("fd00::1", "etcd1", "fd00::2", "etcd2", "fd00::3", "etcd3", "fd00::8", "cp8");

    private final SimulatedNodeSet healthy = new SimulatedClusterSpec(
                    ADDRESSES.entrySet().stream()
                            .sorted(Map.Entry.comparingByKey())
                            .map(host -> new SimulatedHostSpec(
                                    host.getValue(),
                                    host.getKey(),
                                    MEMBERS.contains(host.getValue()),
                                    !MEMBERS.contains(host.getValue())))
                            .toList(),
                    SimulatedClusterSpec.DEFAULT_VERSION)
            .build(NOW);

    @TempDir
    private Path directory;

    private static ClusterFacts gatherFacts(SimulatedNodeSet sim, Map<String, List<String>> groups) {
        var fleet = new NodeSet(new LinkedHashMap<String, Node>(sim.nodes()));
        var result = ClusterFactCollector.collectFacts(
                fleet, groups, sim.simulation().virtualClock());
        assertThat(result.unreachable()).isEmpty();
        return result.facts();
    }

    @Test
    void buildsSamePlanFromEveryDiscoverySource() throws Exception {
        var facts = gatherFacts(healthy, HANDWRITTEN_GROUPS);
        var handwrittenPlan = plan(facts, HANDWRITTEN_GROUPS);
        var snapshot = saveSnapshot();

        for (var roster : List.of(
                readRosterFromHost(healthy, facts, "etcd2"),
                readRosterFromHost(healthy, facts, "cp8"),
                readRosterFromDatabase(snapshot),
                readRosterFromSnapshot(snapshot))) {
            assertThat(plan(facts, discoverGroups(roster, facts)))
                    .as(roster.source())
                    .isEqualTo(handwrittenPlan);
        }
    }

    private static ClusterMembership readRosterFromHost(SimulatedNodeSet sim, ClusterFacts facts, String host)
            throws NodeUnreachableException {
        return switch (new MembershipReader(sim.node(host), facts.of(host)).readMembership()) {
            case MembershipReader.MembershipResult.MembershipReadSuccess(var roster) -> roster;
            case MembershipReader.MembershipResult.MembershipReadFailure(var problems) ->
                throw new AssertionError(problems.toString());
        };
    }

    /** Reads the member list from a snapshot, which differs from a database only in its trailing checksum. */
    private static ClusterMembership readRosterFromDatabase(Path database) throws Exception {
        var bytes = Files.readAllBytes(database);
        var node = (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(),
                new Class<?>[] {Node.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "name" -> "etcd1";
                    case "query" ->
                        ((List<?>) arguments[0])
                                .stream()
                                        .map(query -> SimulatedQueryExecutor.readBlocks(
                                                bytes, (HostQuery.FileBlocksQuery) query))
                                        .toList();
                    default -> throw new UnsupportedOperationException(method.getName());
                });
        return MembershipReader.readMemberList(node, "/var/lib/etcd/member/snap/db");
    }

    private static ClusterMembership readRosterFromSnapshot(Path snapshot) throws Exception {
        try (var file = SnapshotFile.open(snapshot)) {
            return MembershipReader.readSnapshot(file, "snapshot.db");
        }
    }

    private Path saveSnapshot() {
        var target = directory.resolve("saved.db");
        var access = new EtcdConnectionConfig("127.0.0.1", 2379, Optional.empty());
        var save = new StreamSnapshot(access, Optional.empty(), target, Duration.ofMinutes(1), Optional.empty());
        assertThat(healthy.node("etcd1")
                        .execute(new ActionBatch("run", 1, 1, List.of(save)), (index, ended) -> {})
                        .results())
                .allSatisfy(result -> assertThat(result.succeeded()).isTrue());
        return target;
    }

    /**
     * Discovers the cluster's hosts and returns the groups of the generated inventory. Every host is queried.
     * Information from a running etcd member takes precedence over information from files.
     */
    private Map<String, List<String>> discoverGroups(ClusterMembership roster, ClusterFacts facts) throws IOException {
        var hosts = queryAllHosts(new MemberHostMatcher(roster, _ -> false), facts);
        if (roster.clusterId().isEmpty()) {
            hosts = queryAllHosts(hosts.withLiveMembership().orElseThrow(), facts);
        }
        var text = InventoryRenderer.render(
                hosts.membership(),
                hosts.listHosts(),
                List.of(new ConnectionVariable("ansible_user", "root", "")),
                LocalDate.of(2026, 1, 2));
        var file = Files.writeString(directory.resolve("inventory.yml"), text);
        var inventory = new InventoryLoader(
                        new InvocationEnvironment(directory, directory, "me"),
                        SudoPasswordAvailability.LATER,
                        Map.of(),
                        problem -> {
                            throw new AssertionError(problem.toString());
                        })
                .load(List.of(file));
        assertThat(inventory.hosts())
                .extracting(InventoryHost::name)
                .containsExactlyInAnyOrderElementsOf(ADDRESSES.values());
        var groups = new LinkedHashMap<String, List<String>>();
        HANDWRITTEN_GROUPS
                .keySet()
                .forEach(group -> groups.put(
                        group,
                        inventory.listHostsInGroup(group).stream()
                                .map(InventoryHost::name)
                                .toList()));
        return groups;
    }

    private static MemberHostMatcher queryAllHosts(MemberHostMatcher matching, ClusterFacts facts) {
        for (var remaining = matching.findAddressesToQuery();
                !remaining.isEmpty();
                remaining = matching.findAddressesToQuery()) {
            remaining.forEach(
                    address -> matching.recordQueryResult(address, facts.of(ADDRESSES.getOrDefault(address, address))));
        }
        return matching;
    }

    private String plan(ClusterFacts facts, Map<String, List<String>> groups) throws IOException {
        var plans = new SamplePlans(directory, new ClusterFacts(facts.hosts(), groups));
        var plan = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()));
        return FullPlanText.render(plan);
    }
}
