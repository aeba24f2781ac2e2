package dev.runbook.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KubeadmConfigurationTest {
    @ParameterizedTest
    @ValueSource(strings = {"1.35.0", "1.36.3"})
    void allowsCgroupV1WhereKubeletRejectsItByDefault(String version) {
        assertThat(renderKubeletConfiguration(version)).contains("kind: KubeletConfiguration", "failCgroupV1: false");
    }

    /** Kubernetes 1.30 and earlier do not know the field. */
    @ParameterizedTest
    @ValueSource(strings = {"1.29.4", "1.34.3"})
    void keepsDefaultForCgroupV1InEarlierVersions(String version) {
        assertThat(renderKubeletConfiguration(version))
                .contains("kind: KubeletConfiguration")
                .noneMatch(line -> line.contains("failCgroupV1"));
    }

    /** Returns the lines of the last YAML document. */
    private static List<String> renderKubeletConfiguration(String version) {
        var host = new TestNodeSpec("cp1", "192.0.2.1", SshKey.generate(), Map.of(), "", List.of());
        var documents = KubeadmConfiguration.renderInitConfig(
                host, KubernetesVersion.parse(version), DebianSuite.TRIXIE, KubeadmJoinCredentials.generate());
        return documents.substring(documents.lastIndexOf("---\n")).lines().toList();
    }
}
