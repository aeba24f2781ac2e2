package dev.runbook.engine.controller.stages;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.ReplayException;
import dev.runbook.engine.controller.runs.ResumeOptions;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.interpreter.playbook.PlaybookFiles;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.inventory.InventoryFingerprint;
import dev.runbook.engine.runtime.execute.StageResults;
import dev.runbook.engine.runtime.execute.WrittenFileCheck;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.TaskRecord;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.StageLayout;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.core.JacksonException;

/**
 * The changes that the operator has made to the sources of a stopped playbook. The run continues with a new interpreter,
 * which starts at the first task. That interpreter gets the recorded answers, and {@link FinishedWork} keeps the finished
 * steps from running again.
 */
public final class Correction {
    static final String KEY = "correction";

    private static final String KEEP_FAILED_TASK =
            "To skip the task, keep it, and add a `when` that is false only where it has failed";

    /** A recursive include may never end with assumed results. */
    private static final int MAX_PREVIEW_STAGES = 1000;

    /**
     * The entry of the results file at which the replay of a corrected run starts.
     *
     * @param answers the positions of the earlier entries that the new interpreter gets instead of reading again
     * @param passedChecks the checks of {@code creates} or {@code removes} that the failed task omits, because its command has finished, or may have satisfied the check with a partial effect
     * @param namesBeforeRenaming the names of the earlier tasks, if the failed task no longer has its name
     * @param lastTask the highest number of a task in the journal
     * @param allowed the codes that the operator has accepted with this correction. It is absent in the file of an older version.
     */
    record Header(
            RunSources sources,
            List<Work.Finished> finished,
            List<Integer> answers,
            List<String> passedChecks,
            Set<StageLayout.HostFile> privateFiles,
            Optional<Set<String>> namesBeforeRenaming,
            int lastTask,
            Optional<List<String>> allowed) {}

    /**
     * What a resume with the correction would do.
     *
     * @param plan the next stage
     * @param laterTasks the tasks that are expected after that stage
     * @param notes what happens to finished tasks, as sentences without a final period
     */
    public record Preview(Plan plan, List<String> laterTasks, List<String> notes) {}

    private final EngineContext engine;
    private final PreviousRun run;
    private final RunRecord recorded;
    private final RunbookLoadRequest request;
    private final ControllerFileAccess files;
    private final Set<String> changes = new TreeSet<>();
    private final List<Integer> answers = new ArrayList<>();

    /** The keys of {@link Answers} for which the new interpreter gets a recorded answer. */
    private final Set<String> reusedReads = new HashSet<>();

    private Set<String> finishedTasks = Set.of();
    private Map<String, Set<HostReader.Read>> reads = Map.of();
    private final Instant stoppedAt;
    private Optional<Set<String>> namesBeforeRenaming = Optional.empty();
    private RunSources sources;

    private Correction(EngineContext engine, PreviousRun run, RunRecord recorded, RunbookLoadRequest request) {
        this.engine = engine;
        this.run = run;
        this.recorded = recorded;
        this.request = request;
        sources = recorded.sources;
        files = new LocalFileReader(
                request.environment().remote(), request.environment().workingDirectory());
        stoppedAt = run.events().reversed().stream()
                .filter(event -> event instanceof RunEvent.RunFailed || event instanceof RunEvent.ActionEnded)
                .findFirst()
                .orElse(run.startEvent())
                .at();
    }

    /**
     * Returns the correction if a source of a stopped playbook has changed. Contacts no host.
     *
     * @param inventory provides the inventories, the passwords and the arguments of {@code -e}
     * @throws UsageException if the run would ignore a change
     */
    public static Optional<Correction> find(EngineContext engine, PreviousRun run, RunbookLoadRequest inventory)
            throws UsageException {
        run.setVariables(inventory, /* isPlaybook= */ listTasks(run).isPresent());
        var variables = run.listUnneededSecrets();
        var found =
                run.goesForward() ? load(engine, run, inventory, !variables.isEmpty()) : Optional.<Correction>empty();
        if (found.isEmpty()) {
            run.requireRecordedInputs(variables);
            return found;
        }
        var correction = found.get();
        run.removeSecrets(variables);
        boolean isAccepted = run.state().isStopped()
                && correction.recorded.isComplete()
                && run.plan().steps().stream()
                        .noneMatch(step -> step.commits() || step.roles().contains(StepExecutionRole.STOPS_MEMBERS));
        if (!correction.request.values().equals(correction.sources.values())) {
            if (!isAccepted || variables.stream().anyMatch(name -> name.startsWith("ansible_"))) {
                throw run.refuseVariables(variables);
            }
            correction.changes.add("the variables of -e");
        }
        if (isAccepted && correction.changes.isEmpty()) {
            correction.findNewFile(inventory);
        }
        if (correction.changes.isEmpty()) {
            return Optional.empty();
        }
        if (isAccepted) {
            return found;
        }
        run.requireResumable();
        // The plan of a last stage has all its content from the same moment.
        run.requireResumableWithoutResults(
                String.valueOf(
                        ReplayException.forChanged(correction.describeChanges()).getMessage()),
                SuggestedCommand.of("rollback", run.runId()));
        return Optional.empty();
    }

    /** Returns empty for a runbook, and if the sources cannot be read again. A replay then reports what is missing. */
    private static Optional<Correction> load(
            EngineContext engine, PreviousRun run, RunbookLoadRequest inventory, boolean hasVariables) {
        if (run.state().resultsLength() == 0 || listTasks(run).isEmpty()) {
            return Optional.empty();
        }
        try (var file = ResultsFile.open(engine.store().resultsPath(run.runId()))) {
            var recorded = new RunRecord(file, run.state());
            var request = recorded.sources.toRequest(inventory, run.secrets());
            var correction =
                    new Correction(engine, run, recorded, hasVariables ? addVariables(request, inventory) : request);
            if (!recorded.sources.canBeReadAgain()) {
                return Optional.empty();
            }
            correction.findChanges(file);
            return Optional.of(correction);
        } catch (IOException | UncheckedIOException | JacksonException | ReplayException _) {
            return Optional.empty();
        }
    }

    private static RunbookLoadRequest addVariables(RunbookLoadRequest request, RunbookLoadRequest given) {
        var values = new ArrayList<>(request.values());
        var known = values.stream()
                .filter(value -> !value.equals(Interpreter.ESCALATION))
                .map(value -> resolveFile(value, request))
                .toList();
        var added = given.values().stream()
                .filter(value -> !value.equals(Interpreter.ESCALATION))
                .map(value -> resolveFile(value, given))
                .toList();
        // A later argument overrides an earlier one, so only a repetition of the last arguments is certain to change
        // nothing.
        if (added.size() > known.size()
                || !known.subList(known.size() - added.size(), known.size()).equals(added)) {
            added.forEach(text -> values.add(new RunbookLoadRequest.InputArgument(text, "-e")));
        }
        return request.withValues(values);
    }

    private static String resolveFile(RunbookLoadRequest.InputArgument value, RunbookLoadRequest request) {
        var text = value.text().strip();
        return text.startsWith("@") ? "@" + request.environment().resolvePath(text.substring(1)) : value.text();
    }

    private void findChanges(ResultsFile file) {
        var current = RunSources.hashFiles(
                recorded.files.keySet().stream().map(Path::of).toList());
        current.forEach((path, hash) -> {
            if (!hash.equals(recorded.files.get(path)) && Files.exists(Path.of(path))) {
                changes.add(path);
            }
        });
        for (int position : recorded.answers) {
            if (isStillValid(file, position)) {
                answers.add(position);
                RecordingHostReader.findControllerKey(file.readKey(position)).ifPresent(reusedReads::add);
                RecordingHostReader.readOutputs(file, position)
                        .forEach(output -> output.key().ifPresent(reusedReads::add));
            }
        }
        recorded.listWork().forEach(work -> changes.addAll(listChangedSources(work)));
        // The replay of any other run compares the inventory itself.
        var inventory = RunbookLoader.loadInventory(request).inventory();
        if (run.state().isStopped()
                && !InventoryFingerprint.ofTaskVariables(inventory).equals(sources.inventory())) {
            changes.add("the inventory");
        }
    }

    /** Notes a file that has no hash in the record, because the file was missing, or only the failed task has read it. */
    private void findNewFile(RunbookLoadRequest inventory) {
        try {
            StageDrivers.replay(engine, run, inventory, path -> {
                        if (!recorded.files.containsKey(path.toString()) && isWrittenAfterStop(path)) {
                            changes.add(path.toString());
                            // With that file, the interpreter would go on to tasks that the operator has not confirmed.
                            throw ReplayException.forChanged(path.toString());
                        }
                    })
                    .close();
        } catch (ReplayException _) {
            // The replay of the resume reports any other cause.
        }
    }

    /** Returns whether the new interpreter gets a recorded answer. Notes a file whose content has changed. */
    private boolean isStillValid(ResultsFile file, int position) {
        var key = RecordingHostReader.findControllerKey(file.readKey(position)).orElse("");
        var path = PlaybookFiles.findFileOfRead(key);
        if (path.isEmpty()) {
            return !PlaybookFiles.isSearch(key)
                    || !RecordingHostReader.readTexts(file, position).isEmpty();
        }
        if (isEditedAfterStop(path.get())) {
            try {
                if (!RecordingHostReader.readTexts(file, position).contains(Files.readString(path.get()))) {
                    changes.add(path.get().toString());
                }
            } catch (IOException _) {
                // The task reports the error.
                changes.add(path.get().toString());
            }
        }
        return !changes.contains(path.get().toString());
    }

    private List<String> listChangedSources(Work work) {
        var changed = new ArrayList<String>();
        work.sources().forEach((path, hash) -> {
            if (isEditedAfterStop(Path.of(path))
                    && !WorkDigest.hashSource(Path.of(path), files).equals(hash)) {
                changed.add(path);
            }
        });
        return changed;
    }

    /** The run itself may have changed or removed a file on the controller after a task has read that file. */
    private boolean isEditedAfterStop(Path source) {
        try {
            // A link to a directory above the source may have got another target.
            return isWrittenAfterStop(source) || !source.toRealPath().equals(source);
        } catch (IOException _) {
            return Files.exists(source);
        }
    }

    private boolean isWrittenAfterStop(Path source) {
        try (var paths = Files.walk(source, FileVisitOption.FOLLOW_LINKS)) {
            for (var path : paths.toList()) {
                // Unlike the time of modification, this time cannot be copied from another file.
                for (var time : List.of(
                        Files.getAttribute(path, "unix:ctime"),
                        Files.getAttribute(path, "unix:ctime", LinkOption.NOFOLLOW_LINKS))) {
                    if (((FileTime) time).toInstant().isAfter(stoppedAt)) {
                        return true;
                    }
                }
            }
            return false;
        } catch (IOException | UncheckedIOException _) {
            return Files.exists(source);
        }
    }

    /** Returns the reads that may be out of date. The new plan already rests on a fresh answer to every other read. */
    Reevaluation.Stop retainReusedReads(Reevaluation.Stop stop) {
        var keys = new HashSet<>(stop.later().map(Answers::listKeys).orElse(Set.of()));
        keys.removeAll(stop.planned().listKeys());
        keys.addAll(reusedReads);
        return new Reevaluation.Stop(
                stop.planned().retainReads(keys),
                stop.stopped().map(all -> all.retainReads(keys)),
                stop.later().map(all -> all.retainReads(keys)));
    }

    /** Returns the locations in the corrected playbook of the tasks that do not run again, after a {@link #preview}. */
    Set<String> finishedTasks() {
        return finishedTasks;
    }

    /** See {@link ResultsFile#listReads}. Known after a {@link #preview}. */
    Map<String, Set<HostReader.Read>> listReads() {
        return reads;
    }

    ResumeOptions options() {
        return run.resumeOptions();
    }

    /** Names the sources that have changed. */
    public String describeChanges() {
        return String.join(", ", changes);
    }

    /**
     * Evaluates the corrected playbook, and plans its next stage. Changes nothing.
     *
     * @throws UsageException if the run cannot continue with the correction
     */
    public Preview preview(NodeSet fleet) throws UsageException {
        try (var file = ResultsFile.open(engine.store().resultsPath(run.runId()))) {
            var preview = evaluate(file, fleet);
            return preview.isPresent() ? preview.get() : evaluate(file, fleet).orElseThrow();
        } catch (IOException | ReplayException e) {
            throw new UsageException("cannot resume run " + run.runId() + " with the changes to " + describeChanges()
                    + ": " + e.getMessage());
        }
    }

    /** Returns empty after finding that the failed task has been renamed, which requires another evaluation. */
    private Optional<Preview> evaluate(ResultsFile file, NodeSet fleet) throws UsageException, IOException {
        var state = run.state();
        var header = createHeader(state, Optional.empty());
        var results = ResultsFile.createPreviewOf(file);
        try (var driver = createDriver(results)) {
            var evaluation = driver.startPreview(header, fleet);
            var first = requireStage(evaluation.progress());
            Optional<Plan> plan = Optional.empty();
            var rejection = "";
            try {
                plan = Optional.of(driver.planPreview(first, state));
            } catch (ReplayException e) {
                // A difference from the finished work would explain the failure better.
                rejection = String.valueOf(e.getMessage());
            }
            var later = new LinkedHashSet<String>();
            var read = new HashSet<>(first.runbook().runbook().includedFiles());
            Progress progress = first;
            for (int count = 0;
                    count < MAX_PREVIEW_STAGES && progress instanceof Progress.Stage stage && !stage.isLast();
                    count++) {
                progress = evaluation.advance(evaluation.finishedWork().assumeOutcome(stage));
                if (progress instanceof Progress.Stage next) {
                    next.runbook().selectedSteps().forEach(step -> later.add(step.name()));
                    read.addAll(next.runbook().runbook().includedFiles());
                }
            }
            var work = evaluation.finishedWork();
            var oldNames = recorded.listTaskNames();
            var newNames = work.listTaskNames();
            var dropped = work.listUnmatchedChanges().stream()
                    .filter(each -> each.position() == Work.Position.FAILED_TASK)
                    .toList();
            if (namesBeforeRenaming.isEmpty()
                    && dropped.stream()
                            .map(each -> each.work().task())
                            .anyMatch(name -> Collections.frequency(newNames.values(), name)
                                    < Collections.frequency(oldNames, name))) {
                namesBeforeRenaming = Optional.of(Set.copyOf(oldNames));
                return Optional.empty();
            }
            if (progress instanceof Progress.EscalationNeeded) {
                var _ = requireStage(progress);
            }
            boolean isAtEnd = progress instanceof Progress.Stage stage && stage.isLast();
            requireNoConflicts(work.describeConflicts(isAtEnd));
            var ambiguous = work.findAmbiguousEdit(oldNames);
            if (ambiguous.isPresent()) {
                throw new ReplayException("the failed task \"" + ambiguous.get()
                        + "\" has partly finished, and it is unclear which task is its new form. Keep its name, and give each new task a name of its own. "
                        + KEEP_FAILED_TASK);
            }
            if (isAtEnd) {
                dropped.forEach(each -> requireDueHandlers(each, work));
            }
            if (plan.isEmpty()) {
                throw new ReplayException(rejection);
            }
            work.noteChangedFiles(new WrittenFileCheck(fleet, run.runId(), state));
            var risks = work.describeRisks(options());
            if (risks.isPresent()) {
                throw new UsageException(risks.get());
            }
            recorded.files.keySet().stream().map(Path::of).filter(Files::exists).forEach(read::add);
            sources = driver.describeSources(read, newNames);
            finishedTasks = work.listOmittedTasks();
            reads = results.listReads();
            return Optional.of(new Preview(plan.get(), List.copyOf(later), work.describeDifferences(_ -> true)));
        } catch (PlaybookHostReader.UnreadableHostException e) {
            throw new ReplayException(StopCauses.describeFirstError(e.problems));
        }
    }

    /** A task that is no longer in the playbook cannot notify a handler of the change that it has made. */
    private void requireDueHandlers(Work.Finished dropped, FinishedWork work) {
        var task = dropped.work();
        run.state().failures().dueHandlers().forEach((handler, hosts) -> {
            if (FinishedWork.isChanged(dropped.result())
                    && !task.isTriggered()
                    && hosts.contains(task.host())
                    && !work.hasTask(handler, task.host())) {
                throw new ReplayException("the handler \"" + handler + "\" is due on " + task.host()
                        + ", but would no longer run, because " + task.describe()
                        + " has finished there and is now left out. " + KEEP_FAILED_TASK);
            }
        });
    }

    private void requireNoConflicts(Optional<String> conflicts) {
        if (conflicts.isPresent()) {
            throw new ReplayException(
                    conflicts.get()
                            + ". Take back those changes to resume, or apply the playbook again if its commands are safe to repeat");
        }
    }

    static Progress.Stage requireStage(Progress progress) {
        return switch (progress) {
            case Progress.Stage stage -> stage;
            case Progress.Failure failure ->
                throw new ReplayException(StopCauses.fromFirstError(failure.problems())
                        .map(RunEvent.StopCause.TaskFailed::describe)
                        .orElse("the playbook still fails"));
            case Progress.EscalationNeeded() ->
                throw new ReplayException(
                        "a task now has `become`, but the run has started without sudo. Put sudo into the command, or apply the playbook again if its commands are safe to repeat");
        };
    }

    /** Returns the source of the remaining stages, after a {@link #preview}. The caller must close the driver. */
    public StageDriver openDriver() throws IOException {
        var driver = createDriver(ResultsFile.open(engine.store().resultsPath(run.runId())));
        driver.setPendingCorrection(this);
        return driver;
    }

    private StageDriver createDriver(ResultsFile results) {
        var loaded = RunSources.requireValid(new RunbookLoader(engine.catalog()).load(request));
        return StageDrivers.create(engine, request, loaded, sources, results);
    }

    /** Appends the header after the entries that the journal refers to. */
    Header record(ResultsFile file, RunState state, StageResults newest) {
        RunSources.requireUnchanged(sources.files());
        var header = createHeader(state, Optional.of(newest));
        file.continueAt(recorded.end);
        file.append(KEY, header);
        return header;
    }

    private Header createHeader(RunState state, Optional<StageResults> newest) {
        var finished = recorded.listFinished(
                state, newest, work -> !listChangedSources(work).isEmpty());
        return new Header(
                sources,
                finished,
                answers,
                recorded.listPassedChecks(finished),
                recorded.privateFiles,
                namesBeforeRenaming,
                listTasks(run).orElseThrow().stream()
                        .mapToInt(TaskRecord::number)
                        .max()
                        .orElse(0),
                Optional.of(run.allowedProblems()));
    }

    /** Returns the tasks in the journal of a playbook, or empty for a runbook. */
    private static Optional<List<TaskRecord>> listTasks(PreviousRun run) {
        var lists = new ArrayList<List<TaskRecord>>();
        for (var event : run.events()) {
            if (event instanceof RunEvent.RunPlanned planned) {
                planned.review().flatMap(RunEvent.PlanReview::tasks).ifPresent(lists::add);
            } else if (event instanceof RunEvent.StagePlanned staged) {
                staged.review().flatMap(RunEvent.PlanReview::tasks).ifPresent(lists::add);
            } else if (event instanceof RunEvent.RunFailed failed) {
                failed.report().tasks().ifPresent(lists::add);
            }
        }
        return lists.isEmpty()
                ? Optional.empty()
                : Optional.of(lists.stream().flatMap(List::stream).toList());
    }

    /** Returns the position of the last header before a position, or 0 if the run had no correction by then. */
    static int findHeader(ResultsFile file, long end) {
        int position = (int) end - 1;
        while (position > 0 && !file.readKey(position).equals(KEY)) {
            position--;
        }
        return position;
    }

    /** Reads the sources at a position that {@link #findHeader} has returned. */
    static RunSources readSources(ResultsFile file, int position) {
        return file.read(position, KEY, Header.class)
                .map(Header::sources)
                .or(() -> file.read(position, StageDriver.SOURCES, RunSources.class))
                .orElseThrow(ReplayException::forDifferentTasks);
    }
}
