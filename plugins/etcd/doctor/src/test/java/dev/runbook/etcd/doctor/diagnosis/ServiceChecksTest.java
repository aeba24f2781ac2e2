package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.doctor.diagnosis.SampleCluster.stacked;
import static dev.runbook.etcd.doctor.evidence.ComponentState.KUBELET;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.BrokenExtension;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.ControllerFault;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.DryRunWrite;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.EndpointRequest;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.ObservedLease;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.RequiredWebhook;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.RunningProcess;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.Symptom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the diagnosis of clusters whose members and API servers are ready. */
class ServiceChecksTest {
    private static final String SCHEDULER = "kube-scheduler";
    private static final Optional<String> OK = Optional.empty();
    private static final ObservedLease EXPIRED =
            new ObservedLease(SCHEDULER, "cp1", Duration.ofSeconds(80), Duration.ofSeconds(15));
    private static final RequiredWebhook WEBHOOK = new RequiredWebhook(
            "check.example.com",
            "validatingwebhookconfiguration/policy",
            List.of("*"),
            Optional.of("The Service a/b does not exist."));

    private static SampleCluster respondWith(Optional<String> endpointError, Optional<String> writeError) {
        var cluster = stacked();
        List.of("cp1", "cp2", "cp3")
                .forEach(host -> cluster.observe(
                        new EndpointRequest(host, "https://api.example:6443", List.of("kubectl"), endpointError),
                        new DryRunWrite(host, "Pod", writeError)));
        return cluster;
    }

    private static Diagnosis assertDiagnosis(SampleCluster cluster, String verdict, String... titles) {
        var diagnosis = cluster.diagnose();
        assertThat(diagnosis.causes()).extracting(Cause::formatTitle).containsExactly(titles);
        assertThat(diagnosis.verdict()).startsWith(verdict);
        return diagnosis;
    }

    @Test
    void reportsEndpointInsteadOfNodesThatCannotReachIt() {
        assertDiagnosis(
                respondWith(Optional.of("connection refused"), OK)
                        .observe(new Symptom("cp1", KUBELET, "has a node that is not ready", List.of(), true)),
                "Outage: the control plane endpoint",
                "the control plane endpoint does not respond");
    }

    @Test
    void reportsWebhookInsteadOfLeadersThatItHasStopped() {
        var diagnosis = assertDiagnosis(
                respondWith(OK, Optional.of("failed calling webhook \"check.example.com\": service \"b\" not found"))
                        .observe(WEBHOOK, EXPIRED)
                        .stopContainer("cp1", SCHEDULER),
                "Outage: the API rejects writes",
                "the admission webhook check.example.com cannot be called, and blocks writes");
        assertThat(diagnosis.causes().getFirst().steps().getFirst().commands())
                .containsExactly("ssh cp1 \"kubectl patch validatingwebhookconfiguration/policy -p"
                        + " 'webhooks: [{name: check.example.com, failurePolicy: Ignore}]'\"");
    }

    @Test
    void warnsAboutWebhookWithoutBackendThatNoTestObjectMatches() {
        assertThat(respondWith(OK, OK).observe(WEBHOOK).diagnose().verdict()).startsWith("At risk");
    }

    @Test
    void statesInVerdictThatPolicyRejectedTestObject() {
        var cluster = respondWith(OK, Optional.of("admission webhook \"a.b.c\" denied the request: no owner label"))
                .observe(new DryRunWrite("cp1", "ConfigMap", OK));
        assertThat(assertDiagnosis(cluster, "Healthy").verdict())
                .endsWith("Not checked: creating a Pod (a policy rejects the test object).");
        assertThat(cluster.diagnose().notes()).anyMatch(note -> note.endsWith("no owner label"));
    }

    @Test
    void isNotHealthyIfNoWritePassesAdmission() {
        var denial = Optional.of("admission webhook \"a.b.c\" denied the request: frozen");
        assertDiagnosis(
                respondWith(OK, denial).observe(new DryRunWrite("cp1", "ConfigMap", denial)),
                "Degraded",
                "a policy rejects every test object, and may block the writes of users");
    }

    /** kubernetes#130887 */
    @Test
    void reportsPolicyThatCannotBeEvaluated() {
        var reason = "no params found for policy binding with `Deny` parameterNotFoundAction";
        var error = "ValidatingAdmissionPolicy 'a' with binding 'b' denied request: failed to configure binding: ";
        assertDiagnosis(
                respondWith(OK, Optional.of(error + reason)),
                "Outage",
                "cp1, cp2, cp3: kube-apiserver is ready but rejects writes, and the error is: " + reason);
    }

    @Test
    void reportsOnlyApiServerThatRejectsWrites() {
        assertDiagnosis(
                stacked()
                        .observe(
                                new DryRunWrite("cp1", "Pod", OK),
                                new DryRunWrite("cp2", "Pod", Optional.of("violates PodSecurity"))),
                "Degraded",
                "cp2: kube-apiserver is ready but rejects writes, and the error is: violates PodSecurity");
    }

    @Test
    void reportsExpiredKubeconfigInsteadOfOutage() {
        var error = Optional.of("error: You must be logged in to the server (Unauthorized)");
        var cluster = respondWith(error, error);
        List.of("cp1", "cp2", "cp3")
                .forEach(host -> cluster.addCertificate(host, KubeadmFiles.ADMIN, Duration.ofDays(-1)));
        assertDiagnosis(cluster, "At risk", "cp1, cp2, cp3: 3 certificates have expired");
    }

    @Test
    void reportsExpiredLeaseUnlessElectionIsTurnedOff() {
        var cluster = stacked().observe(EXPIRED);
        assertDiagnosis(cluster, "Outage", "no kube-scheduler is the leader");
        assertDiagnosis(
                cluster.observe(new RunningProcess("cp1", SCHEDULER, "7", Duration.ofDays(1), 0, true)), "Healthy");
    }

    @Test
    void reportsRestartLoopNextToFaultOfOtherHost() {
        assertDiagnosis(
                stacked()
                        .setUnit("cp1", "kubelet.service", "inactive")
                        .observe(new Symptom("cp3", SCHEDULER, "keeps restarting", List.of(), false)),
                "Degraded",
                "cp1: kubelet is stopped",
                "cp3: kube-scheduler keeps restarting, and the cause is unknown");
    }

    /** kubeadm#3308 */
    @Test
    void namesAdministratorWithoutRoleBinding() {
        var error = Optional.of(
                "Error from server (Forbidden): pods is forbidden: User \"kubernetes-admin\" cannot create resource"
                        + " \"pods\" in API group");
        assertDiagnosis(
                respondWith(OK, error),
                "Degraded",
                "cp1, cp2, cp3: kube-apiserver cannot be used with the host's admin.conf, and the user"
                        + " kubernetes-admin is not authorized to create pods");
    }

    /** pharos-cluster#434 */
    @Test
    void blamesCertificateThatLacksNameOfEndpoint() {
        var error = Optional.of(
                "Unable to connect to the server: tls: failed to verify certificate: x509: certificate is valid for"
                        + " old.example, cp1, not api.example");
        var title = "the control plane endpoint has a certificate for other names";
        assertDiagnosis(respondWith(error, OK), "Outage: " + title, title);
    }

    /** The lines are from Kubernetes 1.34, in the states of kubernetes#52389, kubespray#10268 and kubeadm#2327. */
    @ParameterizedTest
    @CsvFileSource(resources = "/error-chains.csv", delimiter = '|', quoteCharacter = '`')
    void namesCauseThatErrorStates(String component, String line, String cause) {
        assertDiagnosis(
                stacked().observe(new Symptom("cp2", component, "fails", List.of(line), false)),
                "Degraded",
                "cp2: " + component + " fails, and " + cause);
    }

    /** kubernetes#72414 */
    @Test
    void namesPermissionThatComponentLacks() {
        var cluster = stacked();
        for (var host : List.of("cp1", "cp2", "cp3")) {
            cluster.observe(new Symptom(host, SCHEDULER, "has a pod that is not ready", List.of(), true))
                    .addLog(
                            host,
                            SCHEDULER,
                            "E1229 05:59:40.1 1 reflector.go:205] \"Failed to watch\" err=\"failed to list"
                                    + " *v1.ReplicationController: replicationcontrollers is forbidden: User"
                                    + " \\\"system:kube-scheduler\\\" cannot list resource \\\"replicationcontrollers\\\""
                                    + " in API group");
        }
        assertDiagnosis(
                cluster.observe(EXPIRED),
                "Outage",
                "cp1, cp2, cp3: kube-scheduler has a pod that is not ready, and the user system:kube-scheduler is not"
                        + " authorized to list replicationcontrollers");
    }

    /** kubernetes#135711 and kubernetes#95041 */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "panic: could not restore state from checkpoint: invalid character '\"' after top-level value",
                "E0525 05:33:16.5 1 kubelet.go:1480] \"Failed to start ContainerManager\" err=\"start cpu manager"
                        + " error: could not restore state from checkpoint: configured policy"
            })
    void reportsUnusableCheckpoint(String log) {
        assertDiagnosis(
                stacked().setUnit("cp1", "kubelet.service", "failed").addLog("cp1", KUBELET, log),
                "Degraded",
                "cp1: kubelet exits because it cannot use a checkpoint file");
    }

    /** opsnull/follow-me-install-kubernetes-cluster#342 */
    @ParameterizedTest
    @CsvSource({"kube-scheduler,true", "etcd,false"})
    void reportsPartitionWithoutWatchingUnlessMemberIsStarting(String starting, boolean expected) {
        var cluster = stacked()
                .blockPeerPort("cp1", "cp3")
                .observe(new RunningProcess("cp3", starting, "7", Duration.ofSeconds(26), 1, false));
        assertThat(cluster.hasLastingFault()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"8,true,kube-scheduler", "8,false,etcd", "300,true,etcd kube-scheduler"})
    void ignoresLateStatusFromNewKubeletNextToOtherFault(int age, boolean hasOtherFault, String components) {
        var cluster = stacked()
                .observe(new RunningProcess("cp2", KUBELET, "7", Duration.ofSeconds(age), 0, false))
                .observe(new Symptom("cp2", "etcd", "has a pod that is not ready", List.of(), true));
        if (hasOtherFault) {
            cluster.stopContainer("cp2", SCHEDULER);
        }
        assertThat(cluster.diagnose().causes()).extracting(Cause::component).containsExactly(components.split(" ", -1));
    }

    @Test
    void mergesOnlyHostsThatFailForSameReason() {
        var cluster = stacked();
        Map.of("cp1", "cp1 lost 10.0.0.1", "cp2", "no profile", "cp3", "cp3 lost 10.0.0.3")
                .forEach((host, error) ->
                        cluster.stopContainer(host, SCHEDULER).addLog(host, SCHEDULER, "Error: " + error));
        assertThat(cluster.diagnose().causes())
                .extracting(Cause::hosts)
                .containsExactly(List.of("cp1", "cp3"), List.of("cp2"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Error: CHAIN the reason",
                "t stderr P Error: CHAIN the rea\nt stderr F son",
                "E0102 03:04:05.6 1 run.go:72] \"command failed\" err=<\n\tCHAIN\n\tthe reason\n >",
                "{\"msg\":\"command failed\",\"err\":\"CHAIN the reason\"}"
            })
    void keepsEndOfErrorChain(String log) {
        var cluster = stacked()
                .stopContainer("cp1", SCHEDULER)
                .addLog("cp1", SCHEDULER, log.replace("CHAIN", "failed to start: ".repeat(200)));
        assertThat(cluster.diagnose().causes().getFirst().evidence().getFirst())
                .contains("the reason")
                .hasSize(600);
    }

    @ParameterizedTest
    @CsvSource({"20,true,Degraded", "20,false,Outage", "80,true,Outage"})
    void reportsNoOutageWhileStandbyTakesOver(int age, boolean hasStandby, String verdict) {
        var cluster = stacked()
                .setUnit("cp1", "kubelet.service", "inactive")
                .observe(new ObservedLease(SCHEDULER, "cp1", Duration.ofSeconds(age), Duration.ofSeconds(15)));
        if (hasStandby) {
            cluster.observe(new RunningProcess("cp2", SCHEDULER, "7", Duration.ofDays(1), 0, false));
        }
        if (verdict.equals("Outage")) {
            assertDiagnosis(cluster, verdict, "no kube-scheduler is the leader", "cp1: kubelet is stopped");
        } else {
            assertDiagnosis(cluster, verdict, "cp1: kubelet is stopped");
        }
    }

    private static List<String> listFirstCommands(Diagnosis diagnosis) {
        return diagnosis.causes().stream()
                .flatMap(cause -> cause.steps().getFirst().commands().stream())
                .toList();
    }

    /** kubernetes#97876, kubernetes#75788 and kubernetes#110720 */
    @Test
    void reportsFaultsInObjectsAndRepairsOnlyThoseThatAreCertain() {
        var missing = "The Service a/b does not exist.";
        var diagnosis = assertDiagnosis(
                respondWith(OK, OK)
                        .observe(
                                new BrokenExtension("mutatingwebhookconfiguration", "w", missing, true),
                                new BrokenExtension("apiservice", "v1.a", missing, true),
                                new BrokenExtension(
                                        "apiservice", "v1.b", "The Service a/c has no ready endpoint.", false),
                                new BrokenExtension("crd", "gears", missing, true),
                                new ControllerFault("job-controller", "A Job waits.", false, List.of()),
                                new ControllerFault(
                                        "job-controller", "No binding.", true, List.of("create", "binding"))),
                "Degraded",
                "job-controller lacks the permissions for its work",
                "the APIService v1.a is unavailable, which also blocks the deletion of namespaces",
                "the APIService v1.b is unavailable, which also blocks the deletion of namespaces",
                "the conversion webhook of gears cannot be called, which can also stop the garbage collector",
                "a webhook of mutatingwebhookconfiguration/w cannot be called, so requests skip it");
        assertThat(listFirstCommands(diagnosis))
                .containsExactly("ssh cp1 'kubectl create binding'", "ssh cp1 'kubectl delete apiservice/v1.a'");
    }

    @Test
    void reportsUnfinishedWorkUnlessControllerHasNoLeader() {
        var cluster = stacked().observe(new ControllerFault(SCHEDULER, "A Pod waits.", false, List.of()));
        assertDiagnosis(cluster, "Degraded", "kube-scheduler does not do its work");
        assertDiagnosis(cluster.observe(EXPIRED), "Outage", "no kube-scheduler is the leader");
    }

    @Test
    void reportsFaultsOfOtherHostsWhileOneApiServerIsDown() {
        var diagnosis = assertDiagnosis(
                stacked()
                        .setEvidence("cp1", "apiServerFailure", Optional.of("500"))
                        .observe(
                                new Symptom(
                                        "cp2", SCHEDULER, "cannot take part in the leader election", List.of(), true),
                                Symptom.ofUnregisteredNode("cp3", "cp3")),
                "Degraded",
                "cp3: kubelet has not registered its node",
                "cp1: kube-apiserver is running but not ready, and the cause is unknown",
                "cp2: kube-scheduler cannot take part in the leader election, and the cause is unknown");
        assertThat(listFirstCommands(diagnosis)).startsWith("ssh cp3 'systemctl restart kubelet.service'");
    }

    @Test
    void reportsLossOfAllSchedulersBeforeLossOfRedundancy() {
        var cluster = stacked().setDisk("cp1", "freeBytes", 500L).observe(Symptom.ofUnregisteredNode("cp3", "cp3"));
        List.of("cp1", "cp2", "cp3").forEach(host -> cluster.observe(new Symptom(host, SCHEDULER, "fails", "Broken.")));
        assertThat(cluster.diagnose().causes())
                .extracting(Cause::formatTitle)
                .startsWith("cp2, cp3: kube-scheduler fails, and the cause is unknown")
                .hasSize(3);
    }

    @Test
    void reportsOtherFaultsNextToWebhookThatBlocksOnlyPods() {
        var webhook = new RequiredWebhook("w", WEBHOOK.configuration(), List.of("pods"), OK);
        assertDiagnosis(
                respondWith(OK, Optional.of("failed calling webhook \"w\""))
                        .observe(webhook, new Symptom("cp2", KUBELET, "is late", List.of(), true)),
                "Outage",
                "the admission webhook w cannot be called, and blocks writes",
                "cp2: kubelet is late, and the cause is unknown");
    }
}
