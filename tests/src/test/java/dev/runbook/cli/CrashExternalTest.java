package dev.runbook.cli;

import dev.runbook.cli.CrashTestHarness.Successor;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.CrashPoint;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.DebianSuite;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the CLI after a journal record and lets another process finish the run, alternating between resume and
 * rollback. CI runs a sample of the crash points. {@code -Dcrash.points=all} uses the first and last record of each
 * kind in each step, and {@code -Dcrash.points=every} uses all records. {@code -Dcrash.taken} takes the same values for
 * runs that another controller takes over.
 */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before every test
class CrashExternalTest {
    private static final int DEFAULT_LOCAL_JOURNAL_POINTS = 2;
    private static final int DEFAULT_TAKEOVER_POINTS = 1;

    private CrashTestHarness harness;

    @TempDir
    private Path directory;

    @BeforeAll
    void start() {
        harness = CrashTestHarness.forControlPlane(ControlPlanes.external(DebianSuite.TRIXIE));
    }

    @TestFactory
    Stream<DynamicTest> recoversCrashedRunUsingControllerJournal() {
        return createTests(
                CrashPoint.selectByProperty(harness.points(), "crash.points", DEFAULT_LOCAL_JOURNAL_POINTS),
                Successor.WITH_LOCAL_JOURNAL);
    }

    @TestFactory
    Stream<DynamicTest> recoversCrashedRunUsingNodeJournal() {
        var stored = harness.points().stream().filter(CrashPoint::isAfterPlan).toList();
        return createTests(
                CrashPoint.selectByProperty(stored, "crash.taken", DEFAULT_TAKEOVER_POINTS),
                Successor.WITH_NODE_JOURNAL);
    }

    private Stream<DynamicTest> createTests(List<CrashPoint> points, Successor successor) {
        return points.stream().map(point -> {
            boolean rollBack = points.indexOf(point) % 2 == 1 && !point.isAfterCommit(harness.points());
            var name = (rollBack ? "rollback" : "resume") + " after " + point;
            return DynamicTest.dynamicTest(name, () -> {
                var run = directory.resolve(successor + "-" + point.number());
                if (rollBack) {
                    harness.assertRollsBack(point, successor, run);
                } else {
                    harness.assertResumes(point, successor, run);
                }
            });
        });
    }
}
