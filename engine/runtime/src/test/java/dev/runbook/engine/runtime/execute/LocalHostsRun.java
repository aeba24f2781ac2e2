package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.LoginFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunJournal;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.runtime.plan.StageContext;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.local.NamespacedHost;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A test run on hosts that are emulated on localhost. Each call acts as a new controller that continues from the
 * previous controller's journal and can be killed at any record.
 */
public final class LocalHostsRun {
    /** How long the test controllers wait for a previously reachable host to return. */
    static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(3);

    static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    static final RunIdentity RUN = new RunIdentity("20260102-030405-abcd", "token", NOW, Path.of("/artifacts"));
    static final RunEvent.RunInvocation CALL =
            new RunEvent.RunInvocation("runbook.yml", List.of("inventory.ini"), Map.of(), "/artifacts");

    private static final Clock CLOCK = Clock.systemUTC();
    private static final RunEvent.StopCause STOP_REQUEST = new RunEvent.StopCause.StopRequested("the test");

    private final List<NamespacedHost> hosts;
    private FixedStages stages;
    private final Path journal;
    private Optional<RunEvent.RunPlanned> completePlan = Optional.empty();

    /** Plans a runbook that uses {@link MinimalSteps}. The files and the journal are written to {@code directory}. */
    public LocalHostsRun(Path directory, String runbook, NamespacedHost... hosts) throws IOException {
        this(MinimalSteps.CATALOG, directory, runbook, hosts);
    }

    public LocalHostsRun(Catalog catalog, Path directory, String runbook, NamespacedHost... hosts) throws IOException {
        this.hosts = List.of(hosts);
        this.journal = directory.resolve("journal.jsonl");
        var names = this.hosts.stream().map(NamespacedHost::name).toList();
        var request = new RunbookLoadRequest(
                Files.writeString(directory.resolve("runbook.yml"), runbook),
                List.of(Files.write(directory.resolve("inventory.ini"), names)),
                List.of(),
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(directory, directory, "me"));
        var loaded = new RunbookLoader(catalog).load(request);
        if (!(loaded instanceof RunbookLoadResult.LoadedRunbook valid)) {
            throw new AssertionError("not loaded: " + loaded);
        }
        var result = new Planner(
                        catalog, valid, createFacts(names), RUN, new LocalFileReader(), StageContext.ofOnlyStage())
                .planStage(List.of(), Planner.ProgressListener.NONE);
        if (!(result instanceof Planner.PlanningResult.SuccessfulPlan(var accepted))) {
            throw new AssertionError("refused: " + result);
        }
        this.stages = new FixedStages(accepted, List.of(0));
    }

    /** Divides the plan into stages that begin at the given steps. */
    LocalHostsRun withStagesAt(Integer... firstSteps) {
        stages = new FixedStages(stages.plan(), List.of(firstSteps));
        return this;
    }

    /** Returns the facts of hosts about which only the login user is known. */
    static Facts createFacts(List<String> hosts) {
        var logins = new LinkedHashMap<String, LoginFacts>();
        for (var host : hosts) {
            logins.put(
                    host, new LoginFacts(host, new HostQueryResult.NodeIdentity("root", 0, host, NOW), Duration.ZERO));
        }
        return new Facts(logins, Map.of());
    }

    /** Returns the events that all controllers have journaled so far. */
    List<RunEvent> events() {
        try {
            return Files.exists(journal) ? JournalFile.read(journal) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    RunState state() {
        return JournalFile.replayEvents(events());
    }

    public RunOutcome apply() {
        return applyUntil(_ -> false).orElseThrow();
    }

    /**
     * Applies the plan, and kills the controller right after the first journal event that matches the predicate.
     * Returns empty if the controller was killed.
     */
    public Optional<RunOutcome> applyUntil(Predicate<RunEvent> killAfter) {
        return newController().run(killAfter, executor -> executor.applyStages(stages.getStage(0), CALL, List::of));
    }

    public RunOutcome resume() {
        return resumeUntil(_ -> false).orElseThrow();
    }

    Optional<RunOutcome> resumeUntil(Predicate<RunEvent> killAfter) {
        return newController().run(killAfter, executor -> executor.resume(List.of()));
    }

    public RunOutcome rollBack() {
        return rollBackUntil(_ -> false).orElseThrow();
    }

    Optional<RunOutcome> rollBackUntil(Predicate<RunEvent> killAfter) {
        return newController().run(killAfter, executor -> executor.rollBack(STOP_REQUEST));
    }

    /** Takes over the run from the plan on a host, as a controller on another machine. The journal is not changed. */
    RunOwnershipTransfer.TakeoverResult takeOver(NamespacedHost host) throws IOException, NodeUnreachableException {
        return takeOver(host, UnaryOperator.identity());
    }

    /** Takes over the run in the same way, and accesses each host through the node that {@code wrapper} returns. */
    RunOwnershipTransfer.TakeoverResult takeOver(NamespacedHost host, UnaryOperator<Node> wrapper)
            throws IOException, NodeUnreachableException {
        try (var fleet = connect(wrapper)) {
            var sha256 = RunOwnershipTransfer.readStoredPlanDigest(fleet, host.name(), RUN.id())
                    .orElseThrow();
            var storedPlan = RunOwnershipTransfer.collectSharedStages(fleet, RUN.id(), sha256)
                    .orElseThrow();
            return RunOwnershipTransfer.takeOver(fleet, storedPlan, "you@there", CLOCK);
        }
    }

    /** Resumes the run on the machine that took it over. The journal is not changed. */
    RunOutcome resumeAfter(RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover takeover) {
        try (var fleet = connect()) {
            return newController()
                    .createExecutor(fleet, _ -> {}, takeover.claim(), JournalFile.replayEvents(takeover.events()))
                    .resume(List.of());
        }
    }

    /** Replaces the journal with the one that a takeover has reconstructed. */
    void adoptJournal(RunOwnershipTransfer.TakeoverResult result) throws IOException {
        if (!(result instanceof RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover takeover)) {
            throw new AssertionError("not taken over: " + result);
        }
        replaceJournal(takeover.events());
    }

    /** Adds the actions of the hosts that were unreachable during a takeover, as every later command does. */
    void readMissingPlanParts() throws IOException {
        var complete = completePlan.orElseThrow();
        replaceJournal(events().stream()
                .<RunEvent>map(event -> switch (event) {
                    case RunEvent.RunPlanned _ -> complete;
                    case RunEvent.StepIntended each ->
                        complete.plan().steps().get(each.step()).toWriteAheadEvent(each.at());
                    case RunEvent other -> other;
                })
                .toList());
    }

    private void replaceJournal(List<RunEvent> events) throws IOException {
        if (completePlan.isEmpty()) {
            completePlan = Optional.of((RunEvent.RunPlanned) events().get(1));
        }
        Files.delete(journal);
        try (var file = JournalFile.open(journal)) {
            events.forEach(file::append);
        }
    }

    NodeSet connect() {
        return connect(UnaryOperator.identity());
    }

    private NodeSet connect(UnaryOperator<Node> wrapper) {
        var settings = ShellSettings.defaults().withReconnectTimeout(RECONNECT_TIMEOUT);
        var nodes = new LinkedHashMap<String, Node>();
        hosts.forEach(host -> nodes.put(host.name(), wrapper.apply(host.connect(settings))));
        return new NodeSet(nodes);
    }

    Controller newController() {
        return new Controller();
    }

    /** A controller that a test can configure before its single operation. */
    final class Controller {
        private final RunCancellationSignal interrupt = new RunCancellationSignal();
        private RunObserver observer = _ -> {};
        private ConfirmationPrompter operator = ConfirmationPrompter.AUTO_APPROVE;
        private UnaryOperator<RunJournal> journalWrapper = UnaryOperator.identity();
        private long epoch = events().stream()
                .mapToLong(event -> event instanceof RunEvent.RunBegan began ? began.epoch() + 1 : 1)
                .max()
                .orElse(1);

        Controller withObserver(RunObserver other) {
            observer = other;
            return this;
        }

        /** Replaces the observer with one that requests a stop after each event that matches the predicate. */
        Controller withStopRequest(RunCancellationSignal.CancellationMode mode, Predicate<RunEvent> after) {
            return withObserver(event -> {
                if (after.test(event)) {
                    interrupt.requestStop(mode);
                }
            });
        }

        Controller withOperator(ConfirmationPrompter other) {
            operator = other;
            return this;
        }

        Controller withJournal(UnaryOperator<RunJournal> wrapper) {
            journalWrapper = wrapper;
            return this;
        }

        Controller withEpoch(long other) {
            epoch = other;
            return this;
        }

        RunOutcome apply() {
            return apply(List::of);
        }

        RunOutcome apply(RunExecutor.PlanValidityCheck finalCheck) {
            return run(_ -> false, executor -> executor.applyStages(stages.getStage(0), CALL, finalCheck))
                    .orElseThrow();
        }

        RunOutcome rollBack() {
            return run(_ -> false, executor -> executor.rollBack(STOP_REQUEST)).orElseThrow();
        }

        private Optional<RunOutcome> run(Predicate<RunEvent> killAfter, Function<RunExecutor, RunOutcome> operation) {
            var before = events();
            var claim = new NodeLockRequest(RUN.id(), epoch, "me@here", CLOCK.instant());
            try (var fleet = connect();
                    var file = JournalFile.open(journal)) {
                if (!before.isEmpty() && before.getFirst() instanceof RunEvent.RunBegan began) {
                    file.append(RunOwnershipTransfer.createResumeEvent(began, claim, CLOCK));
                }
                var killableJournal = new KillableJournal(journalWrapper.apply(file), killAfter, fleet::disconnect);
                var executor = createExecutor(fleet, killableJournal, claim, JournalFile.replayEvents(before));
                executor.setStageSource(stages);
                try {
                    return Optional.of(operation.apply(executor));
                } catch (RuntimeException e) {
                    if (killableJournal.isKilled) {
                        return Optional.empty();
                    }
                    throw e;
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private RunExecutor createExecutor(NodeSet fleet, RunJournal target, NodeLockRequest claim, RunState state) {
            return new RunExecutor(fleet, target, observer, CLOCK, interrupt, claim, state, _ -> false, operator);
        }
    }

    /**
     * A journal that simulates a killed controller. After a given record, the journal writes nothing and the hosts are
     * disconnected.
     */
    private static final class KillableJournal implements RunJournal {
        private final RunJournal file;
        private final Predicate<RunEvent> killAfter;
        private final Runnable disconnect;
        private volatile boolean isKilled;

        KillableJournal(RunJournal file, Predicate<RunEvent> killAfter, Runnable disconnect) {
            this.file = file;
            this.killAfter = killAfter;
            this.disconnect = disconnect;
        }

        @Override
        public void append(RunEvent event) {
            if (!isKilled) {
                file.append(event);
                isKilled = killAfter.test(event);
                if (isKilled) {
                    disconnect.run();
                }
            }
            if (isKilled) {
                throw new IllegalStateException("the controller was killed");
            }
        }
    }
}
