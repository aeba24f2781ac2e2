package dev.runbook.etcd.doctor.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.configcheck.HostConfiguration;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.core.client.PemCertificates;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestartChecksTest {
    private static final String PEER = "/etc/etcd/pki/peer.crt";
    private static final List<String> MEMBERS = List.of("etcd1", "etcd2", "etcd3");

    private static SampleCluster withoutClientUsage() {
        var renewal = new StartupRequirement.Renewal("0", List.of(), List.of(PemCertificates.CLIENT_USAGE));
        var unmet = new StartupPrerequisite(
                new StartupRequirement.RequiredTlsFile("etcd", PEER, Optional.of(renewal)),
                Optional.of("the certificate lacks the extended key usage clientAuth"));
        var cluster = SampleCluster.external();
        MEMBERS.forEach(name -> cluster.editFacts(name, host -> host.withMorePrerequisites(List.of(unmet))));
        return cluster;
    }

    private static List<String> listCommands(Diagnosis diagnosis) {
        return diagnosis.causes().stream()
                .flatMap(cause -> cause.steps().stream())
                .flatMap(step -> step.commands().stream())
                .toList();
    }

    @Test
    void warnsOfCertificatesThatOnlyOpenConnectionsHide() {
        Diagnosis diagnosis = withoutClientUsage().diagnose();

        assertThat(diagnosis.status()).isEqualTo(Diagnosis.ClusterStatus.AT_RISK);
        assertThat(diagnosis.causes())
                .extracting(Cause::formatTitle)
                .containsExactly("etcd1, etcd2, etcd3: etcd is running, but would fail to restart: it needs " + PEER
                        + ", but the certificate lacks the extended key usage clientAuth");
        assertThat(listCommands(diagnosis)).containsExactly("runbook apply renew-certificates -i prod.yml");
    }

    @Test
    void advisesRenewalInsteadOfRestoreWhenMembersCannotConnect() {
        assertThat(listCommands(withoutClientUsage().loseLeader().diagnose()))
                .startsWith("runbook apply renew-certificates -i prod.yml")
                .noneMatch(command -> command.contains("restore"));
    }

    @Test
    void advisesRollbackOnlyIfTheRunMayHaveCausedTheFault() {
        var cluster = withoutClientUsage().loseLeader().lockHosts(false, false);
        assertThat(listCommands(cluster.diagnose())).anyMatch(command -> command.startsWith("runbook rollback"));

        var older =
                new HostConfiguration(Map.of(), List.of(), Map.of(PEER, SampleFacts.NOW.minusSeconds(60)), List.of());
        MEMBERS.forEach(host -> cluster.setEvidence(host, "configuration", older));

        assertThat(listCommands(cluster.diagnose())).isEmpty();
        assertThat(cluster.diagnose().causes())
                .anyMatch(cause -> cause.summary().contains(PEER));
    }
}
