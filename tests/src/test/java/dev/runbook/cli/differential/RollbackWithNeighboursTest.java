package dev.runbook.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Sweep;
import dev.runbook.cli.differential.NeighbourCheck.Observation;
import dev.runbook.cli.differential.NeighbourCheck.Report;
import dev.runbook.cli.differential.NeighbourOracle.Property;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies and rolls back random file, archive, package and account steps. Between the actions, an unprivileged account
 * renames, links, replaces and edits paths, and an administrator edits files and accounts. {@link NeighbourOracle}
 * defines what must hold.
 *
 * <p>The system properties {@code seed} (the first seed) and {@code sequences} select the sequences. To repeat one
 * sequence and print its history, pass its seed and {@code -Dsequences=1}.
 */
@Tag("slow")
@Tag("sweep")
class RollbackWithNeighboursTest {
    private static final long FIRST_SEED = Long.getLong("seed", 1);

    /** With at least this many sequences, the test requires a minimum percentage of each kind of case. */
    private static final int SAMPLE_SIZE = 25;

    private static final int SEQUENCES = Integer.getInteger("sequences", Sweep.IS_COMPLETE ? 120 : SAMPLE_SIZE);

    /** The minimum share of the sequences, in percent. An engine that refuses or stops too often misses these. */
    private static final Map<Observation, Integer> MINIMUM_SHARES = Map.of(
            Observation.ROLLED_BACK_WITHOUT_NEIGHBOURS, 8,
            Observation.FILE_STEP_CHANGED_HOST, 70,
            Observation.ARCHIVE_STEP_CHANGED_HOST, 10,
            Observation.PACKAGE_STEP_CHANGED_HOST, 4,
            Observation.ACCOUNT_STEP_CHANGED_HOST, 5,
            Observation.ROLLED_BACK_AFTER_LATER_MOVE, 35,
            Observation.RETAINED_VERSION_OF_OTHERS, 20);

    @Test
    void takesBackOnlyItsOwnChangesAndGrantsNoAccess(@TempDir Path directory) throws Exception {
        var image = IsolatedHost.buildImage(directory);
        var reports = new ArrayList<Report>();
        for (int index = 0; index < SEQUENCES; index++) {
            var report = NeighbourCheck.check(image, FIRST_SEED + index);
            reports.add(report);
            if (SEQUENCES == 1 || !report.violations().isEmpty()) {
                System.out.println(describe(report));
            }
        }
        printFigures(reports);

        var failed = reports.stream()
                .filter(report -> !report.violations().isEmpty())
                .toList();
        assertThat(failed.stream().map(Report::seed))
                .as(() -> "the seeds that fail, the first of which is:\n" + describe(failed.getFirst()))
                .isEmpty();
        if (SEQUENCES >= SAMPLE_SIZE) {
            MINIMUM_SHARES.forEach((observation, percent) -> assertThat(count(reports, observation))
                    .as("sequences with %s", observation)
                    .isGreaterThanOrEqualTo(SEQUENCES * (long) percent / 100));
        }
    }

    private static String describe(Report report) {
        var text = new StringBuilder(report.history());
        report.violations()
                .forEach((property, details) -> details.forEach(
                        detail -> text.append("Seed %d violates %s: %s%n".formatted(report.seed(), property, detail))));
        return text.toString();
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
