package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.transport.local.NamespacedHost;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses real shells to test runs on hosts that run out of disk space, reboot, or are temporarily down. */
@Tag("root")
class LostHostsTest extends TwoHostsFixture {
    private static void assertRolledBackDueToReboot(Optional<RunOutcome> outcome) {
        assertThat(outcome)
                .get()
                .isInstanceOfSatisfying(
                        RunOutcome.RolledBackOutcome.class,
                        rolledBack -> assertThat(rolledBack.cause())
                                .isInstanceOfSatisfying(
                                        RunEvent.StopCause.HostLost.class,
                                        lost -> assertThat(lost.reason()).contains("rebooted")));
    }

    private static void assertRolledBack(NamespacedHost host) {
        assertThat(host.disk().resolve("one")).doesNotExist();
        assertThat(host.disk().resolve("two")).doesNotExist();
    }

    private static void assertStuckOnHost(RunOutcome outcome, NamespacedHost host, String expectedMessage) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        RunOutcome.ManualInterventionOutcome.class,
                        stuck -> assertThat(stuck.unresolvedActions())
                                .singleElement()
                                .satisfies(left -> {
                                    assertThat(left.host()).isEqualTo(host.name());
                                    assertThat(left.failure().summary()).contains(expectedMessage);
                                }));
    }

    @Test
    void rollsBackOtherHostsWhenOneDiskIsFull() throws IOException {
        var run = crashBeforeCommit();
        b.fillDisk();
        assertStuckOnHost(run.rollBack(), b, "No space left on device");
        assertRolledBack(a);
        b.freeDiskSpace();
        assertThat(run.rollBack()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertAllRolledBack();
    }

    @Test
    void rollsBackHostThatReconnectsDuringRollback() throws IOException {
        var run = crashBeforeCommit();
        b.powerOff();
        var outcome = run.rollBackUntil(event -> {
            if (event instanceof RunEvent.StepUndoBegan(var _, var step, var _) && step == 0) {
                b.powerOn();
            }
            return false;
        });
        assertThat(outcome).containsInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertAllRolledBack();
    }

    @Test
    void resumesCommittedRunOnceFailedHostIsReachableAgain() throws IOException {
        var run = new LocalHostsRun(directory, RUNBOOK, a, b);
        run.applyUntil(RunEvent.RunCommitted.class::isInstance);
        b.powerOff();
        assertStuckOnHost(run.resume(), b, "no route to b");
        assertThat(a.disk().resolve("three")).exists();
        b.powerOn();
        assertThat(run.resume()).isEqualTo(new RunOutcome.SuccessOutcome());
        assertThat(b.disk().resolve("three")).exists();
    }

    /** A reboot discards the run's in-memory state on the host, which later steps depend on. */
    @Test
    void rollsBackInsteadOfResumingAfterRebootBeforeCommit() throws IOException {
        var run = crashBeforeCommit();
        b.reboot();
        assertRolledBackDueToReboot(Optional.of(run.resume()));
        assertAllRolledBack();
    }

    /** The host reboots between two steps, so no action fails and the next step finds the host reachable. */
    @Test
    void doesNotCommitWhenHostRebootsBetweenSteps() throws IOException {
        var run = new LocalHostsRun(directory, RUNBOOK, a, b);
        assertRolledBackDueToReboot(run.applyUntil(event -> {
            if (event instanceof RunEvent.StepEnded(var _, var step) && step == 0) {
                b.reboot();
            }
            return false;
        }));
        assertAllRolledBack();
    }

    /** The controller waits for a lost host only once, because the other hosts stay modified while it waits. */
    @Test
    void waitsOnlyOnceForUnreachableHost() throws IOException {
        var run = new LocalHostsRun(directory, RUNBOOK, a, b);
        var loginsBeforeRollback = new AtomicInteger();
        var outcome = run.applyUntil(event -> {
            if (event instanceof RunEvent.StepEnded(var _, var step) && step == 0) {
                b.powerOff();
            } else if (event instanceof RunEvent.RollbackBegan) {
                loginsBeforeRollback.set(b.countLogins());
            }
            return false;
        });
        assertThat(outcome).hasValueSatisfying(stuck -> assertStuckOnHost(stuck, b, "no route to b"));
        assertRolledBack(a);
        // The rollback and the unlock each try to log in once. Waiting for the host would add more attempts.
        assertThat(b.countLogins() - loginsBeforeRollback.get()).isLessThanOrEqualTo(2);
    }
}
