package dev.runbook.system;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.FilePlanner;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The destination of the copy, template and get-url steps.
 *
 * @param dest the path as the runbook writes it. A trailing slash asks for a directory, which the step creates.
 * @param directoryMode the mode of the directories that the step creates or copies
 */
record Destination(
        String dest,
        RequestedFileAttributes attributes,
        boolean force,
        Optional<String> validate,
        Optional<String> directoryMode) {
    /** Returns the changes that write a file, which gets the given name in a directory. */
    List<PathAction> listChanges(String fileName, PathAction.Goal goal) {
        return PathSteps.namesDirectory(dest)
                ? List.of(createDirectory(dest, false), write(dest + "/" + fileName, goal))
                : List.of(write(dest, goal));
    }

    PathAction write(String path, PathAction.Goal goal) {
        return new PathAction(PathResolution.tidy(path), goal)
                .withAttributes(attributes)
                .keepingExisting(!force)
                .validatedBy(validate);
    }

    /** As in Ansible, new directories get the owner and group of the file, but not its mode. */
    PathAction createDirectory(String path, boolean updatesExisting) {
        return new PathAction(PathResolution.tidy(path), new PathAction.Directory(updatesExisting))
                .withAttributes(attributes.withMode(directoryMode));
    }

    /** Returns the facts for {@link #planTransfer} or an upload. They do not depend on the content. */
    List<FactRequest> listFactRequests(String fileName, boolean isSecret) {
        return FilePlanner.listFactRequests(listChanges(
                fileName,
                new PathAction.Copy(TransferAction.RUN_DIRECTORY_PREFIX, fileName, false, Optional.empty(), isSecret)));
    }

    /**
     * Plans a transfer to the run's directory, and the write of the transferred file.
     *
     * @param transfer returns the action that puts the content at the given path
     * @param sha256 the hash of the content, if the plan knows it
     */
    StepPlan planTransfer(
            StepContext context,
            Function<String, Action> transfer,
            String fileName,
            Optional<String> sha256,
            boolean isSecret) {
        var staged = FilePlanner.toStagingPath(context, dest);
        var actions = new ArrayList<Action>(listChanges(
                fileName, new PathAction.Copy(staged, fileName, /* preservesMode= */ false, sha256, isSecret)));
        actions.add(actions.size() - 1, transfer.apply(staged));
        return FilePlanner.plan(actions, context);
    }
}
