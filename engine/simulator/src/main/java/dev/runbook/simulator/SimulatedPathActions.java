package dev.runbook.simulator;

import static dev.runbook.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.simulator.SimulatedActionResults.createUnchangedResult;
import static dev.runbook.simulator.SimulatedFileSystem.getParentPath;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PathAction.SetPathAttributes.ExpectedPath;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.Sha256;
import dev.runbook.simulator.SimulatedFileSystem.FileEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Simulates the actions of the copy, template and file steps, as {@code paths.sh} performs them. A simulated host has no
 * ACLs, extended attributes or timestamps.
 */
final class SimulatedPathActions {
    private static final int SETUID = 04000;
    private static final int GROUP_EXECUTE = 0010;

    /**
     * What a change found at its resolved path.
     *
     * @param attributes the earlier attributes if the change kept the inode, or empty if it replaced the path
     */
    private record ChangeRecord(String path, String retained, Optional<PathAttributes> attributes) {}

    private final SimulatedNode node;
    private final SimulatedFileSystem tree;

    /** The changes of each action in order, by the prefix of the paths at which the action retains what it replaces. */
    private final Map<String, List<ChangeRecord>> records = new HashMap<>();

    SimulatedPathActions(SimulatedNode node) {
        this.node = node;
        this.tree = node.tree;
    }

    /** Applies an action. Each action takes effect with one rename, so an interrupted action changes nothing. */
    ActionResult apply(PathAction action, boolean partial) {
        if (partial || records.containsKey(toRetainedPath(action.number()))) {
            return createSuccessResult();
        }
        var result = change(action);
        if (!result.succeeded()) {
            var _ = restore(action.number());
        }
        return result;
    }

    private ActionResult change(PathAction action) {
        return switch (action) {
            case PathAction.WriteFile write -> {
                var text = write.content().toString();
                yield write(action, action.path(), write.fileName(), write.attributes(), text, Sha256.hashText(text));
            }
            case PathAction.WriteUploadedFile write ->
                write(
                        action,
                        action.path(),
                        Optional.of(write.fileName()),
                        write.attributes(),
                        write.sha256(),
                        write.sha256());
            case PathAction.CopyHostPath copy -> copy(copy);
            case PathAction.EditFile edit -> edit(edit);
            case PathAction.SetTreeAttributes set -> setTreeAttributes(set);
            case PathAction.EnsureDirectory ensure -> ensureDirectory(ensure);
            case PathAction.EnsureLink link -> ensureLink(link);
            case PathAction.TouchPath touch -> touch(touch);
            case PathAction.SetPathAttributes set -> setAttributes(set);
            case PathAction.ExtractArchive extract -> extract(extract);
            case PathAction.RemovePath remove -> remove(remove);
        };
    }

    ActionResult restore(int number) {
        var changes = records.remove(toRetainedPath(number));
        if (changes == null) {
            return createUnchangedResult();
        }
        for (var change : changes.reversed()) {
            if (change.attributes().isPresent()) {
                // As on a real host, nothing is left to undo if another program has removed the path.
                var _ = tree.setAttributes(change.path(), change.attributes().get());
            } else {
                var _ = tree.removeAll(List.of(change.retained() + ".displaced"));
                tree.renamePath(change.path(), change.retained() + ".displaced");
                tree.renamePath(change.retained(), change.path());
            }
        }
        return createSuccessResult();
    }

    ActionResult archive(List<Integer> numbers) {
        var _ = tree.removeAll(numbers.stream()
                .map(number -> toRetainedPath(number) + ".upload")
                .toList());
        return createSuccessResult();
    }

    /** Refuses an action, unless a command that could not be simulated may have prepared the path for it. */
    ActionResult refuseUnlessCommandMayHaveHelped(Action action, String reason) {
        if (!node.commands.hasUnknownEffects()) {
            return createPreconditionFailedResult(reason);
        }
        node.commands.recordAssumption("cannot " + action.describe() + " on a simulated host, because " + reason
                + "; assuming that an earlier command changes that");
        return createUnchangedResult();
    }

    private ActionResult edit(PathAction.EditFile action) {
        if (!hasTarget(action.path()) && action.ifMissing() != PathAction.EditFile.IfMissing.CREATE) {
            return action.ifMissing() == PathAction.EditFile.IfMissing.SKIP
                    ? createUnchangedResult()
                    : refuseUnlessCommandMayHaveHelped(action, action.path() + " does not exist");
        }
        var before = tree.findEntry(action.path())
                .map(file -> readContent(action.path(), file))
                .orElse(new byte[0]);
        String after;
        try {
            after = new String(action.edit().apply(before, action.edit().text().toString()), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return createPreconditionFailedResult(String.valueOf(e.getMessage()));
        }
        return write(
                action,
                tree.resolve(action.path()),
                Optional.empty(),
                action.attributes(),
                after,
                Sha256.hashText(after));
    }

    private byte[] readContent(String path, FileEntry file) {
        var upload = tree.findUpload(file.content()).filter(found -> found.size() <= PathAction.EditFile.MAX_BYTES);
        if (upload.isPresent()) {
            try {
                return Files.readAllBytes(upload.get().source());
            } catch (IOException e) {
                node.commands.recordAssumption("cannot read " + upload.get().source() + ": " + e.getMessage());
            }
        }
        if (file.content().equals(InspectedPathLoader.UNKNOWN_CONTENT)
                || tree.computeSha256(file).equals(file.content())) {
            node.commands.recordAssumption(
                    "the content of " + path + " is unknown; assuming that the edit matches no line");
        }
        return file.content().getBytes(StandardCharsets.UTF_8);
    }

    private ActionResult copy(PathAction.CopyHostPath copy) {
        if (!hasTarget(copy.source())) {
            return refuseUnlessCommandMayHaveHelped(copy, "the source " + copy.source() + " does not exist");
        }
        var source = tree.findEntry(copy.source()).orElseThrow();
        if (!source.isDirectory()) {
            var requested = copy.preservesMode()
                    ? copy.attributes().withMode(Optional.of(source.attributes().mode()))
                    : copy.attributes();
            return write(
                    copy,
                    copy.path(),
                    Optional.of(copy.fileName()),
                    requested,
                    source.content(),
                    tree.computeSha256(source));
        }
        var from = tree.resolve(copy.source());
        var to = tree.resolve(copy.fileName().isEmpty() ? copy.path() : copy.path() + "/" + copy.fileName());
        if (to.startsWith(from + "/")) {
            return createPreconditionFailedResult("cannot copy directory " + from + " into itself");
        }
        var result = ensureDirectory(
                new PathAction.EnsureDirectory(copy.number(), getParentPath(to), RequestedFileAttributes.NONE, false));
        for (var entry : tree.copyEntries().entrySet()) {
            if (result.succeeded() && (entry.getKey() + "/").startsWith(from + "/")) {
                result = copyEntry(copy, entry.getValue(), to + entry.getKey().substring(from.length()));
            }
        }
        if (!result.succeeded() || !tree.isDirectory(to)) {
            return result;
        }
        var _ = changeInPlace(
                copy,
                to,
                RequestedFileAttributes.NONE.withMode(copy.attributes().mode()));
        return summarize(copy);
    }

    private ActionResult copyEntry(PathAction.CopyHostPath copy, FileEntry source, String path) {
        var owner = copy.attributes().withMode(Optional.empty());
        var withMode = owner.withMode(Optional.of(source.attributes().mode()));
        if (copy.writeOptions().keepsExisting() && tree.exists(path)) {
            return createUnchangedResult();
        }
        if (source.findLinkTarget().isPresent()) {
            var result = ensureLink(new PathAction.EnsureLink(
                    copy.number(), path, source.findLinkTarget().get(), Optional.of(true)));
            return result.succeeded() && tree.exists(path)
                    ? changeInPlace(copy, tree.resolveParents(path), owner)
                    : result;
        }
        boolean isUpToDate = tree.findEntryAt(tree.resolveParents(path))
                .map(tree::computeSha256)
                .equals(Optional.of(tree.computeSha256(source)));
        return source.isDirectory()
                ? ensureDirectory(new PathAction.EnsureDirectory(
                        copy.number(), path, tree.isDirectory(path) ? owner : withMode, true))
                : write(
                        copy,
                        path,
                        Optional.empty(),
                        isUpToDate ? owner : withMode,
                        source.content(),
                        tree.computeSha256(source));
    }

    private ActionResult setTreeAttributes(PathAction.SetTreeAttributes set) {
        var prefix = tree.resolve(set.path()) + "/";
        tree.copyEntries().forEach((path, entry) -> {
            if (path.startsWith(prefix)) {
                var _ = changeInPlace(
                        set,
                        path,
                        entry.findLinkTarget().isPresent()
                                ? set.attributes().withMode(Optional.empty())
                                : set.attributes());
            }
        });
        return summarize(set);
    }

    private ActionResult summarize(PathAction action) {
        return records.containsKey(toRetainedPath(action.number())) ? createSuccessResult() : createUnchangedResult();
    }

    private ActionResult write(
            PathAction action,
            String destination,
            Optional<String> fileName,
            RequestedFileAttributes requested,
            String content,
            String sha256) {
        var named = destination
                + fileName.filter(_ -> tree.isDirectory(destination))
                        .map(name -> "/" + name)
                        .orElse("");
        if (action.writeOptions().keepsExisting()
                && tree.exists(named)
                && (fileName.isPresent() || !tree.isDirectory(named))) {
            return createUnchangedResult();
        }
        var path = tree.resolveParents(named);
        var old = tree.findEntryAt(path).filter(entry -> entry.findLinkTarget().isEmpty());
        if (old.filter(FileEntry::isDirectory).isPresent() || (fileName.isEmpty() && tree.isDirectory(named))) {
            return refuseUnlessCommandMayHaveHelped(action, named + " is a directory");
        }
        if (old.filter(file -> tree.computeSha256(file).equals(sha256)).isPresent()) {
            return changeInPlace(action, path, requested);
        }
        action.writeOptions()
                .validator()
                .ifPresent(validator -> node.commands.recordAssumption(
                        "assuming that `" + CommandText.formatCommandLine(validator.argv()) + "` accepts " + named));
        var result = replace(action, path, content);
        if (result instanceof ActionResult.SuccessResult) {
            old.ifPresent(file -> {
                var _ = tree.setAttributes(path, file.attributes());
            });
            applyAttributes(path, requested);
        }
        return result;
    }

    private ActionResult extract(PathAction.ExtractArchive extract) {
        if (extract.creates().filter(this::hasTarget).isPresent()) {
            return createUnchangedResult();
        }
        if (!hasTarget(extract.source())) {
            return refuseUnlessCommandMayHaveHelped(extract, extract.source() + " does not exist");
        }
        var archive = tree.computeSha256(tree.findEntry(extract.source()).orElseThrow());
        var path = tree.resolveParents(PathAction.ExtractArchive.toSimulatedPath(extract.path(), extract.receipt()));
        var result = tree.findContent(path).equals(Optional.of(archive))
                ? createUnchangedResult()
                : replace(extract, path, archive);
        node.commands.assumeUnknownEffects("assuming that the archive for " + extract.path()
                + " is valid, and contains the paths that later steps use");
        return result;
    }

    private ActionResult ensureLink(PathAction.EnsureLink link) {
        var path = tree.resolveParents(link.path());
        var old = tree.findEntryAt(path);
        if (old.isPresent()
                && old.get().findLinkTarget().isEmpty()
                && (old.get().isDirectory() || !link.replacesFile().orElse(false))) {
            return refuseUnlessCommandMayHaveHelped(link, link.path() + " exists and is not a symbolic link");
        }
        return old.flatMap(FileEntry::findLinkTarget).equals(Optional.of(link.target()))
                ? createUnchangedResult()
                : replace(link, path, SimulatedFileSystem.LINK + link.target());
    }

    private ActionResult touch(PathAction.TouchPath touch) {
        if (hasTarget(touch.path())) {
            return recordAndApply(touch, tree.resolve(touch.path()), touch.attributes());
        }
        if (tree.exists(touch.path())) {
            return refuseUnlessCommandMayHaveHelped(
                    touch, touch.path() + " is a symbolic link whose target does not exist");
        }
        var path = tree.resolveParents(touch.path());
        var result = replace(touch, path, "");
        if (result instanceof ActionResult.SuccessResult) {
            applyAttributes(path, touch.attributes());
        }
        return result;
    }

    private ActionResult setAttributes(PathAction.SetPathAttributes set) {
        if (!hasTarget(set.path())) {
            return set.expected() == ExpectedPath.OPTIONAL_TARGET
                    ? createUnchangedResult()
                    : refuseUnlessCommandMayHaveHelped(set, set.path() + " does not exist");
        }
        return set.expected() == ExpectedPath.FILE && tree.isDirectory(set.path())
                ? refuseUnlessCommandMayHaveHelped(set, set.path() + " is a directory")
                : changeInPlace(set, tree.resolve(set.path()), set.attributes());
    }

    private ActionResult ensureDirectory(PathAction.EnsureDirectory ensure) {
        if (tree.isDirectory(ensure.path())) {
            return ensure.updatesExisting()
                    ? changeInPlace(ensure, tree.resolve(ensure.path()), ensure.attributes())
                    : createUnchangedResult();
        }
        boolean followsLink =
                ensure.updatesExisting() && tree.findLinkTarget(ensure.path()).isPresent();
        var missing = new ArrayDeque<String>();
        var existing = followsLink ? tree.resolve(ensure.path()) : ensure.path();
        for (; !tree.exists(existing); existing = getParentPath(existing)) {
            missing.addFirst(existing);
        }
        if (!tree.isDirectory(existing) || missing.stream().anyMatch(path -> path.endsWith("/.."))) {
            return refuseUnlessCommandMayHaveHelped(ensure, existing + " exists but is not a directory");
        }
        var _ = addRecord(ensure, tree.resolveParents(missing.getFirst()), Optional.empty());
        for (var directory : missing) {
            var path = tree.resolveParents(directory);
            if (!tree.exists(path)) {
                tree.putWithDefaultAttributes(path, SimulatedFileSystem.DIRECTORY);
                applyAttributes(path, ensure.attributes());
            }
        }
        return createSuccessResult();
    }

    private ActionResult remove(PathAction.RemovePath remove) {
        var path = tree.resolveParents(remove.path());
        if (tree.findEntryAt(path).isEmpty()) {
            return createUnchangedResult();
        }
        for (var mount : tree.mountPoints) {
            if ((mount + "/").startsWith(path + "/")) {
                return refuseUnlessCommandMayHaveHelped(remove, "a file system is mounted on " + mount);
            }
        }
        node.findInModels(model -> model.findServiceUsing(path))
                .ifPresent(service -> node.simulation()
                        .recordViolation(node.name() + " removed " + path + " while " + service + " was using it"));
        retain(remove, path);
        return createSuccessResult();
    }

    /** Puts a new file or link at a resolved path, and retains what was there. */
    private ActionResult replace(PathAction action, String path, String content) {
        if (!tree.isDirectory(getParentPath(path))) {
            return refuseUnlessCommandMayHaveHelped(action, "directory " + getParentPath(path) + " does not exist");
        }
        retain(action, path);
        tree.putWithDefaultAttributes(path, content);
        return createSuccessResult();
    }

    private void retain(PathAction action, String path) {
        tree.renamePath(path, addRecord(action, path, Optional.empty()).retained());
    }

    private ChangeRecord addRecord(PathAction action, String path, Optional<PathAttributes> attributes) {
        var prefix = toRetainedPath(action.number());
        var changes = records.computeIfAbsent(prefix, _ -> new ArrayList<>());
        changes.add(new ChangeRecord(path, changes.isEmpty() ? prefix : prefix + "-" + changes.size(), attributes));
        return changes.getLast();
    }

    private ActionResult changeInPlace(PathAction action, String path, RequestedFileAttributes requested) {
        var before = tree.findEntryAt(path).orElseThrow().attributes();
        return assumeIds(requested).applyTo(before, tree.isDirectory(path)).isEquivalentTo(before)
                ? createUnchangedResult()
                : recordAndApply(action, path, requested);
    }

    private ActionResult recordAndApply(PathAction action, String path, RequestedFileAttributes requested) {
        var before = tree.findEntryAt(path).orElseThrow().attributes();
        var _ = addRecord(action, path, Optional.of(before));
        applyAttributes(path, requested);
        return createSuccessResult();
    }

    /** Runs chown and then chmod. chown(2) clears the setuid bit of a file, and the setgid bit of an executable. */
    private void applyAttributes(String path, RequestedFileAttributes requested) {
        var entry = tree.findEntryAt(path).orElseThrow();
        var after = assumeIds(requested).withMode(Optional.empty()).applyTo(entry.attributes());
        int mode = Integer.parseInt(after.mode(), 8);
        if (!entry.isDirectory() && !after.isEquivalentTo(entry.attributes())) {
            mode &= ~(SETUID | ((mode & GROUP_EXECUTE) != 0 ? SimulatedFileSystem.SETGID : 0));
        }
        var owned = new PathAttributes("%04o".formatted(mode), after.uid(), after.gid());
        var _ = tree.setAttributes(path, requested.applyTo(owned, entry.isDirectory()));
    }

    /** Gives an arbitrary but constant ID to each name that the plan could not look up. */
    private static RequestedFileAttributes assumeIds(RequestedFileAttributes requested) {
        Function<String, Integer> assume =
                name -> name.equals("root") ? 0 : 10_000 + Math.floorMod(name.hashCode(), 50_000);
        return requested.withIds(
                requested.owner().or(() -> requested.ownerName().map(assume)),
                requested.group().or(() -> requested.groupName().map(assume)));
    }

    /** Returns whether a path leads to a file or directory, like {@code test -e}. */
    private boolean hasTarget(String path) {
        return tree.findEntry(path)
                .filter(entry -> entry.findLinkTarget().isEmpty())
                .isPresent();
    }

    private String toRetainedPath(int number) {
        return TransferAction.toPathInRunDirectory(node.currentRunId(), "path-" + number);
    }
}
