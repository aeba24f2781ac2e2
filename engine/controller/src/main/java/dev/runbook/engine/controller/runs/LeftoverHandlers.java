package dev.runbook.engine.controller.runs;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.interpreter.stage.InheritedHandlers;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.inventory.HostListParser;
import dev.runbook.engine.language.inventory.InventoryLoader;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.MarkRevertedAction;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.RunInvocation;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.TaskRecord;
import dev.runbook.engine.runtime.plan.HandlerTrigger;
import dev.runbook.engine.runtime.plan.Planner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the handlers that are still due, because a run has kept the change that notified them and has ended before they ran. */
public final class LeftoverHandlers {
    private LeftoverHandlers() {}

    /** Returns the hosts on which the earlier runs of a file with the same inventory have left a handler due, by its name. */
    public static Map<String, List<String>> find(RunStore store, Path runbook, RunbookLoadRequest request)
            throws UsageException {
        var due = new TreeMap<String, List<String>>();
        search(store, runbook, request).forEach(leftover -> add(due, leftover.handler(), leftover.host()));
        return due;
    }

    private record Leftover(String run, String handler, String host) {}

    private static List<Leftover> search(RunStore store, Path runbook, RunbookLoadRequest request)
            throws UsageException {
        var environment = request.environment();
        var file = environment.workingDirectory().resolve(runbook).normalize();
        var inventories = normalize(request.inventories().stream()
                .map(path -> HostListParser.makeInventoryPathAbsolute(path, environment))
                .toList());
        var own = new ArrayList<Run>();
        var all = new ArrayList<Run>();
        var lastSuccess = Instant.EPOCH;
        try {
            for (var id : store.listRuns()) {
                // An ID has the time of the plan, so a run with a lower ID may still have followed that success.
                if (store.journalPath(id).toFile().lastModified() < lastSuccess.toEpochMilli()) {
                    continue;
                }
                var events = store.readEventsBeforeCorruption(id);
                if (events.isEmpty()
                        || !(events.getFirst() instanceof RunEvent.RunBegan began)
                        || RunIdentityGenerator.isSimulatedRunId(id)) {
                    continue;
                }
                var earlier = Path.of(began.call().runbookFile()).normalize();
                boolean isOwn = earlier.equals(file)
                        && !Collections.disjoint(normalize(began.call().inventories()), inventories);
                if (!isOwn && !isCopy(began.call(), file, inventories, request)) {
                    continue;
                }
                var run = new Run(id, began, events, JournalFile.replayEvents(events));
                if (run.state().listPlannedSteps().stream()
                        .flatMap(RunPlan.Step::streamActions)
                        .anyMatch(MarkRevertedAction.class::isInstance)) {
                    continue;
                }
                all.add(run);
                if (isOwn) {
                    own.add(run);
                    if (run.hasSucceededEverywhere() && began.at().isAfter(lastSuccess)) {
                        lastSuccess = began.at();
                    }
                }
            }
            var newestFirst =
                    Comparator.comparing((Run run) -> run.began().at()).reversed();
            own.sort(newestFirst);
            all.sort(newestFirst);
            // A copy of the playbook may manage another site with the same host names, so its success clears no due
            // handler.
            return Stream.concat(listLeftovers(store, own).stream(), listLeftovers(store, all).stream())
                    .toList();
        } catch (IOException e) {
            throw new UsageException("cannot look for the due handlers of earlier runs: " + e.getMessage());
        }
    }

    private record Run(String id, RunEvent.RunBegan began, List<RunEvent> events, RunState state) {
        boolean hasSucceededEverywhere() {
            var inputs = began.call().inputs();
            return hasEndedAs(events, RunEvent.ExitState.SUCCEEDED)
                    && !inputs.containsKey(RunInvocation.LIMIT)
                    && !inputs.containsKey(RunInvocation.UNREACHABLE);
        }
    }

    /** Takes the due handlers of each host from the newest run that recorded them. That run has inherited the older handlers. */
    private static List<Leftover> listLeftovers(RunStore store, List<Run> newestFirst) throws IOException {
        var leftovers = new ArrayList<Leftover>();
        var decided = new HashSet<String>();
        for (var run : newestFirst) {
            var hosts = new HashSet<>(run.began().hosts());
            if (run.hasSucceededEverywhere()) {
                break;
            } else if (hasEndedAs(run.events(), RunEvent.ExitState.SUCCEEDED)) {
                decided.addAll(hosts);
            } else if (keepsChanges(run.events(), run.state())) {
                hosts.removeAll(decided);
                store.findRevertingRun(run.id()).ifPresent(revert -> hosts.removeAll(listHosts(store, revert)));
                listDue(run.events())
                        .forEach((handler, notified) -> notified.stream()
                                .filter(hosts::contains)
                                .forEach(host -> leftovers.add(new Leftover(run.id(), handler, host))));
                if (run.state().isStopped() && hasInterpreterReport(run.events(), run.state())) {
                    decided.addAll(hosts);
                }
            }
        }
        return leftovers;
    }

    /** Returns whether a run has used these files at other paths, as in another checkout or with a temporary inventory. */
    private static boolean isCopy(RunInvocation call, Path file, Set<Path> inventories, RunbookLoadRequest request)
            throws UsageException {
        var earlier = Path.of(call.runbookFile()).normalize();
        var earlierInventories = normalize(call.inventories());
        if (!Objects.equals(earlier.getFileName(), file.getFileName())) {
            return false;
        }
        if (!Collections.disjoint(earlierInventories, inventories)) {
            return !Files.exists(earlier)
                    || (Files.exists(file) && call.runbookSha256().equals(LocalFileHash.hashFiles(List.of(file))));
        }
        var content = LocalFileHash.hashFiles(request.inventories().stream()
                .map(request.environment().workingDirectory()::resolve)
                .toList());
        boolean hasMovedAlong = earlierInventories.stream()
                .filter(Path::isAbsolute)
                .anyMatch(path -> inventories.contains(
                        file.resolve(earlier.relativize(path)).normalize()));
        return call.inventorySha256().equals(content)
                && (hasMovedAlong
                        || (content.isPresent()
                                && earlier.equals(file)
                                && earlierInventories.stream().noneMatch(Files::exists)));
    }

    /** Leaves out the variables next to the playbook, which the inventories of different sites share. */
    private static Set<Path> normalize(List<String> inventories) {
        return inventories.stream()
                .map(Path::of)
                .filter(path -> !InventoryLoader.isVariablesDirectory(path))
                .map(Path::normalize)
                .collect(Collectors.toSet());
    }

    private static List<String> listHosts(RunStore store, String run) {
        return ((RunEvent.RunBegan) store.readEventsBeforeCorruption(run).getFirst()).hosts();
    }

    private static boolean hasEndedAs(List<RunEvent> events, RunEvent.ExitState ending) {
        return events.getLast() instanceof RunEvent.RunEnded ended && ended.ending() == ending;
    }

    /** Returns whether a run has neither succeeded nor rolled back, so that its changes remain on the hosts. */
    private static boolean keepsChanges(List<RunEvent> events, RunState state) {
        return state.plan().isPresent()
                && !hasEndedAs(events, RunEvent.ExitState.ROLLED_BACK)
                && !hasEndedAs(events, RunEvent.ExitState.SUCCEEDED);
    }

    private static boolean hasInterpreterReport(List<RunEvent> events, RunState state) {
        var failures = state.failures().current();
        return state.resultsLength() > 0
                && !failures.isEmpty()
                && (listTasks(events).isEmpty()
                        || failures.getFirst().report().tasks().isPresent());
    }

    /** Returns the hosts on which one run has left a handler due, by the name of the handler. */
    public static Map<String, List<String>> listDue(List<RunEvent> events) {
        var state = JournalFile.replayEvents(events);
        if (!keepsChanges(events, state)) {
            return new TreeMap<>();
        }
        if (hasInterpreterReport(events, state)) {
            return state.failures().dueHandlers();
        }
        // A saved plan runs without the interpreter, so only its steps show what is due.
        var due = new TreeMap<String, List<String>>();
        var tasks = listTasks(events);
        for (var task : tasks) {
            for (var host : task.hosts()) {
                boolean isNotified = host.notifiers().isEmpty()
                        || host.notifiers().stream().anyMatch(step -> hasChanged(state, step));
                if (isNotified
                        && host.items().stream()
                                .flatMap(item -> item.steps().stream())
                                .anyMatch(step -> isPendingHandler(state, step.step(), step.host()))) {
                    add(due, task.name(), host.name());
                }
            }
        }
        for (var step : tasks.isEmpty() ? state.listPlannedSteps() : List.<RunPlan.Step>of()) {
            step.actions().keySet().stream()
                    .filter(host -> isPendingHandler(state, step.index(), host) && !state.skipsHandler(step, host))
                    .forEach(host -> add(due, step.name(), host));
        }
        return Collections.unmodifiableMap(due);
    }

    private static List<TaskRecord> listTasks(List<RunEvent> events) {
        var tasks = new TreeMap<Integer, TaskRecord>();
        for (var event : events) {
            var review = event instanceof RunEvent.RunPlanned planned
                    ? planned.review()
                    : event instanceof RunEvent.StagePlanned staged
                            ? staged.review()
                            : Optional.<RunEvent.PlanReview>empty();
            review.flatMap(RunEvent.PlanReview::tasks)
                    .ifPresent(records -> records.forEach(task -> tasks.put(task.number(), task)));
        }
        return List.copyOf(tasks.values());
    }

    private static boolean hasChanged(RunState state, TaskRecord.StepOnHost notifier) {
        var step = state.steps().get(notifier.step());
        return step != null
                && step.hasAction(notifier.host(), (_, status) -> status.hasBegun())
                && !state.hasChangedNothing(new HandlerTrigger(notifier.step(), notifier.host()));
    }

    private static boolean isPendingHandler(RunState state, int index, String host) {
        var planned = state.listPlannedSteps().get(index);
        var started = state.steps().get(index);
        return planned.roles().contains(Planner.HANDLER)
                && !planned.actionsOn(host).isEmpty()
                && (started == null || started.hasAction(host, (_, status) -> !status.hasSucceeded()));
    }

    private static void add(Map<String, List<String>> due, String handler, String host) {
        var hosts = due.computeIfAbsent(handler, _ -> new ArrayList<>());
        if (!hosts.contains(host)) {
            hosts.add(host);
        }
    }

    /** Returns an error if a run on the given hosts would succeed without a handler that it has inherited. */
    public static Optional<Problem> findDropped(
            RunStore store,
            InheritedHandlers inherited,
            Collection<String> hosts,
            RunbookLoadRequest request,
            RunbookLoadResult.LoadedRunbook loaded)
            throws UsageException {
        var dropped = new TreeMap<String, String>();
        inherited.due().forEach((handler, notified) -> {
            var missing = new TreeSet<>(notified);
            missing.removeIf(host -> !hosts.contains(host) || inherited.isFound(handler, host));
            if (!missing.isEmpty()) {
                dropped.put(handler, "\"" + handler + "\" on " + String.join(", ", missing));
            }
        });
        var codes = new ArrayList<>(
                AllowedProblems.listCodes(request).stream().map(String::valueOf).toList());
        if (dropped.isEmpty() || codes.contains(AllowedProblems.HANDLER_DUE)) {
            return Optional.empty();
        }
        codes.add(AllowedProblems.HANDLER_DUE);
        var command = SuggestedCommand.apply(request.runbook().toString())
                .withInputs(RecordedArguments.listPrintableVariables(
                        request, !loaded.runbook().inputs().isEmpty()))
                .withInputs("allow=" + String.join(",", codes))
                .with(RecordedArguments.of(request, loaded).listSelectionOptions());
        var runs = new TreeMap<String, String>();
        search(store, request.runbook(), request)
                .forEach(leftover -> runs.putIfAbsent(leftover.handler(), leftover.run()));
        runs.keySet().retainAll(dropped.keySet());
        var resumes = runs.values().stream()
                .distinct()
                .map(run -> SuggestedCommand.of("resume", run).inBackticks())
                .collect(Collectors.joining(" and "));
        return Optional.of(Problem.onCommandLine(
                AllowedProblems.HANDLER_DUE,
                "an earlier run has left handlers due that this run may not execute: "
                        + String.join("; ", dropped.values()),
                "continue that run with " + resumes
                        + ", or give the play handlers of these names that depend on no result. To drop those that this run does not reach, do their work by hand, and run "
                        + command.inBackticks()));
    }
}
