package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer.TakeoverResult;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeLockResult;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Checks that no controller changes the hosts unless it knows the current state of a run that was taken over. */
@Tag("root")
class TakeoverSafetyTest extends TwoHostsFixture {
    /** Returns the directories that the steps have created, and the journal and the plan that each host stores. */
    private Map<String, String> captureState() throws IOException {
        var state = new TreeMap<String, String>();
        for (var host : List.of(a, b)) {
            state.put(host.name(), listCreated(host).stream().sorted().toList().toString());
            var runDirectory = host.disk().resolve("runbook/runs").resolve(LocalHostsRun.RUN.id());
            for (var name : List.of("journal", "plan")) {
                state.put(
                        host.name() + ":" + name,
                        Files.readString(runDirectory.resolve(name), StandardCharsets.ISO_8859_1));
            }
        }
        return state;
    }

    /**
     * It is unknown whether a run is committed if one host is unreachable and all other hosts have the commit record.
     */
    @Test
    void rejectsTakeoverWhenCommitStatusIsUnknown() throws IOException, NodeUnreachableException {
        var run = new LocalHostsRun(directory, RUNBOOK, a, b);
        assertThat(run.applyUntil(RunEvent.RunCommitted.class::isInstance)).isEmpty();
        b.powerOff();
        var before = captureState();
        assertThat(run.takeOver(a))
                .isInstanceOfSatisfying(
                        TakeoverResult.RejectedTakeover.class,
                        refused -> assertThat(refused.reasons()).singleElement().satisfies(reason -> {
                            assertThat(reason.host()).isEqualTo("b");
                            assertThat(reason.failure().summary()).contains("commit record");
                        }));
        assertThat(captureState()).isEqualTo(before);
    }

    /**
     * If a suspended controller continues after another controller has taken over its run, the hosts must reject it and
     * its local journal must be treated as outdated.
     */
    @Test
    void blocksPreviousControllerAfterTakeover() throws IOException, NodeUnreachableException {
        var run = crashBeforeCommit();
        assertThat(run.takeOver(b)).isInstanceOf(TakeoverResult.SuccessfulTakeover.class);
        var before = captureState();
        for (long epoch : List.of(1L, 2L)) {
            assertThat(run.newController().withEpoch(epoch).rollBack())
                    .isInstanceOf(RunOutcome.NotStartedOutcome.class);
            assertAllLocked();
        }
        assertThat(captureState()).isEqualTo(before);
    }

    /** The previous controller commits the run after the new controller has read the journals for the first time. */
    @Test
    void adoptsProgressThatPreviousControllerMadeUntilItLostItsLocks() throws IOException, NodeUnreachableException {
        var run = new LocalHostsRun(directory, RUNBOOK, a, b);
        var paused = new CompletableFuture<Boolean>();
        var released = new CompletableFuture<Boolean>();
        var previous = CompletableFuture.supplyAsync(
                () -> run.applyUntil(event -> {
                    if (isEndOfStep(0).test(event)) {
                        paused.complete(true);
                        released.join();
                    }
                    return event instanceof RunEvent.RunCommitted;
                }),
                Thread::startVirtualThread);
        CompletableFuture.anyOf(paused, previous).join();

        run.adoptJournal(run.takeOver(a, runBeforeLocking(_ -> {
            released.complete(true);
            assertThat(previous.join()).isEmpty();
        })));

        assertThat(run.state().phase()).isEqualTo(RunState.RunPhase.COMMITTED);
        assertThat(run.resume()).isEqualTo(new RunOutcome.SuccessOutcome());
        assertCreatedOnAllHosts("one", "two", "three");
    }

    /** Both controllers have read the same journals, so they choose the same epoch. */
    @Test
    void rejectsTakeoverIfAnotherControllerLocksOneHostFirst() throws IOException, NodeUnreachableException {
        var run = crashBeforeCommit();
        var rival = new NodeLockRequest(LocalHostsRun.RUN.id(), 2, "they@elsewhere", LocalHostsRun.NOW);
        var isFirstRequest = new AtomicBoolean(true);
        var before = captureState();

        var result = run.takeOver(a, runBeforeLocking(node -> {
            if (isFirstRequest.getAndSet(false)) {
                assertThat(node.acquireLock(rival)).isEqualTo(new NodeLockResult.AcquiredLock());
            }
        }));

        assertThat(result)
                .isInstanceOf(TakeoverResult.RejectedTakeover.class)
                .asString()
                .contains("they@elsewhere");
        assertThat(captureState()).isEqualTo(before);
    }

    /** Returns a wrapper that runs a task before each lock request reaches the host. */
    private static UnaryOperator<Node> runBeforeLocking(ThrowingConsumer<Node> task) {
        return node -> (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(), new Class<?>[] {Node.class}, (_, method, arguments) -> {
                    if (method.getName().equals("acquireLock")) {
                        task.accept(node);
                    }
                    try {
                        return method.invoke(node, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Test
    void rejectsStoredPlanOfAnotherRun() throws IOException {
        var run = crashBeforeCommit();
        var runs = a.disk().resolve("runbook/runs");
        var other = "20260101-000000-ffff";
        Files.move(runs.resolve(LocalHostsRun.RUN.id()), runs.resolve(other));

        try (var fleet = run.connect()) {
            assertThatThrownBy(() -> RunOwnershipTransfer.readStoredPlan(fleet.node("a"), other))
                    .hasMessage("the plan file on the host belongs to another run");
        }
    }

    /** Returns a run that was stopped after its commit record had reached only the first host. */
    private LocalHostsRun stopAfterFailedCommit() throws IOException {
        var run = new LocalHostsRun(directory, RUNBOOK, a, b);
        run.applyUntil(event -> {
            if (event instanceof RunEvent.CommitBegan) {
                b.partition();
            }
            return event instanceof RunEvent.RollbackBegan;
        });
        b.healPartition();
        return run;
    }

    /** A failed commit does not prove that a rollback has started, or that one is still possible. */
    @Test
    void keepsRunWhoseCommitSucceededWhenRepeated() throws IOException, NodeUnreachableException {
        var run = stopAfterFailedCommit();
        run.adoptJournal(run.takeOver(a));
        assertThat(run.state().phase()).isEqualTo(RunState.RunPhase.COMMITTING);
        assertThat(run.resumeUntil(RunEvent.RunCommitted.class::isInstance)).isEmpty();

        run.adoptJournal(run.takeOver(a));

        assertThat(run.resume()).isEqualTo(new RunOutcome.SuccessOutcome());
        assertCreatedOnAllHosts("one", "two", "three");
    }

    /** Only the second host has records of the rollback, and it is unreachable during the takeover. */
    @Test
    void doesNotResumeForwardAfterRollbackThatTakeoverCouldNotSee() throws IOException, NodeUnreachableException {
        var run = crashBeforeCommit();
        a.partition();
        assertThat(run.rollBack()).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
        a.healPartition();
        b.partition();
        run.adoptJournal(run.takeOver(a));

        assertRollsBackAfterRepeatedTakeover(run);
    }

    /** The second host is unreachable during the takeover, and no other host has recorded its step. */
    @Test
    void undoesStepThatTakeoverCouldNotSee() throws IOException, NodeUnreachableException {
        var run = new LocalHostsRun(directory, """
            name: Test
            hosts: all
            steps:
              - {name: first, hosts: a, command: {argv: [mkdir, /var/lib/one], undo: [rm, -df, /var/lib/one]}}
              - {name: second, hosts: b, command: {argv: [mkdir, /var/lib/two], undo: [rm, -df, /var/lib/two]}}
            """, a, b);
        assertThat(run.applyUntil(isEndOfStep(1))).isEmpty();
        b.partition();
        run.adoptJournal(run.takeOver(a));

        assertThat(run.rollBack()).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);

        assertRollsBackAfterRepeatedTakeover(run);
    }

    @Test
    void rollsBackWithoutUnreachableHostThatCannotHaveStarted() throws IOException, NodeUnreachableException {
        var run = new LocalHostsRun(directory, """
            name: Test
            hosts: all
            steps:
              - {name: first, hosts: a, command: {argv: [mkdir, /var/lib/one], undo: [rm, -df, /var/lib/one]}}
              - {name: second, hosts: a, command: {argv: [mkdir, /var/lib/two], undo: [rm, -df, /var/lib/two]}}
              - {name: third, hosts: b, command: {argv: [mkdir, /var/lib/three], undo: [rm, -df, /var/lib/three]}}
            """, a, b);
        assertThat(run.applyUntil(isEndOfStep(0))).isEmpty();
        b.partition();
        run.adoptJournal(run.takeOver(a));

        assertThat(run.rollBack()).isInstanceOf(RunOutcome.RolledBackOutcome.class);

        assertCreatedOnAllHosts();
        assertThat(isLocked(a)).isFalse();
    }

    /** The first host misses the checkpoint, so a takeover without the second host rolls back the steps before it. */
    @Test
    void undoesStepsOnBothSidesOfCheckpointThatTakeoverCouldNotSee() throws IOException, NodeUnreachableException {
        var run = new LocalHostsRun(directory, """
            name: Test
            hosts: all
            steps:
              - {name: first, command: {argv: [mkdir, /var/lib/one], undo: [rm, -df, /var/lib/one]}}
              - {name: Checkpoint, checkpoint: }
              - {name: second, hosts: b, command: {argv: [mkdir, /var/lib/two], undo: [rm, -df, /var/lib/two]}}
            """, a, b);
        assertThat(run.applyUntil(event -> {
                    if (isEndOfStep(0).test(event)) {
                        a.partition();
                    }
                    return isEndOfStep(2).test(event);
                }))
                .isEmpty();
        a.healPartition();
        b.partition();
        run.adoptJournal(run.takeOver(a));

        assertThat(run.rollBack()).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);

        assertRollsBackAfterRepeatedTakeover(run);
    }

    /** Brings the second host back, and follows the hint of the refusal. */
    private void assertRollsBackAfterRepeatedTakeover(LocalHostsRun run) throws IOException, NodeUnreachableException {
        b.healPartition();
        run.readMissingPlanParts();
        assertThat(run.resume())
                .isInstanceOf(RunOutcome.NotStartedOutcome.class)
                .asString()
                .contains("that the controller has not seen", "--from-node b");
        assertAllLocked();

        run.adoptJournal(run.takeOver(b));

        assertThat(run.resume()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertAllRolledBack();
    }

    /** An outdated journal must not restart a run that another controller has finished and unlocked. */
    @Test
    void rejectsOutdatedJournalAfterTakeover() throws IOException, NodeUnreachableException {
        var run = crashBeforeCommit();
        assertThat(run.takeOver(b))
                .isInstanceOfSatisfying(
                        TakeoverResult.SuccessfulTakeover.class,
                        takeover -> assertThat(run.resumeAfter(takeover)).isEqualTo(new RunOutcome.SuccessOutcome()));
        var before = captureState();
        assertNoneLocked();
        assertThat(run.rollBack())
                .isInstanceOfSatisfying(
                        RunOutcome.NotStartedOutcome.class,
                        refused -> assertThat(refused.reasons())
                                .isNotEmpty()
                                .allSatisfy(reason ->
                                        assertThat(reason.failure().summary()).contains("another controller")));
        assertThat(captureState()).isEqualTo(before);
        assertNoneLocked();
    }
}
