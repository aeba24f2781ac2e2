package dev.runbook.cli.doctor;

import static dev.runbook.cli.doctor.Operator.awaitSuccess;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.ExpiredCertificates;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Breaks a kubeadm cluster in one way after another, checks the diagnosis, and follows the printed commands. */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class DoctorStackedTest {
    private static final String MANIFESTS = "/etc/kubernetes/manifests";

    @Test
    void diagnosesAndRepairsManifestContainerRuntimeAndCertificateFaults(@TempDir Path directory) throws IOException {
        var cluster = ControlPlane.stacked(TestCluster.startWithStackedEtcd(3));
        try (var fleet = cluster.fleet()) {
            var operator = new Operator(cluster, LoginAccount.OPS, directory);
            assertAll(
                    operator::expectHealthy,
                    () -> assertMovesStrayManifest(operator, fleet.node("cp1")),
                    () -> assertMovesManifestBack(operator, fleet.node("cp1")),
                    () -> assertRestartsRuntime(operator, fleet.node("cp3")),
                    () -> assertCorrectsMisspelledFlag(operator, fleet.node("cp2")),
                    () -> assertRenewsCertificatesAfterReboot(operator));
        }
    }

    @Test
    void repairsForeignKeysNewAddressAndNewHostname(@TempDir Path directory) throws IOException {
        var cluster = ControlPlane.stacked(TestCluster.startWithStackedEtcd(3));
        try (var fleet = cluster.fleet()) {
            var operator = new Operator(cluster, LoginAccount.OPS, directory);
            assertCopiesServiceAccountKeys(operator, fleet.node("cp2"), fleet.node("cp1"));
            assertKeepsNodeName(operator, fleet.node("cp2"));
            assertMovesToNewAddress(operator, fleet.node("cp3"));
        }
    }

    private static String formatKubectl(String address) {
        return "kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout 10s --server https://" + address
                + ":6443";
    }

    /** Returns a command that succeeds if one API server answers a token of another with the given HTTP status. */
    private static String formatTokenCheck(TestClusterNode signer, TestClusterNode verifier, int status) {
        return "sleep 2 && token=$(%s create token default) && curl -ksi -H \"Authorization: Bearer $token\" https://%s:6443/api | grep -q '^HTTP.* %d'"
                .formatted(formatKubectl(signer.address()), verifier.address(), status);
    }

    private static void assertCopiesServiceAccountKeys(Operator operator, TestClusterNode node, TestClusterNode other)
            throws IOException {
        BreakableCluster.run(node, """
                rm /etc/kubernetes/pki/sa.*
                kubeadm init phase certs sa
                kill_pods kube-apiserver kube-controller-manager
                """);
        awaitSuccess(other, formatTokenCheck(node, other, 401));

        followFirstCause(operator, "cp2: the service account key pair differs from the other hosts");

        awaitSuccess(other, formatTokenCheck(node, other, 200));
        awaitSuccess(other, formatTokenCheck(other, node, 200));
        operator.expectHealthy();
    }

    private static void assertKeepsNodeName(Operator operator, TestClusterNode node) throws IOException {
        node.exec("hostname renamed && systemctl restart kubelet").requireSuccess("rename the host");
        awaitSuccess(node, "ls -d /var/log/pods/kube-system_etcd-renamed_*");
        // While Docker's DNS server does not answer, sudo hangs until the new name is in /etc/hosts.
        node.exec("echo options timeout:30 >>/etc/resolv.conf && iptables -I INPUT -d 127.0.0.11 -j DROP")
                .requireSuccess("silence the DNS server");
        assertThat(operator.runDoctor().stdout()).contains("/etc/hosts");
        node.exec("echo 127.0.1.1 renamed >>/etc/hosts").requireSuccess("follow the hint");

        followFirstCause(operator, "cp2: the host was renamed from cp2 to renamed, but a node cannot change its name");
        node.exec("iptables -D INPUT -d 127.0.0.11 -j DROP").requireSuccess("let the DNS server answer");

        awaitSuccess(node, "! ls -d /var/log/pods/kube-system_etcd-renamed_*");
        operator.expectHealthy();
    }

    private static void assertMovesToNewAddress(Operator operator, TestClusterNode node) throws IOException {
        var address = node.address().replaceFirst("\\d+$", "53");
        operator.changeAddress(node, node.address(), address);
        BreakableCluster.run(node, "kill_pods etcd kube-apiserver; systemctl restart kubelet");
        awaitSuccess(node, "grep -rqs 'cannot assign requested address' /var/log/pods");

        followFirstCause(
                operator, "cp3: the address of the host has changed from " + node.address() + " to " + address);

        awaitSuccess(
                node,
                "sleep 2 && " + formatKubectl(address) + " get node cp3 -o wide | grep -q ' Ready .*" + address + "'");
        operator.awaitHealthyDiagnosis();
    }

    /** Other hosts may have symptoms too, because the endpoint sends some of their requests to the broken host. */
    private static void followFirstCause(Operator operator, String title) throws IOException {
        var report = new Operator.Report(operator.runDoctor().stdout());
        assertThat(report.listCauses()).as(report.text()).startsWith(title);
        assertThat(report.text()).doesNotContain("remove-member", " agree with ");
        operator.paste(report.listScripts().getFirst());
    }

    private static void assertMovesStrayManifest(Operator operator, TestClusterNode node) throws IOException {
        node.exec("cp -p " + MANIFESTS + "/etcd.yaml " + MANIFESTS + "/etcd.yaml.bak")
                .requireSuccess("copy the manifest");
        operator.followFirstStep(operator.expectCause("cp1: two manifests define the etcd pod, .*"));
    }

    private static void assertMovesManifestBack(Operator operator, TestClusterNode node) throws IOException {
        node.exec("mv " + MANIFESTS + "/kube-scheduler.yaml /root").requireSuccess("move the manifest");

        operator.followFirstStep(operator.expectCause("cp1: kube-scheduler has no manifest and no systemd unit"));
    }

    private static void assertRestartsRuntime(Operator operator, TestClusterNode node) throws IOException {
        node.exec("systemctl stop containerd").requireSuccess("stop the runtime");
        operator.followFirstStep(operator.expectCause("cp3: the container runtime is not responding"));
    }

    private static void assertCorrectsMisspelledFlag(Operator operator, TestClusterNode node) throws IOException {
        node.exec("sed s/--snapshot-count=/--snapshot-cuont=/ " + MANIFESTS
                        + "/etcd.yaml >/root/edited && mv /root/edited " + MANIFESTS + "/etcd.yaml")
                .requireSuccess("misspell a flag");
        awaitSuccess(node, "grep -rqs 'not defined' /var/log/pods");
        operator.followFirstStep(operator.expectCause("cp2: etcd exits because \\S+/etcd.yaml has an unknown flag"));
    }

    private static void assertRenewsCertificatesAfterReboot(Operator operator) throws IOException {
        operator.cluster().mapNodes(node -> {
            ExpiredCertificates.installWithKubeletOn(node);
            node.kill();
            node.start();
            awaitSuccess(node, "journalctl -u kubelet | grep -q 'command failed'");
            return node;
        });
        var report = operator.expectCause("cp1, cp2, cp3: \\d+ certificates have expired");
        assertThat(report.text()).startsWith("Outage: ").contains("kubelet log");
        assertThat(report.text().lines()).hasSizeLessThanOrEqualTo(30);
        operator.followFirstStep(report);
    }
}
