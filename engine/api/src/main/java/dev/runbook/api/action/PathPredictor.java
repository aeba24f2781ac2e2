package dev.runbook.api.action;

import dev.runbook.api.action.PathAction.ExpectedPath;
import dev.runbook.api.action.PathPrediction.Change;
import dev.runbook.api.action.PathPrediction.NoChange;
import dev.runbook.api.action.PathPrediction.Refusal;
import dev.runbook.api.model.EvaluationGuard.LimitExceededException;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.PathResolution.MissingParent;
import dev.runbook.api.model.PathResolution.NotInspected;
import dev.runbook.api.model.PathResolution.Resolved;
import dev.runbook.api.model.PathResolution.Unresolvable;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.RequestedFileAttributes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Predicts the effect of each {@link PathAction} on one path of a host. */
record PathPredictor(PredictedHostState host, String path) {
    /** The likely attributes of new paths. The umask and the parent directory on the host decide the real ones. */
    private static final PathAttributes NEW_FILE = new PathAttributes("0644", 0, 0);

    private static final PathAttributes NEW_DIRECTORY = new PathAttributes("0755", 0, 0);

    private static final int SETUID_AND_SETGID = 06000;

    PathPrediction predict(PathAction action) {
        var requested = action.attributes();
        if (action.options().expectedSha256().isPresent()
                || action.options().workPath().isPresent()) {
            return predictPlannedWrite(action);
        }
        return switch (action.goal()) {
            case PathAction.Text text -> predictWrite(action, requested, toFile(text));
            case PathAction.Upload upload ->
                predictWrite(action, requested, new PathState.HashedFile(upload.sha256(), NEW_FILE));
            case PathAction.Copy copy -> predictCopy(action, copy);
            case PathAction.Edit edit -> predictEdit(action, edit);
            case PathAction.WorkFile _ -> predictPlannedWrite(action);
            case PathAction.TreeAttributes _ -> predictTreeAttributes(requested);
            case PathAction.Directory(var updatesExisting) -> predictDirectory(requested, updatesExisting);
            case PathAction.Link link -> predictLink(link.target(), link.replacesFile());
            case PathAction.HardLink link ->
                new PathPredictor(host, isDirectory() ? path + "/" + link.fileName() : path).predictHardLink(link);
            case PathAction.LinkOwner _ -> predictLinkOwner();
            case PathAction.Times _ -> predictTimes();
            case PathAction.Touch(var keepsTimes) -> predictTouch(requested, keepsTimes.orElse(false));
            case PathAction.Attributes(var expected) -> predictAttributes(requested, expected);
            case PathAction.Absent _ -> predictRemoval();
            case PathAction.Archive archive -> predictExtraction(archive);
        };
    }

    /** An effect does not say how a file is written, so an existing file is assumed to keep its inode. */
    Change predict(Effect.PathEffect effect) {
        boolean isWrite = effect instanceof Effect.ChangesPath || effect instanceof Effect.OverwritesPath;
        var resolved = PathResolution.resolve(host, path, isWrite) instanceof Resolved found ? found.path() : path;
        return new Change(
                resolved,
                isWrite && host.exists(resolved),
                effect instanceof Effect.RemovesPath
                        ? host.withTreeReplaced(resolved, new PathState.AbsentPath())
                        : host);
    }

    /** The step has resolved the path itself, so the parent directories need not have been inspected. */
    private Change predictPlannedWrite(PathAction action) {
        Optional<PathState> old = host.exists(path) ? host.findPathState(path) : Optional.empty();
        var after = action.options()
                .findRetainedPath()
                .map(retained -> host.withPath(retained, old.orElse(toFile(Optional.empty()))))
                .orElse(host);
        if (action.goal() instanceof PathAction.WorkFile) {
            return new Change(
                    path, false, after.withPathMoved(action.options().workPath().orElseThrow(), path));
        }
        var file = action.goal() instanceof PathAction.Text text ? toFile(text) : toFile(Optional.empty());
        var attributes = action.attributes()
                .applyTo(old.flatMap(PathState::findAttributes).orElse(NEW_FILE));
        return new Change(path, false, after.withPath(path, file.withAttributes(attributes)));
    }

    private static PathState toFile(PathAction.Text text) {
        return text.charset().isPresent()
                ? new PathState.HashedFile(text.computeSha256(), NEW_FILE)
                : toFile(text.content().findPlainText());
    }

    private static PathState toFile(Optional<String> text) {
        return text.<PathState>map(known -> new PathState.TextFile(known, NEW_FILE))
                .orElse(new PathState.FileWithUnknownContent(NEW_FILE));
    }

    /** Predicts the writing of a file, whose state gives only its content. */
    private PathPrediction predictWrite(PathAction action, RequestedFileAttributes requested, PathState file) {
        if (!isDirectory()) {
            return predictWrite(action.options(), requested, file);
        }
        return action.findFileName()
                .map(name -> new PathPredictor(host, path + "/" + name).predictWrite(action.options(), requested, file))
                .orElseGet(this::refuseDirectoryAsDestination);
    }

    private PathPrediction predictWrite(WriteOptions options, RequestedFileAttributes requested, PathState file) {
        var created = file.withAttributes(requested.applyTo(NEW_FILE));
        return resolve("write", false, created, found -> {
            if (options.keepsExisting() && !(found.state() instanceof PathState.AbsentPath)) {
                return new NoChange(found.path(), path + " already exists, and `force` is false");
            }
            if (found.state() instanceof PathState.Directory) {
                return refuseDirectoryAsDestination();
            }
            if (hasSameContent(found.state(), file)) {
                return changeAttributes(found, requested, "content, owner and mode");
            }
            return found.state()
                    .findAttributes()
                    .map(old -> replace(
                            found.path(),
                            file.withAttributes(requested.applyTo(old)),
                            options.user().isPresent() || isGuessedAfter(found, requested)))
                    .orElseGet(() -> replace(found.path(), created, !requested.isComplete()));
        });
    }

    /** Returns whether both contents are known and equal. Two texts are compared directly, which is faster than hashing. */
    private static boolean hasSameContent(PathState first, PathState second) {
        if (first instanceof PathState.TextFile one && second instanceof PathState.TextFile other) {
            return one.text().equals(other.text());
        }
        var sha256 = first.findContentHash();
        return sha256.isPresent() && second.findContentHash().equals(sha256);
    }

    private PathPrediction predictCopy(PathAction action, PathAction.Copy copy) {
        if (PathAction.isStaged(copy.source())) {
            return predictWrite(
                    action,
                    action.attributes(),
                    copy.sha256()
                            .<PathState>map(hash -> new PathState.HashedFile(hash, NEW_FILE))
                            .orElse(toFile(Optional.empty())));
        }
        var resolution =
                PathResolution.resolve(host, copy.source() + (copy.fileName().isEmpty() ? "/" : ""), true);
        if (resolution instanceof Resolved(var source, PathState.Directory _)) {
            return predictTreeCopy(copy, source);
        }
        if (resolution instanceof NotInspected || !host.hasReliableFiles()) {
            // Only the host knows the type of the source. If a file does not fit the destination, it must be a
            // directory.
            var asFile = new PathPredictor(host.withStaleFiles(), path)
                    .predictWrite(action, action.attributes(), toFile(Optional.empty()));
            return copy.fileName().isEmpty() || asFile instanceof Refusal
                    ? predictTreeCopy(copy, copy.source())
                    : asFile;
        }
        if (!(resolution instanceof Resolved(var source, var file)) || file instanceof PathState.AbsentPath) {
            return new Refusal(
                    "no-such-path",
                    "cannot copy " + copy.source() + ", because "
                            + (resolution instanceof Unresolvable(var reason)
                                    ? reason
                                    : "it does not exist on the host"),
                    "correct `src`, or remove `remote_src` to copy from the controller");
        }
        if (!copy.preservesMode()) {
            return predictWrite(action, action.attributes(), file);
        }
        var requested = action.attributes().withMode(file.findAttributes().map(PathAttributes::mode));
        return host.files().guessedAttributes().contains(source)
                ? new PathPredictor(host.withStaleFiles(), path)
                        .predictWrite(action, requested, toFile(Optional.empty()))
                : predictWrite(action, requested, file);
    }

    /** The plan does not list the source. Any known file in the destination may therefore get other content. */
    private PathPrediction predictTreeCopy(PathAction.Copy copy, String source) {
        var top = new PathPredictor(host, copy.fileName().isEmpty() ? path : path + "/" + copy.fileName());
        var prediction = top.predictDirectory(RequestedFileAttributes.NONE, true);
        if (prediction instanceof Refusal) {
            return prediction;
        }
        var change =
                prediction instanceof Change created ? created : new Change(((NoChange) prediction).path(), true, host);
        var after = new PathPredictor(change.after(), path).forgetContentsBelow(change.path());
        return change.path().startsWith(source + "/")
                ? new Refusal(
                        "wrong-file-type",
                        "cannot copy directory " + copy.source() + " into itself",
                        "choose a `dest` outside of `src`")
                : new Change(change.path(), change.isInPlace(), after.withStaleFiles());
    }

    private PathPrediction predictEdit(PathAction action, PathAction.Edit edit) {
        var resolution = PathResolution.resolve(host, path, true);
        boolean isMissing = resolution instanceof Resolved(var _, var state)
                ? state instanceof PathState.AbsentPath
                : !(resolution instanceof NotInspected);
        if (isMissing && edit.ifMissing() != PathAction.IfMissing.CREATE) {
            return edit.ifMissing() == PathAction.IfMissing.SKIP
                    ? new NoChange(path, path + " does not exist")
                    : new Refusal(
                            "no-such-path",
                            "cannot edit " + path + ", because it does not exist",
                            "correct the path, or set `create: true`");
        }
        return resolve(
                "edit",
                true,
                new PathState.FileWithUnknownContent(NEW_FILE),
                found -> predictEdit(action, edit, found));
    }

    private PathPrediction predictEdit(PathAction action, PathAction.Edit edit, Resolved found) {
        if (found.state() instanceof PathState.Directory) {
            return new Refusal("wrong-file-type", path + " is a directory", "add the file name to `path`");
        }
        Optional<String> before;
        if (found.state() instanceof PathState.TextFile file) {
            before = Optional.of(file.text());
        } else if (found.state() instanceof PathState.AbsentPath) {
            before = Optional.of("");
        } else {
            before = Optional.empty();
        }
        Optional<String> after;
        try {
            after = before.flatMap(content -> predictText(edit, content));
        } catch (IllegalArgumentException e) {
            boolean isLimit =
                    e.getCause() instanceof LimitExceededException || e.getCause() instanceof StackOverflowError;
            return new Refusal(
                    isLimit ? "evaluation-limit" : "invalid-value", "cannot edit " + path + ": " + e.getMessage(), "");
        }
        // An edit that turns out to change nothing keeps the inode, and then sets the attributes of its other names
        // too.
        boolean mayAffectOtherNames =
                after.isEmpty() && host.files().listNamesOf(found.path()).size() > 1;
        return new PathPredictor(mayAffectOtherNames ? host.withStaleFiles() : host, found.path())
                .predictWrite(action.options(), action.attributes(), toFile(after));
    }

    /** Returns the edited text, or empty if it depends on a secret or is not valid UTF-8. */
    private static Optional<String> predictText(PathAction.Edit edit, String content) {
        return edit.edit()
                .text()
                .findPlainText()
                .map(plain -> edit.apply(content.getBytes(StandardCharsets.UTF_8), plain))
                .flatMap(bytes -> Optional.of(new String(bytes, StandardCharsets.UTF_8))
                        .filter(decoded -> Arrays.equals(decoded.getBytes(StandardCharsets.UTF_8), bytes)));
    }

    private PathPrediction predictTreeAttributes(RequestedFileAttributes requested) {
        return resolve("set the owner and mode of", true, toDirectory(requested), found -> {
            var after = host;
            for (var name : host.listPathsBelow(found.path())) {
                var state = after.findPathState(name).orElseThrow();
                if (state.findAttributes().isPresent()) {
                    after = new PathPredictor(after, name)
                            .setAttributes(new Resolved(name, state), requested)
                            .after();
                }
            }
            // Any file with several names may have one in the directory.
            for (var name : host.files().hardLinks().keySet()) {
                after = after.withFileDetails(after.files().withGuessedAttributes(name, true));
            }
            return new Change(found.path(), true, after);
        });
    }

    /** Only the host reads the archive, so any path in the destination may change, including unit files. */
    private PathPrediction predictExtraction(PathAction.Archive extract) {
        if (extract.creates()
                .filter(other -> PathResolution.resolve(host, other, true) instanceof Resolved found
                        && found.state().findAttributes().isPresent())
                .isPresent()) {
            return new NoChange(path, extract.creates().get() + " already exists");
        }
        var destination = PathResolution.resolve(host, path, true);
        if (host.hasReliableFiles() && !path.equals("/") && !isDirectory() && !(destination instanceof NotInspected)) {
            return new Refusal(
                    "no-such-directory",
                    "cannot extract an archive into " + path + ", because there is no such directory",
                    "create the directory in an earlier step, such as `file: {path: " + path + ", state: directory}`");
        }
        var problem = PathResolution.findReasonWhyNotFile(host, extract.source());
        if (problem.isPresent() && !PathAction.isStaged(extract.source())) {
            return new Refusal(
                    "no-such-path",
                    "cannot extract " + extract.source() + ", because " + problem.get(),
                    "correct `src`, or remove `remote_src` to upload an archive from the controller");
        }
        var directory = destination instanceof Resolved found ? found.path() : path.replaceFirst("/$", "");
        return new Change(
                directory + "/*", false, forgetContentsBelow(directory).withUnpredictableChanges());
    }

    private PredictedHostState forgetContentsBelow(String directory) {
        var after = host;
        for (var name : host.listPathsBelow(directory)) {
            var state = host.findPathState(name).orElseThrow();
            if (state.findContentHash().isPresent()) {
                after = after.withPath(
                        name,
                        new PathState.FileWithUnknownContent(
                                state.findAttributes().orElseThrow()));
            }
        }
        return after;
    }

    private PathPrediction predictLink(String target, boolean replacesFile) {
        var link = new PathState.SymbolicLink(target);
        return resolve("create the link", false, link, found -> {
            if (found.state().equals(link)) {
                return new NoChange(found.path(), path + " already links to " + target);
            }
            return found.state().findAttributes().isEmpty()
                            || (replacesFile && !(found.state() instanceof PathState.Directory))
                    ? replace(found.path(), link, false)
                    : new Refusal(
                            "wrong-file-type",
                            path + " exists and is not a symbolic link",
                            "remove the path in an earlier step with `state: absent`");
        });
    }

    private PathPrediction predictHardLink(PathAction.HardLink link) {
        var problem = PathResolution.findReasonWhyNotFile(host, link.source());
        if (problem.isPresent()) {
            return new Refusal(
                    "no-such-path",
                    "cannot create a hard link to " + link.source() + ", because " + problem.get(),
                    "correct `src`, or create the file in an earlier step");
        }
        var unknown = toFile(Optional.empty());
        return resolve("create the link", false, unknown, found -> {
            if (!(PathResolution.resolve(host, link.source(), true) instanceof Resolved source)
                    || source.state() instanceof PathState.AbsentPath) {
                return assumeChange(found.path(), unknown);
            }
            if (host.files().listNamesOf(source.path()).contains(found.path())) {
                return new NoChange(found.path(), path + " is already a hard link to " + link.source());
            }
            if (found.state() instanceof PathState.Directory
                    || (found.state().findAttributes().isPresent() && !link.replacesFile())) {
                return new Refusal(
                        "wrong-file-type",
                        path + " exists and is not a hard link to " + link.source(),
                        "remove the path in an earlier step with `state: absent`");
            }
            boolean isGuessed = host.files().guessedAttributes().contains(source.path());
            var after = replace(found.path(), source.state(), isGuessed).after();
            return new Change(
                    found.path(),
                    false,
                    after.withFileDetails(after.files().withHardLink(source.path(), found.path())));
        });
    }

    private PathPrediction predictLinkOwner() {
        return resolve(
                "set the owner of",
                false,
                toFile(Optional.empty()),
                found -> found.state() instanceof PathState.SymbolicLink
                        ? new Change(found.path(), true, host)
                        : new Refusal("wrong-file-type", path + " is not a symbolic link", "remove `follow: false`"));
    }

    private PathPrediction predictTimes() {
        return resolve(
                "set the times of",
                true,
                toFile(Optional.empty()),
                found -> found.state() instanceof PathState.AbsentPath
                        ? new Refusal(
                                "no-such-path",
                                "cannot set the times of " + found.path() + ", because it does not exist",
                                "create the path with `state: touch`")
                        : new Change(found.path(), true, host));
    }

    private PathPrediction predictTouch(RequestedFileAttributes requested, boolean keepsTimes) {
        var empty = new PathState.TextFile("", requested.applyTo(NEW_FILE));
        return resolve("touch", true, empty, found -> {
            if (!(found.state() instanceof PathState.AbsentPath)) {
                return keepsTimes
                        ? changeAttributes(found, requested, "owner and mode")
                        : setAttributes(found, requested);
            }
            return isLink()
                    ? new Refusal(
                            "no-such-path",
                            "cannot touch " + path + ", because it is a symbolic link to " + found.path()
                                    + ", which does not exist",
                            "use the target of the link as the path")
                    : replace(found.path(), empty, !requested.isComplete());
        });
    }

    private PathPrediction predictAttributes(RequestedFileAttributes requested, ExpectedPath expected) {
        var target = PathResolution.resolve(host, path, true);
        if (target instanceof NotInspected(var guess)) {
            return new Change(guess, true, host.withStaleFiles());
        }
        if (expected == ExpectedPath.OPTIONAL_TARGET
                && !(target instanceof Resolved(var _, var state)
                        && state.findAttributes().isPresent())) {
            return new NoChange(path, "the target of " + path + " does not exist, so its owner and mode are not set");
        }
        return resolve("set the owner and mode of", true, new PathState.AbsentPath(), found -> {
            if (found.state() instanceof PathState.AbsentPath) {
                return new Refusal(
                        "no-such-path",
                        "cannot set the owner and mode of " + path + ", because "
                                + (isLink() ? "its target " + found.path() : "the path") + " does not exist",
                        "create the path with a `copy` step, `state: touch` or `state: directory`");
            }
            return expected == ExpectedPath.FILE && found.state() instanceof PathState.Directory
                    ? new Refusal(
                            "wrong-file-type",
                            path + " is a directory, but the step has `state: file`",
                            "set `state: directory`, or omit `state`")
                    : changeAttributes(found, requested, "owner and mode");
        });
    }

    private PathPrediction predictDirectory(RequestedFileAttributes requested, boolean updatesExisting) {
        boolean followsDanglingLink = updatesExisting && isLink();
        return switch (PathResolution.resolve(host, path, true)) {
            case NotInspected(var guess) -> assumeChange(guess, toDirectory(requested));
            case Unresolvable(var reason) -> refuseUnresolvable("create directory", reason);
            case MissingParent(var missing, var remaining, var isLinkTarget) -> {
                if (isLinkTarget && !followsDanglingLink) {
                    yield refuseDanglingLink(missing);
                }
                yield remaining.contains("..")
                        ? refuseMissingParent("create directory", missing)
                        : createDirectories(missing, remaining, requested);
            }
            case Resolved(var missing, PathState.AbsentPath _) ->
                isLink() && !followsDanglingLink
                        ? refuseDanglingLink(missing)
                        : createDirectories(missing, List.of(), requested);
            case Resolved found
            when found.state() instanceof PathState.Directory ->
                changeAttributes(found, updatesExisting ? requested : RequestedFileAttributes.NONE, "owner and mode");
            case Resolved _ ->
                new Refusal(
                        "wrong-file-type",
                        path + " exists and is not a directory",
                        "remove the path in an earlier step with `state: absent`");
        };
    }

    private PathPrediction predictRemoval() {
        return switch (PathResolution.resolve(host, path, false)) {
            case NotInspected(var guess) -> assumeChange(guess, new PathState.AbsentPath());
            case Resolved(var found, var state)
            when !(state instanceof PathState.AbsentPath) -> {
                var mount = host.files().mounts().get(found);
                yield mount == null
                        ? replace(found, new PathState.AbsentPath(), false)
                        : new Refusal(
                                "fixed-path",
                                "cannot remove " + path + ", because a file system is mounted on " + mount,
                                "unmount the file system in an earlier step, or remove only paths inside it");
            }
            case Resolved _, MissingParent _, Unresolvable _ -> new NoChange(path, path + " does not exist");
        };
    }

    /**
     * Resolves the path and predicts the change, if the parent directory exists.
     *
     * @param verb what the action does, for an error message
     * @param assumed the state that the path is assumed to get if it was not inspected
     */
    private PathPrediction resolve(
            String verb, boolean followsLink, PathState assumed, Function<Resolved, PathPrediction> change) {
        return switch (PathResolution.resolve(host, path, followsLink)) {
            case Resolved found -> change.apply(found);
            case MissingParent missing -> refuseMissingParent(verb, missing.directory());
            case Unresolvable(var reason) -> refuseUnresolvable(verb, reason);
            case NotInspected(var guess) -> assumeChange(guess, assumed);
        };
    }

    /** A path that was not inspected may be another name for any path, so no later prediction is certain. */
    private Change assumeChange(String guess, PathState state) {
        return new Change(guess, false, host.withPath(guess, state).withStaleFiles());
    }

    private Change replace(String resolved, PathState state, boolean isGuessed) {
        var after = host.withTreeReplaced(resolved, state);
        return new Change(
                resolved, false, after.withFileDetails(after.files().withGuessedAttributes(resolved, isGuessed)));
    }

    private Change createDirectories(String first, List<String> below, RequestedFileAttributes requested) {
        var after =
                replace(first, toDirectory(requested), !requested.isComplete()).after();
        var directory = first;
        for (var name : below) {
            if (!name.equals(".")) {
                directory += "/" + name;
                after = new PathPredictor(after, path)
                        .replace(directory, toDirectory(requested), !requested.isComplete())
                        .after();
            }
        }
        return new Change(first, false, after);
    }

    private static PathState toDirectory(RequestedFileAttributes requested) {
        return new PathState.Directory(requested.applyTo(NEW_DIRECTORY, /* isDirectory= */ true));
    }

    private PathPrediction changeAttributes(Resolved found, RequestedFileAttributes requested, String subject) {
        var current = found.state().findAttributes().orElseThrow();
        boolean isKnown = !requested.hasUnknownId()
                && requested.label().isEmpty()
                && !host.files().guessedAttributes().contains(found.path());
        return requested.isEmpty()
                        || (isKnown
                                && requested
                                        .applyTo(current, found.state() instanceof PathState.Directory)
                                        .isEquivalentTo(current))
                ? new NoChange(found.path(), path + " already has the requested " + subject)
                : setAttributes(found, requested);
    }

    /** Changes the attributes of an inode, and therefore of all its hard links. */
    private Change setAttributes(Resolved found, RequestedFileAttributes requested) {
        var attributes = requested.applyTo(
                found.state().findAttributes().orElseThrow(), found.state() instanceof PathState.Directory);
        var after = host;
        for (var name : host.files().listNamesOf(found.path())) {
            after = after.withPath(name, host.findPathState(name).orElseThrow().withAttributes(attributes))
                    .withFileDetails(after.files().withGuessedAttributes(name, isGuessedAfter(found, requested)));
        }
        return new Change(found.path(), true, after);
    }

    /** A new owner or group may clear the setuid and setgid bits, depending on the type and mode of the path. */
    private boolean isGuessedAfter(Resolved found, RequestedFileAttributes requested) {
        var old = found.state().findAttributes().orElseThrow();
        boolean mayClearBits = !requested.hasOctalMode()
                && !requested.applyTo(old).isEquivalentTo(old)
                && (Integer.parseInt(old.mode(), 8) & SETUID_AND_SETGID) != 0;
        return !requested.isComplete()
                && (mayClearBits
                        || requested.hasUnknownId()
                        || host.files().guessedAttributes().contains(found.path()));
    }

    private boolean isLink() {
        return PathResolution.resolve(host, path, false) instanceof Resolved(var _, PathState.SymbolicLink _);
    }

    private boolean isDirectory() {
        return PathResolution.isDirectory(host, path);
    }

    private Refusal refuseDirectoryAsDestination() {
        return new Refusal("wrong-file-type", path + " is a directory", "add the file name to `dest`");
    }

    private Refusal refuseMissingParent(String verb, String directory) {
        var parent = PathResolution.resolve(host, path.substring(0, Math.max(1, path.lastIndexOf('/'))), true);
        var wanted = parent instanceof MissingParent(var first, var rest, var _) && !rest.contains("..")
                ? first + "/" + String.join("/", rest)
                : directory;
        return new Refusal(
                "no-such-directory",
                "cannot " + verb + " " + path + ", because directory " + wanted + " does not exist",
                "create the directory in an earlier step, such as `file: {path: " + wanted + ", state: directory}`");
    }

    private Refusal refuseDanglingLink(String missing) {
        return new Refusal(
                "no-such-directory",
                "cannot create directory " + path + ", because a symbolic link in the path leads to " + missing
                        + ", which does not exist",
                "create the target of the link in an earlier step");
    }

    private Refusal refuseUnresolvable(String verb, String reason) {
        return new Refusal(
                "wrong-file-type",
                "cannot " + verb + " " + path + ", because " + reason,
                "correct the path, or remove what is in its way in an earlier step with `state: absent`");
    }
}
