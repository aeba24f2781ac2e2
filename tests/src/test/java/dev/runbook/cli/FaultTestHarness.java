package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliProcess;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.cli.testing.RunningCommand;
import dev.runbook.fleet.LoginAccount;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A test harness that injects faults into restores on one control plane, and checks that a failed restore leaves the
 * state unchanged.
 */
public record FaultTestHarness(ControlPlane controlPlane, Path snapshot, String before, String after) {
    private static final AtomicInteger SNAPSHOT_COUNT = new AtomicInteger(20_000);

    /** Takes a snapshot, and then writes a marker object that a restore would remove. */
    public static FaultTestHarness create(ControlPlane controlPlane, Path directory) {
        controlPlane.awaitSettled();
        var before = controlPlane.writeUniqueObject("before");
        var snapshot = controlPlane.backUp(
                new CliRunner(directory.resolve("backup")), directory.resolve("backup.db"), LoginAccount.ROOT);
        return new FaultTestHarness(controlPlane, snapshot, before, controlPlane.writeUniqueObject("after"));
    }

    /** Returns the shipped runbook with a unique flag value, so that the run changes every host. */
    public RunbookText runbook() {
        return RunbookText.shipped("restore.yml")
                .replace(
                        "        initial-cluster-state: existing\n",
                        "        initial-cluster-state: existing\n        snapshot-count: \""
                                + SNAPSHOT_COUNT.incrementAndGet() + "\"\n");
    }

    public void assertFailsAndRollsBack(InjectedFault fault, Path directory) {
        var _ = assertFailsAndRollsBack(fault, directory, controlPlane.connectionArguments(LoginAccount.ROOT));
    }

    /** Like {@link #assertFailsAndRollsBack(InjectedFault, Path)}, with the given inventory and options. */
    CliResult assertFailsAndRollsBack(InjectedFault fault, Path directory, List<String> options) {
        var node = controlPlane.fleet().node(fault.host());
        controlPlane.awaitSettled();
        var runbook = fault.runbook().apply(runbook()).writeTo(directory);
        var state = ControlPlaneState.of(controlPlane);
        fault.prepare().accept(node);
        CliResult result;
        try {
            var arguments = new ArrayList<>(
                    List.of("apply", runbook.toString(), "-e", "snapshot=" + snapshot, "-y", "--timings"));
            arguments.addAll(options);
            result = new CliRunner(directory.resolve("state")).run(arguments);
        } finally {
            fault.repair().accept(node);
        }
        result.expect(ExitCode.ROLLED_BACK);
        assertThat(result.stdout().substring(result.stdout().indexOf("Rolled back.")))
                .contains(fault.step())
                // If the faulty member exits, another host's comparison with that member can be the first to time out.
                .containsAnyOf("on " + fault.host(), "etcd at " + node.address() + ":")
                .contains(fault.expectedOutput());
        state.assertUnchanged(controlPlane);
        assertThat(controlPlane.objectPresence(after)).isEqualTo(controlPlane.sameForAllNodes(true));
        return result;
    }

    /** Asserts that a restore rolls back after external interference, which is timed by the run's events. */
    public void assertRollsBack(RunbookText runbook, Path directory, Consumer<RunningCommand> interference) {
        controlPlane.awaitSettled();
        var state = ControlPlaneState.of(controlPlane);

        runWithInterference(runbook, interference, ExitCode.ROLLED_BACK, directory);
        state.assertUnchanged(controlPlane);
    }

    /** Like {@link #assertRollsBack}, with the restore in a process that can receive signals. */
    public void assertProcessRollsBack(RunbookText runbook, Path directory, Consumer<CliProcess> interference) {
        controlPlane.awaitSettled();
        var state = ControlPlaneState.of(controlPlane);
        runProcessWithInterference(runbook, interference, ExitCode.ROLLED_BACK, directory);
        state.assertUnchanged(controlPlane);
    }

    /**
     * Asserts that a restore succeeds despite interference. The restore must remove the marker object, which is then
     * written again.
     */
    public void assertCompletes(RunbookText runbook, Path directory, Consumer<RunningCommand> interference) {
        controlPlane.awaitSettled();

        runWithInterference(runbook, interference, ExitCode.DONE, directory);

        assertRestored();
    }

    /**
     * Asserts that every member has the snapshot's data and that no host is locked. Then recreates the test object that
     * the restore removed, for use by the next test.
     */
    public void assertRestored() {
        controlPlane.awaitHealthy();
        assertThat(controlPlane.objectPresence(before)).isEqualTo(controlPlane.sameForAllNodes(true));
        assertThat(controlPlane.objectPresence(after)).isEqualTo(controlPlane.sameForAllNodes(false));
        assertThat(ControlPlaneState.readLocks(controlPlane)).isEqualTo(controlPlane.sameForAllNodes(""));
        controlPlane.write(after);
    }

    private void runWithInterference(
            RunbookText runbook, Consumer<RunningCommand> interference, ExitCode expected, Path directory) {
        var running =
                new CliRunner(directory.resolve("state")).startInBackground(buildRestoreArguments(runbook, directory));
        interference.accept(running);
        running.awaitResult(CliRunner.TIMEOUT).expect(expected);
    }

    public CliResult runProcessWithInterference(
            RunbookText runbook, Consumer<CliProcess> interference, ExitCode expected, Path directory) {
        var running = new CliRunner(directory.resolve("state")).start(buildRestoreArguments(runbook, directory));
        interference.accept(running);
        return running.awaitResult(CliRunner.TIMEOUT).expect(expected);
    }

    private List<String> buildRestoreArguments(RunbookText runbook, Path directory) {
        return controlPlane.applyArguments(
                runbook.writeTo(directory), LoginAccount.ROOT, "snapshot=" + snapshot, "--json");
    }
}
