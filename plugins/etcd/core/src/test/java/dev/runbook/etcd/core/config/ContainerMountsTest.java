package dev.runbook.etcd.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected paths follow makeMounts in the kubelet (kubernetes: pkg/kubelet/kubelet_pods.go). */
class ContainerMountsTest {
    private static final String POD = """
        kind: Pod
        spec:
          volumes:
          - {name: &pki pki, hostPath: &kubernetes {path: /etc/kubernetes/}}
          - {name: merged, hostPath: {<<: *kubernetes, type: Directory}}
          - {name: memory, emptyDir: {}}
          containers:
          - name: etcd
            command: [etcd]
            volumeMounts:
            - {name: *pki, mountPath: /pki/, subPath: pki/etcd}
            - {name: memory, mountPath: /pki/inner}
            - {name: merged, mountPath: /merged}
            - {name: pki, mountPath: /expanded, subPathExpr: $(NODE)}
        """;

    @ParameterizedTest
    @CsvSource(textBlock = """
        /pki,               /etc/kubernetes/pki/etcd
        /pki//ca.crt,       /etc/kubernetes/pki/etcd/ca.crt
        /merged/../pki/a/,  /etc/kubernetes/pki/etcd/a
        /merged/admin.conf, /etc/kubernetes/admin.conf
        /pki/inner/ca.crt,
        /pki2/ca.crt,
        /pki/../ca.crt,
        /expanded/data,
        pki/ca.crt,
        """)
    void mapsPathsAlikeForReadingAndForEditing(String containerPath, @Nullable String hostPath) throws Exception {
        var spec = KubernetesYaml.readTree(POD).path("spec");
        var expected = Optional.ofNullable(hostPath);

        assertThat(ContainerMounts.read(spec, spec.path("containers").path(0)).toHostPath(containerPath))
                .isEqualTo(expected);
        assertThat(StaticPodManifest.parse(POD).toHostPath(containerPath)).isEqualTo(expected);
    }

    @Test
    void refusesAliasThatContainsItself() {
        assertThat(KubernetesYaml.readTreeOrMissing("spec: &loop [*loop]").isMissingNode())
                .isTrue();
    }
}
