package dev.runbook.cli.doctor;

import static dev.runbook.cli.doctor.BreakableCluster.API_SERVER;
import static dev.runbook.cli.doctor.BreakableCluster.COMPONENTS;
import static dev.runbook.cli.doctor.BreakableCluster.ETCD;
import static dev.runbook.cli.doctor.BreakableCluster.SCHEDULER;
import static dev.runbook.cli.doctor.BreakableCluster.manifestOf;
import static dev.runbook.cli.doctor.BreakableCluster.quote;
import static dev.runbook.cli.doctor.BreakableCluster.requestEndpoint;
import static dev.runbook.cli.doctor.BreakableCluster.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.doctor.JsonDiagnosis.RootCause;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reproduces failures that operators have reported on kubeadm clusters, and follows the advice of the diagnosis. */
@Tag("fleet")
@Tag("kubernetes")
@Isolated("an overloaded machine would be a second fault")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class DoctorFieldReportsTest {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final TestCluster fleet = ControlPlanes.stacked().fleet();
    private final TestClusterNode cp1 = fleet.node("cp1");
    private final TestClusterNode cp2 = fleet.node("cp2");
    private final TestClusterNode cp3 = fleet.node("cp3");
    private final BreakableCluster cluster = new BreakableCluster(fleet);
    private final Operator operator;

    DoctorFieldReportsTest(@TempDir Path directory) {
        operator = new Operator(ControlPlane.stacked(fleet), LoginAccount.OPS, directory);
    }

    @AfterEach
    void repairCluster() {
        cp3.healPartition();
        cluster.close();
    }

    /** See kubernetes/kubernetes#107678. */
    @Test
    @Tag("thorough")
    void findsWebhookWithoutBackend() throws IOException {
        Runnable delete =
                () -> fleet.runKubectl("delete", "validatingwebhookconfiguration", "policy", "--ignore-not-found")
                        .requireSuccess("delete the webhook");
        try {
            fleet.sendApiRequest(
                            cp1, "POST", "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", """
                            {"metadata": {"name": "policy"}, "webhooks": [{"name": "check.policy.example", "failurePolicy": "Fail",
                              "sideEffects": "None", "admissionReviewVersions": ["v1"],
                              "clientConfig": {"service": {"namespace": "default", "name": "policy"}},
                              "rules": [{"apiGroups": ["*"], "apiVersions": ["*"], "resources": ["*"], "operations": ["CREATE", "UPDATE"]}]}]}
                            """)
                    .requireSuccess("create the webhook");
            awaitRejectedWrites();

            var cause = diagnoseWithoutDataLoss().getFirst();

            assertThat(cause.text()).contains("webhook", "check.policy.example");
            follow(cause, delete);
            cluster.awaitWorking(cp1);
        } finally {
            delete.run();
        }
    }

    @Test
    void findsStoppedLoadBalancer() throws IOException {
        var balancer = fleet.worker();
        try {
            for (var host : fleet.nodes()) {
                run(
                        host,
                        "others=$(grep -v api.example /etc/hosts)\nprintf '%s\\n' \"$others\" '" + balancer.address()
                                + " api.example' >/etc/hosts");
            }
            assertThat(requestEndpoint(cp1, "/readyz", "").succeeded()).isFalse();

            var cause = diagnoseWithoutDataLoss().getFirst();

            assertThat(cause.text()).contains("endpoint", "api.example:6443");
            follow(
                    cause,
                    () -> run(
                            balancer,
                            "systemd-run --collect --unit balancer systemd-socket-activate -l 0.0.0.0:6443"
                                    + " /usr/lib/systemd/systemd-socket-proxyd "
                                    + cp1.address() + ":6443"));
            cluster.awaitWorking(cp1);
        } finally {
            operator.cluster().mapNodes(host -> run(host, "restore_configuration"));
            run(balancer, "! systemctl is-active balancer || systemctl stop balancer");
        }
    }

    /** See kubernetes/kubeadm#2867. */
    @Test
    @Tag("thorough")
    void findsLostEncryptionFlag() throws IOException {
        var secrets = "/api/v1/namespaces/default/secrets";
        var file = "/etc/kubernetes/pki/encryption.yaml";
        var configuration = """
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
            - resources: [secrets]
              providers:
              - aescbc: {keys: [{name: test, secret: "%s"}]}
              - identity: {}
            """.formatted(Base64.getEncoder().encodeToString(new byte[32]));
        var enable = "echo " + quote(configuration) + " >" + file + "\n"
                + addFlag(API_SERVER, "--encryption-provider-config=" + file);
        fleet.nodes().forEach(host -> cluster.change(host, List.of(API_SERVER), enable));
        cluster.awaitComponents();
        fleet.sendApiRequest(cp1, "POST", secrets, "{\"metadata\": {\"name\": \"encrypted\"}}")
                .requireSuccess("create a Secret");
        try {
            breakComponent(cp2, API_SERVER, "sed -i /--encryption-provider-config/d " + manifestOf(API_SERVER));

            var cause = expectFirstCause(cp2, "--encryption-provider-config");

            follow(cause, () -> cluster.change(cp2, List.of(API_SERVER), enable));
            cluster.awaitWorking(cp2);
            fleet.sendApiRequest(cp2, "GET", secrets + "/encrypted", "").requireSuccess("read the Secret");
        } finally {
            fleet.sendApiRequest(cp1, "DELETE", secrets + "/encrypted", "").requireSuccess("delete the Secret");
        }
    }

    @Test
    @Tag("thorough")
    void findsPolicyThatRejectsEveryNewObject() {
        var api = "/apis/admissionregistration.k8s.io/v1/";
        try {
            fleet.sendApiRequest(cp1, "POST", api + "validatingadmissionpolicies", """
                {"metadata": {"name": "freeze"}, "spec": {"validations": [{"expression": "false"}], "matchConstraints": {
                  "resourceRules": [{"apiGroups": ["", "apps"], "apiVersions": ["*"], "resources": ["*"], "operations": ["CREATE"]}]}}}
                """)
                    .requireSuccess("create the policy");
            fleet.sendApiRequest(cp1, "POST", api + "validatingadmissionpolicybindings", """
                {"metadata": {"name": "freeze"}, "spec": {"policyName": "freeze", "validationActions": ["Deny"]}}
                """)
                    .requireSuccess("bind the policy");
            awaitRejectedWrites();

            assertThat(diagnoseWithoutDataLoss().getFirst().text()).contains("rejects every test object", "'freeze'");
        } finally {
            fleet.runKubectl(
                            "delete",
                            "validatingadmissionpolicybinding,validatingadmissionpolicy",
                            "freeze",
                            "--ignore-not-found")
                    .requireSuccess("delete the policy");
        }
        cluster.awaitWorking(cp1);
    }

    @Test
    @Tag("thorough")
    void findsMemoryLimitThatIsTooLow() {
        var scheduler = "kube-scheduler";
        breakComponent(
                cp2,
                scheduler,
                "sed -i 's#^    resources:$#&\\n      limits: {memory: 12Mi}#' " + manifestOf(scheduler));

        expectFirstCause(cp2, scheduler, "memory");
    }

    /** See kubernetes/website#9760. */
    @Test
    @Tag("thorough")
    void findsAuditPolicyWithoutVolumeAndRefusesToCreateThatState() throws IOException {
        var policy = "/etc/kubernetes/audit-policy.yaml";
        var runbook = Files.writeString(operator.directory().resolve("audit.yml"), """
            name: Enable auditing
            hosts: cp2
            inputs:
              policy: {type: string}
            steps:
              - patch-manifest:
                  part: kube-apiserver
                  flags: {audit-policy-file: "{{ inputs.policy }}"}
            """);
        cluster.changeWithoutRestart(
                cp2,
                List.of(API_SERVER),
                "printf 'apiVersion: audit.k8s.io/v1\\nkind: Policy\\nrules: [{level: None}]\\n' >" + policy);
        var refusal = operator.program()
                .run(operator.cluster().applyArguments(runbook, LoginAccount.OPS, "policy=" + policy))
                .expect(ExitCode.PREFLIGHT);
        assertThat(refusal.toString()).contains(policy, "volume");
        assertThat(run(cp2, "cat " + manifestOf(API_SERVER))).doesNotContain(policy);

        breakComponent(cp2, API_SERVER, addFlag(API_SERVER, "--audit-policy-file=" + policy));

        follow(expectFirstCause(cp2, policy, "volume|mount"), cluster::repair);
        cluster.awaitWorking(cp2);
    }

    /** See kubernetes/kubeadm#1501. */
    @Test
    @Tag("thorough")
    void findsDifferentCgroupDrivers() throws IOException {
        breakComponent(
                cp1,
                SCHEDULER,
                "sed -i '/SystemdCgroup/s/false/true/' /etc/containerd/config.toml; systemctl restart containerd");

        follow(expectFirstCause(cp1, "cgroup ?driver", "systemd", "cgroupfs"), cluster::repair);
        cluster.awaitWorking(cp1);
    }

    @Test
    @Tag("thorough")
    void findsMissingSandboxImage() throws IOException {
        var image = cluster.sandboxImage();
        var images = "ctr -n k8s.io images ";
        var copy = "registry.example/saved:1";
        Runnable load = () -> run(cp3, images + "tag --force " + copy + " " + image);
        run(cp3, images + "tag " + image + " " + copy);
        try {
            breakComponent(cp3, SCHEDULER, images + "rm " + image);

            follow(expectFirstCause(cp3, "sandbox", image), load);
            cluster.awaitWorking(cp3);
        } finally {
            load.run();
            run(cp3, images + "rm " + copy);
        }
    }

    @Test
    @Tag("thorough")
    void findsManifestWithInvalidYaml() throws IOException {
        breakComponent(cp3, SCHEDULER, "sed -i 's/^    image:/\\timage:/' " + manifestOf(SCHEDULER));

        follow(expectFirstCause(cp3, manifestOf(SCHEDULER), "valid|parse"), cluster::repair);
        cluster.awaitWorking(cp3);
    }

    /** See kubernetes/kubernetes#78971. */
    @Test
    @Tag("thorough")
    void findsKubeletThatReadsAnotherDirectory() throws IOException {
        cluster.change(
                cp3,
                COMPONENTS,
                "mkdir -p /run/pods; sed -i '/^staticPodPath:/s# .*# /run/pods#' /var/lib/kubelet/config.yaml");

        follow(expectFirstCause(cp3, "reads static pods from /run/pods"), cluster::repair);
        cluster.awaitWorking(cp3);
    }

    /** Injects faults that the health checks of etcd and Kubernetes do not detect. */
    @Test
    void findsFaultsInObjectsAndInFilesOfRunningMember() throws IOException {
        var binding = ObjectMutation.deleteBinding();
        var api = ObjectMutation.addApiService();
        var mutations = List.of(binding, api, ObjectMutation.addConversionWebhook());

        run(cp2, "mv /var/lib/etcd/member/snap/db /var/lib/etcd/db");
        try {
            mutations.forEach(mutation -> mutation.apply(cp1));
            var causes = diagnoseWithoutDataLoss();
            for (int index = 0; index < mutations.size(); index++) {
                assertThat(causes.get(index).text())
                        .containsPattern(mutations.get(index).setting());
            }
            assertThat(causes).anySatisfy(cause -> assertThat(cause.text()).contains("could not restart", "snap/db"));
            operator.paste(causes.get(0).steps().getFirst().script());
            operator.paste(causes.get(1).steps().getFirst().script());
            Poller.pollUntil("the binding", TIMEOUT, () -> binding.hasEffect(cp1) ? "access is denied" : "");
            assertThat(run(cp1, "kube get apiservices")).doesNotContain(api.setting());
        } finally {
            run(cp2, "mv /var/lib/etcd/db /var/lib/etcd/member/snap/db");
            mutations.forEach(mutation -> mutation.revert(cp1));
        }
    }

    @Test
    @Tag("thorough")
    void repairsRejectedProbesAndDeletedNodeOnDifferentHosts() throws IOException {
        var node = ObjectMutation.deleteNode(cp3);
        cluster.change(cp2, List.of(API_SERVER), addFlag(API_SERVER, "--anonymous-auth=false"));
        cluster.awaitComponents();
        node.apply(cp3);
        try {
            var causes = diagnoseWithoutDataLoss();
            var probes = causes.stream()
                    .filter(cause -> cause.text().contains("--anonymous-auth"))
                    .toList();
            assertThat(probes).map(RootCause::hosts).containsExactly(List.of("cp2"));
            operator.paste(probes.getFirst().steps().getFirst().script());
            var missing = causes.stream()
                    .filter(cause -> node.isNamedIn(cause.text()))
                    .findFirst()
                    .orElseThrow();
            operator.paste(missing.steps().getFirst().script());
            assertThat(run(cp2, "cat " + manifestOf(API_SERVER))).doesNotContain("anonymous-auth");
            Poller.pollUntil("the node", TIMEOUT, () -> node.hasEffect(cp3) ? "cp3 is not registered" : "");
        } finally {
            node.revert(cp3);
        }
    }

    /** The role still has rules, so only the log of the controller and the object that waits show the fault. */
    @Test
    @Tag("thorough")
    void findsControllerThatLacksOnePermission() {
        var role = "clusterrole/system:controller:statefulset-controller";
        run(
                cp1,
                "kube get " + role + " -o yaml | grep -Ev '^  (uid|resourceVersion):' >$saved/rbac.yaml\n"
                        + "sed /controllerrevisions/s/$/-old/ $saved/rbac.yaml | kube replace -f -");
        try {
            fleet.changeObject("POST", "/apis/apps/v1/namespaces/default/statefulsets", """
                {"metadata": {"name": "waiting"}, "spec": {"replicas": 0, "selector": {"matchLabels": {"app": "waiting"}}, "template": {
                  "metadata": {"labels": {"app": "waiting"}}, "spec": {"containers": [{"name": "pause", "image": "pause"}]}}}}
                """);
            Poller.pollUntil("the report of the waiting object", TIMEOUT.multipliedBy(2), () -> {
                var text = JsonDiagnosis.obtain(operator).toString();
                return text.contains("default/waiting has not been processed")
                                && text.contains("statefulset-controller lacks the permissions")
                        ? ""
                        : text;
            });
        } finally {
            run(cp1, "kube delete --ignore-not-found statefulset waiting; kube replace -f $saved/rbac.yaml");
        }
    }

    @Test
    @Tag("thorough")
    void findsDataVolumeThatPointsElsewhere() throws IOException {
        var object = operator.cluster().writeUniqueObject("before");
        var repoint =
                "sed 's# path: /var/lib/etcd$#&-new#' %1$s >/etc/kubernetes/edited; mv /etc/kubernetes/edited %1$s"
                        .formatted(manifestOf(ETCD));
        // The members return to their old logs one at a time, so that they cannot outvote the member with the newest
        // log.
        Runnable pointBack = () -> List.of(cp2, cp3).forEach(cluster::repair);
        List.of(cp2, cp3).forEach(host -> cluster.changeWithoutRestart(host, COMPONENTS, repoint));
        try {
            var causes = diagnoseWithoutDataLoss();

            assertThat(causes).map(RootCause::kind).doesNotContain("data-files-deleted");
            assertThat(causes.getFirst().hosts()).isNotEmpty().isSubsetOf("cp2", "cp3");
            assertThat(causes.getFirst().text()).contains("/var/lib/etcd-new");
            assertThat(causes.getFirst().steps().getFirst().script()).doesNotContain("rejoin");
            follow(causes.getFirst(), pointBack);
            cluster.awaitWorking(cp2);
            assertThat(operator.cluster().objectPresence(object)).doesNotContainValue(false);
        } finally {
            pointBack.run();
        }
    }

    /** The other members stop when they reach the forced member. They keep running only if they have removed it. */
    @ParameterizedTest
    @CsvSource({"true, rejoin", "false, restore-lost-quorum"})
    @Tag("thorough")
    void statesCostOfRepairAfterForceNewCluster(boolean isRemovedFirst, String runbook) throws IOException {
        var name = "only-on-cp3";
        var cachedList = CONFIG_MAPS + "?resourceVersion=0";
        if (isRemovedFirst) {
            var member = fleet.runEtcdctl(cp1, "member", "list")
                    .requireSuccess("list the members")
                    .lines()
                    .filter(line -> line.contains(", cp3,"))
                    .findFirst()
                    .orElseThrow();
            // A forced member still contacts its old peers when it starts, and exits if they have removed it.
            cp3.partitionFrom(List.of(cp1, cp2));
            Poller.pollUntil(
                    "the removal of cp3",
                    TIMEOUT,
                    () -> fleet.runEtcdctl(cp1, "member", "remove", member.substring(0, member.indexOf(',')))
                            .stderr());
        }
        cluster.change(cp3, List.of(ETCD), addFlag(ETCD, "--force-new-cluster"));
        Poller.pollUntil(
                "a write on cp3",
                TIMEOUT,
                () -> fleet.sendApiRequest(cp3, "POST", CONFIG_MAPS, "{\"metadata\": {\"name\": \"" + name + "\"}}")
                        .stderr());
        cluster.repair(cp3);
        cp3.healPartition();
        assertThat(fleet.sendApiRequest(cp3, "GET", cachedList, "").requireSuccess("list"))
                .contains(name);

        var causes = diagnose().causes();
        var repair = causes.stream()
                .flatMap(cause -> cause.steps().stream())
                .filter(step -> step.script().contains("apply " + runbook + " "))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no step runs " + runbook + ": " + causes));
        operator.paste(repair.script());

        assertThat(causes.getFirst().hosts()).containsExactly("cp3");
        assertThat(repair.isDataLossStated())
                .as("the cost states the lost writes: %s", repair.cost())
                .isTrue();
        cluster.awaitWorking(cp3);
        assertThat(fleet.sendApiRequest(cp3, "GET", cachedList, "").requireSuccess("list"))
                .doesNotContain(name);
    }

    private static String addFlag(String component, String flag) {
        return "sed -i 's#^    - %s$#&\\n    - %s#' %s".formatted(component, flag, manifestOf(component));
    }

    private void breakComponent(TestClusterNode host, String component, String script) {
        cluster.change(host, List.of(component), script);
        cluster.awaitEffect(host, component);
        assertThat(cluster.checkComponents()).contains(host.name());
    }

    private void awaitRejectedWrites() {
        var probe = "{\"metadata\": {\"name\": \"probe\"}}";
        for (var host : fleet.nodes()) {
            Poller.pollUntil(
                    "a rejected write on " + host.name(),
                    TIMEOUT,
                    () -> fleet.sendApiRequest(host, "POST", CONFIG_MAPS + "?dryRun=All", probe)
                                    .succeeded()
                            ? "writes succeed"
                            : "");
        }
    }

    private JsonDiagnosis diagnose() {
        var diagnosis = JsonDiagnosis.obtain(operator);
        System.out.println(diagnosis);
        assertThat(diagnosis.result().exitCode())
                .as("exit code of%n%s", diagnosis)
                .isEqualTo(ExitCode.CHANGES.number());
        assertThat(diagnosis.isHealthy())
                .as("the verdict is healthy in%n%s", diagnosis)
                .isFalse();
        return diagnosis;
    }

    private List<RootCause> diagnoseWithoutDataLoss() {
        var diagnosis = diagnose();
        assertThat(diagnosis.canLoseData())
                .as("a step can lose data in%n%s", diagnosis)
                .isFalse();
        return diagnosis.causes();
    }

    private RootCause expectFirstCause(TestClusterNode host, String... patterns) {
        var cause = diagnoseWithoutDataLoss().getFirst();
        assertThat(cause.hosts()).as(cause.text()).containsExactly(host.name());
        for (var pattern : patterns) {
            assertThat(cause.text()).containsPattern("(?i)" + pattern);
        }
        return cause;
    }

    /** Runs the commands of the first step, which must succeed. If they change nothing, makes the repair by hand. */
    private void follow(RootCause cause, Runnable manualRepair) throws IOException {
        var step = cause.steps().getFirst();
        operator.paste(step.script());
        if (!step.isRepair()) {
            manualRepair.run();
        }
    }
}
