package dev.runbook.engine.controller.stages;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.ResumeOptions;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.StaleCheckFinder;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.transport.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats the reads that guard the remaining tasks of a run, and refuses a resume if those tasks may depend on a stale result.
 * The earlier results are stored in the file at {@link RunStore#readsPath}.
 */
public final class ReadGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ReadGuard.class);

    private static final String STOP = "stop";
    private static final String LAPSED_CHECKS = "lapsed checks";

    private final RunStore store;
    private final Reevaluation tasks;

    /** The reader of the run. It knows the reading tasks of the later stages. */
    private final FirstStageReader reader;

    /** The sources of a saved plan, whose run has no results file. */
    private final Optional<RunSources> sources;

    ReadGuard(RunStore store, Reevaluation tasks, FirstStageReader reader, Optional<RunSources> sources) {
        this.store = store;
        this.tasks = tasks;
        this.reader = reader;
        this.sources = sources;
    }

    /** Throws if a remaining step depends on a read. Call this method if the tasks of the run cannot be evaluated again. */
    public static void requireNoGuardedSteps(PreviousRun run, String reason) throws UsageException {
        var options = run.resumeOptions();
        var step = findGuardedStep(run.state());
        if (step.isEmpty()
                && run.plan().stages().size() > 1
                && !StaleCheckFinder.findStaleResults(run.plan(), run.state()).isEmpty()) {
            step = run.state().findNextStep();
        }
        if (step.isPresent() && !run.isCommitted() && !options.allows(AllowedProblems.READ_NOT_REPEATED)) {
            throw new UsageException(Problem.onCommandLine(
                    AllowedProblems.READ_NOT_REPEATED,
                    "cannot repeat the reads that guard " + step.get().describe() + ": " + reason,
                    describeWaysWithoutRead(run.state(), options)));
        }
    }

    private static Optional<RunPlan.Step> findGuardedStep(RunState state) {
        return state.listPlannedSteps().stream()
                .filter(step -> step.roles().contains(TaskCondition.GUARDED)
                        && isPending(step, state)
                        && !step.streamActions().allMatch(Action::isObservation))
                .findFirst();
    }

    private static boolean isPending(RunPlan.Step step, RunState state) {
        return !state.finished().contains(step.index())
                && !state.plan().orElseThrow().isSuperseded(step.index());
    }

    /** Returns the sources that were recorded when a saved plan was applied, or empty if none were recorded. */
    static Optional<RunSources> readSources(RunStore store, String run) throws IOException {
        if (!Files.exists(store.readsPath(run))) {
            return Optional.empty();
        }
        try (var file = ResultsFile.open(store.readsPath(run))) {
            return file.read(1, StageDriver.SOURCES, RunSources.class);
        }
    }

    void recordStart() throws IOException {
        write(Reevaluation.Stop.ofRunningRun(reader.answers()), PassedChecks.Lapsed.NONE);
    }

    private void write(Reevaluation.Stop stop, PassedChecks.Lapsed lapsed) throws IOException {
        try (var file = new ResultsFile()) {
            var path = store.readsPath(tasks.run().id());
            Files.deleteIfExists(path);
            sources.ifPresent(known -> file.append(StageDriver.SOURCES, known));
            file.append(LAPSED_CHECKS, lapsed);
            file.create(path, STOP, stop);
        }
    }

    private PassedChecks.Lapsed readLapsedChecks() throws IOException {
        var path = store.readsPath(tasks.run().id());
        if (!Files.exists(path)) {
            return PassedChecks.Lapsed.NONE;
        }
        try (var file = ResultsFile.open(path)) {
            return file.read(file.size() - 1, LAPSED_CHECKS, PassedChecks.Lapsed.class)
                    .orElse(PassedChecks.Lapsed.NONE);
        }
    }

    private Reevaluation.Stop read() throws IOException {
        var path = store.readsPath(tasks.run().id());
        if (!Files.exists(path)) {
            return Reevaluation.Stop.ofRunningRun(Answers.ofConstants(Map.of()));
        }
        try (var file = ResultsFile.open(path)) {
            return file.peek(STOP, Reevaluation.Stop.class).orElseThrow(() -> new IOException(path + " is damaged"));
        }
    }

    /** Repeats the reads of the tasks when a run stops, so that a resume can tell later changes from those of the run. */
    void observeStop(RunOutcome outcome) {
        if (!(outcome instanceof RunOutcome.StoppedOutcome || outcome instanceof RunOutcome.CheckpointOutcome)
                || !tasks.fleet().nodes().values().stream().allMatch(Node::hasOpenSession)) {
            return;
        }
        try {
            var state = JournalFile.replayEvents(
                    store.readEventsBeforeCorruption(tasks.run().id()));
            var lapsed = new PassedChecks(state, tasks.fleet()).findLapsed();
            if (reader.answers().hasReads() || !reader.listLaterReads().isEmpty()) {
                write(tasks.observeStop(reader), lapsed);
            } else if (!lapsed.equals(readLapsedChecks())) {
                write(read(), lapsed);
            }
        } catch (PlaybookHostReader.UnreadableHostException | IOException | UncheckedIOException e) {
            // This failure must not hide why the run stopped. A resume then compares with the results that the tasks
            // used.
            LOG.debug("cannot record the reads at the stop", e);
        }
    }

    /**
     * Returns the reason to refuse a resume. Removes the secrets from the nodes.
     *
     * @param replayed see {@link ResultsFile#listReads}
     * @param restoreSecrets gives the nodes their secrets again
     */
    Optional<PlanChange> check(
            RunState state,
            Optional<Correction> correction,
            Map<String, Set<HostReader.Read>> replayed,
            ResumeOptions options,
            Runnable restoreSecrets) {
        try {
            var stored = read();
            var lapsed = readLapsedChecks();
            var refusal = check(stored, state, correction, replayed, options, restoreSecrets)
                    .or(() -> findFailingCheck(state, lapsed, options, restoreSecrets));
            if (refusal.isEmpty()) {
                // The resumed run changes the hosts again, so the results that were recorded at the stop become
                // obsolete.
                write(Reevaluation.Stop.ofRunningRun(stored.planned()), lapsed);
            }
            return refusal;
        } catch (PlaybookHostReader.UnreadableHostException e) {
            return Optional.of(new PlanChange("localhost", StopCauses.describeFirstError(e.problems)));
        } catch (IOException | UncheckedIOException e) {
            return refuseWithoutRead("localhost", "cannot use the recorded reads: " + e.getMessage(), state, options);
        }
    }

    private Optional<PlanChange> check(
            Reevaluation.Stop stored,
            RunState state,
            Optional<Correction> correction,
            Map<String, Set<HostReader.Read>> replayed,
            ResumeOptions options,
            Runnable restoreSecrets)
            throws IOException {
        var recorded = RecordedReads.read(store.resultsPath(tasks.run().id()), state);
        var finished = correction
                .map(known -> new FinishedTasks(known.finishedTasks(), Map.of()))
                .orElseGet(() -> FinishedTasks.of(state));
        // A correction has no replay, and keeps the result of every finished read.
        var laterReads = correction.isPresent() ? finished.locations() : reader.listLaterReads();
        // A stop has the answers of its own moment for the later stages, and the newest facts decide the remaining
        // tasks.
        var original = stored.planned().with(recorded.answers()).with(stored.planned());
        original.facts().putAll(recorded.answers().facts());
        var asked = new Reevaluation.Stop(stored.planned(), Optional.empty(), Optional.of(original));
        var got = correction
                .map(known -> known.retainReusedReads(asked))
                .orElse(asked)
                .later()
                .orElseThrow();
        Supplier<Optional<PlanChange>> lapsedGuard = () -> options.allows(AllowedProblems.READ_CHANGED)
                ? Optional.empty()
                : tasks.findLapsedGuard(got, laterReads, finished, state)
                        .flatMap(found -> refuseChange(found, /* excludesOwnChanges= */ false, state, options));
        if (!stored.planned().hasReads()
                && !recorded.answers().hasReads()
                && recorded.steps().isEmpty()) {
            return got.facts().isEmpty() ? Optional.empty() : lapsedGuard.get();
        }
        var complete = stored.stopped().isPresent() ? stored : asked;
        var stop = correction.map(known -> known.retainReusedReads(complete)).orElse(complete);
        Optional<PlanChange> change = Optional.empty();
        try (var planned = tasks.evaluate(stop.planned().with(stop.planned()))) {
            if (planned.failure().isPresent()) {
                return state.plan().orElseThrow().hasLastStage()
                                && findGuardedStep(state).isEmpty()
                        ? Optional.empty()
                        : refuseWithoutRead(
                                planned.failure().get().host(),
                                "cannot repeat the reads, because "
                                        + planned.failure().get().description(),
                                state,
                                options);
            }
            reader.adoptReadsOf(planned.reader());
            if (!options.allows(AllowedProblems.READ_CHANGED)) {
                change = stop.stopped()
                        .flatMap(stopped -> tasks.findChangeSince(stopped, planned, finished))
                        .or(() -> tasks.findOutdatedChange(stop, laterReads, finished, state));
            }
        }
        if (change.isPresent()) {
            return refuseChange(change.get(), stop.stopped().isPresent(), state, options);
        }
        var used = stop.later().orElse(stop.planned());
        try (var all = tasks.evaluate(used.with(used), laterReads)) {
            var allReads = listReadingTasks(replayed, recorded);
            var remaining = all.failure().isPresent()
                    ? List.<Decisions.Guarded>of()
                    : all.listGuarded(finished, state).stream()
                            .map(task -> task.resolve(allReads))
                            .toList();
            // The comparison of the decisions covers the reads that the interpreter can make without results.
            var covered = new HashSet<>(all.reader().answers().listKeys());
            covered.retainAll(complete.later().orElse(complete.planned()).listKeys());
            var refusal = options.allows(AllowedProblems.READ_CHANGED)
                    ? Optional.<PlanChange>empty()
                    : findUndecidedChange(all.reader(), stop.stopped().orElse(used), remaining)
                            .flatMap(found -> refuseChange(found, stop.stopped().isPresent(), state, options))
                            .or(() -> findUndecidedChange(all.reader(), got, remaining)
                                    .or(() -> findChangedRead(replayed, recorded.answers(), covered, remaining))
                                    .flatMap(found ->
                                            refuseChange(found, /* excludesOwnChanges= */ false, state, options)))
                            .or(lapsedGuard);
            restoreSecrets.run();
            boolean hasMoved = correction.isPresent() || recorded.isCorrected();
            return refusal.or(() -> recorded.steps().stream()
                    .filter(read -> !covered.contains(read.key()) || read.hidesOutput())
                    .flatMap(read -> checkStep(read, remaining, hasMoved, state, options).stream())
                    .findFirst());
        }
    }

    private Optional<PlanChange> findFailingCheck(
            RunState state, PassedChecks.Lapsed lapsed, ResumeOptions options, Runnable restoreSecrets) {
        if (options.allows(AllowedProblems.READ_CHANGED)) {
            return Optional.empty();
        }
        restoreSecrets.run();
        return new PassedChecks(state, tasks.fleet())
                .findFailing(lapsed)
                .flatMap(change -> refuseChange(change, /* excludesOwnChanges= */ false, state, options));
    }

    private static Set<TaskOrigin> listReadingTasks(
            Map<String, Set<HostReader.Read>> replayed, RecordedReads recorded) {
        var all = new HashSet<TaskOrigin>();
        replayed.keySet().forEach(location -> all.add(new TaskOrigin(location, location)));
        recorded.steps()
                .forEach(read -> all.add(new TaskOrigin(
                        read.step().name(), read.step().location().orElse(""))));
        return all;
    }

    /** Finds a changed guard of a task that also depends on a command. Such a task cannot be evaluated in advance. */
    private static Optional<PlanChange> findUndecidedChange(
            FirstStageReader reads, Answers before, List<Decisions.Guarded> remaining) {
        var undecided =
                remaining.stream().filter(Decisions.Guarded::isUncertain).toList();
        var changed = undecided.isEmpty() ? Set.<String>of() : listChanged(reads.readAgain(), before);
        return undecided.stream()
                .filter(task -> task.guards().stream()
                        .flatMap(guard -> reads.listKeysOf(guard.location()).stream())
                        .anyMatch(changed::contains))
                .findFirst()
                .map(task -> Decisions.describeChange(task.decision()));
    }

    /** Repeats the guards that the interpreter has read without a step, and whose arguments depend on a task's result. */
    private Optional<PlanChange> findChangedRead(
            Map<String, Set<HostReader.Read>> replayed,
            Answers recorded,
            Set<String> covered,
            List<Decisions.Guarded> remaining) {
        var open = new HashSet<>(recorded.listKeys());
        open.removeAll(covered);
        for (var task : remaining) {
            var again = new FirstStageReader(tasks.live(), Answers.ofConstants(Map.of()));
            var _ = again.read(task.guards().stream()
                    .flatMap(guard -> replayed.getOrDefault(guard.location(), Set.of()).stream())
                    .filter(read -> open.remove(FirstStageReader.toKey(read)))
                    .toList());
            if (!listChanged(again.answers(), recorded).isEmpty()) {
                return Optional.of(Decisions.describeChange(task.decision()));
            }
        }
        return Optional.empty();
    }

    /** Repeats a reading step if a remaining task depends on its result, or if the run has made no change since that step. */
    private Optional<PlanChange> checkStep(
            RecordedReads.Step read,
            List<Decisions.Guarded> remaining,
            boolean hasMoved,
            RunState state,
            ResumeOptions options) {
        boolean isGuard = remaining.stream()
                .anyMatch(task -> task.guards().stream().anyMatch(guard -> isStepOf(guard, read.step(), hasMoved))
                        && !hasFinishedSince(task.decision().location(), read, state));
        if (!isGuard
                && !StaleCheckFinder.findStaleResults(state.plan().orElseThrow(), state)
                        .contains(read.step())) {
            return Optional.empty();
        }
        var name = read.step().describe();
        if (!read.command().isObservation()) {
            // The command is not repeated, because many commands with `changed_when: false` do change the host.
            return refuseWithoutRead(
                    read.host(),
                    "a remaining task rests on the result of " + name + ", which is a command and does not run again",
                    state,
                    options);
        }
        boolean isComparable = read.output().isPresent() && !read.hidesOutput();
        if (!isComparable && isGuard) {
            return refuseWithoutRead(
                    read.host(),
                    "the earlier result of " + name + " is not available for a comparison",
                    state,
                    options);
        }
        if (!isComparable || options.allows(AllowedProblems.READ_CHANGED)) {
            return Optional.empty();
        }
        var now = tasks.fleet()
                .node(read.host())
                .executeReadOnlyActionsWithoutLock(List.of(read.command()))
                .getFirst()
                .findOutput();
        return isSame(now, read.output())
                ? Optional.empty()
                : refuseChange(
                        new PlanChange(read.host(), "the result of " + name + " has changed"),
                        /* excludesOwnChanges= */ false,
                        state,
                        options);
    }

    private static Set<String> listChanged(Answers now, Answers before) {
        var changed = now.retainDifferencesFrom(before);
        changed.reads()
                .entrySet()
                .removeIf(
                        read -> isSame(read.getValue(), before.reads().getOrDefault(read.getKey(), Optional.empty())));
        return changed.listKeys();
    }

    private static boolean isSame(Optional<CommandResult> first, Optional<CommandResult> second) {
        return first.map(ReadGuard::summarize).equals(second.map(ReadGuard::summarize));
    }

    /** Leaves out a first line with the time of the host, which a read prints in order to compute the age of files. */
    private static List<Object> summarize(CommandResult output) {
        return List.of(output.code(), output.stdout().replaceFirst("^\\d{10}\\.\\d{9}\n", ""));
    }

    /** Matches by name if the step has no location, as in a runbook, or if a correction may have moved the task. */
    private static boolean isStepOf(TaskOrigin task, RunPlan.Step step, boolean hasMoved) {
        return (step.location().isPresent() && !hasMoved)
                ? step.location().get().equals(task.location())
                : step.name().startsWith(task.name());
    }

    /** Returns whether a task has used a read and has finished, as in an earlier batch. */
    private static boolean hasFinishedSince(String location, RecordedReads.Step read, RunState state) {
        var later = state.listPlannedSteps().stream()
                .filter(step -> step.index() > read.step().index()
                        && step.location().equals(Optional.of(location))
                        && step.actions().containsKey(read.host()))
                .toList();
        return !later.isEmpty()
                && later.stream().noneMatch(step -> isPending(step, state))
                && later.stream().anyMatch(step -> state.finished().contains(step.index()));
    }

    /** @param excludesOwnChanges whether the change is known to have happened after the run stopped */
    private static Optional<PlanChange> refuseChange(
            PlanChange change, boolean excludesOwnChanges, RunState state, ResumeOptions options) {
        var override = options.suggestAllowing(AllowedProblems.READ_CHANGED);
        var ways = excludesOwnChanges
                ? " since the run stopped. To use the new value, run " + options.suggestNewRun()
                        + ". To continue with the old value, run " + override
                : " since the plan was created. If this run has made that change, continue with " + override
                        + ". Otherwise, " + describeNewRun(state, options);
        return Optional.of(new PlanChange(change.host(), change.description() + ways));
    }

    private static Optional<PlanChange> refuseWithoutRead(
            String host, String reason, RunState state, ResumeOptions options) {
        return options.allows(AllowedProblems.READ_NOT_REPEATED)
                ? Optional.empty()
                : Optional.of(new PlanChange(host, reason + "; " + describeWaysWithoutRead(state, options)));
    }

    private static String describeWaysWithoutRead(RunState state, ResumeOptions options) {
        return "if the earlier result still holds, continue with "
                + options.suggestAllowing(AllowedProblems.READ_NOT_REPEATED) + ". Otherwise, "
                + describeNewRun(state, options);
    }

    private static String describeNewRun(RunState state, ResumeOptions options) {
        var rollback = SuggestedCommand.of("rollback", options.run()).inBackticks();
        return (state.isStopped() ? "" : "end the run with " + rollback + " and ") + "run " + options.suggestNewRun();
    }
}
