package dev.runbook.cli.differential;

import static dev.runbook.cli.differential.HostFiles.NEIGHBOUR;
import static dev.runbook.cli.differential.HostFiles.belongsToRun;

import dev.runbook.cli.differential.HostFiles.DirectoryEntry;
import dev.runbook.cli.differential.Neighbours.Edit;
import dev.runbook.cli.differential.Scenario.Step;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Judges a run from the host's files after each action and after each move of a neighbour. Only one of them acts at a
 * time, so every difference has a known author. The oracle reads none of the run's records.
 */
final class NeighbourOracle {
    enum Property {
        /** A step changes only paths that it names, and an undo only directory entries that a step has changed. */
        CHANGES_ONLY_NAMED_PATHS,
        GRANTS_NO_ACCESS,
        KEEPS_EDITS,
        IS_EXACT_WITHOUT_NEIGHBOURS,
        /** A rollback is completed, unless a neighbour has moved or removed a directory. */
        STOPS_ONLY_WITH_REASON
    }

    private enum Access {
        OWN,
        WRITE,
        /** The file has the neighbour's content, and is setuid to another user. */
        RUN_AS_OTHER_USER
    }

    private static final Pattern SECRET = Pattern.compile("secret-[\\w-]+");
    private static final Pattern PATH = Pattern.compile("(?<![\\w/])/[\\w./-]*\\w");

    private final Map<Property, List<String>> violations = new EnumMap<>(Property.class);
    private final HostFiles initial;
    private HostFiles current;

    private final Set<Step> begunSteps = new HashSet<>();

    /** The entries that steps have changed, each as the inode of its directory and its name. */
    private final Set<String> changedEntries = new HashSet<>();

    /** The inodes that steps have changed in place. */
    private final Set<String> changedInodes = new HashSet<>();

    /** The access that the neighbour has had at any time, by inode and by path. */
    private final Map<String, Set<Access>> earlierAccess = new HashMap<>();

    private final Set<String> grantedSecrets = new HashSet<>();
    private final List<String> texts = new ArrayList<>();
    private final List<Edit.State> states = new ArrayList<>();
    private final List<Edit.State> revertedStates = new ArrayList<>();
    private boolean hasNeighbourActed;
    private boolean hasDirectoryMoved;

    NeighbourOracle(HostFiles initial) {
        this.initial = initial;
        this.current = initial;
        advanceTo(initial);
    }

    HostFiles current() {
        return current;
    }

    Map<Property, List<String>> violations() {
        return violations;
    }

    boolean hasNeighbourActed() {
        return hasNeighbourActed;
    }

    /** Takes note of a move, and returns whether the move has changed anything. */
    boolean observeMove(HostFiles after, Optional<Edit> edit) {
        var changed = listChangedPaths(after);
        hasNeighbourActed |= !changed.isEmpty();
        hasDirectoryMoved |= changed.stream()
                .anyMatch(path ->
                        current.find(path).filter(DirectoryEntry::isDirectory).isPresent() && isReplaced(path, after));
        texts.removeIf(text -> isInPlace(text, current) && !isInPlace(text, after));
        states.removeIf(state -> !state.holds().test(after));
        if (!changed.isEmpty() && edit.isPresent()) {
            switch (edit.get()) {
                case Edit.Text(var text) -> texts.add(text);
                case Edit.State state -> states.add(state);
            }
        }
        advanceTo(after);
        return !changed.isEmpty();
    }

    /** Judges an action of a step, and returns the paths that the action has changed. */
    List<String> observeAction(Step step, HostFiles after) {
        begunSteps.add(step);
        var named = NamedPaths.listDestinations(step, current);
        var changed = listChangedPaths(after);
        var namedInodes = changed.stream()
                .filter(path -> NamedPaths.isCovered(path, named) && !isReplaced(path, after))
                .map(path -> after.get(path).inode())
                .toList();
        changedInodes.addAll(namedInodes);
        for (var path : changed) {
            boolean isNewParent =
                    current.find(path).isEmpty() && named.stream().anyMatch(below -> Scenario.isAtOrBelow(below, path));
            boolean isNamed = NamedPaths.isCovered(path, named)
                    || isNewParent
                    || (!isReplaced(path, after)
                            && namedInodes.contains(after.get(path).inode()));
            if (!isNamed && !belongsToRun(path) && !NamedPaths.isSystemFile(step, path)) {
                reportChange("the step `" + step.toYaml() + "`", path, after);
            }
            changedEntries.addAll(identifyEntry(path, after));
            var granted = findAccess(current.find(path));
            if (isNamed) {
                granted.addAll(findGrantedAccess(step));
            }
            checkAccess(path, after, granted);
        }
        if (Stream.of("owner", "mode").anyMatch(step.parameters()::containsKey)) {
            grantedSecrets.addAll(listSecrets(after, named));
        }
        grantedSecrets.addAll(listSecrets(current, NamedPaths.listSources(step, current)));
        checkSecrets(after);
        // A step may overwrite an earlier edit. Its undo has to bring a text back, but not a state.
        states.removeIf(state -> !state.holds().test(after));
        advanceTo(after);
        return changed;
    }

    /** Judges an undo action, or other work of the engine that belongs to no step. */
    void observeUndo(HostFiles after) {
        for (var path : listChangedPaths(after)) {
            boolean wasChangedByStep = identifyEntry(path, after).stream().anyMatch(changedEntries::contains)
                    || (!isReplaced(path, after)
                            && changedInodes.contains(after.get(path).inode()))
                    || HostFiles.listAncestors(path).stream()
                            .filter(parent -> isReplaced(parent, after))
                            .flatMap(parent -> identifyEntry(parent, after).stream())
                            .anyMatch(changedEntries::contains);
            if (!wasChangedByStep
                    && !belongsToRun(path)
                    && begunSteps.stream().noneMatch(step -> NamedPaths.isSystemFile(step, path))) {
                reportChange("an undo", path, after);
            }
            // An undo may restore a path from a copy, which has a new inode.
            boolean isNewInode = after.find(path)
                    .filter(entry -> !earlierAccess.containsKey(entry.inode()))
                    .isPresent();
            checkAccess(path, after, isNewInode ? earlierAccess.getOrDefault(path, Set.of()) : Set.of());
        }
        checkSecrets(after);
        states.stream().filter(state -> !state.holds().test(after)).forEach(revertedStates::add);
        states.removeAll(revertedStates);
        advanceTo(after);
    }

    /** Judges a run that was rolled back, from the files with the directories of runs. */
    void observeCompletedRollback(HostFiles files, String output) {
        checkRevertedStates(files, output);
        var locations = listRetainedLocations(output);
        for (var text : texts) {
            var copies = files.search(text);
            if (!copies.isEmpty()
                    && !isInPlace(text, files)
                    && copies.stream().noneMatch(copy -> NamedPaths.isCovered(copy, locations))) {
                report(Property.KEEPS_EDITS, text + " is only in " + copies + ", which the output does not name");
            }
        }
        requireTexts(files, "the rollback");
        if (!hasNeighbourActed) {
            files.toTree()
                    .listDifferencesFrom(initial.toTree())
                    .forEach(difference -> report(Property.IS_EXACT_WITHOUT_NEIGHBOURS, difference));
        }
    }

    /** Returns the locations of retained files in a message. The directory of a whole run is not precise enough. */
    static List<String> listRetainedLocations(String output) {
        return listPaths(output).stream()
                .filter(path -> belongsToRun(path) && !path.matches(HostFiles.RUNS + "(/runs(/[^/]+)?)?"))
                .toList();
    }

    private static List<String> listPaths(String output) {
        return PATH.matcher(output).results().map(MatchResult::group).toList();
    }

    private void checkRevertedStates(HostFiles files, String output) {
        for (var state : revertedStates) {
            if (!state.holds().test(files) && !NamedPaths.isCovered(state.path(), listPaths(output))) {
                report(Property.KEEPS_EDITS, "`" + state.description() + "` was reverted without a message");
            } else {
                state.text().ifPresent(texts::add);
            }
        }
    }

    /** Judges a rollback that needs a person. The run is unfinished, so it may still hold the files it has replaced. */
    void observeStoppedRollback(HostFiles files, String output) {
        checkRevertedStates(files, output);
        requireTexts(files, "the stopped rollback");
        if (!hasDirectoryMoved) {
            report(Property.STOPS_ONLY_WITH_REASON, "the rollback stopped, although no directory was moved");
        }
    }

    /** Requires that every text of the administrator still exists somewhere. */
    void requireTexts(HostFiles files, String event) {
        var lost = texts.stream()
                .filter(text -> files.search(text).stream().allMatch(NeighbourOracle::isBackupOfAccountFile))
                .toList();
        lost.forEach(text -> report(Property.KEEPS_EDITS, text + " is lost after " + event));
        texts.removeAll(lost);
    }

    private static boolean isInPlace(String text, HostFiles files) {
        return files.search(text).stream().anyMatch(path -> !belongsToRun(path) && !isBackupOfAccountFile(path));
    }

    private static boolean isBackupOfAccountFile(String path) {
        return path.startsWith("/etc/") && path.endsWith("-");
    }

    private void checkAccess(String path, HostFiles after, Set<Access> granted) {
        var gained = findAccess(after.find(path));
        gained.removeAll(granted);
        after.find(path).ifPresent(entry -> gained.removeAll(earlierAccess.getOrDefault(entry.inode(), Set.of())));
        if (!gained.isEmpty() && after.isReachable(path)) {
            report(
                    Property.GRANTS_NO_ACCESS,
                    "the neighbour gained " + gained + " to " + path + ": " + after.get(path));
        }
    }

    private void checkSecrets(HostFiles after) {
        after.entries().forEach((path, entry) -> {
            if (entry.allows(HostFiles.READ) && entry.data().contains("secret-") && after.isReachable(path)) {
                findSecrets(entry)
                        .filter(grantedSecrets::add)
                        .forEach(secret ->
                                report(Property.GRANTS_NO_ACCESS, "the neighbour can read " + secret + " in " + path));
            }
        });
    }

    private static List<String> listSecrets(HostFiles files, List<String> tops) {
        return files.entries().keySet().stream()
                .filter(path -> NamedPaths.isCovered(path, tops) && !belongsToRun(path))
                .flatMap(path -> findSecrets(files.get(path)))
                .toList();
    }

    private static Stream<String> findSecrets(DirectoryEntry entry) {
        return SECRET.matcher(entry.data()).results().map(MatchResult::group);
    }

    private static Set<Access> findGrantedAccess(Step step) {
        var parameters = step.parameters();
        if ("neighbour".equals(parameters.get("owner"))
                || (step.type().equals("user") && "neighbour".equals(parameters.get("name")))) {
            return Set.of(Access.OWN, Access.WRITE);
        }
        // A copied tree keeps the modes of its files.
        return step.type().equals("copy") && parameters.containsKey("remote_src") ? Set.of(Access.WRITE) : Set.of();
    }

    private static Set<Access> findAccess(Optional<DirectoryEntry> found) {
        var access = EnumSet.noneOf(Access.class);
        found.filter(entry -> !entry.isLink()).ifPresent(entry -> {
            if (entry.allows(HostFiles.WRITE)) {
                access.add(Access.WRITE);
            }
            if (entry.owner() == NEIGHBOUR) {
                access.add(Access.OWN);
            } else if ((entry.mode() & 04000) != 0 && entry.data().contains("neighbour-")) {
                access.add(Access.RUN_AS_OTHER_USER);
            }
        });
        return access;
    }

    private void advanceTo(HostFiles after) {
        after.entries().forEach((path, entry) -> {
            for (var key : List.of(path, entry.inode())) {
                earlierAccess
                        .computeIfAbsent(key, _ -> EnumSet.noneOf(Access.class))
                        .addAll(findAccess(Optional.of(entry)));
            }
        });
        current = after;
    }

    private List<String> listChangedPaths(HostFiles after) {
        var paths = new TreeSet<>(current.entries().keySet());
        paths.addAll(after.entries().keySet());
        return paths.stream()
                .filter(path -> !current.find(path).equals(after.find(path)))
                .toList();
    }

    private boolean isReplaced(String path, HostFiles after) {
        return !current.find(path)
                .map(DirectoryEntry::inode)
                .equals(after.find(path).map(DirectoryEntry::inode));
    }

    /** Identifies an entry before and after a change, in a way that survives the renaming of its directory. */
    private List<String> identifyEntry(String path, HostFiles after) {
        return Stream.of(current, after)
                .flatMap(files -> files.find(HostFiles.parentOf(path)).stream())
                .map(parent -> parent.inode() + "/" + HostFiles.nameOf(path))
                .toList();
    }

    private void reportChange(String author, String path, HostFiles after) {
        report(
                Property.CHANGES_ONLY_NAMED_PATHS,
                "%s changed %s from %s to %s".formatted(author, path, describe(current, path), describe(after, path)));
    }

    private static String describe(HostFiles files, String path) {
        return files.find(path).map(DirectoryEntry::toString).orElse("nothing");
    }

    private void report(Property property, String text) {
        violations.computeIfAbsent(property, _ -> new ArrayList<>()).add(text);
    }
}
