package dev.runbook.etcd.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.discovery.InventoryRenderer.ConnectionVariable;
import dev.runbook.etcd.cluster.discovery.MembershipReader.MembershipResult.MembershipReadSuccess;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberLineage;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests generating an inventory from etcd's member list, and comparing an inventory with that list. */
class DiscoveredInventoryTest {
    private static final ClusterFacts STACKED = SampleFacts.stacked();

    private static ClusterMembership roster(ClusterFacts facts) {
        var member = facts.members().getFirst();
        return MembershipReader.buildMembership(member, (MemberStatusResult.ReachableMemberStatus) member.live());
    }

    private static HostFacts host(int index) {
        return List.copyOf(STACKED.hosts().values()).get(index);
    }

    @Test
    void marksUnreachableHostsInGeneratedInventory() {
        var matching = new MemberHostMatcher(roster(STACKED), _ -> false);
        matching.recordQueryResult("cp1.example", host(0));
        assertThat(matching.findAddressesToQuery()).containsExactly("10.0.0.2", "10.0.0.3");
        matching.recordQueryResult("10.0.0.2", host(1));
        matching.recordQueryResult(Problem.onHost("10.0.0.3", "unreachable", "no SSH connection", ""));
        assertThat(matching.findAddressesToQuery()).isEmpty();

        var text = InventoryRenderer.render(
                matching.membership(),
                matching.listHosts(),
                List.of(new ConnectionVariable("ansible_user", "sre", "")),
                LocalDate.of(2026, 1, 2));

        assertThat(text).contains("""
            all:
              vars:
                ansible_user: sre
              children:
                etcd:
                  hosts:
                    cp1: {ansible_host: cp1.example}  # member cp1
                    cp2: {ansible_host: 10.0.0.2}  # member cp2
                    cp3: {ansible_host: 10.0.0.3}  # member cp3; NOT REACHED: no SSH connection
                kube_control_plane:
                  hosts:
                    cp1: {}
                    cp2: {}
                    cp3: {}
            """);
    }

    @Test
    void assumesApiServerOnUnreachableMemberOfStackedClusterAfterItsLeaseHasExpired() {
        var known = roster(STACKED);
        var withoutLeases =
                new ClusterMembership(known.source(), known.clusterId(), known.members(), List.of(), List.of());
        var matching = new MemberHostMatcher(withoutLeases, _ -> false);
        matching.recordQueryResult("cp1.example", host(0));
        matching.recordQueryResult(Problem.onHost("10.0.0.2", "unreachable", "no SSH connection", ""));
        matching.recordQueryResult(Problem.onHost("10.0.0.3", "unreachable", "no SSH connection", ""));

        assertThat(matching.listHosts()).hasSize(3).allMatch(DiscoveredHost::apiServer);
    }

    @ParameterizedTest
    @CsvSource({"c1, '', SPLIT", "c2, 10.0.0.1, SPLIT", "c2, '', OTHER_CLUSTER"})
    void recognizesFormerPeerThatRunsAlone(String clusterId, String configuredPeer, MembershipConflict.Kind expected) {
        var seed = observeAlone(1, "c1", "10.0.0.2");
        var other = observeAlone(2, clusterId, configuredPeer);
        var matching = new MemberHostMatcher(((MembershipReadSuccess) seed.membership()).membership(), _ -> false);
        matching.addSeedHost("10.0.0.1", seed.facts());

        var conflicts = new MembershipCrossCheck(matching, Map.of("10.0.0.1", seed, "10.0.0.2", other))
                .findConflicts(List.of(), Map.of());

        assertThat(conflicts).extracting(MembershipConflict::kind).containsExactly(expected);
    }

    /** Observes a host that has restored a snapshot without member flags, and whose configuration names a peer. */
    private static HostObservation observeAlone(int number, String clusterId, String configuredPeer) {
        var address = "10.0.0." + number;
        var self = new MemberStatusResult.ClusterMember("8e", "default", List.of("http://localhost:2380"), false);
        var facts = FactEdits.editLiveStatus(status -> FactEdits.copy(
                        status, Map.of("memberId", "8e", "clusterId", clusterId, "members", List.of(self))))
                .apply(FactEdits.copy(host(number - 1), Map.of("host", address)));
        var membership = MembershipReader.buildMembership(
                facts.member().orElseThrow(), facts.memberStatus().orElseThrow());
        return new HostObservation(
                facts,
                new MembershipReadSuccess(membership),
                List.of(),
                Set.of(address),
                List.of(new MemberReference(configuredPeer, "--initial-cluster")),
                Map.of(),
                Optional.empty(),
                false);
    }

    /** Ansible rejects an inventory if YAML parses a host name as a number or a boolean. */
    @Test
    void quotesNamesThatYamlWouldNotParseAsStrings() {
        assertThat(InventoryRenderer.quoteIfNeeded("1001")).isEqualTo("'1001'");
        assertThat(InventoryRenderer.quoteIfNeeded("true")).isEqualTo("'true'");
        assertThat(InventoryRenderer.quoteIfNeeded("10.0.0.1")).isEqualTo("10.0.0.1");
    }

    /**
     * A manual restore without --initial-advertise-peer-urls gives a member the peer URL http://localhost:2380.
     * Discovery must not use this address, because it would connect to the controller.
     */
    @Test
    void matchesLoopbackPeerUrlToHostThatRunsMember() {
        var members = new ArrayList<>(roster(STACKED).members());
        var first = members.getFirst();
        members.set(0, new MemberStatusResult.ClusterMember(first.id(), "", List.of("http://localhost:2380"), false));
        var live = new ClusterMembership("", roster(STACKED).clusterId(), members, List.of("10.0.0.1"), List.of());

        var matching = new MemberHostMatcher(live, _ -> false);
        matching.addSeedHost("192.0.2.5", host(0));
        assertThat(matching.findAddressesToQuery()).containsExactly("10.0.0.2", "10.0.0.3");
        assertThat(matching.listHosts().getFirst().address()).contains("192.0.2.5");

        var ofFile = new ClusterMembership("", Optional.empty(), List.of(members.getFirst()), List.of(), List.of());
        var unasked = new MemberHostMatcher(ofFile, _ -> false);
        assertThat(unasked.findAddressesToQuery()).isEmpty();
        assertThat(InventoryRenderer.render(ofFile, unasked.listHosts(), List.of(), LocalDate.of(2026, 1, 2)))
                .contains("{ansible_host: FILL-IN}")
                .contains("NOT REACHED: the member's peer URL is http://localhost:2380");
    }

    @ParameterizedTest
    @ValueSource(strings = {"discovery/peers.sh", "facts/gather/names.sh"})
    void passesShellcheck(String script) throws IOException, InterruptedException {
        var process = new ProcessBuilder(
                        "shellcheck", "-s", "sh", "src/main/resources/dev/runbook/etcd/cluster/" + script)
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    @Test
    void confirmsOnlyClusterWithLeaderAndSeveralMembersOrRestoredData() {
        var list = roster(STACKED);
        var several = new MemberHostMatcher(list, _ -> false);
        var alone = new MemberHostMatcher(
                new ClusterMembership(
                        list.source(), list.clusterId(), list.members().subList(0, 1), List.of(), List.of()),
                _ -> false);
        assertThat(several.isEstablishedCluster()).isFalse();

        several.addSeedHost("cp1", host(1));
        alone.addSeedHost("cp1", host(1));

        assertThat(several.isEstablishedCluster()).isTrue();
        assertThat(alone.isEstablishedCluster()).isFalse();

        long revision = host(1).memberStatus().orElseThrow().revision();
        alone.addSeedHost("cp1", withRestoreAt(host(1), revision));
        assertThat(alone.isEstablishedCluster()).isTrue();

        // The record outlives the data.
        alone.addSeedHost("cp1", withRestoreAt(host(1), revision + 1));
        assertThat(alone.isEstablishedCluster()).isFalse();
    }

    private static HostFacts withRestoreAt(HostFacts host, long revision) {
        var record = new ClusterRecord(
                "r1",
                host.memberStatus().orElseThrow().clusterId(),
                List.of(),
                List.of(),
                List.of(),
                Optional.of(new ClusterRecord.RestoredRevisions(revision, revision)));
        return host.withLineage(new MemberLineage(List.of(record), Optional.empty(), false));
    }

    @Test
    void givesNoHostTheNameOfTheController() {
        var member = new MemberStatusResult.ClusterMember("1", "localhost", List.of("https://10.0.0.1:2380"), false);
        var membership = new ClusterMembership("", Optional.empty(), List.of(member), List.of(), List.of());

        assertThat(new MemberHostMatcher(membership, _ -> false).listHosts())
                .extracting(DiscoveredHost::name)
                .containsExactly("10.0.0.1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b", "a:22", "a[1:3]", "$(id)", "x;id", "-Ffile", "root@a", "../a", "{{ 1 }}"})
    void usesOnlyHostNamesAndAddressesAsHosts(String text) {
        var member = new MemberStatusResult.ClusterMember(
                "1", text, List.of("https://-Ffile:2380", "https://10.0.0.1:2380"), false);
        var nodes = List.of(
                new ClusterMembership.ControlPlaneNode(text, List.of(text, "10.0.0.1")),
                new ClusterMembership.ControlPlaneNode("other", List.of(text, "fd00::2")));
        var matching = new MemberHostMatcher(
                new ClusterMembership("", Optional.empty(), List.of(member), List.of(text), nodes), _ -> true);

        assertThat(matching.findAddressesToQuery()).containsExactly("10.0.0.1");
        assertThat(matching.listHosts()).extracting(DiscoveredHost::name).containsExactly("10.0.0.1", "other");
        assertThat(matching.listHosts())
                .extracting(host -> host.address().orElseThrow())
                .containsExactly("10.0.0.1", "fd00::2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r", "\u0085", "\u2028"})
    void keepsMemberNameInsideComments(String lineBreak) {
        var name = "cp1" + lineBreak + "injected: {}";
        var membership = new ClusterMembership(name, Optional.of(name), List.of(), List.of(), List.of());
        var host = new DiscoveredHost("cp1", Optional.of("10.0.0.1"), Optional.of(name), false, Optional.empty());

        assertThat(InventoryRenderer.render(membership, List.of(host), List.of(), LocalDate.of(2026, 1, 2)))
                .doesNotContain(lineBreak + "injected");
    }

    @Test
    void doesNotAssignMemberToHostThatRunsAnotherMember() {
        var matching = new MemberHostMatcher(roster(STACKED), _ -> false);
        matching.addSeedHost("10.0.0.1", host(0));
        matching.recordQueryResult("10.0.0.2", host(2));
        matching.recordQueryResult(Problem.onHost("10.0.0.3", "unreachable", "no SSH connection", ""));

        assertThat(matching.listHosts())
                .filteredOn(host -> host.member().equals(Optional.of("cp2")))
                .singleElement()
                .satisfies(host -> assertThat(host.unreachableReason().orElseThrow())
                        .startsWith("10.0.0.2 belongs to a different machine: cp3"));
    }

    @Test
    void usesSshAliasOnlyIfAliasPointsToMemberHost() {
        var matching = new MemberHostMatcher(roster(STACKED), Set.of("cp2", "cp3")::contains);
        matching.addSeedHost("10.0.0.1", host(0));
        assertThat(matching.findAddressesToQuery()).containsExactly("cp2", "cp3");
        matching.recordQueryResult("cp2", host(1));
        // In this test, the SSH configuration entry for cp3 points to a host in another cluster.
        matching.recordQueryResult("cp3", host(0));
        assertThat(matching.findAddressesToQuery()).containsExactly("10.0.0.3");
        matching.recordQueryResult("10.0.0.3", host(2));

        assertThat(matching.listHosts())
                .extracting(host -> host.address().orElseThrow())
                .containsExactly("10.0.0.1", "cp2", "10.0.0.3");
    }

    @Test
    void listsApiServerWithoutEtcdMemberAsSeparateHost() {
        var known = roster(STACKED);
        var more = new ClusterMembership(
                known.source(), Optional.empty(), known.members(), List.of("192.0.2.99"), List.of());

        assertThat(new MemberHostMatcher(more, _ -> false).listHosts())
                .filteredOn(DiscoveredHost::apiServer)
                .containsExactly(new DiscoveredHost(
                        "192.0.2.99", Optional.of("192.0.2.99"), Optional.empty(), true, Optional.empty()));
    }

    @Test
    void reportsDifferencesBetweenInventoryAndCluster() {
        var groups = Map.of("etcd", List.of("cp1", "cp2", "cp3"), "kube_control_plane", List.of("cp1", "cp2", "cp3"));
        var complete = new ClusterFacts(STACKED.hosts(), groups);
        assertThat(new InventoryConsistencyCheck(roster(STACKED), complete, Set.of()).findProblems())
                .isEmpty();

        var two = new LinkedHashMap<>(STACKED.hosts());
        two.remove("cp3");
        var narrow = Map.of("etcd", List.of("cp1", "cp2"), "kube_control_plane", List.of("cp1"));
        assertThat(new InventoryConsistencyCheck(roster(STACKED), new ClusterFacts(two, narrow), Set.of())
                        .findProblems())
                .extracting(Problem::code)
                .containsExactly("member-not-in-inventory", "api-server-not-in-inventory", "api-server-not-in-group");

        var twice = new LinkedHashMap<>(STACKED.hosts());
        twice.put("cp3", host(1));
        assertThat(new InventoryConsistencyCheck(roster(STACKED), new ClusterFacts(twice, groups), Set.of())
                        .findProblems())
                .extracting(Problem::code)
                .contains("duplicate-machine");
    }
}
