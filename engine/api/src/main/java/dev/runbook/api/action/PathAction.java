package dev.runbook.api.action;

import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Brings a path that the user named into a requested state, with the result of the Ansible modules {@code copy} and
 * {@code file}.
 *
 * <p>Unlike other file actions, these actions do not depend on what the plan saw. The host resolves the path, changes
 * only what differs, and records what it found in the run's directory. {@link FileAction.RestorePath} undoes the change
 * from that record. The shell functions are in {@code paths.sh}.
 */
public sealed interface PathAction extends FileAction {
    /** The deadline of actions that may have to copy or hash a large file or tree. */
    Duration SLOW_DEADLINE = Duration.ofMinutes(10);

    /** Returns the number of the change, starting at 1. The number names the record, and is unique on the host. */
    int number();

    /** Returns the absolute path as the runbook names it. The path may contain symbolic links and {@code ..}. */
    String path();

    /** Returns where a transfer must stage the content for a change. The file is deleted when the run ends. */
    static String toStagingPath(String run, int number) {
        return TransferAction.toPathInRunDirectory(run, "path-" + number + ".upload");
    }

    /** Returns the mode, owner and group that the path must get. */
    default RequestedFileAttributes attributes() {
        return RequestedFileAttributes.NONE;
    }

    /** Returns the conditions under which the action writes a file. */
    default WriteOptions writeOptions() {
        return WriteOptions.NONE;
    }

    @Override
    default Duration deadline() {
        return writeOptions().extend(FileAction.super.deadline());
    }

    /** Returns a sentence for each symbolic link that the action is expected to follow. */
    default List<String> describeFollowedLinks(PredictedHostState before) {
        var links = new ArrayList<String>();
        BiConsumer<String, String> listener =
                (link, target) -> links.add("follows the symbolic link " + link + " to " + target);
        boolean followsLastLink = switch (this) {
            case EnsureLink _, RemovePath _ -> false;
            case WriteFile _, WriteUploadedFile _, CopyHostPath _ ->
                PathResolution.resolve(before, path(), true)
                        instanceof PathResolution.Resolved(var _, PathState.Directory _);
            case EditFile _,
                    SetTreeAttributes _,
                    EnsureDirectory _,
                    TouchPath _,
                    SetPathAttributes _,
                    ExtractArchive _ -> true;
        };
        var _ = PathResolution.resolve(before, path(), followsLastLink, listener);
        if (this instanceof CopyHostPath copy) {
            var _ = PathResolution.resolve(before, copy.source(), true, listener);
        } else if (this instanceof ExtractArchive extract) {
            var _ = PathResolution.resolve(before, extract.source(), true, listener);
        }
        return links;
    }

    /** Predicts what the action does on a host in the given state. */
    PathPrediction predict(PredictedHostState before);

    @Override
    default List<Effect> effects() {
        return List.of(new Effect.ChangesPath(path()));
    }

    @Override
    default RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.ofActions(new RestorePath(number(), path()));
    }

    @Override
    default boolean requiresFreeDiskSpace() {
        return true;
    }

    @Override
    default PredictedHostState applyToPredictedState(PredictedHostState before) {
        var after = switch (predict(before)) {
            case PathPrediction.Change change ->
                change.after().withFileDetails(change.after().files().withChangedPath(change.path()));
            case PathPrediction.NoChange _, PathPrediction.Refusal _ -> before;
        };
        return after.withFileDetails(after.files().withChangeCount(number()));
    }

    /**
     * Writes a text file. A symbolic link at the path is replaced, unless it leads to a directory.
     *
     * @param fileName the name that the file gets if the path is a directory, or empty to refuse a directory
     */
    @StoredName("path.write")
    record WriteFile(
            int number,
            String path,
            RequestedFileAttributes attributes,
            Optional<String> fileName,
            SecretText content,
            Optional<WriteOptions> options)
            implements PathAction {
        public WriteFile(
                int number,
                String path,
                RequestedFileAttributes attributes,
                Optional<String> fileName,
                SecretText content) {
            this(number, path, attributes, fileName, content, Optional.empty());
        }

        @Override
        public WriteOptions writeOptions() {
            return options.orElse(WriteOptions.NONE);
        }

        @Override
        public List<Effect> effects() {
            return fileName.<List<Effect>>map(name -> List.of(
                            new Effect.OverwritesPath(path),
                            new Effect.WritesIntoDirectory(path, name, Optional.empty())))
                    .orElseGet(() -> List.of(new Effect.OverwritesPath(path)));
        }

        @Override
        public String describe() {
            return "write " + path + attributes.describe()
                    + writeOptions().describe()
                    + (content.findPlainText().isPresent()
                            ? ""
                            : ", which contains these secrets: "
                                    + streamSecretNames().distinct().collect(Collectors.joining(", ")));
        }

        @Override
        public Stream<String> streamSecretNames() {
            return content.streamSecretNames();
        }

        @Override
        public PathPrediction predict(PredictedHostState before) {
            var text = content.findPlainText();
            return new PathPredictor(before, path)
                    .predictWrite(
                            fileName,
                            writeOptions(),
                            attributes,
                            text.map(Sha256::hashText),
                            owner -> text.<PathState>map(plain -> new PathState.TextFile(plain, owner))
                                    .orElse(new PathState.FileWithUnknownContent(owner)));
        }
    }

    /**
     * Writes a file like {@link WriteFile}, with the content that an earlier action sent to {@link #uploadPath}.
     *
     * @param fileName the name that the file gets if the path is a directory
     * @param size the size of the content in bytes
     */
    @StoredName("path.write-upload")
    record WriteUploadedFile(
            int number,
            String path,
            RequestedFileAttributes attributes,
            String fileName,
            long size,
            String sha256,
            Optional<WriteOptions> options)
            implements PathAction {
        public WriteUploadedFile(
                int number,
                String path,
                RequestedFileAttributes attributes,
                String fileName,
                long size,
                String sha256) {
            this(number, path, attributes, fileName, size, sha256, Optional.empty());
        }

        @Override
        public WriteOptions writeOptions() {
            return options.orElse(WriteOptions.NONE);
        }

        /** Returns the name of the uploaded file in the run's directory on the host. */
        public String uploadName() {
            return "path-" + number + ".upload";
        }

        public String uploadPath(String run) {
            return TransferAction.toPathInRunDirectory(run, uploadName());
        }

        @Override
        public List<Effect> effects() {
            return List.of(
                    new Effect.OverwritesPath(path.endsWith("/") ? path + fileName : path),
                    new Effect.WritesIntoDirectory(path, fileName, Optional.empty()));
        }

        @Override
        public String describe() {
            return "write " + path + attributes.describe() + writeOptions().describe();
        }

        @Override
        public Duration deadline() {
            return writeOptions().extend(Duration.ofSeconds(60 + size / TransferAction.SLOWEST_BYTES_PER_SECOND));
        }

        @Override
        public PathPrediction predict(PredictedHostState before) {
            return new PathPredictor(before, path)
                    .predictWrite(
                            Optional.of(fileName),
                            writeOptions(),
                            attributes,
                            Optional.of(sha256),
                            owner -> new PathState.HashedFile(sha256, owner));
        }
    }

    /**
     * Copies a file of the same host like {@link WriteFile}, or merges a directory of that host into the path.
     *
     * @param source an absolute path, or a result of {@link TransferAction#toPathInRunDirectory}
     * @param fileName the name that the copy gets inside the path, if the path or the source is a directory. If it is empty,
     *     the source must be a directory, and only its contents are copied.
     * @param preservesMode whether the file gets the mode of the source
     * @param sha256 the hash that the source must have
     * @param isSecret whether retained copies of the new content must be deleted when the run ends
     */
    @StoredName("path.copy")
    record CopyHostPath(
            int number,
            String path,
            RequestedFileAttributes attributes,
            String source,
            String fileName,
            boolean preservesMode,
            Optional<String> sha256,
            boolean isSecret,
            WriteOptions writeOptions)
            implements PathAction {
        @Override
        public List<Effect> effects() {
            return List.of(
                    new Effect.OverwritesPath(path),
                    new Effect.WritesIntoDirectory(path, fileName, Optional.of(source)));
        }

        /** Returns whether the source is a file that an earlier action puts into the run's directory. */
        public boolean hasStagedSource() {
            return source.startsWith(TransferAction.RUN_DIRECTORY_PREFIX);
        }

        @Override
        public String describe() {
            return (hasStagedSource() ? "write " : "copy " + source + (fileName.isEmpty() ? "/" : "") + " to ")
                    + path
                    + attributes.describe()
                    + writeOptions.describe();
        }

        @Override
        public Duration deadline() {
            return writeOptions.extend(SLOW_DEADLINE);
        }

        @Override
        public PathPrediction predict(PredictedHostState before) {
            return new PathPredictor(before, path).predictCopy(this);
        }
    }

    /**
     * Edits the content that a file has when the action runs. Follows a symbolic link.
     *
     * <p>The controller reads the file and edits it in memory. The host installs the result only if the file has not changed
     * in the meantime, and otherwise the controller starts again. The content is never journaled.
     */
    @StoredName("path.edit")
    record EditFile(
            int number,
            String path,
            RequestedFileAttributes attributes,
            TextEdit edit,
            IfMissing ifMissing,
            WriteOptions writeOptions)
            implements PathAction {
        /** The size limit of the file. */
        public static final int MAX_BYTES = 4 << 20;

        /** What the action does if the file does not exist. */
        public enum IfMissing {
            FAIL,
            CREATE,
            SKIP
        }

        @Override
        public String describe() {
            return "edit " + path + attributes.describe() + ": " + edit.describe() + writeOptions.describe();
        }

        @Override
        public Stream<String> streamSecretNames() {
            return edit.text().streamSecretNames();
        }

        @Override
        public PathPrediction predict(PredictedHostState before) {
            return new PathPredictor(before, path).predictEdit(this);
        }
    }

    /** Sets the attributes of everything below a directory. Symbolic links below the directory are not followed. */
    @StoredName("path.set-tree-attributes")
    record SetTreeAttributes(int number, String path, RequestedFileAttributes attributes) implements PathAction {
        @Override
        public String describe() {
            return "set the attributes of everything in " + path + attributes.describe();
        }

        @Override
        public Duration deadline() {
            return SLOW_DEADLINE;
        }

        @Override
        public PathPrediction predict(PredictedHostState before) {
            return new PathPredictor(before, path).predictTreeAttributes(attributes);
        }
    }

    /**
     * Creates a directory and its missing parents, all with the requested attributes.
     *
     * @param updatesExisting whether an existing directory gets the attributes too, and a dangling link is followed
     */
    @StoredName("path.ensure-directory")
    record EnsureDirectory(int number, String path, RequestedFileAttributes attributes, boolean updatesExisting)
            implements PathAction {
        @Override
        public String describe() {
            return "ensure that directory " + path + " exists" + attributes.describe();
        }

        @Override
        public PathPrediction predict(PredictedHostState before) {
            return new PathPredictor(before, path).predictDirectory(attributes, updatesExisting);
        }
    }

    /**
     * Creates a symbolic link, or changes the target of an existing link.
     *
     * @param replacesFile whether the link may take the place of a file. By default, a file is refused.
     */
    @StoredName("path.ensure-link")
    record EnsureLink(int number, String path, String target, Optional<Boolean> replacesFile) implements PathAction {
        public EnsureLink(int number, String path, String target) {
            this(number, path, target, Optional.empty());
        }

        @Override
        public List<Effect> effects() {
            return List.of(new Effect.OverwritesPath(path));
        }

        @Override
        public String describe() {
            return "link " + path + " to " + target;
        }

        @Override
        public PathPrediction predict(PredictedHostState before) {
            return new PathPredictor(before, path).predictLink(target, replacesFile.orElse(false));
        }
    }

    /** Creates an empty file, or updates the timestamps of an existing path. Follows a symbolic link. */
    @StoredName("path.touch")
    record TouchPath(int number, String path, RequestedFileAttributes attributes) implements PathAction {
        @Override
        public String describe() {
            return "touch " + path + attributes.describe();
        }

        @Override
        public PathPrediction predict(PredictedHostState before) {
            return new PathPredictor(before, path).predictTouch(attributes);
        }
    }

    /**
     * Sets the attributes of an existing path, but not of the contents of a directory. Follows a symbolic link.
     */
    @StoredName("path.set-attributes")
    record SetPathAttributes(int number, String path, RequestedFileAttributes attributes, ExpectedPath expected)
            implements PathAction {
        /** What the action must find at the path. */
        public enum ExpectedPath {
            FILE,
            FILE_OR_DIRECTORY,
            /** The path is a link that need not have a target. Without a target, the action does nothing. */
            OPTIONAL_TARGET
        }

        @Override
        public String describe() {
            return attributes.isEmpty()
                    ? "check that " + path + " exists"
                    : "set the attributes of " + (expected == ExpectedPath.OPTIONAL_TARGET ? "the target of " : "")
                            + path + attributes.describe();
        }

        @Override
        public PathPrediction predict(PredictedHostState before) {
            return new PathPredictor(before, path).predictAttributes(attributes, expected);
        }
    }

    /** Removes a file, a symbolic link or a directory tree by moving it to where the run retains it. */
    @StoredName("path.remove")
    record RemovePath(int number, String path) implements PathAction {
        @Override
        public List<Effect> effects() {
            return List.of(new Effect.RemovesPath(path));
        }

        @Override
        public String describe() {
            return "remove " + path;
        }

        @Override
        public Duration deadline() {
            return SLOW_DEADLINE;
        }

        @Override
        public PathPrediction predict(PredictedHostState before) {
            return new PathPredictor(before, path).predictRemoval();
        }
    }

    /**
     * Extracts a tar or zip archive into an existing directory, and never writes outside that directory. The attributes
     * apply to the extracted paths. The shell functions are in {@code archives.sh}.
     *
     * @param source an absolute path on the host, or a result of {@link #toStagingPath}
     * @param creates a path whose existence means that there is nothing to do
     * @param receipt the name under which the host remembers the extraction, in lowercase letters and digits. The name
     *     must differ for other destinations, attributes or options.
     * @param deadline the time limit for unpacking and installing all paths
     */
    @StoredName("path.extract-archive")
    record ExtractArchive(
            int number,
            String path,
            RequestedFileAttributes attributes,
            String source,
            ExtractionOptions options,
            Optional<String> creates,
            String receipt,
            Duration deadline)
            implements PathAction {
        @Override
        public List<Effect> effects() {
            return List.of(new Effect.ChangesPath(path), new Effect.WritesIntoDirectory(path, "", Optional.of(source)));
        }

        public boolean hasStagedSource() {
            return source.startsWith(TransferAction.RUN_DIRECTORY_PREFIX);
        }

        /** Returns the file that stands for the extracted paths on a simulated host. It contains the archive's SHA-256. */
        public static String toSimulatedPath(String directory, String receipt) {
            return (directory.equals("/") ? "" : directory) + "/extracted-" + receipt;
        }

        @Override
        public String describe() {
            return "extract " + (hasStagedSource() ? "the archive" : source) + " into " + path + attributes.describe()
                    + options.describe()
                    + creates.map(other -> ", unless " + other + " exists").orElse("");
        }

        @Override
        public PathPrediction predict(PredictedHostState before) {
            return new PathPredictor(before, path).predictExtraction(this);
        }
    }
}
