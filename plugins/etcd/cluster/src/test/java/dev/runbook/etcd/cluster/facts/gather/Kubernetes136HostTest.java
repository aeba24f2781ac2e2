package dev.runbook.etcd.cluster.facts.gather;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.components.EtcdConfigEditor;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.testing.Kubernetes136Files;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.StaticPodManifest;
import dev.runbook.etcd.core.config.startup.EtcdFlagChanges;
import dev.runbook.etcd.core.config.startup.EtcdFlags;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Reads and edits the manifests that kubeadm 1.36 wrote. */
class Kubernetes136HostTest {
    @Test
    void identifiesEveryComponent() throws IOException {
        var host = Kubernetes136Files.collectFacts();

        for (var component : Kubernetes136Files.COMPONENTS) {
            assertThat(host.manifest(component).orElseThrow().path())
                    .isEqualTo("/etc/kubernetes/manifests/" + component + ".yaml");
        }
        assertThat(host.problems()).isEmpty();
    }

    @Test
    void readsSettingsOfMember() throws IOException {
        var member = Kubernetes136Files.collectFacts().member().orElseThrow();

        assertThat(member.name()).isEqualTo("cp1");
        assertThat(member.peerUrls()).containsExactly("https://10.219.7.11:2380");
        assertThat(member.clientUrls()).containsExactly("https://10.219.7.11:2379");
        assertThat(member.image()).contains("registry.example/etcd:3.6.8-0");
        assertThat(member.data().path()).isEqualTo("/var/lib/etcd");
        assertThat(member.flags().keySet()).hasSize(19).allMatch(EtcdFlags::isKnown);
        assertThat(EtcdFlags.enablesInitialCorruptCheck(member.flags())).isTrue();
    }

    @Test
    void readsSettingsOfApiServer() throws IOException {
        var host = Kubernetes136Files.collectFacts();

        assertThat(ApiServerFacts.of(host).orElseThrow().flag("etcd-servers")).contains("https://127.0.0.1:2379");
        var address = ApiServerAddress.of(host).orElseThrow();
        assertThat(address.host()).isEqualTo("10.219.7.11");
        assertThat(address.port()).isEqualTo(6443);
        assertThat(address.caFile()).isEqualTo("/etc/kubernetes/pki/ca.crt");
    }

    @Test
    void changesOnlyTheLinesThatRestoreEdits() throws IOException, MemberConfigException {
        var original = Kubernetes136Files.read("manifests/etcd.yaml");
        var members = "cp1=https://10.219.7.11:2380,cp2=https://10.219.7.12:2380";
        var flags = EtcdFlagChanges.forSettingFlags(
                Map.of("initial-cluster", members, "initial-cluster-state", "existing"));

        var edited = EtcdConfigEditor.applyFlagChanges(original, flags).withHostPath("etcd-data", "/srv/restored");

        assertThat(edited.text())
                .isEqualTo(original.replace("cp1=https://10.219.7.11:2380", members)
                        .replace("    image: ", "    - --initial-cluster-state=existing\n    image: ")
                        .replace(" path: /var/lib/etcd\n", " path: /srv/restored\n"));
    }

    @Test
    void changesOnlyTheEndpointsOfApiServer() throws IOException, MemberConfigException {
        var original = Kubernetes136Files.read("manifests/kube-apiserver.yaml");

        var edited = StaticPodManifest.parse(original).withFlag("etcd-servers", "https://10.219.7.12:2379");

        assertThat(edited.text()).isEqualTo(original.replace("https://127.0.0.1:2379", "https://10.219.7.12:2379"));
    }
}
