package dev.runbook.etcd.cluster.facts.gather;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a member's unit is found by the binary that it starts, because unit names vary between hosts. */
class EtcdUnitFinderTest {
    private static final String SHOW = """
        ActiveState=active
        Environment=ETCD_NAME=m1 ETCD_DATA_DIR=/var/lib/etcd ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2379
        ExecStart={ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd ; ignore_errors=no ; }
        """;

    @ParameterizedTest
    @ValueSource(strings = {"etcd.service", "etcd-member.service", "etcd@main.service"})
    void findsSystemdUnitThatStartsEtcdBinary(String unit) {
        var host = new FakeHost(Map.of(), Map.of(unit, SHOW), List.of(), Map.of()).collectFacts();

        assertThat(host.member().map(MemberFacts::source))
                .containsInstanceOf(MemberConfigSource.SystemdUnitSource.class)
                .hasValueSatisfying(source -> assertThat(((MemberConfigSource.SystemdUnitSource) source).unit())
                        .isEqualTo(unit));
        assertThat(host.isUnitActive(unit)).isTrue();
        assertThat(host.problems()).isEmpty();
    }

    @Test
    void reportsAmbiguityWhenSeveralUnitsStartEtcd() {
        var units = Map.of("etcd@main.service", SHOW, "etcd@events.service", SHOW);
        var host = new FakeHost(Map.of(), units, List.of(), Map.of()).collectFacts();

        assertThat(host.member()).isEmpty();
        assertThat(host.problems())
                .singleElement()
                .satisfies(
                        problem -> assertThat(problem.summary()).contains("etcd@main.service", "etcd@events.service"));
    }
}
