package dev.runbook.api.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/**
 * The state of a host between two steps, as predicted by a plan. A path that was not queried has no entry, which means
 * that it is unknown whether the path exists. A changed state shares its structure with the original, so a change
 * does not copy the other paths.
 *
 * @param units whether each systemd unit is running
 * @param hasUntrackedChanges whether a command has changed the host. The command may have changed any path, so a step
 *     must not skip its work because of the predicted state.
 */
public record PredictedHostState(
        SortedMap<String, PathState> paths,
        SortedMap<String, Boolean> units,
        boolean hasUntrackedChanges,
        PredictedFileDetails files) {
    public PredictedHostState {
        paths = toPersistent(paths);
        units = toPersistent(units);
    }

    private static <V> TreePMap<String, V> toPersistent(SortedMap<String, V> map) {
        return map instanceof TreePMap<String, V> persistent ? persistent : TreePMap.fromSortedMap(map);
    }

    public static PredictedHostState withUnknownState() {
        return new PredictedHostState(TreePMap.empty(), TreePMap.empty(), false, PredictedFileDetails.NONE);
    }

    public Optional<PathState> findPathState(String path) {
        return Optional.ofNullable(paths.get(path));
    }

    /** Returns whether the path is known to exist. */
    public boolean exists(String path) {
        var state = paths.get(path);
        return state != null && !(state instanceof PathState.AbsentPath);
    }

    public Optional<PathState.TextFile> findTextFile(String path) {
        return findPathState(path).filter(PathState.TextFile.class::isInstance).map(PathState.TextFile.class::cast);
    }

    /** Returns the paths below a directory that have an entry, in sorted order. */
    public List<String> listPathsBelow(String directory) {
        var all = toPersistent(paths);
        var prefix = directory + "/";
        var below = new ArrayList<String>();
        for (var path = all.ceilingKey(prefix); path != null && path.startsWith(prefix); path = all.higherKey(path)) {
            below.add(path);
        }
        return below;
    }

    public boolean isUnitRunning(String unit) {
        return units.getOrDefault(unit, false);
    }

    public PredictedHostState withPath(String path, PathState state) {
        var next = toPersistent(paths).plus(path, state);
        return new PredictedHostState(next, units, hasUntrackedChanges, files);
    }

    public PredictedHostState withoutDirectory(String directory) {
        var next = toPersistent(paths).minusAll(listPathsBelow(directory)).plus(directory, new PathState.AbsentPath());
        return new PredictedHostState(next, units, hasUntrackedChanges, files);
    }

    /** Returns the state after a path is replaced. The known paths below it become absent. */
    public PredictedHostState withTreeReplaced(String path, PathState state) {
        var next = toPersistent(paths).plus(path, state);
        for (var below : listPathsBelow(path)) {
            next = next.plus(below, new PathState.AbsentPath());
        }
        return new PredictedHostState(next, units, hasUntrackedChanges, files.withoutTree(path));
    }

    /** Returns whether a step may rely on the predicted paths to skip its work or to refuse it. */
    public boolean hasReliableFiles() {
        return !hasUntrackedChanges && !files.isStale();
    }

    /** Returns whether no earlier step changes any file, so that the results of queries still hold. */
    public boolean hasInitialFiles() {
        return hasReliableFiles() && files.changedPaths().isEmpty();
    }

    public PredictedHostState withStaleFiles() {
        return files.isStale() ? this : withFileDetails(files.asStale());
    }

    public PredictedHostState withFileDetails(PredictedFileDetails other) {
        return new PredictedHostState(paths, units, hasUntrackedChanges, other);
    }

    public PredictedHostState withUnpredictableChanges() {
        return new PredictedHostState(paths, units, true, files);
    }

    public PredictedHostState withSystemdUnitState(String unit, boolean runs) {
        var next = toPersistent(units).plus(unit, runs);
        return new PredictedHostState(paths, next, hasUntrackedChanges, files);
    }

    /** Returns the predicted host state after a file or directory is renamed, including the directory's contents. */
    public PredictedHostState withPathMoved(String from, String to) {
        var next = new TreeMap<String, PathState>();
        paths.forEach((path, state) -> {
            if (path.equals(from) || path.startsWith(from + "/")) {
                next.put(to + path.substring(from.length()), state);
            } else if (!path.equals(to) && !path.startsWith(to + "/")) {
                next.put(path, state);
            }
        });
        next.put(from, new PathState.AbsentPath());
        next.putIfAbsent(to, new PathState.FileWithUnknownContent(PathAttributes.PRIVATE_FILE));
        return new PredictedHostState(next, units, hasUntrackedChanges, files);
    }
}
