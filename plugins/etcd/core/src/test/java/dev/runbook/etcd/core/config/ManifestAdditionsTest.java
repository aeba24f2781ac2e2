package dev.runbook.etcd.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Tests adding volumes and environment variables to a static pod manifest. */
class ManifestAdditionsTest {
    private static final String MANIFEST = """
        kind: Pod
        spec:
          containers:
          - command: [kube-apiserver, --secure-port=6443]
            volumeMounts:
              - {mountPath: /pki, name: certs}  # indented list
            name: kube-apiserver
          hostNetwork: true
        status: {}
        """;

    private static final HostMount AUDIT = new HostMount("audit", "/etc/audit policy", "/audit", true, "File");

    @Test
    void appendsToExistingListsAndCreatesMissingLists() throws MemberConfigException {
        var edited = StaticPodManifest.parse(MANIFEST).withHostMount(AUDIT).withEnvironmentVariable("GOGC", "50");

        assertThat(edited.text()).isEqualTo("""
            kind: Pod
            spec:
              containers:
              - command: [kube-apiserver, --secure-port=6443]
                volumeMounts:
                  - {mountPath: /pki, name: certs}  # indented list
                  - mountPath: /audit
                    name: audit
                    readOnly: true
                name: kube-apiserver
                env:
                - name: GOGC
                  value: "50"
              hostNetwork: true
              volumes:
              - hostPath:
                  path: "/etc/audit policy"
                  type: File
                name: audit
            status: {}
            """);
    }

    @Test
    void makesNoChangeWhenManifestEditIsAppliedAgain() throws MemberConfigException {
        var once = StaticPodManifest.parse(MANIFEST).withHostMount(AUDIT).withEnvironmentVariable("A", "$(B)");

        assertThat(once.withHostMount(AUDIT)
                        .withEnvironmentVariable("A", "$(B)")
                        .text())
                .isEqualTo(once.text());
        assertThat(once.withEnvironmentVariable("A", "on").environment()).containsEntry("A", "on");
    }

    @Test
    void rejectsConflictingVolumes() throws MemberConfigException {
        var manifest = StaticPodManifest.parse(MANIFEST).withHostMount(AUDIT);

        assertThatThrownBy(() -> manifest.withHostMount(new HostMount("audit", "/other", "/other", true, "File")))
                .hasMessage("the volume audit already exists with other settings");
        assertThatThrownBy(() -> manifest.withHostMount(new HostMount("keys", "/keys", "/pki", true, "")))
                .hasMessage("the volume certs is already mounted at /pki");
    }
}
