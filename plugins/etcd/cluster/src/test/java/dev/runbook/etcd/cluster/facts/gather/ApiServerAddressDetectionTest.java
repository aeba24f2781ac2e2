package dev.runbook.etcd.cluster.facts.gather;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that the address of each API server is detected regardless of how the address is configured. The address is
 * needed to match the API server's lease in etcd to its host.
 */
class ApiServerAddressDetectionTest {
    private static final Map<String, String> ADDRESSES = Map.of(
            "/proc/net/fib_trie", """
            Main:
              +-- 0.0.0.0/0 3 0 5
                 |-- 192.0.2.0
                    /24 link UNICAST
                 |-- 192.0.2.11
                    /32 host LOCAL
                 |-- 192.0.2.255
                    /32 link BROADCAST
            """, "/proc/net/if_inet6", "20010db8000000000000000000000011 02 40 00 80     eth0\n");

    private static ApiServerFacts collectApiServerFacts(String unit, String show, Map<String, String> extraFiles) {
        var files = new HashMap<>(ADDRESSES);
        files.putAll(extraFiles);
        var host = new FakeHost(files, Map.of(unit, show), List.of(), Map.of());
        return ApiServerFacts.of(host.collectFacts()).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "kube-apiserver --v=2                                       | 192.0.2.11   | 192.0.2.12",
                "kube-apiserver --bind-address=0.0.0.0                      | 2001:db8::11 | 2001:db8::12",
                "kube-apiserver --bind-address=192.0.2.77                   | 192.0.2.77   | 192.0.2.11",
                "kube-apiserver --advertise-address 192.0.2.78              | 192.0.2.78   | 192.0.2.11",
                "kube-apiserver $KUBE_API_ARGS                              | 192.0.2.79   | 192.0.2.11"
            })
    void usesAddressFromFlagsOrFallsBackToHostAddresses(String command, String own, String other) {
        var server = collectApiServerFacts(
                "kube-apiserver.service",
                "ActiveState=active\nEnvironmentFiles=/etc/kubernetes/apiserver (ignore_errors=yes)\n"
                        + "ExecStart={ path=/usr/bin/kube-apiserver ; argv[]=/usr/bin/" + command
                        + " ; ignore_errors=no }",
                Map.of("/etc/kubernetes/apiserver", "KUBE_API_ARGS=\"--advertise-address=192.0.2.79 --v=2\"\n"));

        assertThat(server.hasAddress(own)).isTrue();
        assertThat(server.hasAddress(other)).isFalse();
        assertThat(server.canBeStoppedAutomatically()).isTrue();
    }

    @Test
    void usesHostAddressForStaticPod() {
        var manifest = """
            kind: Pod
            metadata: {name: kube-apiserver}
            spec:
              hostNetwork: true
              containers:
              - name: kube-apiserver
                command: [kube-apiserver, --advertise-address=$(POD_IP)]
                env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
            """;
        var server = collectApiServerFacts(
                "kubelet.service",
                "ActiveState=active",
                Map.of("/etc/kubernetes/manifests/kube-apiserver.yaml", manifest));

        assertThat(server.hasAddress("192.0.2.11")).isTrue();
        assertThat(server.hasAddress("192.0.2.12")).isFalse();
    }
}
