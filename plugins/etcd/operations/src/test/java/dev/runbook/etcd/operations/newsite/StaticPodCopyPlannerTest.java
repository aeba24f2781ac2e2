package dev.runbook.etcd.operations.newsite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RemoteFileResolver;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.NewControlPlaneFacts;
import dev.runbook.etcd.cluster.facts.NewControlPlaneHost;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.facts.gather.FakeHost;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a new host gets the additional static pods of the host whose configuration it copies, and that its API
 * server can connect to the kubelets.
 */
class StaticPodCopyPlannerTest {
    private static final String PATH = KubeadmFiles.MANIFESTS + "/kube-vip.yaml";
    private static final String KUBE_VIP = """
        kind: Pod
        metadata: {name: kube-vip, namespace: kube-system}
        spec:
          containers:
          - name: kube-vip
            image: ghcr.io/kube-vip/kube-vip:v0.8.9
            env:
            - {name: vip_interface, value: eth0}
            - {name: address, value: 10.0.0.100}
            - {name: bgp_peerpass, value: hunter2}
            volumeMounts: [{name: kubeconfig, mountPath: /etc/kubernetes/admin.conf}]
          volumes: [{name: kubeconfig, hostPath: {path: /etc/kubernetes/admin.conf}}]
        """;

    private static final String CERTIFICATE = """
        -----BEGIN CERTIFICATE-----
        MIIBgTCCASegAwIBAgIUcIMHS/sM5Y/CIcT/hzI68EXkZ2EwCgYIKoZIzj0EAwIw
        FTETMBEGA1UEAwwKa3ViZXJuZXRlczAgFw0yNjEyMjYxNzA2MDRaGA8yMTI2MTIw
        MjE3MDYwNFowFTETMBEGA1UEAwwKa3ViZXJuZXRlczBZMBMGByqGSM49AgEGCCqG
        SM49AwEHA0IABEBEodTY7cLDeVlF3lIEKHFNnIdDxFfPv6MLGVQmyxqjMtogKCSy
        I2FRmvvbVp+DTmNx4FaXjMlmedQ49j4bvPejUzBRMB0GA1UdDgQWBBRaUxxDAPhK
        CMTtg+/yASRr2lFCZTAfBgNVHSMEGDAWgBRaUxxDAPhKCMTtg+/yASRr2lFCZTAP
        BgNVHRMBAf8EBTADAQH/MAoGCCqGSM49BAMCA0gAMEUCIQDBFVUAAKkHzYEqBuHL
        oghVnz1VGfGA4KaOA3ft/ZCFjQIgGxyOyEcunda0Vi2QJIgMV1It7YvhgrD8ihPr
        Rd2ikWI=
        -----END CERTIFICATE-----
        """;

    @TempDir
    private Path directory;

    private final List<Problem> problems = new ArrayList<>();
    private final Map<String, String> onNewHost = new HashMap<>(Map.of("/sys/class/net/eth0", ""));

    @Test
    void createsRoleBindingAndStartsCopiedStaticPodAfterCommitStep() throws Exception {
        var cp1 = SampleFacts.stacked().of("cp1");
        var certificates = new NewControlPlaneHost.CertificateSettings(34, 6443, "10.96.0.0/12", List.of(), List.of());
        var host = new NewControlPlaneHost(
                cp1,
                "cp1",
                "10.0.0.2",
                "old1",
                "api:6443",
                List.of(),
                List.of(),
                certificates,
                true,
                true,
                false,
                planCopies(KUBE_VIP),
                true);
        var facts =
                new ClusterFacts(new LinkedHashMap<>(Map.of("cp1", cp1)), Map.of("kube_control_plane", List.of("cp1")));

        var steps = new SamplePlans(directory, facts)
                .withBackup(
                        RemoteFileResolver.NO_FETCH,
                        new NewControlPlaneFacts(Map.of("cp1", host), List.of(), new TreeMap<>(), List.of()))
                .requirePlan("- prepare-control-plane:\n- commit:\n- mark-control-plane:")
                .steps();

        assertThat(problems).isEmpty();
        assertThat(steps.getFirst().actionsOn("cp1")).map(Action::describe).doesNotContain("install " + PATH);
        assertThat(steps.getLast().actionsOn("cp1"))
                .anyMatch(action -> action instanceof PathAction file
                        && file.goal().toString().contains("kubeadm:apiserver-kubelet-client"))
                .anyMatch(action -> action.command().containsAll(List.of("kubectl", "apply")))
                .map(Action::describe)
                .endsWith("install " + PATH, "wait until container kube-vip is running");
        assertThat(steps.toString()).contains("kube-vip:v0.8.9").doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        10.0.0.100 | 10.0.0.1 | the manifest refers to 10.0.0.1
        eth0 | ens192 | network interface ens192 does not exist
        {path: /etc/kubernetes/admin.conf} | {path: /etc/keepalived/keepalived.conf} | /etc/keepalived/keepalived.conf does not exist
        {path: /etc/kubernetes/admin.conf} | {path: /etc/haproxy, type: DirectoryOrCreate} | /etc/haproxy does not exist
        """)
    void refusesPodUntilTheNewHostHasItsOwnManifest(String text, String replacement, String reason) throws Exception {
        var manifest = KUBE_VIP.replace(text, replacement);

        assertThat(planCopies(manifest)).isEmpty();
        assertThat(problems)
                .singleElement()
                .matches(Problem::isError)
                .extracting(Problem::summary)
                .asString()
                .contains(reason);

        problems.clear();
        onNewHost.put(PATH, "adapted");
        assertThat(planCopies(manifest)).isEmpty();
        assertThat(problems).isEmpty();
    }

    @Test
    void gathersStaticPodsAndMissingRoleBindingThatNewHostNeeds() throws Exception {
        onNewHost.put("/proc/net/fib_trie", "  |-- 10.0.0.2\n     /32 host LOCAL\n");
        var host = new FakeHost(onNewHost, Map.of(), List.of(), Map.of())
                .withTool("kubectl", "/usr/bin/kubectl", "Client Version: v1.36.2");
        var remote = new RemoteFileResolver() {
            @Override
            public Optional<Path> resolveLocalPath(String text) {
                return Optional.empty();
            }

            @Override
            public Optional<Problem> fetch(Path local) {
                return Optional.empty();
            }

            @Override
            public Path writePrivateFile(String name, byte[] content) {
                return directory.resolve(name);
            }
        };

        var newHost = new NewHostFactCollector(host.node(), host.collectFacts(), Optional.empty(), problems)
                .collect(createTemplate(KUBE_VIP), Set.of("cp1", "10.0.0.1"), "api:6443", true, false, remote);

        assertThat(newHost.staticPods()).map(pod -> pod.manifest().path()).containsExactly(PATH);
        assertThat(newHost.bindsKubeletClient())
                .as("creates the missing binding")
                .isTrue();
    }

    @Test
    void copiesStaticPodWhenMountedFileExistsOnNewHost() throws Exception {
        onNewHost.put("/etc/haproxy/haproxy.cfg", "");

        assertThat(planCopies(
                        KUBE_VIP.replace("{path: /etc/kubernetes/admin.conf}", "{path: /etc/haproxy/haproxy.cfg}")))
                .hasSize(1);
    }

    @Test
    void ignoresNonManifestFilesAndDuplicateControlPlaneManifests() throws Exception {
        assertThat(planCopies("just a note")).isEmpty();
        assertThat(planCopies(KUBE_VIP.replace("{name: kube-vip,", "{name: etcd,")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "v1.32.13, false", "v1.33.11, false", "v1.33.12, true", "v1.34.7, false", "v1.34.8, true",
        "v1.35.4, false", "v1.35.5, true", "v1.36.0, false", "v1.36.1, true", "v1.37.0, true"
    })
    void knowsWhichKubeadmVersionsNeedTheBinding(String version, boolean needsBinding) {
        assertThat(NewHostFactCollector.shouldOmitGroupFromKubeletClientCert(version))
                .isEqualTo(needsBinding);
    }

    private List<NewControlPlaneHost.StaticPodCopy> planCopies(String manifest) throws Exception {
        var node = new FakeHost(onNewHost, Map.of(), List.of(), Map.of()).node();
        return new StaticPodCopyPlanner(
                        new CachingHostQueryClient(node), createTemplate(manifest), Set.of("cp1", "10.0.0.1"), problems)
                .plan((name, content) -> Files.write(directory.resolve(name), content));
    }

    private static ControlPlaneConfigTemplate createTemplate(String manifest) throws Exception {
        var texts = Map.of(
                KubeadmFiles.API_SERVER,
                TemplateHostTest.API_SERVER.replace("OWN", "10.0.0.1"),
                ControlPlaneConfigTemplate.getManifestPath("etcd"),
                TemplateHostTest.ETCD,
                PATH,
                manifest);
        var template = new ControlPlaneConfigTemplate(
                "cp1",
                paths -> paths.stream()
                        .map(path -> new FileFacts(
                                path,
                                texts.getOrDefault(path, path.endsWith(".crt") ? CERTIFICATE : ""),
                                PathAttributes.PRIVATE_FILE))
                        .toList());
        template.readAdditionalPods(texts.keySet().stream());
        return template;
    }
}
