package dev.runbook.engine.controller.stages;

import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.step.PathScope;
import dev.runbook.engine.controller.runs.ResumeOptions;
import dev.runbook.engine.controller.stages.Work.Finished;
import dev.runbook.engine.controller.stages.Work.Position;
import dev.runbook.engine.interpreter.stage.HostStep;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition.HostTask;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.runtime.execute.WrittenFileCheck;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Takes the work that a run has finished before a {@link Correction} out of the stages of the corrected playbook, and
 * supplies its results. The decisions depend only on the header and the stages, so a replay repeats them.
 */
final class FinishedWork {
    /** How the corrected playbook differs from the finished work. */
    enum Difference {
        /** The failed task has finished on a host with other arguments, and does not run there again. */
        FAILED_TASK,
        /** A file task runs again, because the task or its source has changed. */
        FILE,
        /** A file task runs again, because an earlier file task does. */
        LATER_FILE,
        /** A removal is left out, because a later command has finished, and may have written to its path. */
        KEPT_PATH,
        /** A new command precedes the failed task, but runs on a host where that task has finished. */
        LATE,
        /** A finished command names a file that an earlier task writes again. */
        AFTER_FILE,
        /** A file task would replace content that no file task of the run has written. */
        ERASES,
        /** A handler runs again if a repeated or new task notifies that handler. */
        HANDLER,
        CHANGED,
        INSERTED,
        REMOVED;

        boolean preventsResume() {
            return switch (this) {
                case FAILED_TASK, FILE, LATER_FILE, KEPT_PATH, LATE, AFTER_FILE, ERASES, HANDLER -> false;
                case CHANGED, INSERTED, REMOVED -> true;
            };
        }

        /** Returns the problem code with which the operator must accept the difference. */
        Optional<String> findCode() {
            return switch (this) {
                case AFTER_FILE, ERASES -> Optional.of(AllowedProblems.FILE_REWRITTEN);
                case KEPT_PATH -> Optional.of(AllowedProblems.REMOVAL_OMITTED);
                case LATE -> Optional.of(AllowedProblems.TASK_LATE);
                case FAILED_TASK, FILE, LATER_FILE, HANDLER, CHANGED, INSERTED, REMOVED -> Optional.empty();
            };
        }
    }

    private enum Course {
        RUN,
        OMIT,
        RUN_IF_NOTIFIED_AGAIN
    }

    private record Decision(Course course, Optional<StepResult> earlier) {}

    private record Part(Work work, WorkDigest digest, HostTask task, List<HostStep> notifiers, PathScope scope) {}

    private static final StepResult SKIPPED =
            new StepResult(StepResult.Status.SKIPPED, Optional.empty(), Optional.empty(), Map.of());

    private final Optional<Set<String>> namesBeforeRenaming;
    private final Map<String, SensitiveString> secrets;

    /** The finished work that no step has matched yet, by host and by its position in the header. */
    private final Map<String, NavigableMap<Integer, Finished>> unmatched = new LinkedHashMap<>();

    private final Map<StepResult.Key, Decision> decisions = new HashMap<>();
    private final Map<String, Set<String>> rewrittenPaths = new HashMap<>();
    private final Set<StepResult.Key> differingFiles = new HashSet<>();
    private final Set<StepResult.Key> newChanges = new HashSet<>();
    private final Set<StepResult.Key> omitted = new HashSet<>();
    private final Map<Difference, Map<String, Set<String>>> differences = new EnumMap<>(Difference.class);
    private final List<Work.Recorded> unrecorded = new ArrayList<>();

    /** The results of the omitted steps of the newest stage. */
    private final Map<StepResult.Key, StepResult> omittedResults = new HashMap<>();

    /** Whether all work of a task so far has finished before the correction, by location. */
    private final Map<String, Boolean> isTaskFinished = new HashMap<>();

    /** Some work of each task so far, by {@link Work#toTaskKey}. */
    private final Map<String, Work> tasks = new HashMap<>();

    private final Map<String, Set<String>> hostsByName = new HashMap<>();

    /** The commands that count as the edited form of the failed task, with the name that the task had. */
    private final Map<Work, String> editsOfFailedTask = new LinkedHashMap<>();

    /** The hosts that have reached a task which has followed the failed task in the earlier playbook. */
    private final Set<String> hostsPastFailure = new HashSet<>();

    /** The new commands that come before some finished work, by host. */
    private final Map<String, List<Work>> precedingWork = new HashMap<>();

    /** The file tasks that write content ahead of a finished command. */
    private final List<Work> rewrites = new ArrayList<>();

    private final List<String> allowed;
    private final boolean isCorrected;
    private boolean hasNewSteps;

    /** Creates a filter that looks up the values of secrets in {@code secrets}, to which the caller adds each stage. */
    FinishedWork(Optional<Correction.Header> header, Map<String, SensitiveString> secrets) {
        this.secrets = secrets;
        namesBeforeRenaming = header.flatMap(Correction.Header::namesBeforeRenaming);
        var finished = header.map(Correction.Header::finished).orElse(List.of());
        for (int index = 0; index < finished.size(); index++) {
            getUnmatched(finished.get(index).work().host()).put(index, finished.get(index));
        }
        allowed = header.flatMap(Correction.Header::allowed).orElse(List.of());
        isCorrected = header.isPresent();
    }

    /** Returns whether the interpreter is still among the tasks that the run had reached before the correction. */
    boolean isCatchingUp() {
        return isCorrected && (!hasNewSteps || !listUnmatchedChanges().isEmpty());
    }

    List<Finished> listUnmatchedChanges() {
        return unmatched.values().stream()
                .flatMap(ofHost -> ofHost.values().stream())
                .filter(FinishedWork::isFinishedChange)
                .toList();
    }

    private static boolean isFinishedChange(Finished finished) {
        return !finished.work().isReadOnly() && finished.position() != Position.REPEATED;
    }

    /** Returns the stage without the finished work. */
    Progress.Stage reduce(Progress.Stage stage) {
        omittedResults.clear();
        if (!isCatchingUp()) {
            // A read from before the stop must not answer a task that the run reaches only now.
            unmatched
                    .values()
                    .forEach(ofHost ->
                            ofHost.values().removeIf(each -> each.work().isReadOnly()));
        }
        var parts = describeParts(stage);
        var digests = new HashMap<String, Set<String>>();
        for (var part : parts.values()) {
            digests.computeIfAbsent(part.work().host(), _ -> new HashSet<>())
                    .add(part.work().digest());
        }
        var steps = new ArrayList<Step>();
        for (var step : stage.runbook().selectedSteps()) {
            var condition = (TaskCondition) step.when().orElseThrow();
            var remaining = new HashMap<String, HostTask>();
            for (var host : new TreeSet<>(condition.hosts().keySet())) {
                var part = Objects.requireNonNull(parts.get(new StepResult.Key(step.index(), host)));
                select(part, digests.getOrDefault(host, Set.of()), parts.keySet())
                        .ifPresent(task -> remaining.put(host, task));
            }
            if (!remaining.isEmpty() || condition.hosts().isEmpty()) {
                steps.add(step.withCondition(condition.withHosts(remaining)));
            }
        }
        hasNewSteps |= omittedResults.size() < parts.size();
        return isCorrected ? stage.withSteps(steps) : stage;
    }

    /** Returns whether the result of {@link #reduce} needs no engine. A corrected run has already been confirmed. */
    boolean hasNothingToRun(Progress.Stage stage) {
        return isCorrected && omittedResults.size() == stage.parts().size();
    }

    private Map<StepResult.Key, Part> describeParts(Progress.Stage stage) {
        var steps = new HashMap<Integer, Step>();
        stage.runbook().selectedSteps().forEach(step -> steps.put(step.index(), step));
        var parts = new HashMap<StepResult.Key, Part>();
        for (var part : stage.parts()) {
            var step = Objects.requireNonNull(steps.get(part.key().step()));
            var condition = (TaskCondition) step.when().orElseThrow();
            var task = Objects.requireNonNull(condition.hosts().get(part.host()));
            var origin = condition.origin().orElse(new TaskOrigin(step.name(), ""));
            var content = part.content();
            var type = step.call().type().name();
            var digest = new WorkDigest(List.of(type, content.arguments()), Optional.of(secrets));
            var name = content.name();
            var work = new Work(
                    part.key(),
                    origin.name(),
                    name.startsWith(origin.name())
                            ? name.substring(origin.name().length())
                            : "",
                    origin.location(),
                    type,
                    digest.hash(),
                    digest.sources(),
                    content.destination(),
                    part.skipCheck().map(RecordingHostReader::toCheckKey),
                    content.isReadOnly(),
                    !task.triggers().isEmpty() || !content.notifiers().isEmpty());
            var scope = content.arguments().stream().findFirst().orElse(null) instanceof PathScope.Provider provider
                    ? provider.pathScope()
                    : PathScope.CONTENT;
            parts.put(part.key(), new Part(work, digest, task, content.notifiers(), scope));
            tasks.putIfAbsent(Work.toTaskKey(work.location(), work.task()), work);
            hostsByName.computeIfAbsent(work.task(), _ -> new HashSet<>()).add(work.host());
        }
        return parts;
    }

    /** Returns the task with the triggers that remain, or empty if the step is omitted on that host. */
    private Optional<HostTask> select(Part part, Set<String> digestsOfStage, Set<StepResult.Key> stage) {
        var key = part.work().key();
        var task = resolveTriggers(part.task());
        var decision = new Decision(Course.OMIT, Optional.empty());
        if (task.isPresent()) {
            decision = decisions.computeIfAbsent(key, _ -> decide(part, digestsOfStage));
            task = switch (decision.course()) {
                case RUN -> task;
                case OMIT -> Optional.empty();
                case RUN_IF_NOTIFIED_AGAIN -> selectNewNotifiers(part, stage);
            };
        }
        if (task.isEmpty()) {
            omitted.add(key);
            omittedResults.put(key, decision.earlier().orElse(SKIPPED));
        }
        return task;
    }

    /** Replaces the triggers that are known from before the correction. Returns empty if nothing can trigger the task. */
    private Optional<HostTask> resolveTriggers(HostTask task) {
        var open = new ArrayList<HostTask.Cause>();
        for (var cause : task.triggers()) {
            var key = new StepResult.Key(cause.step(), cause.host());
            if (findEarlierResult(key).filter(FinishedWork::isChanged).isPresent()) {
                return Optional.of(task.withTriggers(List.of()));
            }
            if (!omitted.contains(key)) {
                open.add(cause);
            }
        }
        return open.isEmpty() && !task.triggers().isEmpty() ? Optional.empty() : Optional.of(task.withTriggers(open));
    }

    /** The handler has already served the changes from before the correction. */
    private Optional<HostTask> selectNewNotifiers(Part part, Set<StepResult.Key> stage) {
        var open = new ArrayList<HostTask.Cause>();
        for (var notifier : part.notifiers()) {
            if (newChanges.contains(notifier.key())) {
                return Optional.of(part.task().withTriggers(List.of()));
            }
            if (stage.contains(notifier.key()) && !omitted.contains(notifier.key())) {
                open.add(new HostTask.Cause(notifier.key().step(), notifier.host(), notifier.task()));
            }
        }
        return open.isEmpty() ? Optional.empty() : Optional.of(part.task().withTriggers(open));
    }

    private Decision decide(Part part, Set<String> digestsOfStage) {
        var work = part.work();
        var candidates = getUnmatched(work.host());
        var position = findFirst(candidates, each -> each.work().digest().equals(work.digest()))
                .or(() -> findFirst(
                        candidates, each -> !digestsOfStage.contains(each.work().digest()) && isEditOf(work, each)));
        var finished = position.map(candidates::remove);
        var course = finished.isPresent() ? compare(part, finished.get()) : placeNewWork(part);
        if (namesBeforeRenaming.filter(names -> names.contains(work.task())).isPresent()
                && finished.map(each -> each.position() == Position.AFTER).orElse(!work.isReadOnly())) {
            hostsPastFailure.add(work.host());
        }
        if (course == Course.OMIT
                && finished.filter(each -> each.position() == Position.FAILED_TASK)
                        .isPresent()) {
            precedingWork.getOrDefault(work.host(), List.of()).stream()
                    .filter(each -> !each.location().equals(work.location()))
                    .forEach(each -> note(Difference.LATE, each));
        }
        var earlier = finished.map(Finished::result);
        isTaskFinished.merge(work.location(), course == Course.OMIT, Boolean::logicalAnd);
        unrecorded.add(new Work.Recorded(
                course == Course.OMIT && finished.isPresent()
                        ? work.withSources(finished.get().work().sources())
                        : work,
                earlier,
                position));
        return new Decision(course, earlier);
    }

    private static Optional<Integer> findFirst(NavigableMap<Integer, Finished> candidates, Predicate<Finished> test) {
        for (var entry : candidates.entrySet()) {
            if (test.test(entry.getValue())) {
                return Optional.of(entry.getKey());
            }
        }
        return Optional.empty();
    }

    private boolean isEditOf(Work work, Finished finished) {
        var old = finished.work();
        if (work.isReadOnly() || old.isReadOnly()) {
            return false;
        }
        boolean isRenamed = finished.position() == Position.FAILED_TASK
                && old.type().equals(work.type())
                && old.isTriggered() == work.isTriggered()
                && !hostsPastFailure.contains(work.host())
                && namesBeforeRenaming
                        .filter(names -> !names.contains(work.task()))
                        .isPresent();
        return (old.item().equals(work.item()) && (isRenamed || old.task().equals(work.task())))
                || (work.path().isPresent() && work.path().equals(old.path()));
    }

    private Course compare(Part part, Finished finished) {
        var work = part.work();
        if (finished.position() == Position.REPEATED) {
            return Course.RUN;
        }
        boolean differs =
                finished.hasChangedSource() || !finished.work().digest().equals(work.digest());
        if (differs
                && finished.position() == Position.FAILED_TASK
                && work.path().isEmpty()) {
            if (!finished.work().digest().equals(work.digest())) {
                editsOfFailedTask.put(work, finished.work().task());
            }
            note(Difference.FAILED_TASK, work);
            return Course.OMIT;
        }
        if (work.path().isPresent() && finished.work().path().isPresent()) {
            if (differs && !mayEraseLaterWork(part)) {
                differingFiles.add(work.key());
                return rewrite(Difference.FILE, part);
            }
            if (!differs && followsRewrite(part)) {
                // The removal of a rewritten path is the cleanup of a temporary file.
                if (mayEraseLaterWork(part)
                        && !getRewrittenPaths(work).contains(work.path().get())) {
                    note(Difference.KEPT_PATH, work);
                    return Course.OMIT;
                }
                return rewrite(Difference.LATER_FILE, part);
            }
        }
        if (part.notifiers().stream().anyMatch(notifier -> !omitted.contains(notifier.key()))) {
            note(Difference.HANDLER, work);
            return Course.RUN_IF_NOTIFIED_AGAIN;
        }
        // A task with `when: result is changed` has acted on the old content of the file.
        boolean isOutdated = !work.isReadOnly()
                && part.task().triggers().stream()
                        .anyMatch(cause -> differingFiles.contains(new StepResult.Key(cause.step(), cause.host())));
        if (differs || isOutdated) {
            note(Difference.CHANGED, work);
        } else if (work.path().isEmpty()
                && !work.isReadOnly()
                && getRewrittenPaths(work).stream().anyMatch(part.digest()::hasText)) {
            note(Difference.AFTER_FILE, work);
        }
        return Course.OMIT;
    }

    /**
     * Returns whether a file task must run again after an earlier one. If the task has nothing to do with the rewritten
     * paths, it must not take back the work of a later command, such as the data in a directory that the task has emptied.
     */
    private boolean followsRewrite(Part part) {
        var paths = getRewrittenPaths(part.work());
        return rewrittenPaths.containsKey(part.work().host())
                && (paths.stream().anyMatch(part.digest()::mentions) || !hasLaterCommand(part.work()));
    }

    private boolean hasLaterCommand(Work work) {
        return getUnmatched(work.host()).values().stream()
                .anyMatch(
                        later -> isFinishedChange(later) && later.work().path().isEmpty());
    }

    private boolean mayEraseLaterWork(Part part) {
        return part.scope() == PathScope.REMOVAL && hasLaterCommand(part.work());
    }

    private Course rewrite(Difference reason, Part part) {
        note(reason, part.work());
        addRewrittenPath(part);
        return Course.RUN;
    }

    private void addRewrittenPath(Part part) {
        var paths = rewrittenPaths.computeIfAbsent(part.work().host(), _ -> new HashSet<>());
        // A new mode or owner is no reason to write the content of a file or a directory again.
        if (part.scope() != PathScope.ATTRIBUTES) {
            paths.add(part.work().path().orElseThrow());
        }
        if (part.scope() == PathScope.CONTENT && hasLaterCommand(part.work())) {
            rewrites.add(part.work());
        }
    }

    private Set<String> getRewrittenPaths(Work work) {
        return rewrittenPaths.getOrDefault(work.host(), Set.of());
    }

    private Course placeNewWork(Part part) {
        var work = part.work();
        var later = getUnmatched(work.host()).values().stream()
                .filter(FinishedWork::isFinishedChange)
                .toList();
        if (work.isReadOnly() || later.isEmpty()) {
            return Course.RUN;
        }
        if (mayEraseLaterWork(part)) {
            note(Difference.KEPT_PATH, work);
            return Course.OMIT;
        }
        if (work.path().isPresent()) {
            if (later.stream().anyMatch(each -> each.position() != Position.FAILED_TASK)) {
                addRewrittenPath(part);
            } else if (part.scope() == PathScope.CONTENT && hasLaterCommand(work)) {
                rewrites.add(work);
            }
        } else if (!work.isTriggered() && later.stream().anyMatch(each -> each.position() == Position.BEFORE)) {
            note(Difference.INSERTED, work);
            return Course.OMIT;
        } else {
            precedingWork.computeIfAbsent(work.host(), _ -> new ArrayList<>()).add(work);
        }
        return Course.RUN;
    }

    /** Returns the names of the tasks so far, by {@link Work#toTaskKey}. */
    Map<String, String> listTaskNames() {
        var names = new HashMap<String, String>();
        tasks.forEach((key, work) -> names.put(key, work.task()));
        return names;
    }

    /**
     * Returns the name of the failed task if several tasks could be its edited form. A wrong choice would omit a new
     * command, and repeat a finished one.
     *
     * @param oldNames the name of each task of the earlier playbook
     */
    Optional<String> findAmbiguousEdit(Collection<String> oldNames) {
        var names = listTaskNames().values();
        for (var edit : editsOfFailedTask.entrySet()) {
            var work = edit.getKey();
            var name = edit.getValue();
            boolean isCertain = work.task().equals(name)
                    ? Collections.frequency(names, name) == Collections.frequency(oldNames, name)
                    : tasks.values().stream()
                                    .filter(other -> other.type().equals(work.type())
                                            && !other.isReadOnly()
                                            && other.isTriggered() == work.isTriggered()
                                            && !oldNames.contains(other.task()))
                                    .count()
                            == 1;
            if (!isCertain) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }

    /** Returns whether a task with the given name has work on a host. */
    boolean hasTask(String name, String host) {
        return hostsByName.getOrDefault(name, Set.of()).contains(host);
    }

    /** Describes the differences so far that prevent a resume. After the last stage, those include the work that is missing. */
    Optional<String> describeConflicts(boolean isAtEnd) {
        if (isAtEnd) {
            noteRemovedWork();
        }
        return Optional.of(String.join("; ", describeDifferences(Difference::preventsResume)))
                .filter(text -> !text.isEmpty());
    }

    /** Queries the hosts, because the text of a command does not have to name the files that the command writes. */
    void noteChangedFiles(WrittenFileCheck check) throws IOException {
        for (var work : rewrites) {
            if (check.hasOtherContent(work.host(), work.path().orElseThrow(), work.task())) {
                note(Difference.ERASES, work);
            }
        }
    }

    /** Returns an error for the differences so far that can lose work, and that the operator has not accepted. */
    Optional<Problem> describeRisks(ResumeOptions options) {
        Predicate<Difference> isOpen = difference -> difference
                .findCode()
                .filter(code -> !allowed.contains(code) && !options.allows(code))
                .isPresent();
        var codes = differences.keySet().stream()
                .filter(isOpen)
                .flatMap(difference -> difference.findCode().stream())
                .toArray(String[]::new);
        return codes.length == 0
                ? Optional.empty()
                : Optional.of(Problem.onCommandLine(
                        codes[0],
                        "the correction conflicts with finished work: "
                                + String.join("; ", describeDifferences(isOpen)),
                        "take back the change and resume. If the commands are safe to repeat, run "
                                + options.suggestNewRun() + ". To continue anyway and repair the hosts by hand, run "
                                + options.suggestAllowing(codes)));
    }

    private void noteRemovedWork() {
        for (var each : listUnmatchedChanges()) {
            note(each.position() == Position.FAILED_TASK ? Difference.FAILED_TASK : Difference.REMOVED, each.work());
        }
        if (differences.containsKey(Difference.REMOVED)) {
            // Every task after a removed one seems to precede finished work.
            differences.remove(Difference.INSERTED);
        }
    }

    private void note(Difference difference, Work work) {
        differences
                .computeIfAbsent(difference, _ -> new LinkedHashMap<>())
                .computeIfAbsent(work.describe(), _ -> new TreeSet<>())
                .add(work.host());
    }

    /** Describes the selected differences so far, as sentences without a final period. */
    List<String> describeDifferences(Predicate<Difference> isSelected) {
        var lines = new ArrayList<String>();
        differences.forEach((difference, tasks) -> {
            if (isSelected.test(difference)) {
                tasks.forEach((task, hosts) -> lines.add(task + describe(difference, String.join(", ", hosts))));
            }
        });
        return lines;
    }

    private static String describe(Difference difference, String hosts) {
        var finished = " has finished on " + hosts;
        return switch (difference) {
            case FAILED_TASK -> finished + " in its earlier form, and does not run there again";
            case FILE -> finished + ", but would now write something else, so it runs again";
            case LATER_FILE -> finished + ", and runs again because an earlier file task does";
            case KEPT_PATH -> " is left out on " + hosts + ", because a finished command may have written to its path";
            case LATE -> " runs on " + hosts + " after the failed task, which has finished there";
            case AFTER_FILE -> finished + " with the earlier content of a file, and does not run again";
            case ERASES -> " would overwrite a file on " + hosts + " that a finished command or a person has changed";
            case HANDLER -> finished + ", and runs again if a task notifies this handler of a new change";
            case CHANGED -> finished + ", but would now do something else";
            case INSERTED -> " would now run on " + hosts + " before tasks that have finished";
            case REMOVED -> finished + ", but would no longer run there";
        };
    }

    /** Adds the results of the omitted steps. A repeated step counts as changed if either of its runs has made a change. */
    Map<StepResult.Key, StepResult> complete(Map<StepResult.Key, StepResult> results) {
        var all = new HashMap<>(omittedResults);
        results.forEach((key, result) -> {
            if (isChanged(result)) {
                newChanges.add(key);
            }
            all.put(key, merge(findEarlierResult(key), result));
        });
        return all;
    }

    /** Returns the outcome in which the new and the changed steps make a change, and no command prints anything. */
    StageOutcome assumeOutcome(Progress.Stage stage) {
        var changed = new StepResult(
                StepResult.Status.CHANGED,
                Optional.empty(),
                Optional.of(new CommandResult(0, "", "", false)),
                Map.of());
        var entries = new ArrayList<StageOutcome.Entry>();
        for (var part : stage.parts()) {
            var key = part.key();
            if (!omitted.contains(key)) {
                boolean isAsBefore = findEarlierResult(key).isPresent() && !differingFiles.contains(key);
                entries.add(new StageOutcome.Entry(key, isAsBefore ? SKIPPED : changed));
            }
        }
        return new StageOutcome(StageOutcome.Kind.FINISHED, entries);
    }

    static StepResult merge(Optional<StepResult> earlier, StepResult result) {
        return switch (result.status()) {
            case SKIPPED -> earlier.orElse(result);
            case UNCHANGED ->
                earlier.filter(FinishedWork::isChanged).isPresent()
                        ? new StepResult(
                                StepResult.Status.CHANGED, result.failure(), result.command(), result.outputs())
                        : result;
            case CHANGED, FAILED -> result;
        };
    }

    static boolean isChanged(StepResult result) {
        return result.status() == StepResult.Status.CHANGED;
    }

    private Optional<StepResult> findEarlierResult(StepResult.Key key) {
        return Optional.ofNullable(decisions.get(key)).flatMap(Decision::earlier);
    }

    /** Returns the locations of the tasks that have no work left. */
    Set<String> listOmittedTasks() {
        return isTaskFinished.keySet().stream().filter(isTaskFinished::get).collect(Collectors.toSet());
    }

    boolean isOmitted(StepResult.Key key) {
        return omitted.contains(key);
    }

    /** Returns the work that has been decided since the previous call. */
    List<Work.Recorded> takeRecords() {
        var taken = List.copyOf(unrecorded);
        unrecorded.clear();
        return taken;
    }

    private NavigableMap<Integer, Finished> getUnmatched(String host) {
        return unmatched.computeIfAbsent(host, _ -> new TreeMap<>());
    }
}
