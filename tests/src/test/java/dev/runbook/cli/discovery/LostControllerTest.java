package dev.runbook.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.FaultTestHarness;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.SmallDisk;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Kills the controller, or fills its disk, at every step of a restore that was started with one host name. To select cases,
 * pass a regular expression for their names, such as {@code -Dlost.cases='kill-.*|fill-7'}.
 */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LostControllerTest {
    private static final String SELECTED = System.getProperty("lost.cases", ".*");

    @TempDir
    private Path directory;

    @TestFactory
    @Order(1)
    Stream<DynamicTest> servesAgainUnderSystemd() {
        return new Cases(ControlPlanes.external(DebianSuite.TRIXIE), directory).create();
    }

    @TestFactory
    @Order(2)
    Stream<DynamicTest> servesAgainOnKubeadm() {
        return new Cases(ControlPlanes.stacked(), directory).create();
    }

    private record Cases(ControlPlane cluster, FaultTestHarness harness, Path directory) {
        Cases(ControlPlane cluster, Path directory) {
            this(cluster, FaultTestHarness.create(cluster, directory), directory);
        }

        Stream<DynamicTest> create() {
            var planning = directory.resolve("plan");
            var plan = new CliRunner(planning).run(buildRestoreArguments(planning, "plan"));
            int steps = (int) Pattern.compile("(?m)^ ?\\d+\\. ")
                    .matcher(plan.stdout())
                    .results()
                    .count();
            assertThat(steps).as("the steps in%n%s", plan).isGreaterThan(10);

            return Stream.concat(
                            IntStream.rangeClosed(1, steps)
                                    .mapToObj(step ->
                                            DynamicTest.dynamicTest("kill-" + step, () -> killAndTakeOver(step))),
                            IntStream.rangeClosed(1, steps)
                                    .mapToObj(step -> DynamicTest.dynamicTest("fill-" + step, () -> fillDisk(step))))
                    .filter(test -> test.getDisplayName().matches(SELECTED));
        }

        private List<String> buildRestoreArguments(Path state, String command, String... options) {
            var arguments = new SingleHostOperator(cluster.fleet(), state)
                    .buildArguments(
                            cluster.fleet().nodes().getFirst(),
                            command,
                            "restore",
                            "-e",
                            "snapshot=" + harness.snapshot());
            return Stream.concat(arguments.stream(), Stream.of(options)).toList();
        }

        /** Every host is asked, and the hosts take turns in supplying the command that is run. */
        private void killAndTakeOver(int step) {
            cluster.awaitSettled();
            var marker = cluster.writeUniqueObject("after");
            // No later command gets this state directory. The first result of a step arrives while other hosts are
            // still at
            // work.
            var lost = directory.resolve("lost-" + step);
            var run = new CliRunner(lost)
                    .runAndKillAfter(
                            matchRecord("action-ended|step-ended|commit-began", step),
                            buildRestoreArguments(lost, "apply", "-y", "--json"))
                    .runId();
            try {
                var command = takeOver(run, step);

                assertServes(marker, command.equals("rollback"));
            } catch (AssertionError e) {
                endRunForNextCase(lost, run);
                throw e;
            }
        }

        /** Returns the name of the command that {@code doctor} has printed. */
        private String takeOver(String run, int step) {
            var commands = cluster.mapNodes(each -> createColleague(each, step).askDoctor(each, "rollback|resume"));
            var node = cluster.fleet().nodes().get(step % commands.size());
            var command = new ArrayList<>(Objects.requireNonNull(commands.get(node.name())));
            assertThat(commands.values())
                    .allSatisfy(printed -> assertThat(printed).startsWith(command.getFirst(), run));
            var listing = new SingleHostOperator(cluster.fleet(), directory.resolve("runs-" + step)).run(node, "runs");
            assertThat(listing.expect(ExitCode.DONE).stdout()).contains("runbook resume " + run);

            command.add("-y");
            var result = new CliRunner(createColleague(node, step).state())
                    .run(command)
                    .expect(ExitCode.DONE);
            System.out.printf("step %d: runbook %s%n%s%n", step, String.join(" ", command), result);
            return command.getFirst();
        }

        private SingleHostOperator createColleague(TestClusterNode node, int step) {
            return new SingleHostOperator(cluster.fleet(), directory.resolve(node.name() + "-" + step));
        }

        private void endRunForNextCase(Path state, String run) {
            var program = new CliRunner(state);
            if (program.run(cluster.argumentsForRun("rollback", run)).exitCode() != 0) {
                program.run(cluster.argumentsForRun("resume", run));
            }
        }

        private void fillDisk(int step) throws IOException {
            cluster.awaitSettled();
            var marker = cluster.writeUniqueObject("after");
            var disk = new SmallDisk(Files.createDirectory(directory.resolve("disk-" + step)));

            var result = disk.runAndFillAfter(
                    matchRecord("step-began|commit-began", step),
                    "100m",
                    buildRestoreArguments(disk.state(), "apply", "-y", "--json"));

            System.out.printf("disk full at step %d: exit status %d%n%s%n", step, result.exitCode(), result.stderr());
            assertThat(result.exitCode()).as("%s", result).isIn(ExitCode.DONE.number(), ExitCode.ROLLED_BACK.number());
            assertServes(marker, result.exitCode() == ExitCode.ROLLED_BACK.number());
        }

        private static String matchRecord(String types, int step) {
            return "^\\{\"type\":\"(" + types + ")\".*?\"step\":" + step + "\\b";
        }

        /** The marker is an object that the snapshot lacks. */
        private void assertServes(String marker, boolean isRolledBack) {
            cluster.awaitHealthy();
            assertThat(cluster.objectPresence(harness.before())).isEqualTo(cluster.sameForAllNodes(true));
            assertThat(cluster.objectPresence(marker)).isEqualTo(cluster.sameForAllNodes(isRolledBack));
            assertThat(ControlPlaneState.readLocks(cluster)).isEqualTo(cluster.sameForAllNodes(""));
        }
    }
}
