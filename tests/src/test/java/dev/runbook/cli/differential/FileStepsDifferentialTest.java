package dev.runbook.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.AnsibleAnswers;
import dev.runbook.Sweep;
import dev.runbook.cli.differential.ScenarioCheck.Observation;
import dev.runbook.cli.differential.ScenarioCheck.Property;
import dev.runbook.cli.differential.ScenarioCheck.Report;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.type.TypeReference;

/**
 * Generates sequences of file steps and checks each against three results that this project did not write: the tree
 * that ansible-core produces, the tree before the run, and, for the simulator, the tree on a real host.
 *
 * <p>The system properties {@code differential.seed} (the first seed) and {@code differential.count} select the
 * sequences. {@code differential.shrink=false} prints failing sequences as they were generated.
 */
@Tag("slow")
@Tag("ansible")
@Tag("sweep")
class FileStepsDifferentialTest {
    private static final long FIRST_SEED = Long.getLong("differential.seed", 1);
    private static final int COUNT = Integer.getInteger("differential.count", 20);

    /** The full suite checks every second recorded sequence. */
    private static final int STRIDE = Sweep.IS_COMPLETE || System.getProperty("differential.count") != null ? 1 : 2;

    private static final boolean SHRINK = Boolean.parseBoolean(System.getProperty("differential.shrink", "true"));

    @RegisterExtension
    private final AnsibleAnswers ansible =
            new AnsibleAnswers(List.of("differential.seed", "differential.count"), List.of(Ansible.CONNECTION));

    @TempDir
    private Path directory;

    @Test
    void matchesAnsibleAndRollsBackExactly() throws Exception {
        var scenarios = LongStream.range(FIRST_SEED, FIRST_SEED + COUNT)
                .mapToObj(ScenarioGenerator::generate)
                .toList();
        var expected = ansible.askAll(
                scenarios,
                Ansible::describe,
                new TypeReference<Ansible.Result>() {},
                inputs -> Ansible.apply(directory, inputs));
        var reports = new ArrayList<Report>();
        for (int index = 0; index < COUNT; index += STRIDE) {
            var report = ScenarioCheck.check(directory, scenarios.get(index), expected.get(index));
            reports.add(report);
            print(report);
        }
        printFigures(reports);

        var failed = reports.stream()
                .filter(report -> !report.violations().isEmpty())
                .findFirst();
        if (failed.isPresent()) {
            var smallest = SHRINK ? shrink(failed.get()) : failed.get();
            throw new AssertionError("the first failing sequence:\n" + smallest.scenario() + smallest.violations());
        }
        assertThat(count(reports, Observation.REFUSED_ALTHOUGH_ANSIBLE_SUCCEEDED))
                .as("refused sequences that Ansible applied: at most 2 percent")
                .isLessThanOrEqualTo(Math.ceilDiv(reports.size() * 2L, 100));
        assertThat(count(reports, Observation.ANSIBLE_FAILED))
                .as("sequences in which Ansible failed, and which therefore compare no trees")
                .isLessThanOrEqualTo(Math.max(3, reports.size() / 3));
    }

    /** Removes steps and initial paths for as long as the scenario still violates the same property. Runs Ansible. */
    private Report shrink(Report failed) throws Exception {
        var property = failed.violations().keySet().iterator().next();
        var smaller = findSmallerViolation(failed.scenario(), property);
        return smaller.isPresent() ? shrink(smaller.get()) : failed;
    }

    private Optional<Report> findSmallerViolation(Scenario scenario, Property property) throws Exception {
        for (var candidate : scenario.listSmallerScenarios()) {
            var expected = Ansible.apply(directory, List.of(candidate)).getFirst();
            var report = ScenarioCheck.check(directory, candidate, expected);
            if (report.violations().containsKey(property)) {
                return Optional.of(report);
            }
        }
        return Optional.empty();
    }

    private static void print(Report report) {
        report.refusal()
                .ifPresent(
                        reason -> System.out.println("Seed " + report.scenario().seed() + ": " + reason));
        if (!report.violations().isEmpty()) {
            System.out.print(report.scenario());
            report.violations().forEach((property, text) -> System.out.println("Violates " + property + " " + text));
        }
    }

    private static void printFigures(List<Report> reports) {
        System.out.printf("%d sequences from seed %d%n", reports.size(), FIRST_SEED);
        for (var observation : Observation.values()) {
            System.out.printf("%6d %s%n", count(reports, observation), observation);
        }
        for (var property : Property.values()) {
            var violations =
                    reports.stream().filter(report -> report.violations().containsKey(property));
            System.out.printf("%6d violations of %s%n", violations.count(), property);
        }
    }

    private static long count(List<Report> reports, Observation observation) {
        return reports.stream()
                .filter(report -> report.observations().contains(observation))
                .count();
    }
}
