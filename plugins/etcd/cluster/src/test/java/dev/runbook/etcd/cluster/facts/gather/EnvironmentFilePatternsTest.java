package dev.runbook.etcd.cluster.facts.gather;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvironmentFilePatternsTest {
    private static HostFacts collectFacts(String entry) {
        return FakeHost.external(
                        """
                        ActiveState=active
                        ExecStart={ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd ; ignore_errors=no ; }
                        EnvironmentFiles=%s
                        """.formatted(entry),
                        Map.of(
                                "/etc/etcd/conf.d/10-member.conf",
                                        "ETCD_NAME=early\nETCD_DATA_DIR=/var/lib/etcd/data\n",
                                "/etc/etcd/conf.d/20-name.conf", "ETCD_NAME=late\n",
                                "/etc/etcd/conf.d/30-name.bak", "ETCD_NAME=unused\n",
                                "/etc/etcd/README", ""))
                .collectFacts();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/etc/etcd/conf.d/*.conf (ignore_errors=no)",
                "/etc/etcd/conf.d/*.conf (ignore_errors=yes)",
                "/etc/etcd/*/[12]?-*.conf (ignore_errors=no)"
            })
    void readsMatchingFilesInOrder(String entry) {
        var host = collectFacts(entry);

        assertThat(host.problems()).isEmpty();
        assertThat(host.member().orElseThrow().name()).isEqualTo("late");
        assertThat(host.member().orElseThrow().data().path()).isEqualTo("/var/lib/etcd/data");
        assertThat(host.start().orElseThrow())
                .map(StartupPrerequisite::toString)
                .noneMatch(need -> need.contains("*"));
    }

    @Test
    void reportsRequiredEnvironmentFilePatternThatMatchesNoFile() {
        assertThat(collectFacts("/etc/etcd/conf.d/*.env (ignore_errors=no)").problems())
                .map(Problem::summary)
                .anyMatch(summary -> summary.contains("/etc/etcd/conf.d/*.env"));
    }
}
