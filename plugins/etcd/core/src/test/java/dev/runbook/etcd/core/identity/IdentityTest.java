package dev.runbook.etcd.core.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IdentityTest {
    @Test
    void derivesMemberIdFromPeerUrlAndToken() {
        assertThat(MemberId.of(List.of(new PeerUrl("http://127.0.0.1:12380")), "etcd-cluster-1"))
                .hasToString("8211f1d0f64f3269");
    }

    /** The expected IDs were printed by {@code etcdctl snapshot restore} 3.4.23. */
    @Test
    void computesSameIdsAsEtcdSnapshotRestore() {
        ClusterAndMemberIds membership = InitialCluster.parse("n1=https://10.0.0.1:2380,n2=https://10.0.0.2:2380,"
                        + "n2=https://10.0.1.2:2380,n3=https://10.0.0.3:2380")
                .computeClusterAndMemberIds("restore-7");

        assertThat(membership.members())
                .containsExactlyInAnyOrderEntriesOf(Map.of(
                        "n1", MemberId.parse("c9bebdcfee834207"),
                        "n2", MemberId.parse("3c2280ce44077631"),
                        "n3", MemberId.parse("1460daaeb9bfa6bc")));
        assertThat(membership.clusterId()).hasToString("60c2180634d8cbc1");
    }

    /** The expected IDs were reported by a running etcd 3.4.23. */
    @Test
    void computesSameIdsAsSingleMemberCluster() {
        ClusterAndMemberIds membership =
                InitialCluster.parse("a=http://127.0.0.1:32380").computeClusterAndMemberIds("tok");

        assertThat(Long.toUnsignedString(membership.getMemberId("a").value())).isEqualTo("14590032085621120027");
        assertThat(Long.toUnsignedString(membership.clusterId().value())).isEqualTo("14765410957201216590");
    }

    @Test
    void comparesIdsAsUnsignedAndPrintsThemWithoutPadding() {
        assertThat(new MemberId(-1)).isGreaterThan(new MemberId(1)).hasToString("ffffffffffffffff");
        assertThat(new MemberId(0xabc)).hasToString("abc").isEqualTo(MemberId.parse("ABC"));
        assertThatIllegalArgumentException().isThrownBy(() -> MemberId.parse("-1"));
        assertThatIllegalArgumentException().isThrownBy(() -> MemberId.parse("12345678901234567"));
    }

    @Test
    void printsInitialClusterInStableOrder() {
        assertThat(InitialCluster.parse("b=https://b:2380,a=https://z:2380,,a=https://c:2380"))
                .hasToString("a=https://c:2380,a=https://z:2380,b=https://b:2380")
                .isEqualTo(InitialCluster.parse("a=https://c:2380,b=https://b:2380,a=https://z:2380"));
        assertThat(InitialCluster.of(Map.of("n2", "https://[fd00::2]:2380", "n1", "http://h-1.example:1")))
                .hasToString("n1=http://h-1.example:1,n2=https://[fd00::2]:2380");
    }

    @Test
    void rejectsInvalidInitialClusterWithReason() {
        assertRejected("", "at least one member");
        assertRejected("https://a:2380", "must have the form name=URL");
        assertRejected("=https://a:2380", "member name ''");
        assertRejected("a b=https://a:2380", "whitespace");
        assertRejected("a=https://a", "must have the form");
        assertRejected("a=https://a:2380/", "without a path");
        assertRejected("a=ftp://a:2380", "must use http or https");
        assertRejected("a=https://a:70000", "between 1 and 65535");
        assertRejected("a=https://a:1,b=https://a:1", "is used by both a and b");
    }

    private static void assertRejected(String text, String expectedMessage) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> InitialCluster.parse(text))
                .withMessageContaining(expectedMessage);
    }
}
