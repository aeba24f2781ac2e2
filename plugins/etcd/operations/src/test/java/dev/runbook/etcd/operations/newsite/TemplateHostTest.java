package dev.runbook.etcd.operations.newsite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.engine.transport.TarArchives;
import dev.runbook.etcd.backup.bundle.HostFileTarArchive;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.operations.newsite.EarlierHostFilesCheck.Evidence;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests how the files of an existing control-plane host are adapted for a new host. */
class TemplateHostTest {
    static final String API_SERVER = """
        kind: Pod
        metadata:
          annotations:
            kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint: OWN:6443
        spec:
          containers:
          - name: kube-apiserver
            image: registry.k8s.io/kube-apiserver:v1.36.2
            command:
            - kube-apiserver
            - --advertise-address=OWN
            - --etcd-servers=https://OWN:2379,https://10.0.0.11:2379
            - --oidc-issuer-url=https://10.0.0.1:32000
            - --service-account-issuer=https://10.0.0.1:6443
            - --tls-cert-file=/etc/kubernetes/pki/apiserver.crt
            env:
            - name: HTTPS_PROXY
              value: 10.0.0.1:3128
            livenessProbe:
              httpGet:
                host: OWN
        """;
    static final String ETCD = """
        kind: Pod
        spec:
          containers:
          - name: etcd
            image: registry.k8s.io/etcd:3.6.8-0
            command:
            - etcd
            - --name=cp1
            - --data-dir=/var/lib/etcd
            - --initial-advertise-peer-urls=https://10.0.0.1:2380
            volumeMounts: [{name: data, mountPath: /var/lib/etcd}]
          volumes: [{name: data, hostPath: {path: /var/lib/etcd}}]
        """;

    private static ControlPlaneConfigTemplate templateHostAt(String address) throws Exception {
        return templateHostAt(address, Map.of());
    }

    private static ControlPlaneConfigTemplate templateHostAt(String address, Map<String, String> keys)
            throws Exception {
        var texts = Map.of(
                KubeadmFiles.API_SERVER,
                API_SERVER.replace("OWN", address),
                ControlPlaneConfigTemplate.getManifestPath("etcd"),
                ETCD);
        return new ControlPlaneConfigTemplate(
                "cp1",
                paths -> paths.stream()
                        .map(path -> new FileFacts(
                                path,
                                texts.getOrDefault(path, keys.getOrDefault(path, "")),
                                PathAttributes.PRIVATE_FILE))
                        .toList());
    }

    @Test
    void replacesOnlySourceHostAddressesWhenCopyingManifestToNewHost() throws Exception {
        assertThat(templateHostAt("10.0.0.1").adaptFileForHost(KubeadmFiles.API_SERVER, "new1", "10.9.0.1"))
                .isEqualTo(API_SERVER.replace("OWN", "10.9.0.1"));
    }

    @Test
    void reportsWhenApiServerAndEtcdAdvertiseDifferentAddresses() throws Exception {
        assertThat(templateHostAt("10.0.0.1").describeMultipleAddresses()).isEmpty();
        assertThat(templateHostAt("192.0.2.1").describeMultipleAddresses())
                .contains("API server and etcd member at [192.0.2.1, 10.0.0.1]");
    }

    @Test
    void rejectsEarlierHostFilesOnlyIfSnapshotShowsAnotherCaKeyOrVersion() throws Exception {
        var ca = new String(readCertificate("authority.pem"), StandardCharsets.UTF_8);
        var otherCa = new String(readCertificate("certificate.pem"), StandardCharsets.UTF_8);
        var files = templateHostAt(
                "10.0.0.1",
                Map.of(
                        KubeadmFiles.PKI + "/ca.crt",
                        ca,
                        KubeadmFiles.PKI + "/sa.pub",
                        "-----BEGIN PUBLIC KEY-----\nYWJj\n-----END PUBLIC KEY-----\n"));
        var check = new EarlierHostFilesCheck("s3://bucket/nightly", files);
        // The SHA-256 of "abc".
        var token = createToken("ungWv48Bz-pBQUDeXa4iI7ADYaOWF3qctBD_YfIAFa0");

        assertThat(check.check(new Evidence(ca, "kubernetesVersion: v1.36.9", token)))
                .noneMatch(Problem::isError);
        assertThat(check.check(new Evidence("", "", ""))).noneMatch(Problem::isError);
        var changed = check.check(
                new Evidence(otherCa, "kubernetesVersion: v1.36.2 k8s.io/kube-apiserver:v1.37.0", createToken("new")));
        assertThat(changed)
                .filteredOn(Problem::isError)
                .allSatisfy(problem -> assertThat(problem.next())
                        .contains("-e backup=s3://bucket/nightly -e until=", "-e allow=" + problem.code()))
                .extracting(Problem::code)
                .containsExactly("ca-changed", "service-account-key-changed", "kubernetes-version-changed");
    }

    private static String createToken(String keyId) {
        var header = "{\"alg\":\"RS256\",\"kid\":\"" + keyId + "\"}";
        return Base64.getUrlEncoder().withoutPadding().encodeToString(header.getBytes(StandardCharsets.UTF_8))
                + ".eyJpc3MiOiJrOHMifQ.c2ln";
    }

    private static byte[] readCertificate(String name) throws IOException {
        try (var stream = TemplateHostTest.class.getResourceAsStream("/dev/runbook/etcd/cluster/simulation/" + name)) {
            return Objects.requireNonNull(stream).readAllBytes();
        }
    }

    @Test
    void rejectsIpv6AdvertiseAddressInSourceManifest() {
        assertThatThrownBy(() -> templateHostAt("2001:db8::1")).hasMessageContaining("an IPv4 --advertise-address");
    }

    @Test
    void copiesBinaryFilesFromArchiveUnchanged() throws Exception {
        var binary = new byte[] {0x30, (byte) 0x82, 0, (byte) 0xff, (byte) 0xc3};
        var key = KubeadmFiles.PKI + "/sa.key";
        var texts = Map.of(
                KubeadmFiles.API_SERVER,
                API_SERVER.replace("OWN", "10.0.0.1"),
                ControlPlaneConfigTemplate.getManifestPath("etcd"),
                ETCD,
                key,
                "BYTES");
        var tar = TarArchives.of(KubeadmFiles.REQUIRED_FILES.stream()
                .map(path -> TarArchives.file(path, 0600, texts.getOrDefault(path, "")))
                .toList());
        System.arraycopy(binary, 0, tar, new String(tar, StandardCharsets.ISO_8859_1).indexOf("BYTES"), binary.length);

        var host = new ControlPlaneConfigTemplate(
                "cp1", ControlPlaneConfigTemplate.fromArchive(HostFileTarArchive.read(new ByteArrayInputStream(tar))));

        assertThat(host.sharedFiles())
                .filteredOn(file -> file.path().equals(key))
                .singleElement()
                .satisfies(file -> assertThat(host.buildFileContentForNewHost(file, "new1", "10.9.0.1"))
                        .isEqualTo(binary));
    }
}
