package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Sweep;
import dev.runbook.cli.CrashTestHarness.Successor;
import dev.runbook.cli.discovery.SingleHostOperator;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClosableTerminal;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.CrashPoint;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a run ends restored or rolled back when the controller, a host or a connection is lost after a journal
 * record. CI runs a sample. Pass {@code -Ddisruption.cuts=10 -Ddisruption.partitions=6} to test more points.
 */
@Tag("fleet")
@Order(2) // a long class
@ExtendWith(FleetGuard.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before every test
class DisruptionExternalTest {
    private CrashTestHarness harness;

    @TempDir
    private Path directory;

    @BeforeAll
    void start() {
        harness = CrashTestHarness.forControlPlane(ControlPlanes.external(DebianSuite.TRIXIE));
    }

    private ControlPlane members() {
        return harness.controlPlane();
    }

    /**
     * Kills the CLI after a journal record and lets another process finish the run, alternating between resume and
     * rollback. {@code -Dcrash.points=all} uses the first and last record of each kind in each step, and {@code
     * -Dcrash.points=every} uses all records.
     */
    @TestFactory
    @Tag("sweep")
    Stream<DynamicTest> recoversCrashedRunUsingControllerJournal() {
        return createCrashTests(
                CrashPoint.selectByProperty(harness.points(), "crash.points", Sweep.count(2)),
                Successor.WITH_LOCAL_JOURNAL);
    }

    /**
     * {@code -Dcrash.taken} takes the same values as {@code -Dcrash.points}. In the full suite, {@code
     * KubeadmOperationsTest} resumes a killed restore from another machine.
     */
    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> recoversCrashedRunUsingNodeJournal() {
        var stored = harness.points().stream().filter(CrashPoint::isAfterPlan).toList();
        return createCrashTests(CrashPoint.selectByProperty(stored, "crash.taken", 1), Successor.WITH_NODE_JOURNAL);
    }

    private Stream<DynamicTest> createCrashTests(List<CrashPoint> points, Successor successor) {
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

    /** Simulates a power failure: the entire machine stops and loses the contents of its memory. */
    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> recoversWhenNodeLosesPower() {
        return createTests("disruption.cuts", 1, "power", TestClusterNode::kill, TestClusterNode::start, 3);
    }

    /** The members can still reach each other, but the controller cannot reach one host. */
    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> recoversWhenNodeIsPartitionedFromController() {
        return createTests(
                "disruption.partitions",
                1,
                "controller",
                node -> node.exec(
                                "ip route replace blackhole $(ip route | sed -n 's/^default via \\([^ ]*\\).*/\\1/p')")
                        .requireSuccess("isolate " + node.name() + " from the controller"),
                TestClusterNode::healPartition,
                6);
    }

    @TestFactory
    Stream<DynamicTest> recoversWhenNodeIsPartitionedFromOtherMembers() {
        return createTests(
                "disruption.partitions",
                1,
                "members",
                node -> node.partitionFrom(members().fleet().nodes().stream()
                        .filter(other -> other != node)
                        .toList()),
                TestClusterNode::healPartition,
                6);
    }

    @TestFactory
    Stream<DynamicTest> recoversWhenSshdRestartsAndDropsAllSessions() {
        return createTests(
                "disruption.sshd",
                0,
                "sshd",
                node -> node.exec("systemctl restart ssh; pkill -9 -f '^sshd(-session)?: '")
                        .requireSuccess("restart sshd"),
                _ -> {},
                0);
    }

    private Stream<DynamicTest> createTests(
            String property,
            int defaultCount,
            String label,
            Consumer<TestClusterNode> disrupt,
            Consumer<TestClusterNode> repair,
            int seconds) {
        var points = CrashPoint.selectByProperty(harness.points(), property, defaultCount);
        var nodes = members().fleet().nodes();
        return points.stream().map(point -> {
            // Disrupt a different host for each of the selected journal records.
            var node = nodes.get(points.indexOf(point) % nodes.size());
            return DynamicTest.dynamicTest(label + " of " + node.name() + " after " + point, () -> {
                var repaired = new CompletableFuture<Void>();
                var later = CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS);
                var outcome = harness.runWithDisruption(
                        point,
                        () -> {
                            disrupt.accept(node);
                            later.execute(() -> {
                                try {
                                    repair.accept(node);
                                    repaired.complete(null);
                                } catch (RuntimeException e) {
                                    repaired.completeExceptionally(e);
                                }
                            });
                        },
                        () -> repaired.orTimeout(1, TimeUnit.MINUTES).join(),
                        directory.resolve(label + "-" + point.number()));
                System.out.println("disruption: " + label + " of " + node.name() + " after " + point + ": " + outcome);
            });
        });
    }

    /**
     * The reachable hosts are rolled back, and the output lists the remaining work. The unreachable host is rolled back
     * once it is up again.
     */
    @Test
    @Tag("thorough")
    void rollsBackUnreachableHostWhenItReconnects() {
        var node = members().fleet().nodes().get(1);
        var point = harness.points().stream()
                .filter(each -> each.kind().equals("step-began") && each.step() == startStep())
                .findFirst()
                .orElseThrow();
        var outcome = harness.runWithDisruption(
                point, node::kill, node::start, directory.resolve("lost-node"), "--lost-node-timeout", "10");
        assertThat(outcome).isEqualTo(ExitCode.STUCK);
    }

    /** Returns the number of a step before the commit step during which every member is stopped. */
    private int startStep() {
        return harness.points().stream()
                        .filter(point -> point.kind().equals("commit-began"))
                        .findFirst()
                        .orElseThrow()
                        .step()
                - 2;
    }

    /**
     * Simulates clock skew by replacing the date command on a host. If the operator allows the skew, the restore must
     * succeed, because nothing in it depends on the clock.
     */
    @Test
    @Tag("thorough")
    void rejectsTenMinuteClockSkewUnlessAllowed() {
        members().awaitSettled();
        var before = ControlPlaneState.of(members());
        var node = members().fleet().nodes().getLast();
        node.exec("printf '%s\\n' '#!/bin/sh' 'exec /usr/bin/date -d \"+10 minutes\" \"$@\"' >/usr/local/bin/date;"
                        + " chmod 755 /usr/local/bin/date")
                .requireSuccess("set the clock of " + node.name());
        try {
            var call = harness.restoreArguments(directory.resolve("clock"));
            var refused = new CliRunner(directory.resolve("late")).run(call).expect(ExitCode.PREFLIGHT);
            assertThat(refused.stdout() + refused.stderr()).contains("clock-skew", node.name());
            before.assertUnchanged(members());

            var allowed = new ArrayList<>(call);
            allowed.addAll(List.of("-e", "allow=[\"clock-skew\"]"));
            new CliRunner(directory.resolve("late")).run(allowed).expect(ExitCode.DONE);
            harness.assertRestored(before.clusterIds().values());
        } finally {
            node.exec("rm /usr/local/bin/date").requireSuccess("reset the clock");
        }
    }

    @Test
    @Tag("thorough")
    void runsExactlyOneOfTwoConcurrentControllers() {
        members().awaitSettled();
        var clusters = members().clusterIds().values();
        var both = List.of(
                new CliRunner(directory.resolve("one"))
                        .startInBackground(harness.restoreArguments(directory.resolve("a"))),
                new CliRunner(directory.resolve("two"))
                        .startInBackground(harness.restoreArguments(directory.resolve("b"))));
        var finished = both.stream()
                .map(running -> running.awaitResult(CliRunner.TIMEOUT))
                .toList();
        assertThat(finished.stream().map(CliResult::exitCode))
                .as("%s", finished)
                .containsExactlyInAnyOrder(ExitCode.DONE.number(), ExitCode.PREFLIGHT.number());
        harness.assertRestored(clusters);
    }

    /**
     * The first controller is paused, a second controller takes over the run and rolls it back, and then the first
     * controller continues.
     */
    @Test
    void preventsPausedControllerFromChangingHostsAfterTakeover() {
        members().awaitSettled();
        var before = ControlPlaneState.of(members());
        var point = harness.points().stream()
                .filter(each -> each.step() == startStep() && each.kind().equals("step-began"))
                .findFirst()
                .orElseThrow();
        var paused = new CliRunner(directory.resolve("paused"))
                .startProcessAndPauseAfter(point.number(), harness.restoreArguments(directory.resolve("c")))
                .signal("STOP");
        var run = paused.runId();
        var colleague = new SingleHostOperator(members().fleet(), directory.resolve("takeover"));
        var takeover = colleague.askDoctor(members().fleet().node("etcd2"), "rollback");
        assertThat(takeover).containsSequence("rollback", run).containsSequence("--from-node", "etcd1");
        takeover.add("-y");
        new CliRunner(colleague.state()).run(takeover).expect(ExitCode.DONE);
        before.assertUnchanged(members());

        var resumed = paused.signal("CONT").proceed().awaitResult(CliRunner.TIMEOUT);

        resumed.expect(ExitCode.INTERRUPTED);
        assertThat(resumed.stdout() + resumed.stderr())
                .contains(
                        "Taken over.",
                        "run " + run + " was taken over by",
                        "(lock generation 2)",
                        "will not write to the journal or roll anything back");
        before.assertUnchanged(members());
    }

    /**
     * Two runbook processes share one machine and one journal. The second process reports that the first process owns
     * the run, and takes over once the first process has stopped.
     */
    @Test
    @Tag("thorough")
    void allowsOnlyOneControllerPerRunOnSameMachine() {
        members().awaitSettled();
        var clusters = members().clusterIds().values();
        var point = harness.points().stream()
                .filter(each -> each.step() == startStep() && each.kind().equals("step-began"))
                .findFirst()
                .orElseThrow();
        var program = new CliRunner(directory.resolve("shared"));
        var first = program.startProcessAndPauseAfter(point.number(), harness.restoreArguments(directory.resolve("e")));
        var run = first.runId();
        for (var command : List.of("resume", "rollback")) {
            var refused = program.run(members().argumentsForRun(command, run)).expect(ExitCode.PREFLIGHT);
            assertThat(refused.stderr())
                    .contains(
                            "run-is-active",
                            "is being executed by",
                            "process ",
                            "at step " + point.step(),
                            "--take-over");
        }
        assertThat(program.run("runs").stdout()).contains("being executed by", "at step " + point.step());

        var second = program.startInBackground(members().argumentsForRun("resume", run, "--take-over"));
        second.awaitLine(CliRunner.TIMEOUT, "Waiting up to");
        first.awaitLine(CliRunner.TIMEOUT, "is taking over this run").proceed();
        var stopped = first.awaitResult(CliRunner.TIMEOUT).expect(ExitCode.INTERRUPTED);
        assertThat(stopped.stderr())
                .contains("Taken over.", "which is taking over the run")
                .doesNotContain("or: runbook");
        second.awaitResult(CliRunner.TIMEOUT).expect(ExitCode.DONE);
        harness.assertRestored(clusters);
        assertThat(program.run("runs", "show", run).expect(ExitCode.DONE).stdout())
                .contains("succeeded");
    }

    /**
     * The local lock does not cover separate state directories, so the hosts must reject further actions from the first
     * controller.
     */
    @Test
    @Tag("thorough")
    void originalControllerExitsImmediatelyAfterTakeover() {
        members().awaitSettled();
        var before = ControlPlaneState.of(members());
        var slow = new CliRunner(directory.resolve("waits"))
                .startInBackground(members()
                        .applyArguments(
                                RunbookText.shipped("restore.yml")
                                        .insertBefore("Stop every member", """
                                            - name: Wait for a path that never appears
                                              timeout: 90s
                                              wait-for: {path: /nowhere}
                                            """)
                                        .writeTo(directory.resolve("w")),
                                LoginAccount.ROOT,
                                "snapshot=" + harness.snapshot(),
                                "--json"))
                .awaitStep("wait-for");
        var takeover = members().argumentsForRun("rollback", slow.runId(), "--from-node", "etcd1");
        new CliRunner(directory.resolve("rolls-back")).run(takeover).expect(ExitCode.DONE);
        var finished = slow.awaitResult(Duration.ofSeconds(60)).expect(ExitCode.INTERRUPTED);
        assertThat(finished.stderr()).contains("Taken over.", "taken over by").doesNotContain("waited 90 s");
        before.assertUnchanged(members());
    }

    @Test
    @Tag("thorough")
    void rollsBackRunOnSigterm() throws InterruptedException {
        members().awaitSettled();
        var before = ControlPlaneState.of(members());
        var running = new CliRunner(directory.resolve("term"))
                .start(harness.restoreArguments(directory.resolve("d")))
                .awaitStep("stop-etcd")
                .signal("TERM");
        assertThat(running.awaitExitCode(CliRunner.TIMEOUT)).isEqualTo(ExitCode.ROLLED_BACK.number());
        before.assertUnchanged(members());
    }

    @Test
    @Tag("thorough")
    void finishesRestoreWhoseTerminalIsClosed() throws IOException, InterruptedException {
        closeTerminalAtRandomMoment();
    }

    @RepeatedTest(20)
    @Tag("thorough")
    void finishesTwentyRestoresWhoseTerminalIsClosed() throws IOException, InterruptedException {
        closeTerminalAtRandomMoment();
    }

    /** The moment is chosen by the number of journal records, so that it falls within the run on any machine. */
    private void closeTerminalAtRandomMoment() throws IOException, InterruptedException {
        members().awaitSettled();
        var clusters = members().clusterIds().values();
        var program = new CliRunner(directory.resolve("state"));
        var store = RunStore.forDirectory(program.state());
        var arguments = new ArrayList<>(harness.restoreArguments(directory));
        arguments.remove("--json");
        int records = ThreadLocalRandom.current().nextInt(1, harness.points().size() - 5);
        try (var terminal = new ClosableTerminal(program, directory, arguments, "")) {
            terminal.await("the journal has " + records + " records", () -> countRecords(store) >= records);
            terminal.hangUp();
            System.out.printf(
                    "terminal closed after %d of %d records%n",
                    countRecords(store), harness.points().size());

            var watched = program.run("runs", "watch", store.listRuns().getFirst());

            assertThat(watched.expect(ExitCode.DONE).stdout()).contains("Verified:", "succeeded");
        }
        harness.assertRestored(clusters);
    }

    private static long countRecords(RunStore store) {
        try {
            var runs = store.listRuns();
            return runs.isEmpty()
                    ? 0
                    : Files.readString(store.journalPath(runs.getFirst()), StandardCharsets.ISO_8859_1)
                            .lines()
                            .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
