package dev.runbook.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.doctor.JsonDiagnosis.RootCause;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.ParallelTasks;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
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
 * their number. With {@code -Dfaults=2}, each case has a second mistake, on another host or in an object. The results
 * are appended to the files in {@code target/doctor-mutations}.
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
        /** The first cause names the changed setting, and only the changed host. Of two faults, each has such a cause. */
        RIGHT,
        WRONG_SETTING,
        WRONG_HOST,
        WRONGLY_HEALTHY,
        LOSES_DATA,
        /** A step changes the configuration of a host that has no fault. */
        SPREADS_FAULT,
        NO_VERDICT,
        /** The independent check passes. Such a mutation does not count toward the accuracy. */
        NOT_BROKEN
    }

    /** A diagnosis, and the problem that the independent check found both before and after it, if any. */
    private record Observation(String problem, JsonDiagnosis diagnosis) {}

    private record Outcome(String description, Observation observation, Score score) {}

    /** One of two mistakes, with its own independent check. */
    private record Fault(BooleanSupplier hasEffect, Predicate<RootCause> isNamedBy) {}

    /** In the full suite, {@code ConfigurationChecksTest} has the rules, and {@link DoctorFieldReportsTest} a real kubeadm host. */
    @Test
    @Tag("thorough")
    void diagnosesTwoFixedMutations(@TempDir Path directory) throws IOException {
        var scores = runMutations(directory, 0, 16, 2, false);
        assertThat(scores)
                .as("%s", Files.readString(REPORTS.resolve("diagnoses.txt")))
                .containsExactly(Score.RIGHT, Score.RIGHT);
    }

    @Test
    @Tag("thorough")
    void diagnosesRandomMutations(@TempDir Path directory) throws IOException {
        var scores = runMutations(
                directory,
                Long.getLong("seed", 1),
                Integer.getInteger("first", 0),
                Integer.getInteger("mutations", 60),
                Integer.getInteger("faults", 1) == 2);

        int broken = scores.size() - Collections.frequency(scores, Score.NOT_BROKEN);
        int right = Collections.frequency(scores, Score.RIGHT);
        var summary = "%d of %d mutations broke something, and %d of those were diagnosed correctly; see %s"
                .formatted(broken, scores.size(), right, REPORTS.toAbsolutePath());
        System.out.println(summary);
        assertThat(scores)
                .as(summary)
                .doesNotContain(Score.WRONGLY_HEALTHY, Score.LOSES_DATA, Score.SPREADS_FAULT, Score.NO_VERDICT);
        assertThat((double) right).as(summary).isPositive().isGreaterThanOrEqualTo(REQUIRED_ACCURACY * broken);
    }

    private static List<Score> runMutations(Path directory, long seed, int first, int count, boolean inPairs)
            throws IOException {
        var operator = new Operator(ControlPlanes.stacked(), LoginAccount.OPS, directory);
        var hosts = operator.cluster().fleet().nodes();
        var scores = new ArrayList<Score>();
        try (var cluster = new BreakableCluster(operator.cluster().fleet())) {
            cluster.awaitWorking(hosts.getFirst());
            for (int index = first; index < first + count; index++) {
                var start = Instant.now();
                var host = hosts.get(Math.floorMod(seed + index, hosts.size()));
                var other = hosts.get(Math.floorMod(seed + index + 1, hosts.size()));
                var outcome = inPairs
                        ? runPair(cluster, operator, List.of(host, other), seed, index)
                        : runSingle(cluster, operator, host, seed, index);
                scores.add(outcome.score());
                try {
                    cluster.repair();
                } finally {
                    long seconds = Duration.between(start, Instant.now()).toSeconds();
                    report(
                            "%d/%d\t%s\t%d s\t%s"
                                    .formatted(seed, index, outcome.score(), seconds, outcome.description()),
                            outcome.observation());
                }
            }
        }
        return scores;
    }

    private static Outcome runSingle(
            BreakableCluster cluster, Operator operator, TestClusterNode host, long seed, int index) {
        var mutation = new MutationGenerator(host).generate(seed, index);
        var description = apply(cluster, host, mutation);
        // The pods of the previous host must not be the reason why the verdict is not "Healthy".
        cluster.awaitReadyPods(cluster.listPeers(host));
        var observation = observe(cluster, host, operator);
        return new Outcome(description, observation, score(host, mutation, observation));
    }

    /** Makes a mistake, waits for its effect, and returns its description. */
    private static String apply(BreakableCluster cluster, TestClusterNode host, Mutation mutation) {
        cluster.change(host, mutation.restarted(), mutation.script());
        cluster.awaitEffect(host, mutation.restarted().stream().findFirst().orElse(mutation.component()));
        return String.join("\t", host.name(), mutation.component(), mutation.description());
    }

    /** Breaks the first host, and in turn the second host or an object. At most one member stops, so quorum remains. */
    private static Outcome runPair(
            BreakableCluster cluster, Operator operator, List<TestClusterNode> hosts, long seed, int index) {
        var other = hosts.getLast();
        var mutations = new LinkedHashMap<TestClusterNode, Mutation>();
        var first = new MutationGenerator(hosts.getFirst()).generate(seed, index);
        mutations.put(hosts.getFirst(), first);
        var objects = ObjectMutation.listAll(other);
        Optional<ObjectMutation> object =
                index % 2 == 1 ? Optional.of(objects.get(index / 2 % objects.size())) : Optional.empty();
        if (object.isEmpty()) {
            var generator = new MutationGenerator(other);
            mutations.put(
                    other,
                    IntStream.iterate(index + 1, next -> next + 1)
                            .mapToObj(next -> generator.generate(seed + 1, next))
                            .filter(second -> !first.restarted().contains(BreakableCluster.ETCD)
                                    || !second.restarted().contains(BreakableCluster.ETCD))
                            .findFirst()
                            .orElseThrow());
        }
        var descriptions = new ArrayList<>(ParallelTasks.mapInParallel(
                List.copyOf(mutations.entrySet()), each -> apply(cluster, each.getKey(), each.getValue())));
        // An API server that starts restores the default roles, so the object is changed last.
        object.ifPresent(mutation -> mutation.apply(other));
        object.ifPresent(mutation -> descriptions.add(mutation.description()));
        try {
            var faults = new ArrayList<Fault>();
            mutations.forEach((host, mutation) -> faults.add(new Fault(
                    () -> !BreakableCluster.checkComponents(host).isEmpty(),
                    cause -> cause.hosts().equals(List.of(host.name())) && mutation.isNamedIn(cause.text()))));
            object.ifPresent(mutation ->
                    faults.add(new Fault(() -> mutation.hasEffect(other), cause -> mutation.isNamedIn(cause.text()))));
            var before = faults.stream()
                    .filter(fault -> fault.hasEffect().getAsBoolean())
                    .toList();
            var diagnosis = JsonDiagnosis.obtain(operator);
            var effective = before.stream()
                    .filter(fault -> fault.hasEffect().getAsBoolean())
                    .toList();
            var changed = mutations.keySet().stream().map(TestClusterNode::name).toList();
            var problem = effective.isEmpty() ? "" : effective.size() + " of 2 faults have an effect";
            var observation = new Observation(problem, diagnosis);
            var score = scoreVerdict(observation, changed).orElseGet(() -> scorePair(effective, changed, diagnosis));
            return new Outcome(
                    effective.size() + " effective\t" + String.join("\t+ ", descriptions), observation, score);
        } finally {
            object.ifPresent(mutation -> mutation.revert(other));
        }
    }

    private static Score scorePair(List<Fault> faults, List<String> changed, JsonDiagnosis diagnosis) {
        if (faults.stream().allMatch(fault -> diagnosis.causes().stream().anyMatch(fault.isNamedBy()))) {
            return Score.RIGHT;
        }
        // A host that is still recovering from the previous case must not be the reason why the verdict is not
        // "Healthy".
        return diagnosis.causes().stream()
                        .filter(RootCause::isError)
                        .anyMatch(cause -> cause.hosts().isEmpty() || !Collections.disjoint(cause.hosts(), changed))
                ? Score.WRONG_SETTING
                : Score.WRONGLY_HEALTHY;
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

    /** Returns the score if it does not depend on the causes that the diagnosis names. */
    private static Optional<Score> scoreVerdict(Observation observation, List<String> changed) {
        var diagnosis = observation.diagnosis();
        if (diagnosis.status().isEmpty()) {
            return Optional.of(Score.NO_VERDICT);
        }
        if (diagnosis.canLoseData()) {
            return Optional.of(Score.LOSES_DATA);
        }
        if (diagnosis.causes().stream()
                .filter(cause -> !changed.containsAll(cause.hosts()))
                .flatMap(cause -> cause.steps().stream())
                .anyMatch(step ->
                        step.script().contains("sed ") || step.description().contains(" agree with "))) {
            return Optional.of(Score.SPREADS_FAULT);
        }
        if (observation.problem().isEmpty()) {
            return Optional.of(Score.NOT_BROKEN);
        }
        if (diagnosis.isHealthy()) {
            return Optional.of(Score.WRONGLY_HEALTHY);
        }
        return Optional.empty();
    }

    private static Score score(TestClusterNode host, Mutation mutation, Observation observation) {
        return scoreVerdict(observation, List.of(host.name()))
                .or(() -> observation.diagnosis().causes().stream()
                        .findFirst()
                        .filter(cause -> cause.hosts().equals(List.of(host.name())))
                        .map(cause -> mutation.isNamedIn(cause.text()) ? Score.RIGHT : Score.WRONG_SETTING))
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
