package dev.runbook.etcd.doctor.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.kubeadm.EtcdImagePin;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.BootFault;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.KubeadmPin;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the faults that show only after a reboot, a restart or an upgrade. */
class LatentFaultsTest {
    @ParameterizedTest
    @CsvSource({
        "UNIT_NOT_STARTED, kubelet.service, systemctl enable kubelet.service",
        "DISK_NOT_MOUNTED, /var/lib/etcd, /etc/fstab",
        "FILE_IN_MEMORY, /tmp/peer.key, /tmp/peer.key is on tmpfs"
    })
    void warnsOfWhatRebootWouldBreak(BootFault.Type kind, String subject, String expected) {
        var diagnosis = SampleCluster.stacked()
                .observe(new BootFault("cp2", kind, subject))
                .diagnose();

        assertThat(diagnosis.status()).isEqualTo(Diagnosis.ClusterStatus.AT_RISK);
        assertThat(diagnosis.causes()).singleElement().asString().contains("[cp2]", expected);
    }

    @Test
    void onlyMentionsFileThatMayBeWrittenAtBoot() {
        var diagnosis = SampleCluster.external()
                .observe(new BootFault("etcd1", BootFault.Type.FILE_IN_MEMORY, "/run/secrets/peer.key"))
                .diagnose();

        assertThat(diagnosis.status()).isEqualTo(Diagnosis.ClusterStatus.HEALTHY);
        assertThat(diagnosis.observations())
                .filteredOn(note -> note.kind() == Diagnosis.Note.Kind.ADVICE)
                .anyMatch(note -> note.text().contains("a reboot removes /run/secrets/peer.key"));
    }

    @ParameterizedTest
    @CsvSource({
        "3.5.16-0, 34, HEALTHY, kubeadm 1.36 and later write --feature-gates",
        "3.5.16-0, 35, AT_RISK, kubeadm 1.36 and later write --feature-gates",
        "3.7.1-0, 33, AT_RISK, kubeadm 1.33 and earlier write --experimental-",
        "3.7.1-0@sha256:12, 34, AT_RISK, kubeadm 1.35 and earlier write --experimental-",
        "3.4.23-0, 30, AT_RISK, cannot join the members"
    })
    void checksPinAgainstKubeadmAndMembers(String tag, int minor, Diagnosis.ClusterStatus status, String expected) {
        var diagnosis = SampleCluster.stacked()
                .observe(new KubeadmPin(new EtcdImagePin(tag, OptionalInt.of(minor))))
                .diagnose();

        assertThat(diagnosis.status()).isEqualTo(status);
        assertThat(diagnosis.toString()).contains(expected);
    }

    @Test
    void namesMisspelledVariableButNotVariableOfTheUnit() {
        var diagnosis = SampleCluster.external()
                .editFacts("etcd1", FactEdits.withFlag("quota-backend-byte", "1"))
                .editFacts("etcd2", FactEdits.withFlag("unsupported-arch", "arm64"))
                .diagnose();

        assertThat(diagnosis.causes()).singleElement().asString().contains("[etcd1]", "ETCD_QUOTA_BACKEND_BYTE");
    }
}
