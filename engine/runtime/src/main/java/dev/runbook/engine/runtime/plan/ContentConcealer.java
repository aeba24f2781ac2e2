package dev.runbook.engine.runtime.plan;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.model.FileMode;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.language.Concealment;
import dev.runbook.engine.runtime.plan.StageLayout.HostFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Keeps the content of private files, and the values of tasks with {@code no_log} or {@code diff: false}, out of
 * everything that is printed about a plan. A file that is private for one step is private for all steps of the run.
 */
final class ContentConcealer {
    private static final int OTHERS_SEARCH = 01;
    private static final int STICKY = 01000;

    /** A path with a name from {@code mktemp -d} or from Java. Any other directory has its mode by someone's choice. */
    private static final Pattern GENERATED_DIRECTORY = Pattern.compile(".*(/tmp\\.\\w{10}|\\d{15})");

    private final Set<HostFile> privateFiles = new HashSet<>();

    /** The paths that each action changes, by host. */
    private final Map<String, Map<Action, Set<String>>> destinations = new HashMap<>();

    private final Set<String> exemptStepTypes = new HashSet<>();

    private final Set<HostFile> earlierPrivateFiles;

    ContentConcealer(Set<HostFile> earlierPrivateFiles) {
        this.earlierPrivateFiles = earlierPrivateFiles;
    }

    Set<HostFile> privateFiles() {
        return privateFiles;
    }

    /** Returns the action as the plan must have it, given the predicted states of the host around it. */
    Action inspect(
            Action action,
            StepType<?> type,
            Concealment requested,
            StepContext context,
            PredictedHostState before,
            PredictedHostState after) {
        if (type.showsChangesToPrivateFiles()) {
            exemptStepTypes.add(type.name());
            return action;
        }
        boolean conceals = requested == Concealment.ALL_VALUES;
        var paths = action.changesOnlyPaths() && !action.isTransfer()
                ? listDestinations(action, before)
                : List.<String>of();
        for (var path : paths) {
            if (requested != Concealment.NONE
                    || isPrivate(before, path)
                    || isPrivate(after, path)
                    || mayGetPrivateMode(action, path, context, before)) {
                privateFiles.add(new HostFile(context.host(), path));
                conceals = true;
            }
        }
        destinations
                .computeIfAbsent(context.host(), _ -> new HashMap<>())
                .computeIfAbsent(action, _ -> HashSet.newHashSet(paths.size()))
                .addAll(paths);
        return conceals ? action.conceal() : action;
    }

    /** Removes the diffs of private files, including the files that only a later step makes private. */
    PlannedStep complete(PlannedStep step, Map<String, PredictedHostState> finalStates) {
        if (exemptStepTypes.contains(step.type())) {
            return step;
        }
        return step.mapHosts((host, plan) -> {
            var state = Objects.requireNonNull(finalStates.get(host));
            Predicate<String> isHidden = path -> privateFiles.contains(new HostFile(host, path))
                    || earlierPrivateFiles.contains(new HostFile(host, path))
                    || isPrivate(state, path);
            var actions = new ArrayList<Action>();
            for (var action : plan.actions()) {
                actions.add(
                        destinations.getOrDefault(host, Map.of()).getOrDefault(action, Set.of()).stream()
                                        .anyMatch(isHidden)
                                ? action.conceal()
                                : action);
            }
            return new HostPlan(actions, plan.notes(), plan.diffs(), plan.triggers(), plan.routineNote())
                    .withoutDiffsOf(isHidden);
        });
    }

    /** Returns the paths that an action changes, without symbolic links as far as those are known. */
    private static List<String> listDestinations(Action action, PredictedHostState state) {
        var named = new ArrayList<String>();
        for (var effect : action.effects()) {
            if (effect instanceof Effect.PathEffect change) {
                named.addAll(change.paths());
            }
            if (effect instanceof Effect.WritesIntoDirectory write
                    && PathResolution.isDirectory(state, write.directory())) {
                named.add(write.directory() + "/" + write.name());
            }
        }
        var resolved = new ArrayList<String>();
        for (var path : named) {
            resolved.add(
                    switch (PathResolution.resolve(state, path, action.hasEffect(Effect.ChangesPath.class))) {
                        case PathResolution.Resolved found -> found.path();
                        case PathResolution.NotInspected guess -> guess.path();
                        case PathResolution.MissingParent _, PathResolution.Unresolvable _ -> path;
                    });
        }
        return resolved;
    }

    /** Returns whether a file that the plan has not seen may be private after the action. */
    private static boolean mayGetPrivateMode(
            Action action, String path, StepContext context, PredictedHostState before) {
        if (before.findPathState(path).flatMap(PathState::findAttributes).isPresent()) {
            return false;
        }
        // An earlier command or package may create the file that an edit expects, with any mode.
        boolean isUnknown = action.hasEffect(Effect.ChangesPath.class) && !before.hasReliableFiles();
        int umask = Integer.parseInt(context.identity().umask().orElse(HostQueryResult.NodeIdentity.USUAL_UMASK), 8);
        var attributes =
                isUnknown ? PathAttributes.PRIVATE_FILE : new PathAttributes(FileMode.format(0666 & ~umask), 0, 0);
        for (var effect : action.effects()) {
            if (effect instanceof Effect.SetsAttributes(var requested)) {
                attributes = requested.applyTo(attributes);
            }
        }
        return !attributes.isWorldReadable();
    }

    /** Returns whether the mode of a file, or of a directory above it, is known to keep other users out. */
    private static boolean isPrivate(PredictedHostState state, String path) {
        int parentMode = 0;
        for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
            if (state.findPathState(path.substring(0, slash)).orElse(null) instanceof PathState.Directory directory) {
                int mode = Integer.parseInt(directory.attributes().mode(), 8);
                // mktemp gives every directory in /tmp the mode 0700, which says nothing about a tree that is built
                // there.
                boolean isTopOfTemporaryTree = (parentMode & STICKY) != 0
                        && slash < path.lastIndexOf('/')
                        && GENERATED_DIRECTORY.matcher(path.substring(0, slash)).matches();
                if ((mode & OTHERS_SEARCH) == 0 && !isTopOfTemporaryTree) {
                    return true;
                }
                parentMode = mode;
            }
        }
        return state.findPathState(path)
                .filter(found -> !(found instanceof PathState.Directory))
                .flatMap(PathState::findAttributes)
                .filter(attributes -> !attributes.isWorldReadable())
                .isPresent();
    }
}
