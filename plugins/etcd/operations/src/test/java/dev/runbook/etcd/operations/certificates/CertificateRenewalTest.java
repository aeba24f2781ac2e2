package dev.runbook.etcd.operations.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.controller.reports.PlanConsequences;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.containers.ContainerAction;
import dev.runbook.etcd.cluster.containers.StopContainers;
import dev.runbook.etcd.cluster.facts.CertificateFacts;
import dev.runbook.etcd.cluster.facts.CertificateFile;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.planning.FollowUpTasks;
import dev.runbook.etcd.cluster.probes.KubeletHeartbeatProbe;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import dev.runbook.etcd.core.client.PemCertificates;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Renews real certificates on simulated nodes: three control plane hosts and one worker. */
class CertificateRenewalTest {
    private static final Instant NOW = SampleFacts.NOW;
    private static final Instant EXPIRED = NOW.minus(Duration.ofDays(3));
    private static final Instant VALID = NOW.plus(Duration.ofDays(100));
    private static final Instant RENEWED = NOW.plus(Duration.ofDays(365));
    private static final List<String> CONTROL_PLANE = List.of("cp1", "cp2", "cp3");
    private static final String WORKER = "worker1";
    private static final String CA = "CN=kubernetes";
    private static final String ADMIN = "CN=kubernetes-admin,O=kubeadm:cluster-admins";
    private static final String CA_FILE = KubeadmFiles.PKI + "/ca.crt";
    private static final String API_SERVER = KubeadmFiles.PKI + "/apiserver.crt";
    private static final String KUBELET_CLIENT = "/var/lib/kubelet/pki/kubelet-client-2025-01-01-00-00-00.pem";
    private static final String KUBELET_SERVING = "/var/lib/kubelet/pki/kubelet.crt";

    @TempDir
    private Path directory;

    private final ClusterFacts facts = createFacts();
    private final MemoryFleet fleet = new MemoryFleet(facts);
    private final KeyPair caKey = newKey();

    CertificateRenewalTest() throws Exception {}

    @BeforeEach
    void writeValidCertificates() throws Exception {
        var ca = buildCertificate(CA, caKey, CA, caKey, NOW.plus(Duration.ofDays(3000)), true);
        for (var host : CONTROL_PLANE) {
            write(host, CA_FILE, ca);
            write(
                    host,
                    KubeadmFiles.PKI + "/ca.key",
                    toPem("PRIVATE KEY", caKey.getPrivate().getEncoded()));
            write(host, API_SERVER, issueCertificate("CN=kube-apiserver", VALID));
            write(host, KubeadmFiles.ADMIN, kubeconfig(issueCertificate(ADMIN, VALID)));
        }
        write(WORKER, KubeadmFiles.DIRECTORY + "/kubelet.conf", "    client-certificate: " + KUBELET_CLIENT + "\n");
        write(WORKER, KUBELET_CLIENT, issueCertificate("CN=system:node:worker1,O=system:nodes", VALID));
    }

    @Test
    void renewsWorkerCertificateWithoutRestartingControlPlane() throws Exception {
        write(WORKER, KUBELET_CLIENT, issueCertificate("CN=system:node:worker1,O=system:nodes", EXPIRED));
        var plan = plan(1);

        assertThat(fleet.apply(plan)).isEqualTo(new RunOutcome.SuccessOutcome());
        assertThat(expiry(WORKER, KUBELET_CLIENT)).isEqualTo(RENEWED);
        assertThat(actions(plan, WORKER)).anyMatch(SystemdUnitAction.RestartUnit.class::isInstance);
        assertThat(CONTROL_PLANE)
                .allSatisfy(host -> assertThat(actions(plan, host)).noneMatch(Action::changesHostState));
        assertThat(actions(plan, "cp1"))
                .map(action -> ((KubeletHeartbeatProbe) ((WaitForProbeAction) action).probe()).nodes())
                .containsExactly(List.of(WORKER), List.of());
    }

    @Test
    void doesNotRenewAdminCertificateUsedByWorker() throws Exception {
        write(WORKER, KUBELET_CLIENT, issueCertificate("CN=former-admin,O=system:masters", EXPIRED));
        var plan = plan(1);

        assertThat(plan.hasChanges()).isFalse();
        assertThat(FollowUpTasks.listFollowUpTasks(plan.warnings()))
                .singleElement()
                .asString()
                .contains("former-admin");
    }

    @Test
    void renewsCopiesOfAdminKubeconfigAndReportsKubeconfigsItCannotRenew() throws Exception {
        var original = read("cp1", KubeadmFiles.ADMIN);
        var earlier = kubeconfig(issueCertificate(ADMIN, EXPIRED));
        var otherClusterKubeconfig = kubeconfig(buildCertificate(ADMIN, newKey(), CA, newKey(), EXPIRED, false));
        write("cp1", "/root/.kube/config", original);
        write("cp2", "/etc/passwd", "ops:x:1000:1000::/home/ops:/bin/bash\n");
        write("cp2", "/home/ops/.kube/config", original);
        write("cp2", "/root/.kube/config", earlier);
        write("cp3", "/root/.kube/config", otherClusterKubeconfig);
        var plan = plan(365);

        assertThat(fleet.apply(plan)).isEqualTo(new RunOutcome.SuccessOutcome());
        assertThat(read("cp1", KubeadmFiles.ADMIN))
                .isNotEqualTo(original)
                .isEqualTo(read("cp1", "/root/.kube/config"))
                .isEqualTo(read("cp2", "/home/ops/.kube/config"));
        assertThat(read("cp2", "/root/.kube/config")).isEqualTo(earlier);
        assertThat(read("cp3", "/root/.kube/config")).isEqualTo(otherClusterKubeconfig);
        assertThat(FollowUpTasks.listFollowUpTasks(plan.warnings()))
                .anyMatch(line -> line.startsWith("cp2:/root/.kube/config is not renewed"))
                .anyMatch(line -> line.startsWith("copies of admin.conf on other machines"))
                .noneMatch(line -> line.contains("cp3"));
    }

    @Test
    void restartsStaticPodThatMountsRenewedKubeconfig() throws Exception {
        write("cp1", KubeadmFiles.MANIFESTS + "/kube-vip.yaml", """
            kind: Pod
            spec:
              containers:
              - {name: kube-vip, volumeMounts: [{name: kubeconfig, mountPath: /etc/kubernetes/admin.conf}]}
              - {name: exporter, volumeMounts: [{name: root, mountPath: /host}]}
              volumes:
              - {name: kubeconfig, hostPath: {path: /etc/kubernetes/admin.conf}}
              - {name: root, hostPath: {path: /}}
            """);

        assertThat(plan(365).steps())
                .filteredOn(step -> step.type().equals("restart-static-pods"))
                .flatMap(step -> step.actionsOn("cp1"))
                .filteredOn(StopContainers.class::isInstance)
                .map(stop -> ((StopContainers) stop).containers())
                .containsExactly(List.of("kube-vip"));
    }

    @Test
    void listsAndRenewsSelfSignedKubeletCertificate() throws Exception {
        var discarded = newKey();
        var kubeletKey = newKey();
        var issuer = "CN=cp1-ca@1700000000";
        write(
                "cp1",
                KUBELET_SERVING,
                buildCertificate("CN=cp1@1700000000", kubeletKey, issuer, discarded, EXPIRED, false)
                        + buildCertificate(issuer, discarded, issuer, discarded, EXPIRED, true));
        assertThat(expiry("cp1", KUBELET_SERVING)).isEqualTo(EXPIRED);
        var plan = plan(1);

        assertThat(fleet.apply(plan)).isEqualTo(new RunOutcome.SuccessOutcome());
        var chain = parse(read("cp1", KUBELET_SERVING));
        assertThat(chain).map(each -> each.getNotAfter().toInstant()).containsExactly(RENEWED, RENEWED);
        assertThat(chain.getFirst().getPublicKey()).isEqualTo(kubeletKey.getPublic());
        chain.getFirst().verify(chain.getLast().getPublicKey());
        assertThat(actions(plan, "cp1"))
                .anyMatch(SystemdUnitAction.RestartUnit.class::isInstance)
                .noneMatch(ContainerAction.class::isInstance);
    }

    @Test
    void addsSubjectAltNamesToApiServerCertificatesNotDueForRenewal() throws Exception {
        var sans = new String[] {"api.example.com", "192.0.2.10", "fd00::10"};

        assertThat(fleet.apply(plan(1, sans))).isEqualTo(new RunOutcome.SuccessOutcome());
        for (var host : CONTROL_PLANE) {
            assertThat(findCertificateFile(host, API_SERVER).names())
                    .containsExactly("existing.example", "api.example.com", "192.0.2.10", "fd00:0:0:0:0:0:0:10");
            assertThat(expiry(host, KubeadmFiles.ADMIN)).isEqualTo(VALID);
        }
        assertThat(plan(1, sans).hasChanges()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "https://api.example", "api.example:6443", "10.0.0.256", "10.1", "a b", "a..b"})
    void rejectsInvalidSubjectAltName(String san) {
        assertThatThrownBy(() -> new RenewCertificatesStep.Parameters(365, 0, List.of(), List.of(), List.of(san)))
                .hasMessageContaining("must be an IP address");
    }

    @Test
    void restartsApiServerAfterAddingAddressThatItsCertificateLacks() throws Exception {
        var unmet = new StartupPrerequisite(
                new StartupRequirement.RequiredSetting("kube-apiserver", API_SERVER, "--tls-cert-file"),
                Optional.of("the certificate is not valid for 10.0.0.2"));
        var renewals = factsWithRenewals(365, "10.0.0.2");
        var faulty = renewals.withHost(renewals.of("cp2").withMorePrerequisites(List.of(unmet)));

        var result = new SamplePlans(directory, faulty)
                .planBundled("renew-certificates.yml", "within_days=365", "sans=10.0.0.2");

        assertThat(SamplePlans.requirePlan(result).hasChanges()).isTrue();
    }

    @Test
    void commitsBeforeRestartingApiServersWhoseCertificatesHaveExpired() throws Exception {
        assertThat(plan(365).steps()).noneMatch(PlannedStep::commits);
        write("cp3", API_SERVER, issueCertificate("CN=kube-apiserver", EXPIRED));

        assertThat(plan(365).steps())
                .filteredOn(step -> step.commits() || step.type().equals("restart-apiserver"))
                .first()
                .matches(PlannedStep::commits);
    }

    @Test
    void restoresOnlyUnexpiredCertificatesOnRollback() throws Exception {
        write("cp1", API_SERVER, issueCertificate("CN=kube-apiserver", EXPIRED));
        write("cp2", API_SERVER, issueCertificate("CN=kube-apiserver", NOW.plusSeconds(120)));
        var plan = new SamplePlans(directory, factsWithRenewals(365))
                .requirePlan("- renew-certificates:\n- command: {argv: ['false'], read_only: true}");

        assertThat(fleet.apply(plan))
                .isInstanceOfSatisfying(
                        RunOutcome.RolledBackOutcome.class,
                        outcome -> assertThat(outcome.remainingChanges())
                                .singleElement()
                                .asString()
                                .startsWith("the renewed certificate in " + API_SERVER + " is retained"));
        assertThat(CONTROL_PLANE).map(host -> expiry(host, API_SERVER)).containsExactly(RENEWED, RENEWED, VALID);
        assertThat(expiry("cp1", KubeadmFiles.ADMIN)).isEqualTo(VALID);
    }

    @Test
    void renewsCertificateWithWhichServiceCannotStartAndKeepsItOnRollback() throws Exception {
        var renewal = new StartupRequirement.Renewal(
                PemCertificates.parse(read("cp2", API_SERVER)).fingerprint(), List.of(), List.of());
        var unmet = new StartupPrerequisite(
                new StartupRequirement.RequiredTlsFile("kube-apiserver", API_SERVER, Optional.of(renewal)),
                Optional.of("the certificate is signed with SHA-1"));
        var renewals = factsWithRenewals(365);
        var plans =
                new SamplePlans(directory, renewals.withHost(renewals.of("cp2").withMorePrerequisites(List.of(unmet))));

        assertThat(plans.planSteps("- {hosts: kube_control_plane, restart-apiserver: {}}"))
                .isInstanceOf(Planner.PlanningResult.RejectedPlan.class);
        assertThat(plans.planBundled("renew-certificates.yml", "within_days=365"))
                .isInstanceOf(Planner.PlanningResult.SuccessfulPlan.class);

        var failing = plans.requirePlan("- renew-certificates:\n- command: {argv: ['false'], read_only: true}");
        assertThat(fleet.apply(failing)).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(CONTROL_PLANE).map(host -> expiry(host, API_SERVER)).containsExactly(VALID, RENEWED, VALID);
    }

    @Test
    void promisesNoDowntimeOnlyWhileCertificatesAreValid() throws Exception {
        assertThat(PlanConsequences.of(plan(365), Map.of()).downtime().getFirst())
                .startsWith("None expected");

        write("cp1", API_SERVER, issueCertificate("CN=kube-apiserver", EXPIRED));

        assertThat(PlanConsequences.of(plan(365), Map.of()).downtime().getFirst())
                .startsWith("Certificates have expired");
    }

    private static ClusterFacts createFacts() {
        var certificates = List.of(
                new CertificateFacts(CA_FILE, CA, VALID, Optional.empty()),
                new CertificateFacts(API_SERVER, "", VALID, Optional.empty()));
        var stacked = FactEdits.editAllHosts(
                SampleFacts.stacked(), host -> FactEdits.copy(host, Map.of("certificates", certificates)));
        var manifests = stacked.of("cp1").manifests().orElseThrow();
        var hosts = new LinkedHashMap<>(stacked.hosts());
        var withKubeVip = new ManifestDirectory(
                manifests.path(), manifests.manifests(), List.of("kube-vip.yaml"), Optional.empty());
        hosts.put("cp1", FactEdits.copy(stacked.of("cp1"), Map.of("manifests", Optional.of(withKubeVip))));
        hosts.put(
                WORKER,
                FactEdits.copy(
                        stacked.of("cp1"),
                        Map.of(
                                "host", WORKER,
                                "manifests", Optional.empty(),
                                "member", Optional.empty(),
                                "containers", List.of(),
                                "certificates", List.of())));
        var groups = new HashMap<>(stacked.groups());
        groups.put("kube_node", List.of(WORKER));
        return new ClusterFacts(hosts, groups);
    }

    private ClusterFacts factsWithRenewals(int withinDays, String... sans) throws IOException {
        var renewal = new CertificateRenewalRequest(
                Duration.ofDays(365), Duration.ofDays(withinDays), List.of(), List.of(sans));
        return new CertificateRenewer(renewal, NOW).renewAndAddToFacts(facts, nodes(), false);
    }

    private Plan plan(int withinDays, String... sans) throws IOException {
        return SamplePlans.requirePlan(new SamplePlans(directory, factsWithRenewals(withinDays, sans))
                .planBundled("renew-certificates.yml", "within_days=" + withinDays, "sans=" + String.join(",", sans)));
    }

    private static List<Action> actions(Plan plan, String host) {
        return plan.steps().stream()
                .flatMap(step -> step.actionsOn(host).stream())
                .toList();
    }

    private NodeSet nodes() {
        return new NodeSet(new LinkedHashMap<String, Node>(fleet.nodes));
    }

    private CertificateFile findCertificateFile(String host, String path) {
        return CertificateFileCollector.addCertificatesToFacts(facts, nodes()).forSteps().certificates().stream()
                .filter(file -> file.host().equals(host) && file.path().equals(path))
                .findFirst()
                .orElseThrow();
    }

    private Instant expiry(String host, String path) {
        return findCertificateFile(host, path).notAfter();
    }

    private void write(String host, String path, String text) {
        fleet.node(host).fileSystem().createEntry(path, text, PathAttributes.PRIVATE_FILE);
    }

    private String read(String host, String path) {
        return fleet.node(host).fileSystem().findContent(path).orElseThrow();
    }

    private String issueCertificate(String subject, Instant notAfter) throws Exception {
        return buildCertificate(subject, newKey(), CA, caKey, notAfter, false);
    }

    private static String buildCertificate(
            String subject, KeyPair key, String issuer, KeyPair issuerKey, Instant notAfter, boolean isCa)
            throws Exception {
        var certificate = new JcaX509v3CertificateBuilder(
                        new X500Principal(issuer),
                        BigInteger.ONE,
                        Date.from(NOW.minus(Duration.ofDays(400))),
                        Date.from(notAfter),
                        new X500Principal(subject),
                        key.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(isCa))
                .addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(new GeneralName(GeneralName.dNSName, "existing.example")))
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuerKey.getPrivate()));
        return toPem("CERTIFICATE", certificate.getEncoded());
    }

    private static KeyPair newKey() throws Exception {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return generator.generateKeyPair();
    }

    private static String toPem(String type, byte[] der) {
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(type, Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der));
    }

    private static String kubeconfig(String certificate) {
        return "users:\n- user:\n    client-certificate-data: "
                + Base64.getEncoder().encodeToString(certificate.getBytes(StandardCharsets.US_ASCII)) + "\n";
    }

    private static List<X509Certificate> parse(String pem) throws Exception {
        return CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)))
                .stream()
                .map(X509Certificate.class::cast)
                .toList();
    }
}
