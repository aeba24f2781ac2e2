package dev.runbook.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.FaultTestHarness;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.CrashPoint;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.cli.testing.SmallDisk;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Loses the controller of a restore, or its disk, at every step. Pass {@code -Dlost.every=N} to test only every Nth step.
 */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class LostControllerTest {
    private static final int STRIDE = Integer.getInteger("lost.every", 1);

    @TempDir
    private Path directory;

    private static ControlPlane open(String kind) {
        return kind.equals("kubeadm") ? ControlPlanes.stacked() : ControlPlanes.external(DebianSuite.TRIXIE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kubeadm", "systemd"})
    void doctorLeadsFromAnyHostNameToServingCluster(String kind) {
        var cluster = open(kind);
        var nodes = cluster.fleet().nodes();
        var harness = FaultTestHarness.create(cluster, directory);
        var owner = new SingleHostOperator(cluster.fleet(), directory.resolve("first"));
        var restore = owner.buildArguments(
                nodes.getFirst(), "apply", "restore", "-y", "--json", "-e", "snapshot=" + harness.snapshot());
        // Only the first restore changes the member lists, so it has more journal records than the later ones.
        new CliRunner(owner.state()).run(restore).expect(ExitCode.DONE);
        cluster.awaitSettled();
        var steps =
                CrashPoint.parseAll(new CliRunner(owner.state())
                                .run(restore)
                                .expect(ExitCode.DONE)
                                .stdout())
                        .stream()
                        .filter(point -> point.kind().matches("step-began|run-committed"))
                        .toList();
        assertThat(steps).hasSizeGreaterThan(10);

        for (int index = STRIDE - 1; index < steps.size(); index += STRIDE) {
            cluster.awaitSettled();
            var run = new CliRunner(directory.resolve("lost-" + index))
                    .runAndKillAfter(steps.get(index).number(), restore)
                    .runId();

            var commands = new ArrayList<List<String>>();
            for (var node : nodes) {
                var colleague = new SingleHostOperator(cluster.fleet(), directory.resolve(node.name() + "-" + index));
                commands.add(colleague.askDoctor(node, "rollback|resume"));
                assertThat(colleague.run(node, "runs").expect(ExitCode.DONE).stdout())
                        .contains("runbook resume " + run);
            }
            assertThat(commands)
                    .as("%s", steps.get(index))
                    .allSatisfy(command ->
                            assertThat(command).startsWith(commands.getFirst().getFirst(), run));
            var command = new ArrayList<>(commands.get(index % nodes.size()));
            command.add("-y");
            new CliRunner(directory.resolve(nodes.get(index % nodes.size()).name() + "-" + index))
                    .run(command)
                    .expect(ExitCode.DONE);

            assertServes(cluster, harness);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kubeadm", "systemd"})
    void finishesOrRollsBackWhenDiskOfControllerFills(String kind) throws IOException {
        var cluster = open(kind);
        var harness = FaultTestHarness.create(cluster, directory);
        var text = Files.readString(CliRunner.shippedRunbook("restore.yml"));
        var steps = text.lines().filter(line -> line.startsWith("  - name: ")).toList();

        for (int index = STRIDE - 1; index < steps.size(); index += STRIDE) {
            cluster.awaitSettled();
            var disk = new SmallDisk(Files.createDirectory(directory.resolve("disk-" + index)));
            var runbook = RunbookText.shipped("restore.yml")
                    .replace(
                            steps.get(index) + "\n",
                            "  - " + disk.formatFillingStep("localhost") + "\n" + steps.get(index) + "\n")
                    .writeTo(directory.resolve("runbook-" + index));

            var result = disk.run(
                    "200m", cluster.applyArguments(runbook, LoginAccount.ROOT, "snapshot=" + harness.snapshot()));

            assertThat(result.exitCode())
                    .as("%s%n%s", steps.get(index), result)
                    .isIn(ExitCode.DONE.number(), ExitCode.ROLLED_BACK.number());
            assertServes(cluster, harness);
        }
    }

    private static void assertServes(ControlPlane cluster, FaultTestHarness harness) {
        cluster.awaitHealthy();
        assertThat(cluster.objectPresence(harness.before())).isEqualTo(cluster.sameForAllNodes(true));
        assertThat(ControlPlaneState.readLocks(cluster)).isEqualTo(cluster.sameForAllNodes(""));
    }
}
