package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RemoteFileResolver;
import dev.runbook.engine.controller.reports.ReportExtension;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.runtime.text.PlanFormatter;
import dev.runbook.engine.runtime.text.PlanSummaryFormatter;
import dev.runbook.engine.transport.TarArchives;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.NewControlPlaneFacts;
import dev.runbook.etcd.cluster.facts.NewControlPlaneHost;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.snapshot.BackupResolver;
import dev.runbook.etcd.cluster.snapshot.SignatureStatus;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that every step that copies files from a backup to a host verifies their signature and describes the files in
 * the plan.
 */
class HostFileReviewTest {
    private static final String ETCD = "/etc/kubernetes/manifests/etcd.yaml";
    private static final String UNUSUAL = "/opt/notes/readme";
    private static final String ALLOW = ", allow: [unsigned-host-files]";
    private static final String RESTORE_PKI = "- restore-pki: {from: ., manifests: park%s}\n";
    private static final String STAGE_MANIFESTS = "- stage-manifests: {from: backup, backup: /backup%s}\n";
    private static final String MAKE_CONTROL_PLANE = "- prepare-control-plane: {backup: /backup%s}\n";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {RESTORE_PKI, STAGE_MANIFESTS, MAKE_CONTROL_PLANE})
    void requiresValidSignatureOrExplicitAllow(String step) throws IOException {
        var invalid = new SignatureStatus.InvalidSignature("the signature is wrong", "");

        assertThat(errorCodes(plan(step.formatted(""), new SignatureStatus.UnverifiedSignature())))
                .containsExactly("unsigned-host-files");
        assertThat(errorCodes(plan(step.formatted(ALLOW), invalid))).containsExactly("bad-signature");
        assertThat(SamplePlans.requirePlan(plan(step.formatted(ALLOW), new SignatureStatus.UnverifiedSignature()))
                        .warnings())
                .map(Problem::code)
                .contains("unsigned-host-files");
        assertThat(SamplePlans.requirePlan(plan(step.formatted(""), new SignatureStatus.ValidSignature()))
                        .warnings())
                .map(Problem::code)
                .doesNotContain("unsigned-host-files");
    }

    @ParameterizedTest
    @ValueSource(strings = {RESTORE_PKI, MAKE_CONTROL_PLANE})
    void showsManifestsAndFlagsUnusualPaths(String step) throws IOException {
        var plan = SamplePlans.requirePlan(plan(step.formatted(""), new SignatureStatus.ValidSignature()));

        assertThat(plan.warnings())
                .filteredOn(warning -> warning.code().equals("unusual-host-files"))
                .singleElement()
                .satisfies(warning -> assertThat(warning.summary()).endsWith("etcd directories: " + UNUSUAL));
        assertThat(String.join(
                        "\n",
                        new PlanSummaryFormatter(OutputStyle.PLAIN, ReportExtension.listInstalledCondensers())
                                .renderSteps(plan)))
                .contains(
                        "etcd.yaml runs `etcd` from registry.k8s.io/etcd:", "etcd.yaml mounts ", "use -v to show them");
        assertThat(String.join("\n", new PlanFormatter(OutputStyle.PLAIN).renderSteps(plan)))
                .contains("+kind: Pod");
    }

    private static List<String> errorCodes(Planner.PlanningResult result) {
        return result instanceof Planner.PlanningResult.RejectedPlan(var problems)
                ? problems.stream().filter(Problem::isError).map(Problem::code).toList()
                : List.of();
    }

    private Planner.PlanningResult plan(String step, SignatureStatus signature) throws IOException {
        var cp1 = SampleFacts.stacked().of("cp1");
        var manifest = cp1.manifest("etcd").orElseThrow().text().replace("3.5.16-0", "3.5.12-0");
        var tar = TarArchives.of(List.of(
                TarArchives.directory("/opt/notes", 0755),
                TarArchives.file(UNUSUAL, 0644, "text"),
                TarArchives.file(ETCD, 0600, manifest)));
        var file = Files.write(directory.resolve("cp1.tar"), tar);
        var host = new NewControlPlaneHost(
                cp1,
                "cp1",
                "10.0.0.1",
                "old1",
                "api:6443",
                List.of(),
                List.of(new NewControlPlaneHost.FileCopy(UNUSUAL, file, PathAttributes.PRIVATE_FILE)),
                new NewControlPlaneHost.CertificateSettings(34, 6443, "10.96.0.0/12", List.of(), List.of()),
                true,
                true,
                true,
                List.of(),
                false);
        var backup = new Backup() {
            @Override
            public Optional<Path> resolveLocalPath(String text) {
                return Optional.empty();
            }

            @Override
            public Optional<Problem> fetch(Path local) {
                return Optional.empty();
            }

            @Override
            public SortedMap<String, byte[]> readHostFiles(Path local) {
                return new TreeMap<>(Map.of("cp1", tar));
            }

            @Override
            public SignatureStatus verifyBackupSignature(Path local) {
                return signature;
            }
        };
        var facts =
                new ClusterFacts(new LinkedHashMap<>(Map.of("cp1", cp1)), Map.of("kube_control_plane", List.of("cp1")));
        return new SamplePlans(directory, facts)
                .withBackup(
                        backup, new NewControlPlaneFacts(Map.of("cp1", host), List.of(), new TreeMap<>(), List.of()))
                .planSteps(step);
    }

    private interface Backup extends RemoteFileResolver, BackupResolver {}
}
