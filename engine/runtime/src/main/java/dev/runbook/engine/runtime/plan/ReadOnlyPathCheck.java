package dev.runbook.engine.runtime.plan;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathPrediction;
import dev.runbook.api.facts.PathFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepContext;
import java.util.ArrayList;
import java.util.List;

/**
 * Detects during planning that a run would modify a read-only path. Otherwise, the run would fail only after it had
 * stopped services.
 */
final class ReadOnlyPathCheck {
    private ReadOnlyPathCheck() {}

    /**
     * Returns a problem for each path that the actions would change but that is immutable, read-only or a mount point.
     */
    static List<Problem> findProblems(List<Action> actions, StepContext context) {
        var state = context.predictedHostState();

        var candidates = new ArrayList<PathFacts>();
        for (var facts : context.facts().pluginFacts()) {
            candidates.addAll(facts.listKnownPaths(context.host()));
        }
        for (var found : context.facts().listReadOnlyPaths(context.host())) {
            candidates.add(new PathFacts(found.path(), found.path(), found.readOnlyReason()));
        }
        if (candidates.isEmpty()) {
            return List.of();
        }
        var fixed = candidates.stream()
                .filter(found -> found.readOnlyReason()
                        .filter(HostQueryResult.ReadOnlyPathReason::appliesToRoot)
                        .isPresent())
                // An earlier command may have made the path of a file step writable, so only the host can decide.
                .filter(found -> !state.hasUntrackedChanges()
                        || context.facts()
                                .findPathState(context.host(), found.resolvedPath())
                                .isEmpty())
                .filter(found -> actions.stream()
                        .flatMap(action -> PathPrediction.listChanges(action, state).stream())
                        .anyMatch(change -> isPreventedBy(change, found)))
                .distinct()
                .toList();
        // Do not report a read-only directory if a path inside it is already reported as read-only for the same reason.
        return fixed.stream()
                .filter(found -> fixed.stream()
                        .noneMatch(other -> other.readOnlyReason().equals(found.readOnlyReason())
                                && other.resolvedPath().startsWith(found.resolvedPath() + "/")))
                .map(found -> buildProblem(
                        context.host(), found, found.readOnlyReason().orElseThrow()))
                .toList();
    }

    private static boolean isPreventedBy(PathPrediction.Change change, PathFacts fixed) {
        // A change of the mode or the owner modifies neither the parent directory nor the mount.
        return change.isInPlace()
                ? change.path().equals(fixed.resolvedPath())
                        && fixed.readOnlyReason().orElseThrow() != HostQueryResult.ReadOnlyPathReason.MOUNTED
                : affectsReadOnlyPath(fixed.resolvedPath(), change.path());
    }

    /** Returns whether a path is the given read-only path or a direct child of it. */
    private static boolean affectsReadOnlyPath(String fixed, String path) {
        return path.equals(fixed)
                || path.substring(0, Math.max(1, path.lastIndexOf('/'))).equals(fixed);
    }

    private static Problem buildProblem(String host, PathFacts found, HostQueryResult.ReadOnlyPathReason fixed) {
        var resolvedPath = found.resolvedPath();
        var displayPath = found.path().equals(resolvedPath)
                ? resolvedPath
                : resolvedPath + " (resolved from " + found.path() + ")";
        // The host reports these files as not writable, but neither chattr nor a remount would help.
        if (resolvedPath.startsWith("/proc/")) {
            return Problem.onHost(
                    host,
                    "fixed-path",
                    "this run would change " + displayPath + ", which the kernel provides",
                    "a file step cannot replace a file in /proc. Set the value with a `sysctl` step, or with a"
                            + " `command` step that has an `undo`");
        }
        return switch (fixed) {
            case IMMUTABLE ->
                Problem.onHost(
                        host,
                        "fixed-path",
                        "this run would change " + displayPath + ", which is immutable",
                        "run `chattr -i " + resolvedPath
                                + "` on this host, and restore the attribute with `chattr +i` after the run");
            case READ_ONLY ->
                Problem.onHost(
                        host,
                        "fixed-path",
                        "this run would change " + displayPath + ", which is on a read-only file system",
                        "if the kernel remounted the file system read-only after disk errors (check `dmesg`), repair"
                                + " the disk first. Otherwise, remount it read-write on this host, or move the file to"
                                + " a writable location and update the configuration that refers to it");
            case NOT_WRITABLE, NOT_SEARCHABLE -> throw new IllegalArgumentException("PrivilegeCheck reports " + fixed);
            case MOUNTED ->
                Problem.onHost(
                        host,
                        "fixed-path",
                        "this run would replace " + displayPath + ", which is a mount point",
                        "mount the parent directory instead of the file, so that the file can be replaced");
        };
    }
}
