package dev.runbook.etcd.cluster.components;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EtcdServersFlagTest {
    @Test
    void findsApiServerOfObsoleteSide() {
        var healthy = SampleFacts.stacked();
        var alone = new MemberStatusResult.ClusterMember("e9", "cp3", List.of("http://localhost:2380"), false);
        Map<String, Object> changes =
                Map.of("clusterId", "c9", "memberId", "e9", "leaderId", Optional.of("e9"), "members", List.of(alone));
        var split = FactEdits.recordChoice(
                FactEdits.editHost(healthy, "cp3", FactEdits.editLiveStatus(status -> FactEdits.copy(status, changes))),
                "cp1");

        assertThat(EtcdServersFlag.usesObsoleteMember(healthy, healthy.of("cp3")))
                .isFalse();
        assertThat(EtcdServersFlag.usesObsoleteMember(split, split.of("cp1"))).isFalse();
        assertThat(EtcdServersFlag.usesObsoleteMember(split, split.of("cp3"))).isTrue();
    }
}
