package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeLockResult;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a run leaves nothing behind if another run has locked one of its hosts. */
@Tag("root")
class LockConflictTest extends TwoHostsFixture {
    private LocalHostsRun planRunWhileSecondHostIsLocked() throws IOException, NodeUnreachableException {
        try (var node = b.connect(ShellSettings.defaults())) {
            assertThat(node.acquireLock(new NodeLockRequest("20260101-000000-ffff", 1, "you@there", LocalHostsRun.NOW)))
                    .isEqualTo(new NodeLockResult.AcquiredLock());
        }
        return new LocalHostsRun(directory, RUNBOOK, a, b);
    }

    @Test
    void doesNotStartRunWhenAnotherRunHoldsLock() throws IOException, NodeUnreachableException {
        assertThat(planRunWhileSecondHostIsLocked().apply())
                .isInstanceOfSatisfying(
                        RunOutcome.NotStartedOutcome.class,
                        notStarted -> assertThat(notStarted.reasons())
                                .singleElement()
                                .satisfies(reason -> {
                                    assertThat(reason.host()).isEqualTo("b");
                                    assertThat(reason.failure().summary())
                                            .contains("20260101-000000-ffff", "you@there");
                                }));
        assertThat(isLocked(a)).isFalse();
        assertThat(isLocked(b)).isTrue();
        assertCreatedOnAllHosts();
    }

    /**
     * The plan can be stored on a host in the same request that locks the host. If locking another host fails, the
     * stored plan must be removed, so that nobody can resume a run that never started.
     */
    @Test
    void removesStoredPlanWhenLockingFails() throws IOException, NodeUnreachableException {
        var checkWithoutQueries = new RunExecutor.PlanValidityCheck() {
            @Override
            public List<RunOutcome.UnresolvedAction> findDifferences() {
                return List.of();
            }

            @Override
            public boolean requiresHostQueries() {
                return false;
            }
        };
        assertThat(planRunWhileSecondHostIsLocked().newController().apply(checkWithoutQueries))
                .isInstanceOf(RunOutcome.NotStartedOutcome.class);
        assertThat(isLocked(a)).isFalse();
        try (var node = a.connect(ShellSettings.defaults())) {
            assertThat(RunOwnershipTransfer.readStoredPlan(node, LocalHostsRun.RUN.id()))
                    .isEmpty();
        }
    }
}
