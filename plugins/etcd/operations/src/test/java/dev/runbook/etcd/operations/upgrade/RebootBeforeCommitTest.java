package dev.runbook.etcd.operations.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.ConfirmationPrompter;
import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.execute.RunExecutor;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeJournal;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a reboot, the commit of an upgrade asks every member whether a rollback is still possible. */
class RebootBeforeCommitTest {
    private final Set<Thread> probingThreads = ConcurrentHashMap.newKeySet();
    private volatile boolean isCommitting;

    /** A probe from the task of the rebooted host would share the shell of another host with that host's own task. */
    @Test
    void probesHostsOutsideTheTasksThatWriteTheCommitRecord(@TempDir Path directory) throws IOException {
        var facts = SampleFacts.stacked();
        var plan = SamplePlans.requirePlan(
                new SamplePlans(directory, facts).planBundled("upgrade-etcd.yml", "version=3.5.30"));
        var nodes = new LinkedHashMap<String, Node>();
        new MemoryFleet(facts).nodes.forEach((host, node) -> nodes.put(host, watch(node, host.equals("cp3"))));
        var executor = new RunExecutor(
                new NodeSet(nodes),
                event -> isCommitting = event instanceof RunEvent.CommitBegan,
                _ -> {},
                Clock.fixed(SampleFacts.NOW, ZoneOffset.UTC),
                new RunCancellationSignal(),
                new NodeLockRequest(SamplePlans.RUN.id(), 1, "me@here", SampleFacts.NOW),
                RunState.initial(),
                _ -> false,
                ConfirmationPrompter.AUTO_APPROVE);

        assertThat(executor.applyPlan(plan, MemoryFleet.CALL, List::of))
                .isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(probingThreads).containsExactly(Thread.currentThread());
    }

    private Node watch(Node node, boolean reboots) {
        return (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(), new Class<?>[] {Node.class}, (_, method, arguments) -> {
                    if (isCommitting && method.getName().equals("evaluateProbe")) {
                        probingThreads.add(Thread.currentThread());
                    }
                    var result = method.invoke(node, arguments);
                    return isCommitting && reboots && result instanceof NodeJournal journal
                            ? markRebooted(journal)
                            : result;
                });
    }

    private static NodeJournal markRebooted(NodeJournal journal) {
        return new NodeJournal(
                journal.holder(),
                journal.connected(),
                true,
                journal.rebootPending(),
                journal.records(),
                journal.running(),
                journal.exitStatuses());
    }
}
