package dev.runbook.etcd.cluster.testing;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.runtime.execute.ConfirmationPrompter;
import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.execute.RunExecutor;
import dev.runbook.engine.runtime.execute.RunObserver;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.execute.UnknownOutcomeAction;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunJournal;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.SimulatedNodeState;
import dev.runbook.engine.runtime.simulator.Simulation;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A test cluster of simulated hosts whose files and running services match the given sample facts. */
public final class MemoryFleet {
    public static final RunEvent.RunInvocation CALL =
            new RunEvent.RunInvocation("restore.yml", List.of("inventory.yml"), Map.of(), "/artifacts");
    private static final String RUN = SamplePlans.RUN.id();
    private static final Clock CLOCK = Clock.fixed(SampleFacts.NOW, ZoneOffset.UTC);

    /** The time that passes before another controller takes over a run. */
    public static final Duration TAKEOVER_DELAY = Duration.ofMinutes(3);

    /** A context that thousands of test clusters share, so that each snapshot is read only once. */
    private static final SimulationContext CONTEXT = SimulationContext.createForDryRun();

    private final SimulatedNodeSet sim;
    public final Simulation simulation;
    public final SimulatedCluster cluster;
    public final SequencedMap<String, SimulatedNode> nodes;
    public final RunCancellationSignal interrupt = new RunCancellationSignal();

    public MemoryFleet(ClusterFacts facts) {
        this(SimulatedNodeSet.of(facts.toFacts(), CONTEXT));
    }

    private MemoryFleet(SimulatedNodeSet sim) {
        this.sim = sim;
        cluster = SimulatedCluster.of(sim);
        simulation = sim.simulation();
        nodes = sim.nodes();
    }

    /** Creates a test cluster with the same hosts but a new controller. */
    public MemoryFleet(MemoryFleet before) {
        this(before.sim);
    }

    public SimulatedNode node(String host) {
        return sim.node(host);
    }

    public Map<String, SimulatedNodeState> view() {
        return sim.captureState(RUN);
    }

    public boolean isLocked() {
        return sim.isLocked();
    }

    public RunOutcome apply(Plan plan, RunJournal journal, RunObserver view) {
        return executor(journal, view, 1, RunState.initial()).applyPlan(plan, CALL, List::of);
    }

    public RunOutcome apply(Plan plan) {
        return apply(plan, _ -> {}, _ -> {});
    }

    /** Applies a plan with an operator who answers its confirmation prompts. */
    public RunOutcome apply(Plan plan, ConfirmationPrompter operator) {
        var fleet = new NodeSet(new LinkedHashMap<String, Node>(nodes));
        var claim = new NodeLockRequest(RUN, 1, "me@here", SampleFacts.NOW);
        return new RunExecutor(
                        fleet, _ -> {}, _ -> {}, CLOCK, interrupt, claim, RunState.initial(), _ -> false, operator)
                .applyPlan(plan, CALL, List::of);
    }

    /** Rolls back a run from the given state, acting as a new controller. */
    public RunOutcome rollBack(RunState state, RunJournal journal, long epoch) {
        return executor(journal, _ -> {}, epoch, state).rollBack(new RunEvent.StopCause.StopRequested("the test"));
    }

    /**
     * Resumes a run as a new controller. Simulates the operator's decision for each action whose outcome is unknown.
     */
    public RunOutcome resume(RunState state, RunJournal journal, long epoch) {
        return resume(() -> executor(journal, _ -> {}, epoch, state));
    }

    public RunOutcome resume(Supplier<RunExecutor> executor) {
        var outcome = executor.get().resume(List.of());
        while (outcome instanceof RunOutcome.DecisionRequiredOutcome(var inDoubtActions)) {
            var decisions = inDoubtActions.stream()
                    .map(action -> new UnknownOutcomeAction.UserDecision(
                            action.step(),
                            action.host(),
                            node(action.host())
                                    .fileSystem()
                                    .exists(action.program().command().getLast())))
                    .toList();
            outcome = executor.get().resume(decisions);
        }
        return outcome;
    }

    /** Takes over the run, acting as a controller on another machine that has no local journal. */
    public RunOwnershipTransfer.TakeoverResult takeOver(String host) {
        var fleet = new NodeSet(new LinkedHashMap<String, Node>(nodes));
        try {
            var sha256 =
                    RunOwnershipTransfer.readStoredPlanDigest(fleet, host, RUN).orElseThrow();
            var storedPlan =
                    RunOwnershipTransfer.collectStoredPlan(fleet, RUN, sha256).orElseThrow();
            return RunOwnershipTransfer.takeOver(fleet, storedPlan, "you@there", Clock.offset(CLOCK, TAKEOVER_DELAY));
        } catch (NodeUnreachableException | IOException e) {
            throw new AssertionError("no plan on " + host, e);
        }
    }

    /** Creates an executor for a controller that has already locked the hosts with the given lock request. */
    public RunExecutor executor(RunJournal journal, NodeLockRequest claim, RunState state) {
        return new RunExecutor(
                new NodeSet(new LinkedHashMap<String, Node>(nodes)),
                journal,
                _ -> {},
                CLOCK,
                interrupt,
                claim,
                state,
                _ -> false,
                ConfirmationPrompter.AUTO_APPROVE);
    }

    private RunExecutor executor(RunJournal journal, RunObserver view, long epoch, RunState state) {
        var fleet = new NodeSet(new LinkedHashMap<String, Node>(nodes));
        var claim = new NodeLockRequest(RUN, epoch, "me@here", SampleFacts.NOW);
        return new RunExecutor(
                fleet, journal, view, CLOCK, interrupt, claim, state, _ -> false, ConfirmationPrompter.AUTO_APPROVE);
    }

    public static int actionsBeforeCommit(ClusterFacts facts, Plan plan, String host) {
        var fleet = new MemoryFleet(facts);
        var started = new AtomicInteger();
        fleet.apply(plan, _ -> {}, event -> {
            if (event instanceof RunEvent.CommitBegan) {
                started.set(fleet.node(host).executedActions().size());
            }
        });
        return started.get();
    }
}
