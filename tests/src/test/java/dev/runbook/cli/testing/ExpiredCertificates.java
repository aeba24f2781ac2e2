package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Replaces the control plane certificates of a kubeadm host, except the CAs, with certificates that have expired. */
public final class ExpiredCertificates {
    private static final String SCRIPT = """
        set -eu
        cd /etc/kubernetes/pki
        expired() { openssl x509 -CA "$1.crt" -CAkey "$1.key" -set_serial 7 -days 0; }
        for file in *.crt etcd/*.crt; do
            case $file in *ca.crt) continue ;; *etcd*) ca=etcd/ca ;; front*) ca=front-proxy-ca ;; *) ca=ca ;; esac
            text=$(expired $ca <"$file")
            echo "$text" >"$file"
        done
        for file in $(grep -l client-certificate-data ../*.conf); do
            text=$(sed -n 's/.*client-certificate-data: //p' "$file" | base64 -d | expired ca | base64 -w0)
            sed -i "s#client-certificate-data: .*#client-certificate-data: $text#" "$file"
        done
        """;

    private static final String KUBELET_SCRIPT = """
        file=$(readlink -e /var/lib/kubelet/pki/kubelet-client-current.pem)
        text=$(expired ca <"$file"; openssl pkey <"$file")
        echo "$text" >"$file"
        """;

    private ExpiredCertificates() {}

    public static void installOn(TestClusterNode node) {
        node.exec(SCRIPT).requireSuccess("expire the certificates on " + node.name());
    }

    /** Also replaces the kubelet's client certificate, which the kubelet cannot rotate while its host is powered off. */
    public static void installWithKubeletOn(TestClusterNode node) {
        node.exec(SCRIPT + KUBELET_SCRIPT).requireSuccess("expire the certificates on " + node.name());
    }

    /** Asserts that the shipped runbook renews the certificates, that the API returns, and that no key leaks. */
    public static void assertRenews(ControlPlane members, CliRunner program) throws IOException {
        var first = members.fleet().nodes().getFirst();
        var keys = first.exec("cd /etc/kubernetes; sed -n 3p pki/ca.key; sed -n 's/.*client-key-data: //p' admin.conf")
                .requireSuccess("read keys")
                .lines()
                .toList();
        var arguments = members.applyArguments(
                CliRunner.shippedRunbook("renew-certificates.yml"), LoginAccount.OPS, "days=300", "--details");
        var renewed = program.runProcess(Path.of(""), Map.of(), arguments).expect(ExitCode.DONE);
        try (var scan = new SecretScan(keys)) {
            scan.scan("output", renewed.toString());
            scan.scanState(program.state());
            assertThat(scan.leakLocations()).isEmpty();
        }
        assertThat(members.readiness()).isEqualTo(members.sameForAllNodes("ok"));
        assertThat(first.exec("kubeadm certs check-expiration --kubeconfig /none")
                        .requireSuccess("check the expiration dates with kubeadm"))
                .contains(" 299d ")
                .doesNotContain("invalid");
    }
}
