package dev.runbook.etcd.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import org.junit.jupiter.api.Test;

class StaticPodManifestTest {
    /**
     * If the edit removed a flag's value, the flag would wrongly consume the first entry of {@code args} as its value.
     */
    @Test
    void keepsOtherFlagsWhenValueLooksLikeFlag() throws MemberConfigException {
        var manifest = StaticPodManifest.parse("""
            kind: Pod
            spec:
              containers:
              - name: etcd
                image: quay.io/coreos/etcd:v3.4.23
                command: [/usr/local/bin/etcd, --name, node-1]
                args: [-data-dir=/var/lib/data/etcd, --client-cert-auth]
            """);
        var changed = manifest.withFlag("name", "--name=y");
        assertThat(changed.flags())
                .containsEntry("name", "--name=y")
                .containsEntry("data-dir", "/var/lib/data/etcd")
                .containsKey("client-cert-auth");
    }

    @Test
    void parsesSurrogatePairAtAnyOffset() throws MemberConfigException {
        for (int before = 1000; before < 1100; before++) {
            var comment = "#" + "-".repeat(before) + "\uD83D\uDE00\n";
            assertThat(StaticPodManifest.parse(comment + SampleManifests.KUBEADM)
                            .flags())
                    .as("after %s characters", before)
                    .containsEntry("name", "cp1");
        }
    }

    @Test
    void readsKubeadmManifest() throws Exception {
        StaticPodManifest manifest = StaticPodManifest.parse(SampleManifests.KUBEADM);

        assertThat(manifest.image()).isEqualTo("registry.k8s.io/etcd:3.5.15-0");
        assertThat(manifest.flags())
                .hasSize(14)
                .containsEntry("name", "cp1")
                .containsEntry("data-dir", "/var/lib/etcd")
                .containsEntry("initial-cluster", "cp1=https://10.0.0.1:2380");
        assertThat(manifest.toHostPath("/var/lib/etcd/member")).contains("/srv/etcd/member");
        assertThat(manifest.toHostPath("/var/lib/etcd2")).isEmpty();
        assertThat(manifest.toHostPath("/tmp")).isEmpty();
    }

    @Test
    void readsEveryFlagSyntax() throws Exception {
        StaticPodManifest manifest = StaticPodManifest.parse(SampleManifests.HANDWRITTEN);

        assertThat(manifest.flags())
                .containsEntry("name", "node-1")
                .containsEntry("data-dir", "/var/lib/data/etcd")
                .containsEntry("client-cert-auth", "true")
                .containsEntry("listen-client-urls", "http://0.0.0.0:2379");
        assertThat(manifest.toHostPath("/var/lib/data/etcd")).contains("/data/etcd/etcd");
    }

    @Test
    void replacesFlagInPlace() throws Exception {
        String all = "cp1=https://10.0.0.1:2380,cp2=https://10.0.0.2:2380";

        assertThat(StaticPodManifest.parse(SampleManifests.KUBEADM)
                        .withFlag("initial-cluster", all)
                        .text())
                .isEqualTo(SampleManifests.KUBEADM.replace(
                        "--initial-cluster=cp1=https://10.0.0.1:2380", "--initial-cluster=" + all));
    }

    @Test
    void appendsNewFlagAfterLastFlag() throws Exception {
        assertThat(StaticPodManifest.parse(SampleManifests.KUBEADM)
                        .withFlag("initial-cluster-state", "existing")
                        .text())
                .isEqualTo(SampleManifests.KUBEADM.replace(
                        "    image: reg", "    - --initial-cluster-state=existing\n    image: reg"));
    }

    @Test
    void deletesEntireLineWhenRemovingFlag() throws Exception {
        assertThat(StaticPodManifest.parse(SampleManifests.KUBEADM)
                        .withoutFlag("data-dir")
                        .withoutFlag("nothing")
                        .text())
                .isEqualTo(SampleManifests.KUBEADM.replace("    - --data-dir=/var/lib/etcd   # on its own disk\n", ""));
    }

    @Test
    void preservesFlowListsAndQuotes() throws Exception {
        StaticPodManifest manifest = StaticPodManifest.parse(SampleManifests.HANDWRITTEN);

        assertThat(manifest.withFlag("data-dir", "/var/lib/data/it's").text())
                .isEqualTo(SampleManifests.HANDWRITTEN.replace(
                        "'-data-dir=/var/lib/data/etcd'", "'-data-dir=/var/lib/data/it''s'"));
        assertThat(manifest.withFlag("client-cert-auth", "false").text())
                .isEqualTo(SampleManifests.HANDWRITTEN.replace("--client-cert-auth,", "--client-cert-auth=false,"));
        assertThat(manifest.withFlag("name", "x").text())
                .isEqualTo(SampleManifests.HANDWRITTEN.replace("\"$(NODE)\"", "\"x\""));
        assertThat(manifest.withFlag("wal-dir", "/wal").text())
                .isEqualTo(SampleManifests.HANDWRITTEN.replace(
                        "'http://0.0.0.0:2379']", "'http://0.0.0.0:2379', '--wal-dir=/wal']"));
        assertThat(manifest.withoutFlag("listen-client-urls").text())
                .isEqualTo(SampleManifests.HANDWRITTEN.replace(", '--listen-client-urls', 'http://0.0.0.0:2379'", ""));
        assertThat(manifest.withHostPath("data", "/data/etcd-restored").text())
                .isEqualTo(SampleManifests.HANDWRITTEN.replace("\"/data/etcd\"", "\"/data/etcd-restored\""));
    }

    @Test
    void movesDataDirectoryTogetherWithItsVolumeMount() throws Exception {
        assertThat(StaticPodManifest.parse(SampleManifests.KUBEADM)
                        .withDataDir("/var/lib/etcd-restored")
                        .text())
                .isEqualTo(SampleManifests.KUBEADM
                        .replace("--data-dir=/var/lib/etcd ", "--data-dir=/var/lib/etcd-restored ")
                        .replace("mountPath: /var/lib/etcd\n", "mountPath: /var/lib/etcd-restored\n"));
        StaticPodManifest below = StaticPodManifest.parse(SampleManifests.HANDWRITTEN);
        assertThat(below.withDataDir("/var/lib/data/other").text())
                .isEqualTo(SampleManifests.HANDWRITTEN.replace(
                        "data-dir=/var/lib/data/etcd", "data-dir=/var/lib/data/other"));
        assertThat(below.withDataDir("/elsewhere/etcd").text()).contains("mountPath: /elsewhere}");
        assertThatExceptionOfType(MemberConfigException.class)
                .isThrownBy(() -> below.withDataDir("/elsewhere/other"))
                .withMessageContaining("the new path must end with");
        assertThatExceptionOfType(MemberConfigException.class)
                .isThrownBy(() -> below.withFlag("wal-dir", "/var/lib/data/wal").withDataDir("/elsewhere/etcd"))
                .withMessageContaining("would be moved");
    }

    @Test
    void preservesLineEndingsAndMissingFinalNewline() throws Exception {
        String windows = SampleManifests.KUBEADM.replace("\n", "\r\n");
        assertThat(StaticPodManifest.parse(windows).withFlag("a", "b").text())
                .isEqualTo(windows.replace("    image: reg", "    - --a=b\r\n    image: reg"));
        String withoutFinalNewline = "kind: Pod\nspec:\n  containers:\n  - command:\n    - etcd\n    - --name=a";
        assertThat(StaticPodManifest.parse(withoutFinalNewline)
                        .withFlag("b", "c")
                        .text())
                .isEqualTo(withoutFinalNewline + "\n    - --b=c");
        assertThat(StaticPodManifest.parse(withoutFinalNewline)
                        .withFlag("b", "c")
                        .withoutFlag("b")
                        .text())
                .isEqualTo(withoutFinalNewline);
    }

    @Test
    void rejectsUnsafeManifestEdits() {
        assertEditRejected("kind: Pod\n---\nkind: Pod\n", "one YAML document, but found 2");
        assertEditRejected("kind: ConfigMap\n", "the manifest is not a Pod");
        assertEditRejected("kind: Pod\nspec: {containers: [{command: [sh, -c, etcd --name=a]}]}\n", "shell script");
        assertEditRejected("kind: Pod\nspec: {containers: [{command: [etcd, &n --name=a]}]}\n", "anchor");
        assertEditRejected("x: &n --name=a\nkind: Pod\nspec: {containers: [{command: [etcd, *n]}]}\n", "anchor");
        assertEditRejected("kind: Pod\nspec: &s {containers: [{command: [etcd, --name=a]}]}\n", "anchor");
        assertEditRejected("kind: Pod\nspec: {containers: [{command: [etcd, '--name={{ name }}']}]}\n", "template");
        assertEditRejected(
                "kind: Pod\nspec:\n  containers:\n  - command:\n    - etcd\n    - |-\n      --name=a\n",
                "block scalar");
        assertEditRejected("kind: Pod\nkind: Pod\n", "twice");
        assertEditRejected("kind: Pod\n<<: {spec: 1}\n", "merge keys");
        assertEditRejected("kind: [Pod\n", "invalid YAML");
        assertEditRejected("", "one YAML document, but found 0");
    }

    private static void assertEditRejected(String yaml, String expectedMessage) {
        assertThatExceptionOfType(MemberConfigException.class)
                .isThrownBy(() -> StaticPodManifest.parse(yaml).withFlag("name", "b"))
                .withMessageContaining(expectedMessage);
    }
}
