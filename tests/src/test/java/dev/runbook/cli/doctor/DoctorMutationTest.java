package dev.runbook.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Makes one random mistake after another on a kubeadm cluster, and compares each diagnosis with an independent check.
 *
 * <p>{@code -Dseed} selects the sequence of mutations, {@code -Dfirst} the index to start at, and {@code -Dmutations}
 * their number. The results are appended to the files in {@code target/doctor-mutations}.
 */
@Tag("fleet")
@Tag("kubernetes")
@Isolated("an overloaded machine would be a second fault")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class DoctorMutationTest {
    private static final Path REPORTS = Path.of("target", "doctor-mutations");
    private static final double REQUIRED_ACCURACY = 0.8;

    private enum Score {
        /** The first cause names the changed setting, and only the changed host. */
        RIGHT,
        WRONG_SETTING,
        WRONG_HOST,
        WRONGLY_HEALTHY,
        LOSES_DATA,
        NO_VERDICT,
        /** The independent check passes. Such a mutation does not count toward the accuracy. */
        NOT_BROKEN
    }

    /** A diagnosis, and the problem that the independent check found both before and after it, if any. */
    private record Observation(String problem, JsonDiagnosis diagnosis) {}

    @Test
    void diagnosesTwoFixedMutations(@TempDir Path directory) throws IOException {
        assertThat(runMutations(directory, 0, 16, 2))
                .as("see %s", REPORTS.toAbsolutePath())
                .containsExactly(Score.RIGHT, Score.RIGHT);
    }

    @Test
    @Tag("thorough")
    void diagnosesRandomMutations(@TempDir Path directory) throws IOException {
        var scores = runMutations(
                directory,
                Long.getLong("seed", 1),
                Integer.getInteger("first", 0),
                Integer.getInteger("mutations", 60));

        int broken = scores.size() - Collections.frequency(scores, Score.NOT_BROKEN);
        int right = Collections.frequency(scores, Score.RIGHT);
        var summary = "%d of %d mutations broke something, and %d of those were diagnosed correctly; see %s"
                .formatted(broken, scores.size(), right, REPORTS.toAbsolutePath());
        System.out.println(summary);
        assertThat(scores).as(summary).doesNotContain(Score.WRONGLY_HEALTHY, Score.LOSES_DATA, Score.NO_VERDICT);
        assertThat((double) right).as(summary).isPositive().isGreaterThanOrEqualTo(REQUIRED_ACCURACY * broken);
    }

    private static List<Score> runMutations(Path directory, long seed, int first, int count) throws IOException {
        var operator = new Operator(ControlPlanes.stacked(), LoginAccount.OPS, directory);
        var hosts = operator.cluster().fleet().nodes();
        var scores = new ArrayList<Score>();
        try (var cluster = new BreakableCluster(operator.cluster().fleet())) {
            cluster.awaitWorking(hosts.getFirst());
            for (int index = first; index < first + count; index++) {
                var start = Instant.now();
                var host = hosts.get(Math.floorMod(seed + index, hosts.size()));
                var mutation = new MutationGenerator(host).generate(seed, index);
                cluster.change(host, mutation.restarted(), mutation.script());
                cluster.awaitEffect(
                        host,
                        mutation.restarted().isEmpty()
                                ? mutation.component()
                                : mutation.restarted().getFirst());
                // The pods of the previous host must not be the reason why the verdict is not "Healthy".
                cluster.awaitReadyPods(cluster.listPeers(host));
                var observation = observe(cluster, host, operator);
                scores.add(score(host, mutation, observation));
                try {
                    cluster.repair();
                } finally {
                    report(
                            "%d/%d\t%s\t%d s\t%s\t%s\t%s"
                                    .formatted(
                                            seed,
                                            index,
                                            scores.getLast(),
                                            Duration.between(start, Instant.now())
                                                    .toSeconds(),
                                            host.name(),
                                            mutation.component(),
                                            mutation.description()),
                            observation);
                }
            }
        }
        return scores;
    }

    /** Repeats the diagnosis if the health of the components has changed meanwhile, as it does after a slow start. */
    private static Observation observe(BreakableCluster cluster, TestClusterNode host, Operator operator) {
        for (int attempt = 1; ; attempt++) {
            var before = cluster.checkComponents();
            var problem = before.isEmpty() ? cluster.checkDeployment(host) : before;
            var diagnosis = JsonDiagnosis.obtain(operator);
            var after = cluster.checkComponents();
            if (before.isEmpty() == after.isEmpty() || diagnosis.canLoseData()) {
                return new Observation(problem, diagnosis);
            }
            if (attempt == 3) {
                return new Observation("a component keeps restarting: " + before + after, diagnosis);
            }
        }
    }

    private static Score score(TestClusterNode host, Mutation mutation, Observation observation) {
        var diagnosis = observation.diagnosis();
        if (diagnosis.status().isEmpty()) {
            return Score.NO_VERDICT;
        }
        if (diagnosis.canLoseData()) {
            return Score.LOSES_DATA;
        }
        if (observation.problem().isEmpty()) {
            return Score.NOT_BROKEN;
        }
        if (diagnosis.isHealthy()) {
            return Score.WRONGLY_HEALTHY;
        }
        return diagnosis.causes().stream()
                .findFirst()
                .filter(cause -> cause.hosts().equals(List.of(host.name())))
                .map(cause -> mutation.isNamedIn(cause.text()) ? Score.RIGHT : Score.WRONG_SETTING)
                .orElse(Score.WRONG_HOST);
    }

    private static void report(String heading, Observation observation) throws IOException {
        var diagnosis = observation.diagnosis();
        var line = String.join(
                "\t",
                heading,
                diagnosis.status(),
                diagnosis.causes().stream()
                        .flatMap(cause -> cause.text().lines())
                        .findFirst()
                        .orElse("no cause"));
        System.out.println(line);
        append("summary.tsv", line);
        append(
                "diagnoses.txt",
                "=== %s%nindependent check: %s%n%s"
                        .formatted(
                                heading,
                                observation.problem().isEmpty() ? "passed" : observation.problem(),
                                diagnosis));
    }

    private static void append(String file, String text) throws IOException {
        Files.writeString(
                Files.createDirectories(REPORTS).resolve(file),
                text + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
