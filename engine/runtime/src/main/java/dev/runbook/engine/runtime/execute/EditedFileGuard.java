package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.runtime.execute.EditedTreeFinder.RemainingAction;
import dev.runbook.engine.runtime.execute.RecentChangeQuery.LastAction;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.transport.LockLostException;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Keeps a run from overwriting a file that somebody edited during a pause.
 *
 * <p>The plan cannot predict the content of a file after a command. The run therefore records each version of the files
 * that it will overwrite: when it starts, and after each step that may have changed them. A version that was never
 * recorded is an edit. The record is stored on the host, where a controller that takes over the run can read it.
 *
 * <p>An interrupted step has recorded nothing, so a version is attributed to that step if the file has not changed since
 * the step's last action ended. {@link EditedTreeFinder} covers the paths inside directories.
 */
final class EditedFileGuard {
    /** The run file with one line for each known version: the SHA-256 of the path and the SHA-256 of the content. */
    private static final String RUN_FILE = "file-versions";

    /** The run file with one line for each edit that {@link #rememberEdits} has found. */
    private static final String EDITS_FILE = "edited-files";

    private static final int MAX_REPORTED_EDITS = 20;
    private static final Duration QUERY_TIMEOUT = Duration.ofMinutes(2);

    private final NodeSet fleet;
    private final NodeLockRequest claim;
    private final RunEventRecorder log;
    private final RunPlan plan;

    /** For each host, the paths that the plan overwrites. They are needed after every step, so they are listed once. */
    private final Map<String, List<Target>> targets = new ConcurrentHashMap<>();

    /** The index of the last step that follows each barrier. */
    private final Map<Integer, Integer> lastStepByBarrier = new HashMap<>();

    private record Target(int step, String path) {}

    EditedFileGuard(NodeSet fleet, NodeLockRequest claim, RunEventRecorder log, RunPlan plan) {
        this.fleet = fleet;
        this.claim = claim;
        this.log = log;
        this.plan = plan;
        for (var step : plan.steps()) {
            step.barrier().ifPresent(first -> lastStepByBarrier.merge(first, step.index(), Math::max));
        }
    }

    /** Records the current versions before a process executes its first step, when no edit has been found. */
    void recordInitialVersions(Set<String> hosts) {
        recordVersions(hosts, host -> listTargetsAfter(-1, host));
    }

    /** Records the versions that the given consecutive steps may have written, even if the steps have failed. */
    void recordVersionsAfter(List<RunPlan.Step> steps, Set<String> hosts) {
        // A finished step runs again only after a rollback, which restores a version that is already recorded.
        boolean finished =
                steps.stream().allMatch(step -> log.state().finished().contains(step.index()));
        int index = (finished ? steps.getLast() : steps.getFirst()).index();
        recordVersions(hosts, host -> {
            var changes = listEndedChanges(steps, host);
            var later = changes.isEmpty() ? List.<String>of() : listTargetsAfter(index, host);
            if (later.isEmpty() || changes.stream().anyMatch(Action::mayChangeUnknownPaths)) {
                return later;
            }
            var affected = changes.stream().flatMap(Action::streamAffectedPaths).toList();
            return later.stream()
                    .filter(path -> affected.stream().anyMatch(tree -> isAtOrBelow(path, tree)))
                    .toList();
        });
    }

    /** Returns the changes that have ended on a host, or none if the connection to the host was lost. */
    private List<Action> listEndedChanges(List<RunPlan.Step> steps, String host) {
        var changes = new ArrayList<Action>();
        for (var step : steps) {
            var started = log.state().steps().get(step.index());
            for (int index = 0; started != null && index < step.actionsOn(host).size(); index++) {
                var action = step.actionsOn(host).get(index);
                if (started.status(host, index) == ActionStatus.IN_DOUBT) {
                    return List.of();
                }
                if (started.status(host, index).hasBegun() && StaleCheckFinder.isChange(action)) {
                    changes.add(action);
                }
            }
        }
        return List.copyOf(changes);
    }

    private void recordVersions(Set<String> hosts, Function<String, List<String>> listPaths) {
        var paths = new LinkedHashMap<String, List<String>>();
        hosts.forEach(host -> paths.put(host, listPaths.apply(host)));
        paths.values().removeIf(List::isEmpty);
        NodeSet.runInParallel(paths.keySet(), host -> recordVersionsOn(host, paths.getOrDefault(host, List.of())));
    }

    private List<String> listTargetsAfter(int index, String host) {
        return targets.computeIfAbsent(host, this::listTargets).stream()
                .filter(target -> target.step() > index)
                .map(Target::path)
                .distinct()
                .toList();
    }

    private List<Target> listTargets(String host) {
        return plan.steps().stream()
                .flatMap(step -> step.actionsOn(host).stream()
                        .flatMap(EditedFileGuard::streamOverwrittenPaths)
                        .map(path -> new Target(step.index(), path)))
                .toList();
    }

    private static Stream<String> streamOverwrittenPaths(Action action) {
        return action.streamEffects(Effect.DiscardsContent.class).map(Effect.DiscardsContent::path);
    }

    private static boolean mayChange(Action action, String path) {
        return action.mayChangeUnknownPaths() || isAffectedBy(action, path);
    }

    private static boolean isAffectedBy(Action action, String path) {
        return action.streamAffectedPaths().anyMatch(tree -> isAtOrBelow(path, tree));
    }

    private static boolean isAtOrBelow(String path, String tree) {
        return (path + "/").startsWith(tree.endsWith("/") ? tree : tree + "/");
    }

    /** Returns whether the record on the host is up to date. */
    private boolean recordVersionsOn(String host, List<String> paths) {
        try {
            var stored = readRecord(host);
            var versions = new LinkedHashSet<>(stored.orElse(List.of()));
            if (versions.addAll(readCurrentVersions(host, paths).values()) || stored.isEmpty()) {
                fleet.node(host).writeRunFile(claim, RUN_FILE, String.join("\n", versions) + "\n");
            }
            return true;
        } catch (LockLostException e) {
            throw log.markLockLost(String.valueOf(e.getMessage()));
        } catch (NodeUnreachableException e) {
            // The next action on the host reports the failure. Without this version, a resume errs towards refusing.
            return false;
        }
    }

    /**
     * Returns a reason for each edited file that a remaining action would overwrite, and for each host on which the
     * files cannot be checked.
     */
    List<RunOutcome.UnresolvedAction> findEditedFiles(Set<String> hosts) {
        return NodeSet.listInParallel(hosts, this::findEditedFilesOn);
    }

    /**
     * Stores the edits that exist before a rollback to a checkpoint. The actions of the rollback are more recent than
     * those edits, and would hide them from the retry that follows.
     */
    void rememberEdits(Set<String> hosts) {
        // The rollback reports an unreachable host, and then changes nothing there that could hide an edit.
        var _ = ReachableHosts.query(hosts, host -> {
            var paths =
                    findEdits(host, findProgress(host)).stream().map(Edit::path).toList();
            if (!paths.isEmpty()) {
                fleet.node(host).writeRunFile(claim, EDITS_FILE, String.join("\n", describeContents(host, paths)));
            }
            return Optional.of(paths);
        });
    }

    /**
     * A path that somebody else has changed.
     *
     * @param canBeUndone whether the run recognizes the previous content, and continues once it is back
     * @param isCertain whether the path cannot have been changed by an action that was killed
     */
    private record Edit(String path, String step, boolean canBeUndone, boolean isCertain) {}

    /**
     * How far the run has come on a host.
     *
     * @param unrecorded the actions that have begun or were undone, and whose versions may not be recorded
     * @param unfinished those of the unrecorded actions that may have been killed, or whose undo may have been killed
     */
    private record Progress(List<RemainingAction> remaining, List<Action> unrecorded, List<Action> unfinished) {
        boolean mayHaveChanged(String path) {
            return unrecorded.stream().anyMatch(action -> mayChange(action, path));
        }

        /** Returns whether a change after the last record on the host is the work of the run's last action. */
        boolean explainsRecentChange(String path, LastAction lastAction) {
            return switch (lastAction) {
                case ENDED -> false;
                case RUNNING -> mayHaveChanged(path);
                case UNKNOWN, UNTIMED -> unrecorded.stream().anyMatch(action -> isAffectedBy(action, path));
            };
        }

        /** Returns whether an action may have left a version that is newer than the last record on the host. */
        boolean mayHaveWritten(Node node, String path, String version, LastAction lastAction) {
            for (var action : unrecorded) {
                var sha256 = findKnownWrite(action, path)
                        .flatMap(write ->
                                write.content().flatMap(node::findSha256).or(write::sha256));
                if (sha256.isPresent() && version.equals(formatVersion(path, sha256.get()))) {
                    return true;
                }
            }
            return mayWriteUnknownContent(lastAction == LastAction.UNTIMED ? unrecorded : unfinished, path);
        }

        Edit toEdit(String path, String step, LastAction lastAction) {
            return new Edit(path, step, false, lastAction == LastAction.ENDED || !mayHaveChanged(path));
        }
    }

    private List<RunOutcome.UnresolvedAction> findEditedFilesOn(String host) {
        var progress = findProgress(host);
        try {
            return findEdits(host, progress).stream()
                    .limit(MAX_REPORTED_EDITS)
                    .map(edit -> describeEdit(host, edit))
                    .toList();
        } catch (NodeUnreachableException e) {
            return List.of(new RunOutcome.UnresolvedAction(
                    host,
                    progress.remaining().getFirst().step(),
                    "check for edited files",
                    e.formatMessageWithoutHost(host)));
        }
    }

    private Collection<Edit> findEdits(String host, Progress progress) throws NodeUnreachableException {
        if (progress.remaining().stream()
                .map(RemainingAction::action)
                .noneMatch(action -> action.hasEffect(Effect.DiscardsContent.class)
                        || action.hasEffect(Effect.WritesIntoDirectory.class))) {
            return List.of();
        }
        var trees = new EditedTreeFinder(fleet.node(host), claim.run(), QUERY_TIMEOUT);
        var edits = new LinkedHashMap<String, Edit>();
        findUnknownVersions(host, progress, trees).forEach(edit -> edits.put(edit.path(), edit));
        for (var change : trees.find(progress.remaining())) {
            if (!progress.explainsRecentChange(change.path(), change.lastAction())) {
                edits.putIfAbsent(change.path(), progress.toEdit(change.path(), change.step(), change.lastAction()));
            }
        }
        for (var path : listRememberedEdits(host)) {
            progress.remaining().stream()
                    .filter(each -> isAffectedBy(each.action(), path))
                    .findFirst()
                    .ifPresent(each -> edits.putIfAbsent(path, new Edit(path, each.step(), false, true)));
        }
        return edits.values();
    }

    private List<Edit> findUnknownVersions(String host, Progress progress, EditedTreeFinder trees)
            throws NodeUnreachableException {
        var steps = new LinkedHashMap<String, String>();
        progress.remaining()
                .forEach(each ->
                        streamOverwrittenPaths(each.action()).forEach(path -> steps.putIfAbsent(path, each.step())));
        var known = readRecord(host);
        // The record is missing if the controller died before the first step.
        if (known.isEmpty()) {
            return List.of();
        }
        var versions = readCurrentVersions(host, List.copyOf(steps.keySet()));
        versions.values().removeAll(known.get());
        var edits = new ArrayList<Edit>();
        for (var version : versions.entrySet()) {
            var path = version.getKey();
            var step = steps.getOrDefault(path, "");
            if (!progress.mayHaveChanged(path)) {
                edits.add(new Edit(path, step, true, true));
                continue;
            }
            var changes = trees.query(
                            List.of(new RecentChangeQuery(claim.run(), path, RecentChangeQuery.Scope.FILE, "")))
                    .getFirst();
            if (changes.names().isEmpty()) {
                continue;
            }
            if (!progress.mayHaveWritten(fleet.node(host), path, version.getValue(), changes.lastAction())) {
                // All writes of a killed group have begun, including those that never reached their file.
                boolean isCertain = changes.lastAction() == LastAction.ENDED
                        || !mayWriteUnknownContent(progress.unrecorded(), path);
                edits.add(new Edit(path, step, false, isCertain));
            } else if (!progress.explainsRecentChange(path, changes.lastAction())) {
                edits.add(progress.toEdit(path, step, changes.lastAction()));
            }
        }
        return List.copyOf(edits);
    }

    /** Returns the paths that {@link #rememberEdits} has stored, and that still have the same content. */
    private List<String> listRememberedEdits(String host) throws NodeUnreachableException {
        var lines = fleet.node(host)
                .readRunFile(claim.run(), EDITS_FILE)
                .orElse("")
                .lines()
                .toList();
        var paths = lines.stream()
                .map(line -> URLDecoder.decode(line.substring(line.indexOf(' ') + 1), StandardCharsets.UTF_8))
                .toList();
        var current = paths.isEmpty() ? List.<String>of() : describeContents(host, paths);
        return IntStream.range(0, paths.size())
                .filter(index -> lines.get(index).equals(current.get(index)))
                .mapToObj(paths::get)
                .toList();
    }

    /** Returns a line of {@link #EDITS_FILE} for each path: its checksum or kind, and the URL-encoded path. */
    private List<String> describeContents(String host, List<String> paths) throws NodeUnreachableException {
        var results = queryChecksums(host, paths);
        return IntStream.range(0, paths.size())
                .mapToObj(index -> switch (results.get(index)) {
                            case HostQueryResult.TextResult(var hash) -> hash;
                            case HostQueryResult.NotFoundResult _ -> "missing";
                            case HostQueryResult _ -> "other";
                        }
                        + " " + URLEncoder.encode(paths.get(index), StandardCharsets.UTF_8))
                .toList();
    }

    private List<HostQueryResult> queryChecksums(String host, List<String> paths) throws NodeUnreachableException {
        return fleet.node(host)
                .query(
                        paths.stream()
                                .<HostQuery>map(HostQuery.FileChecksumQuery::new)
                                .toList(),
                        QUERY_TIMEOUT);
    }

    private RunOutcome.UnresolvedAction describeEdit(String host, Edit edit) {
        return new RunOutcome.UnresolvedAction(
                host,
                edit.step(),
                "overwrite " + edit.path(),
                edit.path()
                        + (edit.isCertain()
                                ? " was edited while the run was paused, and the run would discard the edit."
                                : " was changed by an action that was killed, or by somebody else afterwards, and the"
                                        + " run would discard the change.")
                        + " To continue, "
                        + (edit.canBeUndone()
                                ? "save a copy of the file, undo the edit"
                                : "move the file to a directory that the run does not change,")
                        + " and run "
                        + SuggestedCommand.of("resume", claim.run()).inBackticks() + ". To keep the edit, "
                        + (RunDecision.acceptsRollback(log.state())
                                ? "end the run with "
                                        + SuggestedCommand.of("rollback", claim.run())
                                                .inBackticks() + ", "
                                : "")
                        + "add the edit to the runbook and apply the runbook again");
    }

    private Progress findProgress(String host) {
        var state = log.state();
        var remaining = new ArrayList<RemainingAction>();
        var unrecorded = new ArrayList<Action>();
        var unfinished = new ArrayList<Action>();
        for (var step : plan.steps()) {
            if (hasRecordedVersionsAfter(step)) {
                continue;
            }
            var started = state.steps().get(step.index());
            var actions = step.actionsOn(host);
            for (int index = 0; index < actions.size(); index++) {
                var action = actions.get(index);
                var status = started == null ? ActionStatus.NOT_STARTED : started.status(host, index);
                if (status.hasEverBegun() && action.changesHostState()) {
                    unrecorded.add(action);
                    if (status != ActionStatus.DONE || RunDecision.resumesRollback(state)) {
                        unfinished.add(action);
                    }
                }
                // An action that failed or has no result runs again. A retry repeats all actions after the checkpoint.
                if (!state.finished().contains(step.index())
                        && (status != ActionStatus.DONE || RunDecision.resumesFromCheckpoint(state))) {
                    remaining.add(new RemainingAction(step.name(), action));
                }
            }
        }
        return new Progress(remaining, unrecorded, unfinished);
    }

    /**
     * Returns whether the versions that a step wrote are known to be recorded. Steps that hosts run independently are
     * recorded together, after the last of them has ended and before the next step starts.
     */
    private boolean hasRecordedVersionsAfter(RunPlan.Step step) {
        int first = step.barrier().orElse(step.index());
        int last = lastStepByBarrier.getOrDefault(first, first);
        return log.state().finished().contains(step.index())
                && (first == last || log.state().steps().keySet().stream().anyMatch(index -> index > last));
    }

    private Optional<List<String>> readRecord(String host) throws NodeUnreachableException {
        return fleet.node(host)
                .readRunFile(claim.run(), RUN_FILE)
                .map(text -> text.lines().toList());
    }

    /** Returns the line of the record for each path that is a file. A missing file has no content to lose. */
    private Map<String, String> readCurrentVersions(String host, List<String> paths) throws NodeUnreachableException {
        var results = queryChecksums(host, paths);
        var versions = new LinkedHashMap<String, String>();
        for (int index = 0; index < paths.size(); index++) {
            if (results.get(index) instanceof HostQueryResult.TextResult(var hash)) {
                versions.put(paths.get(index), formatVersion(paths.get(index), hash));
            }
        }
        return versions;
    }

    private static boolean mayWriteUnknownContent(List<Action> actions, String path) {
        return actions.stream()
                .anyMatch(action ->
                        mayChange(action, path) && findKnownWrite(action, path).isEmpty());
    }

    /** Returns the effect with which an action writes a path, if that effect declares the content or its hash. */
    private static Optional<Effect.OverwritesPath> findKnownWrite(Action action, String path) {
        return action.streamEffects(Effect.OverwritesPath.class)
                .filter(write -> write.path().equals(path))
                .filter(write -> write.content().isPresent() || write.sha256().isPresent())
                .findFirst();
    }

    private static String formatVersion(String path, String contentSha256) {
        return Sha256.hashText(path) + " " + contentSha256;
    }
}
