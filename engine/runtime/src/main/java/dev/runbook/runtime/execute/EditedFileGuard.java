package dev.runbook.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.Sha256;
import dev.runbook.runtime.journal.RunPlan;
import dev.runbook.runtime.journal.RunState;
import dev.runbook.runtime.journal.RunState.ActionStatus;
import dev.runbook.transport.LockLostException;
import dev.runbook.transport.NodeLockRequest;
import dev.runbook.transport.NodeSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Keeps a run from overwriting a file that somebody edited during a pause.
 *
 * <p>The plan cannot predict the content of a file after a command. The run therefore records each version of the files
 * that it will overwrite: when it starts, and after each step that may have changed them. A version that was never
 * recorded is an edit. The record is stored on the host, where a controller that takes over the run can read it.
 */
record EditedFileGuard(NodeSet fleet, NodeLockRequest claim, RunEventRecorder log, RunPlan plan) {
    /** The run file with one line for each known version: the SHA-256 of the path and the SHA-256 of the content. */
    private static final String RUN_FILE = "file-versions";

    private static final Duration QUERY_TIMEOUT = Duration.ofMinutes(2);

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
            return changes.isEmpty()
                    ? List.of()
                    : listTargetsAfter(index, host).stream()
                            .filter(path -> changes.stream().anyMatch(action -> mayChange(action, path)))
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
                if (started.status(host, index).hasBegun()
                        && action.changesHostState()
                        && action.direction().appliesToNormalRun()) {
                    changes.add(action);
                }
            }
        }
        return changes;
    }

    private void recordVersions(Set<String> hosts, Function<String, List<String>> listPaths) {
        var paths = new LinkedHashMap<String, List<String>>();
        hosts.forEach(host -> paths.put(host, listPaths.apply(host)));
        paths.values().removeIf(List::isEmpty);
        NodeSet.runInParallel(paths.keySet(), host -> recordVersionsOn(host, paths.getOrDefault(host, List.of())));
    }

    private List<String> listTargetsAfter(int index, String host) {
        return plan.steps().stream()
                .filter(step -> step.index() > index)
                .flatMap(step -> step.actionsOn(host).stream())
                .flatMap(EditedFileGuard::streamOverwrittenPaths)
                .distinct()
                .toList();
    }

    private static Stream<String> streamOverwrittenPaths(Action action) {
        return action.streamEffects(Effect.DiscardsContent.class).map(Effect.DiscardsContent::path);
    }

    private static boolean mayChange(Action action, String path) {
        return action.mayChangeUnknownPaths()
                || action.streamAffectedPaths()
                        .anyMatch(affected -> path.equals(affected) || path.startsWith(affected + "/"));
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
        return NodeSet.runInParallel(hosts, this::findEditedFilesOn).values().stream()
                .flatMap(List::stream)
                .toList();
    }

    private List<RunOutcome.UnresolvedAction> findEditedFilesOn(String host) {
        var stepsByPath = findRemainingTargets(host);
        if (stepsByPath.isEmpty()) {
            return List.of();
        }
        try {
            var known = readRecord(host);
            // The record is missing if the controller died before the first step.
            return known.isEmpty()
                    ? List.of()
                    : readCurrentVersions(host, List.copyOf(stepsByPath.keySet())).entrySet().stream()
                            .filter(file -> !known.get().contains(file.getValue()))
                            .map(file -> describeEdit(host, stepsByPath.getOrDefault(file.getKey(), ""), file.getKey()))
                            .toList();
        } catch (NodeUnreachableException e) {
            return List.of(new RunOutcome.UnresolvedAction(
                    host,
                    stepsByPath.values().iterator().next(),
                    "check for edited files",
                    OperationFailure.of(e.formatMessageWithoutHost(host))));
        }
    }

    private RunOutcome.UnresolvedAction describeEdit(String host, String step, String path) {
        return new RunOutcome.UnresolvedAction(
                host,
                step,
                "overwrite " + path,
                OperationFailure.of(path + " was edited while the run was paused, and the run would discard the edit."
                        + " To continue, save a copy of the file, undo the edit and run `runbook resume " + claim.run()
                        + "`. To keep the edit, "
                        + (log.state().phase() == RunState.RunPhase.COMMITTED
                                ? ""
                                : "end the run with `runbook rollback " + claim.run() + "`, ")
                        + "add the edit to the runbook and apply the runbook again"));
    }

    /** Returns the paths that the remaining actions overwrite on a host, each with the name of its first step. */
    private Map<String, String> findRemainingTargets(String host) {
        var state = log.state();
        var targets = new LinkedHashMap<String, String>();
        var begun = new ArrayList<Action>();
        for (var step : plan.steps()) {
            if (hasRecordedVersionsAfter(step)) {
                continue;
            }
            var started = Optional.ofNullable(state.steps().get(step.index()));
            var actions = step.actionsOn(host);
            for (int index = 0; index < actions.size(); index++) {
                var action = actions.get(index);
                boolean hasBegun =
                        started.isPresent() && started.get().status(host, index).hasBegun();
                if (hasBegun) {
                    begun.add(action);
                } else if (!state.finished().contains(step.index())) {
                    streamOverwrittenPaths(action).forEach(path -> targets.putIfAbsent(path, step.name()));
                }
            }
        }
        // An interrupted step has not recorded the versions that it wrote.
        begun.stream().flatMap(Action::streamAffectedPaths).forEach(targets::remove);
        return targets;
    }

    /**
     * Returns whether the versions that a step wrote are known to be recorded. Steps that hosts run independently are
     * recorded together, after the last of them has ended and before the next step starts.
     */
    private boolean hasRecordedVersionsAfter(RunPlan.Step step) {
        int first = step.barrier().orElse(step.index());
        int last = plan.steps().stream()
                .filter(other -> other.barrier().equals(Optional.of(first)))
                .mapToInt(RunPlan.Step::index)
                .max()
                .orElse(first);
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
        var results = fleet.node(host)
                .query(
                        paths.stream()
                                .<HostQuery>map(HostQuery.FileChecksumQuery::new)
                                .toList(),
                        QUERY_TIMEOUT);
        var versions = new LinkedHashMap<String, String>();
        for (int index = 0; index < paths.size(); index++) {
            if (results.get(index) instanceof HostQueryResult.TextResult(var hash)) {
                versions.put(paths.get(index), Sha256.hashText(paths.get(index)) + " " + hash);
            }
        }
        return versions;
    }
}
