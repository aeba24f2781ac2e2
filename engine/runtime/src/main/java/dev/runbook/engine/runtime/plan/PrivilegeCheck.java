package dev.runbook.engine.runtime.plan;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.PathPrediction;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.HostQueryResult.NodeIdentity;
import dev.runbook.api.model.HostQueryResult.ReadOnlyPathReason;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.step.StepContext;
import java.util.List;
import java.util.Optional;

/**
 * Detects during planning that a user other than root lacks the privileges for a step. The privileges that a command
 * needs are unknown.
 *
 * @param state the predicted state of the host before the step
 */
record PrivilegeCheck(NodeIdentity user, Facts facts, String host, PredictedHostState state) {
    private static final int STICKY_BIT = 01000;
    private static final int SETGID_BIT = 02000;

    /** Returns a problem for the first action that the user may not perform. */
    static Optional<Problem> findProblem(List<Action> actions, StepContext context) {
        var user = context.identity();
        if (user.uid() == 0) {
            return Optional.empty();
        }
        var check = new PrivilegeCheck(user, context.facts(), context.host(), context.predictedHostState());
        return actions.stream()
                .filter(action -> action.direction().appliesToNormalRun())
                .flatMap(action -> check.findObstacle(action).stream()
                        .map(obstacle -> Problem.onHost(
                                context.host(),
                                "not-root",
                                "user " + user.user() + " lacks the privileges to " + action.describe() + ", because "
                                        + obstacle,
                                "run the step as root: set `ansible_become: true` for this host, without"
                                        + " `ansible_become_user`")))
                .findFirst();
    }

    private Optional<String> findObstacle(Action action) {
        if (action.requiresRoot()) {
            return Optional.of("only root may do that");
        }
        var requested = action.streamEffects(Effect.SetsAttributes.class)
                .map(Effect.SetsAttributes::attributes)
                .findFirst()
                .orElse(RequestedFileAttributes.NONE);
        return PathPrediction.listChanges(action, state).stream()
                .flatMap(change -> findObstacle(change, requested).stream())
                .findFirst();
    }

    private Optional<String> findObstacle(PathPrediction.Change change, RequestedFileAttributes requested) {
        var target = change.path();
        var parent = target.substring(0, Math.max(1, target.lastIndexOf('/')));
        for (var directory : facts.listReadOnlyPaths(host)) {
            if (target.startsWith(directory.path() + "/")
                    && isDenied(directory.path(), ReadOnlyPathReason.NOT_SEARCHABLE)) {
                return Optional.of("the user has no permission to enter " + directory.path());
            }
        }
        // The root directory is not inspected.
        if (!change.isInPlace() && (parent.equals("/") || isWriteDenied(parent))) {
            return Optional.of("the user has no permission to write to " + parent);
        }
        var foreignOwner =
                findOriginalAttributes(target).map(PathAttributes::uid).filter(uid -> uid != user.uid());
        boolean removes = change.after().findPathState(target).orElse(null) instanceof PathState.AbsentPath;
        if (foreignOwner.isPresent() && (!removes || isProtectedByStickyBit(parent))) {
            return Optional.of(target + " belongs to user ID " + foreignOwner.get());
        }
        // A directory is retained by moving it, which changes its entry for the parent directory.
        if (removes
                && state.findPathState(target).orElse(null) instanceof PathState.Directory
                && isWriteDenied(target)) {
            return Optional.of("the user has no permission to write to " + target);
        }

        if (requested.owner().filter(owner -> owner != user.uid()).isPresent()) {
            return Optional.of("only root may give a path to another user");
        }
        var foreignGroup = findOriginalAttributes(target)
                .filter(old -> change.isInPlace()
                        && !requested.applyTo(old).isEquivalentTo(old)
                        && user.groups().filter(own -> !own.contains(old.gid())).isPresent())
                .filter(old -> requested.applyTo(old).gid() != old.gid()
                        || (Integer.parseInt(old.mode(), 8) & SETGID_BIT) != 0);
        if (foreignGroup.isPresent()) {
            return Optional.of("only a member of group " + foreignGroup.get().gid()
                    + " could restore the group and setgid bit of " + target);
        }
        return requested
                .group()
                .filter(group ->
                        user.groups().filter(own -> !own.contains(group)).isPresent())
                .filter(group ->
                        !findOriginalAttributes(target).map(PathAttributes::gid).equals(Optional.of(group)))
                .map(group -> "the user is not a member of group " + group);
    }

    private boolean isWriteDenied(String path) {
        return isDenied(path, ReadOnlyPathReason.NOT_WRITABLE) || isDenied(path, ReadOnlyPathReason.NOT_SEARCHABLE);
    }

    /** Returns whether access was denied before the run, and an earlier step is not expected to have changed that. */
    private boolean isDenied(String path, ReadOnlyPathReason reason) {
        return facts.listReadOnlyPaths(host).stream()
                        .anyMatch(found -> found.path().equals(path)
                                && found.readOnlyReason().equals(Optional.of(reason)))
                && findOriginalAttributes(path)
                        .filter(attributes -> attributes.uid() != user.uid() || state.hasReliableFiles())
                        .isPresent();
    }

    private boolean isProtectedByStickyBit(String directory) {
        return findOriginalAttributes(directory)
                .filter(found -> found.uid() != user.uid() && (Integer.parseInt(found.mode(), 8) & STICKY_BIT) != 0)
                .isPresent();
    }

    /** Returns the attributes that a path had before the run, unless an earlier step changes them. */
    private Optional<PathAttributes> findOriginalAttributes(String path) {
        if (state.files().guessedAttributes().contains(path)) {
            return Optional.empty();
        }
        return facts.findPathState(host, path)
                .flatMap(PathState::findAttributes)
                .filter(original -> state.findPathState(path)
                        .flatMap(PathState::findAttributes)
                        .equals(Optional.of(original)));
    }
}
