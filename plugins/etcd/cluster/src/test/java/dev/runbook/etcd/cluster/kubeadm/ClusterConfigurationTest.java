package dev.runbook.etcd.cluster.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.cluster.testing.Kubernetes136Files;
import dev.runbook.etcd.core.config.KubernetesYaml;
import dev.runbook.etcd.core.config.MemberConfigException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterConfigurationTest {
    @Test
    void addsSettingsToEmptySectionsWithoutChangingOtherLines() throws MemberConfigException {
        var before = """
            apiServer: {}
            apiVersion: kubeadm.k8s.io/v1beta4
            # Edited by hand.
            dns: {}
            etcd:
              local:
                dataDir: /var/lib/etcd
                extraArgs:
                - name: log-level
                  value: "on"
            """;

        assertThat(edit(
                        before,
                        flag("etcd", "quota-backend-bytes", "8589934592"),
                        new KubeadmSetting.ApiServerSans(List.of("api.example", "10.0.0.9"))))
                .isEqualTo("""
                    apiServer:
                      certSANs:
                      - "api.example"
                      - "10.0.0.9"
                    apiVersion: kubeadm.k8s.io/v1beta4
                    # Edited by hand.
                    dns: {}
                    etcd:
                      local:
                        dataDir: /var/lib/etcd
                        extraArgs:
                        - name: log-level
                          value: "on"
                        - name: "quota-backend-bytes"
                          value: "8589934592"
                    """);
    }

    @Test
    void changesOnlyDataDirectoryInConfigMapOfKubernetes136() throws IOException, MemberConfigException {
        var before = KubernetesYaml.readTree(Kubernetes136Files.read("kubeadm-config.yaml"))
                .requiredAt("/data/ClusterConfiguration")
                .asString();

        assertThat(edit(before, new KubeadmSetting.EtcdDataDirectory("/srv/etcd")))
                .isEqualTo(before.replace("/var/lib/etcd-restored", "/srv/etcd"));
    }

    @Test
    void writesExtraArgsAsMapBeforeKubeadmV1beta4() throws MemberConfigException {
        var before = """
            apiVersion: kubeadm.k8s.io/v1beta3
            scheduler:
              extraArgs:
                profiling: "true"
                v: "2"
            """;

        assertThat(edit(
                        before,
                        flag("kube-scheduler", "v", "4"),
                        new KubeadmSetting.ComponentFlag("kube-scheduler", "profiling", Optional.empty()),
                        flag("kube-controller-manager", "v", "3")))
                .isEqualTo("""
                    apiVersion: kubeadm.k8s.io/v1beta3
                    scheduler:
                      extraArgs:
                        v: "4"
                    controllerManager:
                      extraArgs:
                        v: "3"
                    """);
    }

    @Test
    void renamesArgumentsForNewEtcdVersion() throws MemberConfigException {
        var before = """
            apiVersion: kubeadm.k8s.io/v1beta3
            etcd:
              local:
                extraArgs:
                  experimental-watch-progress-notify-interval: 9s
            imageRepository: registry.k8s.io
            """;

        assertThat(edit(before, new KubeadmSetting.EtcdImage("mirror.example:5000/k8s/etcd:3.7.0-0")))
                .isEqualTo("""
                    apiVersion: kubeadm.k8s.io/v1beta3
                    etcd:
                      local:
                        extraArgs:
                          watch-progress-notify-interval: "9s"
                        imageRepository: "mirror.example:5000/k8s"
                        imageTag: "3.7.0-0"
                    imageRepository: registry.k8s.io
                    """);
    }

    @Test
    void writesEndpointsButNoLocalSectionToKubeadmConfigForExternalEtcd() throws MemberConfigException {
        var before = """
            apiVersion: kubeadm.k8s.io/v1beta4
            etcd:
              external:
                endpoints:
                - https://a:2379
            """;

        assertThat(edit(
                        before,
                        flag("kube-apiserver", "etcd-servers", "https://b:2379,https://c:2379"),
                        flag("etcd", "quota-backend-bytes", "1"),
                        new KubeadmSetting.EtcdImage("registry.k8s.io/etcd:3.6.5-0")))
                .isEqualTo(before.replace("- https://a:2379", "- \"https://b:2379\"\n    - \"https://c:2379\""));
    }

    @ParameterizedTest
    @CsvSource({
        "https://a:2379 https://b:2379, https://b:2379 https://[fd00::c]:2379",
        "http://a:2381 http://b:2381, http://b:2381 http://[fd00::c]:2381",
        "https://balancer:2381, https://balancer:2381"
    })
    void updatesHttpEndpointsWhenMemberIsReplaced(String before, String after) throws MemberConfigException {
        var configuration = """
            apiVersion: kubeadm.k8s.io/v1beta4
            etcd:
              external:
                endpoints: ["https://a:2379", "https://b:2379"]
                httpEndpoints: ["%s"]
            """.formatted(before.replace(" ", "\", \""));

        assertThat(edit(configuration, flag("kube-apiserver", "etcd-servers", "https://b:2379,https://[fd00::c]:2379")))
                .endsWith("httpEndpoints:\n    - \"" + after.replace(" ", "\"\n    - \"") + "\"\n");
    }

    @Test
    void leavesKubeadmConfigUnchangedWhenSettingIsAlreadyPresentOrUnsupported() throws MemberConfigException {
        var configuration = ClusterConfigurationEditor.parse("""
            apiVersion: kubeadm.k8s.io/v1beta4
            apiServer: {certSANs: [api.example], extraArgs: [{name: v, value: "2"}]}
            """);

        assertThat(configuration.recordSetting(flag("kube-apiserver", "v", "2")))
                .isTrue();
        assertThat(configuration.recordSetting(new KubeadmSetting.ApiServerSans(List.of("api.example"))))
                .isTrue();
        assertThat(configuration.recordSetting(new KubeadmSetting.EtcdImage("example/my-etcd:3.6.5")))
                .isFalse();
        assertThat(configuration.recordSetting(
                        new KubeadmSetting.HostPathVolume("kube-apiserver", "k8s-certs", "/srv")))
                .isFalse();
        assertThat(configuration.isChanged()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a: [", "- a", "apiVersion: kubeadm.k8s.io/v2"})
    void rejectsUnknownConfigurationFormats(String text) {
        assertThatThrownBy(() -> ClusterConfigurationEditor.parse(text)).isInstanceOf(MemberConfigException.class);
    }

    private static KubeadmSetting flag(String component, String name, String value) {
        return new KubeadmSetting.ComponentFlag(component, name, Optional.of(value));
    }

    private static String edit(String text, KubeadmSetting... settings) throws MemberConfigException {
        var configuration = ClusterConfigurationEditor.parse(text);
        for (var setting : settings) {
            assertThat(configuration.recordSetting(setting)).isTrue();
        }
        return configuration.toText();
    }

    @ParameterizedTest
    @CsvSource({
        "1.33.4, '',       3.5.30-0, ''",
        "1.34.3, '',       3.5.30-0, ''",
        "1.34.3, '',       3.6.8-0,  ''",
        "1.33.4, '',       3.6.8-0,  3.6.8-0",
        "1.34.3, '',       3.7.1-0,  3.7.1-0",
        "1.33.4, 3.6.8-0,  3.7.1-0,  ''",
        "1.34.3, 3.5.16-0, 3.5.30-0, 3.5.30-0",
        "1.36.3, 3.6.8-0,  3.5.30-0, ''"
    })
    void pinsEtcdOnlyIfKubeadmNeedsThePinAndCanStartIt(String kubernetes, String before, String tag, String after)
            throws MemberConfigException {
        var configuration = ClusterConfigurationEditor.parse("""
            apiVersion: kubeadm.k8s.io/v1beta4
            etcd: {local: {imageTag: "%s"}}
            imageRepository: registry.k8s.io
            kubernetesVersion: v%s
            """.formatted(before, kubernetes));

        configuration.recordSetting(new KubeadmSetting.EtcdImage("registry.k8s.io/etcd:" + tag));

        assertThat(EtcdImagePin.read(configuration.toText())
                        .map(EtcdImagePin::tag)
                        .orElse(""))
                .isEqualTo(after);
    }
}
