package dev.runbook.etcd.backup.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.transport.TarArchives;
import dev.runbook.etcd.cluster.model.HostInstallationType;
import dev.runbook.etcd.core.client.TestPki;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the check that a backup can rebuild a host, using kubeadm's file layout and OpenSSL certificates. */
class BundleCheckTest {
    private static final String PKI = "/etc/kubernetes/pki/";
    private static final String MANIFEST = "/etc/kubernetes/manifests/kube-apiserver.yaml";

    /** A time at which the test certificates are still valid. They expire after two days. */
    private final Instant longBeforeExpiry = Instant.now().minus(Duration.ofDays(60));

    @TempDir
    private static Path directory;

    @BeforeAll
    static void makeCertificates() throws Exception {
        TestPki.create(directory);
    }

    private static String readFile(String name) throws IOException {
        return Files.readString(directory.resolve(name));
    }

    private static Map<String, String> controlPlaneFiles() throws IOException {
        var files = new TreeMap<String, String>();
        for (var extension : List.of(".crt", ".key")) {
            files.put(PKI + "ca" + extension, readFile("ca" + extension));
            files.put(PKI + "front-proxy-ca" + extension, readFile("other-ca" + extension));
            files.put(PKI + "apiserver" + extension, readFile("server" + extension));
        }
        files.put(PKI + "sa.key", readFile("client.key"));
        files.put(PKI + "sa.pub", "a public key");
        files.put("/etc/kubernetes/kubelet.conf", "client-certificate: /var/lib/kubelet/pki/kubelet.pem\n");
        files.put("/var/lib/kubelet/config.yaml", "clientCAFile: " + PKI + "ca.crt\n");
        files.put("/var/lib/kubelet/pki/kubelet.pem", readFile("client.crt"));
        files.put(
                "/etc/kubernetes/encryption.yaml",
                "kind: EncryptionConfiguration\nresources:\n- providers:\n  - kms:\n");
        files.put(MANIFEST, """
            spec:
              containers:
              - name: kube-apiserver
                image: registry.k8s.io/kube-apiserver:v1.34.0
                command: [kube-apiserver, --tls-cert-file=/pki/apiserver.crt, --client-ca-file=/etc/ssl/certs/x.pem,
                  --encryption-provider-config=/enc/encryption.yaml]
                volumeMounts: [{name: pki, mountPath: /pki}, {name: enc, mountPath: /enc}]
              volumes:
              - {name: pki, hostPath: {path: /etc/kubernetes/pki}}
              - {name: enc, hostPath: {path: /etc/kubernetes}}
            """);
        return files;
    }

    private static HostFileBackup bundle(String host, HostInstallationType profile, Map<String, String> files)
            throws IOException {
        var directories = List.of(
                TarArchives.directory("/etc/kubernetes/pki", 0755),
                TarArchives.directory("/etc/kubernetes/manifests", 0755),
                TarArchives.directory("/var/lib/kubelet/pki", 0755));
        var entries = new java.util.ArrayList<>(directories);
        files.forEach((path, text) -> entries.add(TarArchives.file(path, 0600, text)));
        return new HostFileBackup(
                host, profile, HostFileTarArchive.read(new java.io.ByteArrayInputStream(TarArchives.of(entries))));
    }

    private static List<String> checkAndFormat(Instant now, HostFileBackup... hosts) {
        return BackupCompletenessCheck.checkHostBackups(List.of(hosts), now).stream()
                .map(BackupCompletenessFinding::formatLine)
                .toList();
    }

    @Test
    void acceptsBackupWithAllControlPlaneFiles() throws IOException {
        assertThat(checkAndFormat(longBeforeExpiry, bundle("cp1", HostInstallationType.KUBEADM, controlPlaneFiles())))
                .containsExactly(
                        "ok       cp1: the 13 backed-up files are sufficient to rebuild the host with the same name"
                                + " and address (backup profile: kubeadm)",
                        "warning  cp1: /etc/kubernetes/encryption.yaml configures encryption with a KMS; a new host"
                                + " needs the KMS plugin and access to the same key",
                        "ok       cp1: a new host will pull these images: registry.k8s.io/kube-apiserver:v1.34.0");
    }

    @Test
    void reportsMissingFilesAndSuggestsCopiesFromOtherHosts() throws IOException {
        var first = controlPlaneFiles();
        first.remove(PKI + "ca.key");
        first.remove("/etc/kubernetes/encryption.yaml");
        first.put(PKI + "apiserver.key", readFile("client.key"));
        var second = controlPlaneFiles();
        first.remove(PKI + "sa.pub");
        second.remove(PKI + "sa.pub");
        assertThat(checkAndFormat(
                        longBeforeExpiry,
                        bundle("cp1", HostInstallationType.KUBEADM, first),
                        bundle("cp2", HostInstallationType.KUBEADM, second)))
                .contains(
                        "warning  cp1: /etc/kubernetes/pki/ca.key is missing from this host's files; copy it from the"
                                + " files of cp2",
                        "missing  cp1: /etc/kubernetes/pki/sa.pub is missing; add it from your own copy before you"
                                + " rebuild the host",
                        "missing  cp1: /etc/kubernetes/pki/apiserver.key cannot be used with"
                                + " /etc/kubernetes/pki/apiserver.crt: the key does not match the certificate",
                        "missing  cp1: /etc/kubernetes/encryption.yaml is missing but is referenced by kube-apiserver")
                .noneMatch(line -> line.startsWith("ok       cp1: the"));
    }

    @Test
    void warnsAboutExpiredCertificatesAndCaMismatch() throws IOException {
        var other = controlPlaneFiles();
        other.put(PKI + "ca.crt", readFile("other-ca.crt"));
        other.put(PKI + "ca.key", readFile("other-ca.key"));
        assertThat(checkAndFormat(
                        Instant.now().plus(Duration.ofDays(9)),
                        bundle("cp1", HostInstallationType.KUBEADM, controlPlaneFiles()),
                        bundle("cp2", HostInstallationType.KUBEADM, other)))
                .anyMatch(line -> line.startsWith("warning  cp1: /var/lib/kubelet/pki/kubelet.pem expired on 2"))
                .anyMatch(line ->
                        line.startsWith("warning  cp2: /etc/kubernetes/pki/ca.crt differs from the same file on cp1"));
    }

    @Test
    void reportsMissingCertificateOfExternalEtcdMember() throws IOException {
        var files = Map.of(
                "/etc/etcd.env",
                "# ETCD_KEY_FILE=/old\nETCD_CERT_FILE=/etc/ssl/etcd/m.pem\nETCD_PEER_KEY_FILE='/etc/ssl/etcd/k.pem'\n",
                "/etc/ssl/etcd/m.pem",
                readFile("server.crt"));
        assertThat(checkAndFormat(longBeforeExpiry, bundle("etcd1", HostInstallationType.EXTERNAL, files)))
                .containsExactly("missing  etcd1: /etc/ssl/etcd/k.pem is missing but is referenced by /etc/etcd.env");
    }
}
