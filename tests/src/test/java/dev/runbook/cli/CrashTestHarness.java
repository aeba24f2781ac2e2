package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.CrashPoint;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.fleet.LoginAccount;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A test harness for restores whose controller crashes during the run. Each restore must end either restored and
 * verified, or rolled back.
 *
 * @param before the name of an object in the snapshot
 * @param after the name of an object that is not in the snapshot but exists in the cluster between restores
 * @param points the journal records of an uninterrupted restore
 */
record CrashTestHarness(
        ControlPlane controlPlane, Path snapshot, String before, String after, List<CrashPoint> points) {
    private static final AtomicInteger SNAPSHOT_COUNT = new AtomicInteger(10_000);

    /** Takes a snapshot, and runs a restore to record the crash points. */
    static CrashTestHarness forControlPlane(ControlPlane controlPlane) {
        var directory = controlPlane.fleet().directory();
        controlPlane.awaitSettled();
        var before = controlPlane.writeUniqueObject("before");
        var program = new CliRunner(directory.resolve("uninterrupted"));
        var snapshot = controlPlane.backUp(program, directory.resolve("crash.db"), LoginAccount.ROOT);
        // A first restore would create this directory, and would therefore write more journal records than later ones.
        for (var node : controlPlane.fleet().nodes()) {
            node.exec("mkdir -p /etc/systemd/system/etcd.service.d").requireSuccess("create the drop-in directory");
        }
        var uninterrupted =
                program.run(restoreArguments(controlPlane, snapshot, directory)).expect(ExitCode.DONE);
        controlPlane.awaitSettled();
        return new CrashTestHarness(
                controlPlane,
                snapshot,
                before,
                controlPlane.writeUniqueObject("after"),
                CrashPoint.parseAll(uninterrupted.stdout()));
    }

    /** Returns the arguments for a restore with a unique flag value, so that every run edits the configuration. */
    private static List<String> restoreArguments(ControlPlane controlPlane, Path snapshot, Path directory) {
        var runbook = RunbookText.shipped("restore.yml")
                .replace(
                        "        initial-cluster-state: existing\n",
                        "        initial-cluster-state: existing\n        snapshot-count: \""
                                + SNAPSHOT_COUNT.incrementAndGet() + "\"\n")
                .writeTo(directory);
        return controlPlane.applyArguments(runbook, LoginAccount.ROOT, "snapshot=" + snapshot, "--json");
    }

    /**
     * Returns the command-line arguments for a restore that sets a new flag value, so that every run edits the etcd
     * configuration.
     */
    List<String> restoreArguments(Path directory) {
        return restoreArguments(controlPlane, snapshot, directory);
    }

    /** The process that finishes a run after its controller has crashed. */
    enum Successor {
        /** A new runbook process on the same machine, which continues from the local journal of the crashed process. */
        WITH_LOCAL_JOURNAL,
        /** A new process on another machine, which has only the inventory and the snapshot. */
        WITH_NODE_JOURNAL
    }

    void assertResumes(CrashPoint point, Successor successor, Path directory) {
        controlPlane.awaitSettled();
        var clusterBefore = controlPlane.clusterIds();
        var run = runUntilKilled(point, directory);
        runRecoveryCommand("resume", run, successor, directory)
                .expect(point.isAfterPlan() ? ExitCode.DONE : ExitCode.ROLLED_BACK);
        if (point.isAfterPlan()) {
            assertRestored(clusterBefore.values());
        }
    }

    void assertRollsBack(CrashPoint point, Successor successor, Path directory) {
        controlPlane.awaitSettled();
        var initial = ControlPlaneState.of(controlPlane);
        var run = runUntilKilled(point, directory);
        runRecoveryCommand("rollback", run, successor, directory).expect(ExitCode.DONE);
        initial.assertUnchanged(controlPlane);
        assertThat(controlPlane.objectPresence(after)).isEqualTo(controlPlane.sameForAllNodes(true));
    }

    /**
     * Injects a disruption after the given journal record has been written. Asserts that the cluster is either restored
     * or rolled back, and that the run is resumed at most once.
     */
    ExitCode runWithDisruption(CrashPoint point, Runnable disrupt, Runnable repair, Path directory, String... options) {
        controlPlane.awaitSettled();
        var initial = ControlPlaneState.of(controlPlane);
        var program = new CliRunner(directory.resolve("first"));
        var arguments = new ArrayList<>(restoreArguments(directory));
        arguments.addAll(List.of(options));
        var running = program.startAndPauseAfter(point.number(), arguments);
        CliResult result;
        try {
            disrupt.run();
            result = running.proceed().awaitResult(CliRunner.TIMEOUT);
        } finally {
            repair.run();
        }
        boolean stuck = result.exitCode() == ExitCode.STUCK.number();
        if (stuck) {
            assertThat(result.stdout() + result.stderr()).contains("runbook resume " + result.runId());
            result = program.run(controlPlane.argumentsForRun("resume", result.runId()));
        }
        if (result.exitCode() == ExitCode.DONE.number()) {
            assertRestored(initial.clusterIds().values());
        } else {
            result.expect(ExitCode.ROLLED_BACK);
            initial.assertUnchanged(controlPlane);
            assertThat(controlPlane.objectPresence(after)).isEqualTo(controlPlane.sameForAllNodes(true));
        }
        return stuck ? ExitCode.STUCK : result.exitCode() == 0 ? ExitCode.DONE : ExitCode.ROLLED_BACK;
    }

    private String runUntilKilled(CrashPoint point, Path directory) {
        return new CliRunner(directory.resolve("first"))
                .runAndKillAfter(point.number(), restoreArguments(directory))
                .runId();
    }

    private CliResult runRecoveryCommand(String command, String run, Successor successor, Path directory) {
        var extraArguments = new ArrayList<String>();
        if (successor == Successor.WITH_NODE_JOURNAL) {
            extraArguments.addAll(
                    List.of("--from-node", controlPlane.fleet().nodes().get(1).name(), "--file", snapshot.toString()));
        }
        var state = successor == Successor.WITH_NODE_JOURNAL ? "second" : "first";
        return new CliRunner(directory.resolve(state))
                .run(controlPlane.argumentsForRun(command, run, extraArguments.toArray(String[]::new)));
    }

    /** Asserts that every member is completely restored, and prepares the cluster for the next restore. */
    void assertRestored(java.util.Collection<String> clustersBefore) {
        controlPlane.awaitHealthy();
        assertThat(controlPlane.objectPresence(before)).isEqualTo(controlPlane.sameForAllNodes(true));
        assertThat(controlPlane.objectPresence(after)).isEqualTo(controlPlane.sameForAllNodes(false));
        assertThat(Set.copyOf(controlPlane.clusterIds().values()))
                .hasSize(1)
                .doesNotContainAnyElementsOf(clustersBefore);
        assertThat(Set.copyOf(controlPlane.hashes(controlPlane.revision()).values()))
                .hasSize(1);
        assertThat(ControlPlaneState.readLocks(controlPlane)).as("locks").isEqualTo(controlPlane.sameForAllNodes(""));
        controlPlane.write(after);
    }
}
