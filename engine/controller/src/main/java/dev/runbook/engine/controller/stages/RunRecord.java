package dev.runbook.engine.controller.stages;

import dev.runbook.engine.controller.runs.ReplayException;
import dev.runbook.engine.controller.stages.Work.Finished;
import dev.runbook.engine.controller.stages.Work.Position;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.runtime.execute.StageResults;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepVerdict;
import dev.runbook.engine.runtime.journal.TaskRecord;
import dev.runbook.engine.runtime.plan.StageLayout;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** What the results file says about a run since its start or its latest correction. Needs none of the sources. */
final class RunRecord {
    final RunSources sources;
    final Optional<Correction.Header> header;

    /** The SHA-256 of each file of tasks, variables or templates, by absolute path. */
    final Map<String, String> files = new HashMap<>();

    final Set<StageLayout.HostFile> privateFiles = new HashSet<>();

    /** The positions of the answers that the interpreter has got, in order, without the observations of the failed task and the later ones. */
    final List<Integer> answers = new ArrayList<>();

    /** The position after the last entry that the journal refers to. */
    final int end;

    private final Map<StepResult.Key, Work.Recorded> work = new LinkedHashMap<>();
    private final Map<StepResult.Key, StageLayout.Placement> placements = new HashMap<>();
    private final Map<StepResult.Key, StepResult> results = new HashMap<>();
    private final Set<StepResult.Key> cleanup = new HashSet<>();
    /** Whether the failed command has left its check unsatisfied, by {@link Work#check}. */
    private final Map<String, Boolean> isCheckReliable = new HashMap<>();

    private final Optional<String> failedTask;

    /** The highest step that has finished, other than those of the failed task. */
    private int lastFinishedStep = -1;

    /** The first step of the failed task in its last execution. */
    private int failedStep = Integer.MAX_VALUE;

    private boolean isComplete = true;

    RunRecord(ResultsFile file, RunState state) {
        var failures = state.failures().current();
        int failure = (int) (state.isStopped() ? failures.getFirst().report().resultsLength() : state.resultsLength());
        file.replayUpTo(failure);
        long last = state.isStopped() ? failures.getLast().report().resultsLength() : failure;
        end = Math.clamp(last, failure, file.size());
        int start = Correction.findHeader(file, failure);
        header = file.read(start, Correction.KEY, Correction.Header.class);
        sources = Correction.readSources(file, start);
        files.putAll(sources.files());
        header.ifPresent(known -> privateFiles.addAll(known.privateFiles()));
        boolean isCleanup = false;
        for (int position = start + 1; position < end; position++) {
            var stage = file.read(position, Evaluation.PLANNED, Evaluation.StoredStage.class);
            var outcome = file.read(position, Evaluation.OUTCOME, StageOutcome.class);
            if (stage.isPresent()) {
                // A resume that did not start may have written another stage after the failure.
                isCleanup = position >= failure
                        && state.steps().containsKey(stage.get().firstStep());
                if (position < failure || isCleanup) {
                    addStage(stage.get(), isCleanup);
                }
            } else if (outcome.isPresent() && (position < failure || isCleanup)) {
                results.putAll(outcome.get().toMap());
            } else if (outcome.isEmpty() && position < failure) {
                answers.add(position);
            }
        }
        failedTask = state.isStopped() ? findFailedTask(state) : Optional.empty();
        locateFailure(state);
        for (int position : answers) {
            for (var output : RecordingHostReader.readOutputs(file, position)) {
                output.checkAfterFailure()
                        .ifPresent(check -> isCheckReliable.put(
                                check,
                                output.result()
                                        .filter(found -> found.stdout().isEmpty())
                                        .isPresent()));
            }
        }
        answers.removeIf(position -> RecordingHostReader.isObservation(file.readKey(position))
                && file.findReader(position).filter(this::isUnfinished).isPresent());
        addUnusedAnswers(file);
    }

    private void locateFailure(RunState state) {
        var verdicts = state.collectVerdicts();
        for (var each : work.values()) {
            var key = each.work().key();
            var placement = placements.get(key);
            boolean hasRun = placement == null
                    ? each.earlier().isPresent()
                    : findSuccess(placement, state, Optional.empty(), verdicts)
                            .filter(result -> result.status() != StepResult.Status.SKIPPED)
                            .isPresent();
            if (hasRun && !cleanup.contains(key) && !isFailedTask(each.work().location())) {
                lastFinishedStep = Math.max(lastFinishedStep, key.step());
            }
        }
        for (var each : listWork()) {
            if (isOfFailure(each)) {
                failedStep = Math.min(failedStep, each.key().step());
            }
        }
    }

    private boolean isFailedTask(String location) {
        return failedTask.equals(Optional.of(location));
    }

    /** Returns whether work belongs to the execution of a task that has failed, as opposed to one in an earlier batch. */
    private boolean isOfFailure(Work each) {
        return isFailedTask(each.location()) && each.key().step() > lastFinishedStep;
    }

    /** Returns whether a task is the failed task or a later one. */
    private boolean isUnfinished(ResultsFile.Task task) {
        return task.firstStep() > lastFinishedStep && (isFailedTask(task.location()) || task.firstStep() > failedStep);
    }

    /** See {@link Correction.Header#passedChecks}. */
    List<String> listPassedChecks(List<Finished> finished) {
        var checks = new ArrayList<String>();
        var done = finished.stream()
                .filter(each -> each.position() == Position.FAILED_TASK)
                .map(Finished::work)
                .toList();
        for (var each : listWork()) {
            if (isOfFailure(each)) {
                each.check()
                        .filter(check -> done.contains(each) || !isCheckReliable.getOrDefault(check, false))
                        .ifPresent(checks::add);
            }
        }
        for (var each : listUnmatchedWork()) {
            if (each.position() == Position.FAILED_TASK) {
                each.work().check().ifPresent(checks::add);
            }
        }
        // An earlier command with the same check comes first, and takes an entry.
        for (var each : listWork()) {
            if (each.key().step() < failedStep) {
                each.check().filter(checks::contains).ifPresent(checks::add);
            }
        }
        return checks;
    }

    private void addStage(Evaluation.StoredStage stage, boolean isCleanup) {
        isComplete &= stage.work().isPresent();
        files.putAll(stage.files());
        privateFiles.addAll(stage.layout().privateFiles());
        for (var each : stage.work().orElse(List.of())) {
            work.put(each.work().key(), each);
            if (isCleanup) {
                cleanup.add(each.work().key());
            }
        }
        for (var placement : stage.layout().placements()) {
            placements.put(placement.source(), placement);
            results.remove(placement.source());
        }
    }

    /** A corrected run can fail before it has passed all finished work, which then still needs its answers. */
    private void addUnusedAnswers(ResultsFile file) {
        if (listUnmatchedWork().stream().allMatch(each -> each.work().isReadOnly())) {
            return;
        }
        var used = new ArrayList<>(answers.stream().map(file::readKey).toList());
        for (int position : header.orElseThrow().answers()) {
            if (!used.remove(file.readKey(position))) {
                answers.add(position);
            }
        }
    }

    private List<Finished> listUnmatchedWork() {
        var matched = new HashSet<Integer>();
        work.values().forEach(each -> each.replaces().ifPresent(matched::add));
        var all = header.map(Correction.Header::finished).orElse(List.of());
        var unmatched = new ArrayList<Finished>();
        for (int index = 0; index < all.size(); index++) {
            if (!matched.contains(index)) {
                unmatched.add(all.get(index));
            }
        }
        return unmatched;
    }

    /** Returns false if an older version has planned a stage, and has not recorded its work. */
    boolean isComplete() {
        return isComplete;
    }

    /** Returns the name of each task that has been planned or expected. */
    Collection<String> listTaskNames() {
        var names = new HashMap<>(sources.taskNames().orElse(Map.of()));
        listWork().forEach(each -> names.put(Work.toTaskKey(each.location(), each.task()), each.task()));
        return names.values();
    }

    List<Work> listWork() {
        return work.values().stream().map(Work.Recorded::work).toList();
    }

    /**
     * Lists the work of a stopped run that must not simply run again.
     *
     * @param newest what the hosts and the operator have reported about the stage that has failed
     */
    List<Finished> listFinished(RunState state, Optional<StageResults> newest, Predicate<Work> hasChangedSource) {
        var verdicts = state.collectVerdicts();

        var earlierTasks = new HashSet<String>();
        for (var each : listWork()) {
            if (isFailedTask(each.location())) {
                break;
            }
            earlierTasks.add(each.location());
        }
        var finished = new ArrayList<Finished>();
        for (var each : work.values()) {
            var own = each.work();
            if (own.isReadOnly() && isOfFailure(own)) {
                continue;
            }
            var placement = placements.get(own.key());
            var result = placement == null
                    ? each.earlier()
                    : findSuccess(placement, state, newest, verdicts)
                            .map(found -> FinishedWork.merge(each.earlier(), found));
            var position = isFailedTask(own.location())
                    ? Position.FAILED_TASK
                    : earlierTasks.contains(own.location()) ? Position.BEFORE : Position.AFTER;
            if (result.isEmpty() || cleanup.contains(own.key())) {
                result = result.or(each::earlier).filter(FinishedWork::isChanged);
                position = Position.REPEATED;
            }
            if (result.isPresent() && !(own.isTriggered() && result.get().status() == StepResult.Status.SKIPPED)) {
                finished.add(new Finished(own, result.get(), position, hasChangedSource.test(own)));
            }
        }
        for (var each : listUnmatchedWork()) {
            finished.add(new Finished(
                    each.work(),
                    each.result(),
                    each.position(),
                    each.hasChangedSource() || hasChangedSource.test(each.work())));
        }
        return finished;
    }

    /** Returns the location of the task that has stopped the run. */
    private static Optional<String> findFailedTask(RunState state) {
        var steps = state.plan().orElseThrow().steps();
        var failure = state.failures().current().getFirst();
        return switch (failure.cause()) {
            case StopCause.ActionFailed failed -> steps.get(failed.step()).location();
            case StopCause.HostLost lost
            when lost.step() < steps.size() -> steps.get(lost.step()).location();
            case StopCause.HostLost _, StopCause.TaskFailed _, StopCause.LoginFailed _, StopCause.StopRequested _ ->
                failure.report().tasks().orElse(List.of()).stream()
                        .filter(task -> !task.finished())
                        .map(TaskRecord::location)
                        .findFirst();
        };
    }

    /** Returns the result of a step that has succeeded on a host, or whose failure the playbook has handled. */
    private Optional<StepResult> findSuccess(
            StageLayout.Placement placement,
            RunState state,
            Optional<StageResults> newest,
            Map<Integer, Map<String, StepVerdict>> verdicts) {
        var verdict = verdicts.getOrDefault(placement.step(), Map.of()).get(placement.executingHost());
        var stored = Optional.ofNullable(results.get(placement.source()));
        if (verdict != null && stored.isPresent()) {
            return stored.filter(_ -> verdict.status() != StepVerdict.Status.FAILED);
        }
        if (stored.isPresent() && stored.get().status() != StepResult.Status.FAILED) {
            return stored;
        }
        if (newest.isEmpty()) {
            return Optional.empty();
        }
        var result = StageOutcome.findResult(placement, state, newest.get())
                .filter(found -> found.status() != StepResult.Status.FAILED);
        if (result.isPresent()
                && StageOutcome.isOutputLost(placement, state.plan().orElseThrow(), newest.get())) {
            throw new ReplayException("the corrected playbook needs the output of "
                    + state.describeStep(placement.step()) + ", which was lost");
        }
        return result;
    }
}
