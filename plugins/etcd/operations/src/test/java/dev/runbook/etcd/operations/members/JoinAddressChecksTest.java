package dev.runbook.etcd.operations.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinAddressChecksTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
        OWN,                    OWN,                    https://0.0.0.0:2380,   ''
        https://etcd1:2380,     OWN,                    https://0.0.0.0:2380,   ''
        http://localhost:2380,  OWN,                    https://0.0.0.0:2380,   member update
        https://[::1]:2380,     OWN,                    https://0.0.0.0:2380,   member update
        https://192.0.2.9:2380, OWN,                    https://0.0.0.0:2380,   member update
        http://etcd1:2380,      OWN,                    https://0.0.0.0:2380,   member update
        OWN,                    OWN,                    https://127.0.0.1:2380, --listen-peer-urls
        OWN,                    OWN,                    '',                     'is not set, and defaults to http://localhost:2380'
        OWN,                    http://localhost:2380,  https://0.0.0.0:2380,   --initial-advertise-peer-urls
        """)
    void refusesJoinThroughUrlThatCannotWork(String listed, String joiningUrl, String listening, String expected) {
        var first = FactEdits.editMember(own -> FactEdits.copy(
                        own, Map.of("flags", listening.isEmpty() ? Map.of() : Map.of("listen-peer-urls", listening))))
                .apply(SampleFacts.external().of("etcd1"));
        var id = first.memberStatus().orElseThrow().memberId();
        var url = listed.replace("OWN", first.member().orElseThrow().peerUrls().getFirst());
        var cluster = new LiveEtcdCluster(
                "c1", Optional.of(id), List.of(new ClusterMember(id, "etcd1", List.of(url), false)), Map.of(id, first));
        var second = SampleFacts.external().of("etcd2");
        var configured = second.member().orElseThrow();
        var member = FactEdits.copy(
                configured,
                Map.of(
                        "peerUrls",
                        List.of(joiningUrl.replace("OWN", configured.peerUrls().getFirst()))));

        var problems = new JoinAddressChecks(second, member, cluster).findProblems();

        assertThat(problems)
                .hasSize(expected.isEmpty() ? 0 : 1)
                .allSatisfy(problem ->
                        assertThat(problem.summary() + problem.next()).contains(expected));
    }

    @ParameterizedTest
    @CsvSource({"https://127.0.0.1:2380, 0", "https://0.0.0.0:2380, 2"})
    void acceptsLoopbackListenersOnlyIfClusterEvidentlyUsesProxies(String secondListens, int expected) {
        var hosts = List.of(listenOn("etcd1", "https://127.0.0.1:2380"), listenOn("etcd2", secondListens));
        var serving = hosts.stream()
                .collect(Collectors.toMap(
                        host -> host.memberStatus().orElseThrow().memberId(), host -> host));
        var cluster = new LiveEtcdCluster("c1", Optional.empty(), List.of(), serving);
        var joining = listenOn("etcd3", "https://127.0.0.1:2380");

        assertThat(new JoinAddressChecks(joining, joining.member().orElseThrow(), cluster).findProblems())
                .hasSize(expected);
    }

    private static HostFacts listenOn(String host, String url) {
        return FactEdits.editMember(own -> FactEdits.copy(own, Map.of("flags", Map.of("listen-peer-urls", url))))
                .apply(SampleFacts.external().of(host));
    }
}
