package dev.runbook.etcd.core.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class InitialClusterPropertyTest {
    @Property(tries = 200)
    void parsesFormattedInitialClusterToEqualValue(@ForAll("clusters") InitialCluster cluster) {
        assertThat(InitialCluster.parse(cluster.toString())).isEqualTo(cluster);
    }

    @Property(tries = 50)
    void derivesDifferentIdsFromDifferentTokens(@ForAll("clusters") InitialCluster cluster) {
        ClusterAndMemberIds one = cluster.computeClusterAndMemberIds("one");

        assertThat(cluster.computeClusterAndMemberIds("one")).isEqualTo(one);
        assertThat(cluster.computeClusterAndMemberIds("two").members().values())
                .doesNotContainAnyElementsOf(one.members().values());
    }

    @Provide
    Arbitrary<InitialCluster> clusters() {
        Arbitrary<String> names = Arbitraries.strings()
                .withCharRange('a', 'z')
                .withChars("-_.0é")
                .ofMinLength(1)
                .ofMaxLength(12);
        return names.set().ofMinSize(1).ofMaxSize(5).map(InitialClusterPropertyTest::clusterWithSequentialAddresses);
    }

    private static InitialCluster clusterWithSequentialAddresses(Iterable<String> names) {
        SortedMap<String, List<PeerUrl>> members = new TreeMap<>(Map.of());
        for (String name : names) {
            int first = members.size() * 2;
            members.put(
                    name,
                    IntStream.of(first + 1, first)
                            .mapToObj(host -> new PeerUrl("https://10.0.0." + host + ":2380"))
                            .toList());
        }
        return new InitialCluster(members);
    }
}
