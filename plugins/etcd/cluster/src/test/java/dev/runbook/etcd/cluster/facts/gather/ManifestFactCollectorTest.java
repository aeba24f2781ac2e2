package dev.runbook.etcd.cluster.facts.gather;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.components.EtcdConfigEditor;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.startup.EtcdFlagChanges;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that manifests are found regardless of their file names, as the kubelet does, and that no hint suggests
 * removing a component's only manifest.
 */
class ManifestFactCollectorTest {
    private static final String DIRECTORY = "/etc/kubernetes/manifests/";

    private static String podManifest(String name, String container, String... command) {
        return """
            {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "%s", "namespace": "kube-system"},
             "spec": {"hostNetwork": true, "containers": [{"name": "%s", "image": "example.org/%s:1",
              "command": ["%s"],
              "volumeMounts": [{"name": "data", "mountPath": "/var/lib/etcd"}]}],
              "volumes": [{"name": "data", "hostPath": {"path": "/var/lib/etcd"}}]}}
            """.formatted(name, container, name, String.join("\", \"", command));
    }

    private static String etcdManifest() {
        return podManifest("etcd", "etcd", "etcd", "--name=cp1", "--data-dir=/var/lib/etcd");
    }

    private static HostFacts collectFacts(Map<String, String> manifests) {
        var files = new HashMap<String, String>();
        manifests.forEach((name, text) -> files.put(DIRECTORY + name, text));
        return new FakeHost(files, Map.of("kubelet.service", "ActiveState=active"), List.of(), Map.of()).collectFacts();
    }

    @ParameterizedTest
    @CsvSource({
        "etcd, etcd.yml",
        "etcd, etcd.manifest",
        "etcd, 10-member.json",
        "kube-apiserver, kube-apiserver.manifest",
        "kube-apiserver, api",
        "kube-controller-manager, controller.yml",
        "kube-scheduler, kube-scheduler.json"
    })
    void identifiesComponentByPodContent(String component, String file) {
        var text =
                component.equals("etcd") ? etcdManifest() : podManifest(component, component, "/usr/bin/" + component);

        var facts = collectFacts(Map.of(file, text, "kube-vip.yaml", podManifest("kube-vip", "kube-vip", "/kube-vip")));

        assertThat(facts.manifest(component)).map(FileFacts::path).contains(DIRECTORY + file);
        assertThat(facts.manifests().orElseThrow().otherFiles()).containsExactly("kube-vip.yaml");
        assertThat(facts.member().isPresent()).isEqualTo(component.equals("etcd"));
        assertThat(facts.problems()).extracting(Problem::code).doesNotContain("stray-manifest", "no-member");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd.yaml.bak", "a.yaml"})
    void reportsDuplicateManifestButNotUnrelatedManifest(String copy) {
        var facts = collectFacts(Map.of(
                "etcd.yaml",
                etcdManifest(),
                copy,
                etcdManifest(),
                "etcd-backup.yaml",
                podManifest("etcd-backup", "backup", "etcdctl", "save")));

        assertThat(facts.problems())
                .filteredOn(problem -> problem.code().equals("stray-manifest"))
                .singleElement()
                .satisfies(
                        problem -> assertThat(problem.summary()).contains("etcd.yaml and " + copy, "kube-system/etcd"));
    }

    @Test
    void reportsContainerWithUnexpectedName() {
        assertThat(collectFacts(Map.of("kube-apiserver.yaml", podManifest("kube-apiserver", "api", "kube-apiserver")))
                        .problems())
                .extracting(Problem::code)
                .containsExactly("unexpected-container-name");
    }

    /** OpenShift, kOps and other distributions have similar pods but start them in their own way. */
    @Test
    void doesNotMistakeOtherDistributionForKubeadm() {
        var host = new FakeHost(
                Map.of(DIRECTORY + "etcd-pod.yaml", etcdManifest(), "/usr/local/bin/cluster-restore.sh", ""),
                Map.of(),
                List.of(),
                Map.of());

        assertThat(host.collectFacts().problems())
                .extracting(Problem::code)
                .containsExactly("unsupported-distribution");
    }

    @Test
    void editsJsonManifest() throws MemberConfigException {
        var edited = EtcdConfigEditor.applyFlagChanges(
                        etcdManifest(),
                        EtcdFlagChanges.forSettingFlags(Map.of("initial-cluster-state", "existing", "name", "cp9")))
                .text();

        assertThat(edited).contains("\"--name=cp9\"", "\"--initial-cluster-state=existing\"");
        assertThat(collectFacts(Map.of("etcd.json", edited))
                        .member()
                        .orElseThrow()
                        .flags())
                .containsEntry("initial-cluster-state", "existing");
    }
}
