package dev.runbook.engine.runtime.simulator;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedFileSystem.getParentPath;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PathAction.ExpectedPath;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WriteOptions;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.FileMode;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.runtime.simulator.SimulatedFileSystem.FileEntry;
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
 * Simulates path actions as {@code path-actions.sh} performs them. A simulated host has no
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

    /** The names of originals in working directories, by the same prefix. */
    private final Map<String, String> secondNames = new HashMap<>();

    SimulatedPathActions(SimulatedNode node) {
        this.node = node;
        this.tree = node.tree;
    }

    /** Applies an action. Each action takes effect with one rename, so an interrupted action changes nothing. */
    ActionResult apply(PathAction action, boolean partial) {
        if (partial || records.containsKey(toRetainedPath())) {
            return createSuccessResult();
        }
        action.options()
                .user()
                .ifPresent(user ->
                        node.commands.recordAssumption("assuming that user " + user + " may change " + action.path()));
        var result = findUnexpectedContent(action).orElseGet(() -> change(action));
        if (!result.succeeded()) {
            var _ = restore(false);
        }
        return result;
    }

    private Optional<ActionResult> findUnexpectedContent(PathAction action) {
        var found = tree.findEntry(action.path()).map(tree::computeSha256).orElse(WriteOptions.MISSING);
        return action.options()
                .expectedSha256()
                .filter(expected -> !expected.equals(found))
                .map(expected -> {
                    if (action.goal() instanceof PathAction.Text text && found.equals(text.computeSha256())) {
                        return createUnchangedResult();
                    }
                    return createPreconditionFailedResult(action.path()
                            + (expected.equals(WriteOptions.MISSING)
                                    ? " already exists with different content"
                                    : " has changed since the plan was created: its SHA-256 does not match"));
                });
    }

    private ActionResult change(PathAction action) {
        return switch (action.goal()) {
            case PathAction.Text text -> write(action, text.content().toString(), text.computeSha256());
            case PathAction.Upload upload -> write(action, upload.sha256(), upload.sha256());
            case PathAction.Copy copy -> copy(action, copy);
            case PathAction.Edit edit -> edit(action, edit);
            case PathAction.WorkFile _ ->
                install(action, action.options().workPath().orElseThrow());
            case PathAction.TreeAttributes _ -> setTreeAttributes(action);
            case PathAction.Directory(var updatesExisting) -> ensureDirectory(action, updatesExisting);
            case PathAction.Link link -> ensureLink(action, link);
            case PathAction.HardLink link -> ensureHardLink(action, link);
            case PathAction.LinkOwner _ ->
                tree.findLinkTarget(action.path()).isPresent()
                        ? changeInPlace(
                                tree.resolveParents(action.path()),
                                action.attributes().withMode(Optional.empty()))
                        : refuseUnlessCommandMayHaveHelped(action, action.path() + " is not a symbolic link");
            case PathAction.Times _ ->
                hasTarget(action.path())
                        ? touch(action)
                        : refuseUnlessCommandMayHaveHelped(action, action.path() + " does not exist");
            case PathAction.Touch(var keepsTimes)
            when keepsTimes.orElse(false) && hasTarget(action.path()) ->
                changeInPlace(tree.resolve(action.path()), action.attributes());
            case PathAction.Touch _ -> touch(action);
            case PathAction.Attributes(var expected) -> setAttributes(action, expected);
            case PathAction.Archive archive -> extract(action, archive);
            case PathAction.Absent _ -> remove(action);
        };
    }

    ActionResult restore(boolean keepsUsedDirectory) {
        var changes = records.remove(toRetainedPath());
        if (changes == null) {
            return createUnchangedResult();
        }
        for (var change : changes.reversed()) {
            if (change.attributes().isPresent()) {
                // As on a real host, nothing is left to undo if another program has removed the path.
                var _ = tree.setAttributes(change.path(), change.attributes().get());
            } else if (!keepsUsedDirectory || !isUsedNewDirectory(change)) {
                var _ = tree.removeAll(List.of(change.retained() + ".displaced"));
                tree.renamePath(change.path(), change.retained() + ".displaced");
                tree.renamePath(change.retained(), change.path());
                Optional.ofNullable(secondNames.remove(toRetainedPath())).ifPresent(tree::removePath);
            }
        }
        return createSuccessResult();
    }

    private boolean isUsedNewDirectory(ChangeRecord change) {
        return !tree.exists(change.retained())
                && tree.findEntryAt(change.path())
                        .filter(SimulatedFileSystem.FileEntry::isDirectory)
                        .isPresent()
                && !tree.listNames(change.path()).isEmpty();
    }

    ActionResult archive() {
        var prefix = TransferAction.toPathInRunDirectory(node.currentRunId(), "upload-");
        tree.copyEntries().keySet().stream()
                .filter(path -> path.startsWith(prefix))
                .forEach(tree::removePath);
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

    private ActionResult edit(PathAction action, PathAction.Edit edit) {
        if (!hasTarget(action.path()) && edit.ifMissing() != PathAction.IfMissing.CREATE) {
            return edit.ifMissing() == PathAction.IfMissing.SKIP
                    ? createUnchangedResult()
                    : refuseUnlessCommandMayHaveHelped(action, action.path() + " does not exist");
        }
        var file = tree.findEntry(action.path());
        var before = file.isEmpty() ? Optional.of(new byte[0]) : readContent(file.get());
        var resolved = new PathAction(tree.resolve(action.path()), edit, action.attributes(), action.options());
        if (before.isEmpty()) {
            node.commands.recordAssumption(
                    "the content of " + action.path() + " is unknown; assuming that the edit changes it once");
            var content = file.orElseThrow().content();
            var description = edit.edit().describe();
            return write(
                    resolved,
                    content.contains(description)
                            ? content
                            : InspectedPathLoader.UNKNOWN_CONTENT + content + description);
        }
        try {
            return write(
                    resolved,
                    new String(edit.apply(before.get(), edit.edit().text().toString()), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            return createPreconditionFailedResult(String.valueOf(e.getMessage()));
        }
    }

    /** Returns empty if the facts have at most the hash of the content, as for a private file. */
    private Optional<byte[]> readContent(FileEntry file) {
        var upload = tree.findUpload(file.content()).filter(found -> found.size() <= PathAction.Edit.MAX_BYTES);
        if (upload.isPresent()) {
            try {
                return Optional.of(Files.readAllBytes(upload.get().source()));
            } catch (IOException e) {
                node.commands.recordAssumption("cannot read " + upload.get().source() + ": " + e.getMessage());
            }
        }
        return file.content().startsWith(InspectedPathLoader.UNKNOWN_CONTENT)
                        || tree.computeSha256(file).equals(file.content())
                ? Optional.empty()
                : Optional.of(file.content().getBytes(StandardCharsets.UTF_8));
    }

    private ActionResult install(PathAction action, String workPath) {
        var file = tree.findEntryAt(workPath);
        if (file.isEmpty()) {
            return refuseUnlessCommandMayHaveHelped(action, workPath + " does not exist");
        }
        var path = tree.resolveParents(action.path());
        var result = replace(action, path, file.get().content());
        if (result instanceof ActionResult.SuccessResult) {
            tree.putHardLink(path, file.get());
        }
        return result;
    }

    private ActionResult copy(PathAction action, PathAction.Copy copy) {
        if (!hasTarget(copy.source())) {
            return refuseUnlessCommandMayHaveHelped(action, "the source " + copy.source() + " does not exist");
        }
        var source = tree.findEntry(copy.source()).orElseThrow();
        if (!source.isDirectory()) {
            return write(
                    copy.preservesMode() ? action.withMode(source.attributes().mode()) : action,
                    source.content(),
                    tree.computeSha256(source));
        }
        var from = tree.resolve(copy.source());
        var to = tree.resolve(copy.fileName().isEmpty() ? action.path() : action.path() + "/" + copy.fileName());
        if (to.startsWith(from + "/")) {
            return createPreconditionFailedResult("cannot copy directory " + from + " into itself");
        }
        var result = change(new PathAction(getParentPath(to), new PathAction.Directory(false)));
        for (var entry : tree.copyEntries().entrySet()) {
            if (result.succeeded() && (entry.getKey() + "/").startsWith(from + "/")) {
                var member = entry.getValue();
                if (copy.followsLinks().orElse(false) && member.findLinkTarget().isPresent()) {
                    if (!hasTarget(entry.getKey()) || tree.isDirectory(entry.getKey())) {
                        return createPreconditionFailedResult(
                                "the symbolic link " + entry.getKey() + " does not lead to a regular file");
                    }
                    member = tree.findEntry(entry.getKey()).orElseThrow();
                }
                result = copyEntry(action, member, to + entry.getKey().substring(from.length()));
            }
        }
        if (!result.succeeded() || !tree.isDirectory(to)) {
            return result;
        }
        var _ = changeInPlace(
                to, RequestedFileAttributes.NONE.withMode(action.attributes().mode()));
        return summarize();
    }

    private ActionResult copyEntry(PathAction copy, FileEntry source, String path) {
        var owner = copy.attributes().withMode(Optional.empty());
        var withMode = owner.withMode(Optional.of(source.attributes().mode()));
        if (copy.options().keepsExisting() && tree.exists(path)) {
            return createUnchangedResult();
        }
        if (source.findLinkTarget().isPresent()) {
            var result = change(new PathAction(
                    path, new PathAction.Link(source.findLinkTarget().get(), true)));
            return result.succeeded() && tree.exists(path) ? changeInPlace(tree.resolveParents(path), owner) : result;
        }
        if (source.isDirectory()) {
            return change(PathAction.directory(path).withAttributes(tree.isDirectory(path) ? owner : withMode));
        }
        var sha256 = tree.computeSha256(source);
        boolean isUpToDate = tree.findEntryAt(tree.resolveParents(path))
                .map(tree::computeSha256)
                .equals(Optional.of(sha256));
        return write(
                PathAction.write(path, SecretText.of("")).withAttributes(isUpToDate ? owner : withMode),
                source.content(),
                sha256);
    }

    private ActionResult setTreeAttributes(PathAction set) {
        var prefix = tree.resolve(set.path()) + "/";
        tree.copyEntries().forEach((path, entry) -> {
            if (path.startsWith(prefix)) {
                var _ = changeInPlace(
                        path,
                        entry.findLinkTarget().isPresent()
                                ? set.attributes().withMode(Optional.empty())
                                : set.attributes());
            }
        });
        return summarize();
    }

    private ActionResult summarize() {
        return records.containsKey(toRetainedPath()) ? createSuccessResult() : createUnchangedResult();
    }

    private ActionResult write(PathAction action, String content) {
        return write(action, content, Sha256.hashText(content));
    }

    private ActionResult write(PathAction action, String content, String sha256) {
        var fileName = action.findFileName();
        boolean isInDirectory = fileName.isPresent() && tree.isDirectory(action.path());
        var named = isInDirectory ? action.path() + "/" + fileName.get() : action.path();
        if (action.options().keepsExisting()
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
            return changeInPlace(path, action.attributes());
        }
        action.options()
                .validator()
                .ifPresent(validator -> node.commands.recordAssumption(
                        "assuming that `" + CommandText.formatCommandLine(validator.argv()) + "` accepts " + named));
        var result = replace(action, path, content);
        if (result instanceof ActionResult.SuccessResult) {
            old.ifPresent(file -> {
                var _ = tree.setAttributes(path, file.attributes());
            });
            applyAttributes(path, action.attributes());
        }
        return result;
    }

    private ActionResult extract(PathAction action, PathAction.Archive extract) {
        if (extract.creates().filter(this::hasTarget).isPresent()) {
            return createUnchangedResult();
        }
        if (!hasTarget(extract.source())) {
            return refuseUnlessCommandMayHaveHelped(action, extract.source() + " does not exist");
        }
        var archive = tree.computeSha256(tree.findEntry(extract.source()).orElseThrow());
        var path = tree.resolveParents(PathAction.Archive.toSimulatedPath(action.path(), extract.receipt()));
        var result = tree.findContent(path).equals(Optional.of(archive))
                ? createUnchangedResult()
                : replace(action, path, archive);
        node.commands.assumeUnknownEffects("assuming that the archive for " + action.path()
                + " is valid, and contains the paths that later steps use");
        return result;
    }

    private ActionResult ensureLink(PathAction action, PathAction.Link link) {
        var path = tree.resolveParents(action.path());
        var old = tree.findEntryAt(path);
        if (old.isPresent()
                && old.get().findLinkTarget().isEmpty()
                && (old.get().isDirectory() || !link.replacesFile())) {
            return refuseUnlessCommandMayHaveHelped(action, action.path() + " exists and is not a symbolic link");
        }
        return old.flatMap(FileEntry::findLinkTarget).equals(Optional.of(link.target()))
                ? createUnchangedResult()
                : replace(action, path, SimulatedFileSystem.LINK + link.target());
    }

    private ActionResult ensureHardLink(PathAction action, PathAction.HardLink link) {
        if (!hasTarget(link.source()) || tree.isDirectory(link.source())) {
            return refuseUnlessCommandMayHaveHelped(action, link.source() + " is not a regular file");
        }
        var source = tree.findEntry(link.source()).orElseThrow();
        var path = tree.resolveParents(
                tree.isDirectory(action.path()) ? action.path() + "/" + link.fileName() : action.path());
        var old = tree.findEntryAt(path).filter(entry -> entry.findLinkTarget().isEmpty());
        if (old.isPresent() && old.get().inode() == source.inode()) {
            return createUnchangedResult();
        }
        if (old.isPresent() && (old.get().isDirectory() || !link.replacesFile())) {
            return refuseUnlessCommandMayHaveHelped(
                    action, path + " exists and is not a hard link to " + link.source());
        }
        var result = replace(action, path, source.content());
        if (result instanceof ActionResult.SuccessResult) {
            tree.putHardLink(path, source);
        }
        return result;
    }

    private ActionResult touch(PathAction touch) {
        if (hasTarget(touch.path())) {
            return recordAndApply(tree.resolve(touch.path()), touch.attributes());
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

    private ActionResult setAttributes(PathAction set, ExpectedPath expected) {
        if (!hasTarget(set.path())) {
            return expected == ExpectedPath.OPTIONAL_TARGET
                    ? createUnchangedResult()
                    : refuseUnlessCommandMayHaveHelped(set, set.path() + " does not exist");
        }
        return expected == ExpectedPath.FILE && tree.isDirectory(set.path())
                ? refuseUnlessCommandMayHaveHelped(set, set.path() + " is a directory")
                : changeInPlace(tree.resolve(set.path()), set.attributes());
    }

    private ActionResult ensureDirectory(PathAction ensure, boolean updatesExisting) {
        if (tree.isDirectory(ensure.path())) {
            return updatesExisting
                    ? changeInPlace(tree.resolve(ensure.path()), ensure.attributes())
                    : createUnchangedResult();
        }
        boolean followsLink =
                updatesExisting && tree.findLinkTarget(ensure.path()).isPresent();
        var missing = new ArrayDeque<String>();
        var existing = followsLink ? tree.resolve(ensure.path()) : ensure.path();
        for (; !tree.exists(existing); existing = getParentPath(existing)) {
            missing.addFirst(existing);
        }
        if (!tree.isDirectory(existing) || missing.stream().anyMatch(path -> path.endsWith("/.."))) {
            return refuseUnlessCommandMayHaveHelped(ensure, existing + " exists but is not a directory");
        }
        var _ = addRecord(tree.resolveParents(missing.getFirst()), Optional.empty());
        for (var directory : missing) {
            var path = tree.resolveParents(directory);
            if (!tree.exists(path)) {
                tree.putWithDefaultAttributes(path, SimulatedFileSystem.DIRECTORY);
                applyAttributes(path, ensure.attributes());
            }
        }
        return createSuccessResult();
    }

    private ActionResult remove(PathAction remove) {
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
        retain(path);
        return createSuccessResult();
    }

    /** Puts a new file or link at a resolved path, and retains what was there. */
    private ActionResult replace(PathAction action, String path, String content) {
        if (!tree.isDirectory(getParentPath(path))) {
            return refuseUnlessCommandMayHaveHelped(action, "directory " + getParentPath(path) + " does not exist");
        }
        var second = action.options().findRetainedPath();
        if (second.isPresent() && tree.findEntryAt(path).isPresent()) {
            tree.putHardLink(second.get(), tree.findEntryAt(path).orElseThrow());
            secondNames.put(toRetainedPath(), second.get());
        }
        retain(path);
        tree.putWithDefaultAttributes(path, content);
        return createSuccessResult();
    }

    private void retain(String path) {
        tree.renamePath(path, addRecord(path, Optional.empty()).retained());
    }

    private ChangeRecord addRecord(String path, Optional<PathAttributes> attributes) {
        var prefix = toRetainedPath();
        var changes = records.computeIfAbsent(prefix, _ -> new ArrayList<>());
        changes.add(new ChangeRecord(path, changes.isEmpty() ? prefix : prefix + "-" + changes.size(), attributes));
        return changes.getLast();
    }

    private ActionResult changeInPlace(String path, RequestedFileAttributes requested) {
        var before = tree.findEntryAt(path).orElseThrow().attributes();
        return assumeIds(requested).applyTo(before, tree.isDirectory(path)).isEquivalentTo(before)
                ? createUnchangedResult()
                : recordAndApply(path, requested);
    }

    private ActionResult recordAndApply(String path, RequestedFileAttributes requested) {
        var before = tree.findEntryAt(path).orElseThrow().attributes();
        var _ = addRecord(path, Optional.of(before));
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
        var owned = new PathAttributes(FileMode.format(mode), after.uid(), after.gid());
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

    private String toRetainedPath() {
        return TransferAction.toPathInRunDirectory(node.currentRunId(), "path-" + node.currentRecord);
    }
}
