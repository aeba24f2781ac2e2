package dev.runbook.steps.restorepki;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Golden;
import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.ManifestFolder;
import dev.runbook.node.Archives;
import dev.runbook.plan.FactEdits;
import dev.runbook.plan.Planner;
import dev.runbook.plan.SampleFacts;
import dev.runbook.plan.SamplePlans;
import dev.runbook.plan.WholePlan;
import dev.runbook.text.ProblemText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans for a host that lost its disk; the files themselves are restored by {@code PkiRoundTripTest}. */
class RestorePkiTest {
    @TempDir
    private Path folder;

    private Planner.Result plan(ClusterFacts facts, String fields) throws IOException {
        var etcd = Archives.file("/etc/etcd/pki/peer.key", 0600, "x");
        etcd.head().setUserName("etcd");
        var tar = Archives.of(List.of(
                Archives.folder("/etc/etcd", 0750),
                Archives.folder("/etc/etcd/pki", 0700),
                etcd,
                Archives.folder("/etc/kubernetes", 0755),
                Archives.folder("/etc/kubernetes/manifests", 0755),
                Archives.file("/etc/kubernetes/manifests/etcd.yaml", 0600, "x"),
                Archives.file("/etc/kubernetes/admin.conf", 0600, "x"),
                Archives.file("/usr/lib/systemd/system/kubelet.service", 0644, "x")));
        Files.write(folder.resolve("cp1.tar"), tar);
        return new SamplePlans(folder, facts)
                .steps("- restore-pki: {allow: [unsigned-host-files], from: " + folder + fields + "}\n");
    }

    /** cp1 with a new disk, on which the packages are installed and nothing runs. */
    private static ClusterFacts lost() {
        var cp1 = FactEdits.copy(
                SampleFacts.stacked().of("cp1"),
                Map.of(
                        "units", Map.of(),
                        "containers", List.of(),
                        "member", Optional.empty(),
                        "manifests",
                                Optional.of(new ManifestFolder("/etc/kubernetes/manifests", List.of(), List.of()))));
        return new ClusterFacts(new LinkedHashMap<>(Map.of("cp1", cp1)), Map.of("etcd", List.of("cp1")));
    }

    @Test
    void manifestsArePlacedLastOrParked() throws IOException {
        var text = new StringBuilder();
        for (var fields : List.of("", ", manifests: park")) {
            var plan = SamplePlans.planned(plan(lost(), fields));
            text.append(WholePlan.text(plan)).append("\n\n");
        }
        Golden.assertMatches("plan/restore-pki.txt", text.toString().replace(folder.toString(), "FOLDER"));
    }

    @Test
    void nothingIsPlacedUnderAKubeletThatRuns() throws IOException {
        var facts = new ClusterFacts(
                new LinkedHashMap<>(Map.of("cp1", SampleFacts.stacked().of("cp1"))), Map.of("etcd", List.of("cp1")));
        assertThat(plan(facts, ""))
                .isInstanceOfSatisfying(
                        Planner.Result.Refused.class,
                        refused -> assertThat(ProblemText.of(refused.problems(), false))
                                .contains("kubelet.service runs", "systemctl stop kubelet.service"));
        assertThat(plan(facts, ", manifests: park")).isInstanceOf(Planner.Result.Planned.class);
    }

    @Test
    void adviceOnArchivesAndProfilesWorks() throws IOException {
        var archive = Files.writeString(folder.resolve("bad.tar"), "no archive".repeat(200));
        var plans = new SamplePlans(folder, lost());
        assertThat(refusal(plans.steps("- restore-pki: {from: " + archive + "}\n")))
                .contains("bad-archive", "fetch the backup again");
        assertThat(plan(lost(), "")).isInstanceOf(Planner.Result.Planned.class);

        var backup = "- backup-pki: {to: /store/prod, encrypt_to:"
                + " [age1qyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqs3290gq]%s}\n";
        assertThat(refusal(plans.steps(backup.formatted("")))).contains("unknown-profile", "set its profile");
        assertThat(plans.steps(backup.formatted(", profile: kubeadm"))).isInstanceOf(Planner.Result.Planned.class);
    }

    private static String refusal(Planner.Result result) {
        return result instanceof Planner.Result.Refused(var problems) ? ProblemText.of(problems, false) : "planned";
    }
}
