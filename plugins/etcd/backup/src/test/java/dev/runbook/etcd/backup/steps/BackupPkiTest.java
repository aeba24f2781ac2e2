package dev.runbook.etcd.backup.steps;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.formats.text.ProblemFormatter;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.backup.actions.BackupAction;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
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

/** Tests how the {@code backup-pki} step validates host names and stores, and that backups are signed. */
class BackupPkiTest {
    @TempDir
    private Path tempDirectory;

    @Test
    void rejectsHostNameReservedForSnapshotFile() throws Exception {
        var facts = new ClusterFacts(
                new LinkedHashMap<>(Map.of("db", SampleFacts.stacked().of("cp1"))), Map.of("etcd", List.of("db")));
        var plan = createPlans(tempDirectory, facts)
                .planSteps("- backup-pki: {to: /srv/backups/prod, encrypt_to:"
                        + " [age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p]}\n");
        assertThat(plan)
                .isInstanceOfSatisfying(
                        Planner.PlanningResult.RejectedPlan.class,
                        refused -> assertThat(ProblemFormatter.formatProblems(refused.problems(), false))
                                .contains("the host name \"db\" is reserved", "rename the host in the inventory"));
    }

    @Test
    void signsEveryPartOfOffsiteBackupToDirectoryStore(@TempDir Path directory) throws IOException {
        var key = Files.createFile(directory.resolve("signing.key"));

        var plan = SamplePlans.requirePlan(createPlans(directory, SampleFacts.stacked())
                .planBundled(
                        "backup-offsite.yml",
                        "to=/srv/backups/prod/",
                        "encrypt_to=age1qyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqs3290gq",
                        "sign_with=" + key));

        assertThat(plan.steps().stream()
                        .flatMap(step -> step.hosts().values().stream())
                        .flatMap(host -> host.actions().stream())
                        .filter(BackupAction.class::isInstance)
                        .map(action -> ((BackupAction) action).target()))
                .hasSize(4)
                .allMatch(target -> target.store().equals("/srv/backups/prod"))
                .allMatch(target -> target.signingKey().equals(Optional.of(key)));
    }

    @Test
    void reportsInvalidStoreLocationOnceForAllHosts(@TempDir Path directory) throws IOException {
        var result = createPlans(directory, SampleFacts.stacked())
                .planBundled(
                        "backup-offsite.yml",
                        "to=relative/prod",
                        "encrypt_to=age1qyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqs3290gq");

        assertThat(result)
                .isInstanceOfSatisfying(
                        Planner.PlanningResult.RejectedPlan.class,
                        refused -> assertThat(refused.problems())
                                .singleElement()
                                .satisfies(
                                        problem -> assertThat(problem.summary()).contains("but got relative/prod")));
    }

    private static SamplePlans createPlans(Path directory, ClusterFacts facts) throws IOException {
        var plans = new SamplePlans(directory, facts);
        new BackupCapability().steps().forEach(plans::withStepType);
        return plans;
    }
}
