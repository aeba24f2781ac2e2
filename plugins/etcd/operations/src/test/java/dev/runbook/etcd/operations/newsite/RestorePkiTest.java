package dev.runbook.etcd.operations.newsite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.engine.formats.text.ProblemFormatter;
import dev.runbook.engine.runtime.plan.FullPlanText;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.transport.TarArchives;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the plans for a host that has lost its disk. {@code PkiRoundTripTest} covers restoring the actual files. */
class RestorePkiTest {
    @TempDir
    private Path directory;

    private Planner.PlanningResult plan(ClusterFacts facts, String fields) throws IOException {
        var etcd = TarArchives.file("/etc/etcd/pki/peer.key", 0600, "x");
        etcd.header().setUserName("etcd");
        var tar = TarArchives.of(List.of(
                TarArchives.directory("/etc/etcd", 0750),
                TarArchives.directory("/etc/etcd/pki", 0700),
                etcd,
                TarArchives.directory("/etc/kubernetes", 0755),
                TarArchives.directory("/etc/kubernetes/manifests", 0755),
                TarArchives.file("/etc/kubernetes/manifests/etcd.yaml", 0600, "x"),
                TarArchives.file("/etc/kubernetes/admin.conf", 0600, "x"),
                TarArchives.file("/usr/lib/systemd/system/kubelet.service", 0644, "x")));
        Files.write(directory.resolve("cp1.tar"), tar);
        return new SamplePlans(directory, facts)
                .planSteps("- restore-pki: {allow: [unsigned-host-files], from: " + directory + fields + "}\n");
    }

    /** Returns facts for cp1 with a new disk, on which the packages are installed but nothing is running. */
    private static ClusterFacts factsAfterDiskLoss() {
        var cp1 = FactEdits.copy(
                SampleFacts.stacked().of("cp1"),
                Map.of(
                        "units", Map.of(),
                        "containers", List.of(),
                        "member", Optional.empty(),
                        "manifests",
                                Optional.of(new ManifestDirectory(
                                        "/etc/kubernetes/manifests", List.of(), List.of(), Optional.empty()))));
        return new ClusterFacts(new LinkedHashMap<>(Map.of("cp1", cp1)), Map.of("etcd", List.of("cp1")));
    }

    @Test
    void installsManifestsLastUnlessOnlyStagingIsRequested() throws IOException {
        var text = new StringBuilder();
        for (var fields : List.of("", ", manifests: park")) {
            var plan = SamplePlans.requirePlan(plan(factsAfterDiskLoss(), fields));
            text.append(FullPlanText.render(plan)).append("\n\n");
        }
        GoldenFiles.assertMatches("plan/restore-pki.txt", text.toString().replace(directory.toString(), "FOLDER"));
    }

    @Test
    void rejectsInstallingManifestsWhileKubeletIsRunning() throws IOException {
        var facts = new ClusterFacts(
                new LinkedHashMap<>(Map.of("cp1", SampleFacts.stacked().of("cp1"))), Map.of("etcd", List.of("cp1")));
        assertThat(plan(facts, ""))
                .isInstanceOfSatisfying(
                        Planner.PlanningResult.RejectedPlan.class,
                        refused -> assertThat(ProblemFormatter.formatProblems(refused.problems(), false))
                                .contains("kubelet.service is running", "systemctl stop kubelet.service"));
        assertThat(plan(facts, ", manifests: park")).isInstanceOf(Planner.PlanningResult.SuccessfulPlan.class);
    }

    @Test
    void suggestsFixesForCorruptArchiveAndUnknownBackupProfile() throws IOException {
        var archive = Files.writeString(directory.resolve("bad.tar"), "no archive".repeat(200));
        var plans = new SamplePlans(directory, factsAfterDiskLoss());
        assertThat(formatRejection(plans.planSteps("- restore-pki: {from: " + archive + "}\n")))
                .contains("bad-archive", "fetch the backup again");
        assertThat(plan(factsAfterDiskLoss(), "")).isInstanceOf(Planner.PlanningResult.SuccessfulPlan.class);

        var backup = "- backup-pki: {to: /store/prod, encrypt_to:"
                + " [age1qyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqs3290gq]%s}\n";
        assertThat(formatRejection(plans.planSteps(backup.formatted(""))))
                .contains("unknown-profile", "set the `profile` parameter");
        assertThat(plans.planSteps(backup.formatted(", profile: kubeadm")))
                .isInstanceOf(Planner.PlanningResult.SuccessfulPlan.class);
    }

    private static String formatRejection(Planner.PlanningResult result) {
        return result instanceof Planner.PlanningResult.RejectedPlan(var problems)
                ? ProblemFormatter.formatProblems(problems, false)
                : "planned";
    }
}
