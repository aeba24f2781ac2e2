package dev.runbook.api.action;

import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.model.StoredName;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Brings a path into a requested state. This is the one way to write, edit, link or remove a file. Start with a static
 * method, and add options:
 *
 * {@snippet :
 * PathAction.edit("/etc/sudoers", edit).withMode("0440").validatedBy(Optional.of("visudo -cf %s"))
 * }
 *
 * <p>{@code FileStepType} gathers the facts for these actions, omits those that would change nothing, and shows diffs.
 *
 * <p>The host resolves the path, changes only what differs, and records what it found in the run's directory. {@link
 * FileAction.RestorePath} undoes the change from that record. The shell functions are in {@code path-actions.sh}. The results are
 * those of the Ansible modules {@code copy} and {@code file}.
 *
 * @param path an absolute path, which may contain symbolic links and {@code ..}. The static methods throw an
 *     IllegalArgumentException for a relative path, and the other methods for an option that would have no effect.
 * @param attributes the mode, owner, group and SELinux label that the path must get
 */
@StoredName("path.change")
public record PathAction(String path, Goal goal, RequestedFileAttributes attributes, WriteOptions options)
        implements FileAction {
    /** The deadline of actions that may have to copy or hash a large file or tree. */
    public static final Duration SLOW_DEADLINE = Duration.ofMinutes(10);

    private static final Duration VALIDATION_TIMEOUT = Duration.ofMinutes(2);

    public PathAction {
        if (options.user().isPresent()
                && (options.validator().isPresent()
                        || options.workPath().isPresent()
                        || goal instanceof Archive
                        || goal instanceof HardLink)) {
            throw new IllegalArgumentException("this change of " + path + " cannot be made as another user");
        }
    }

    public PathAction(String path, Goal goal) {
        this(path, goal, RequestedFileAttributes.NONE, WriteOptions.NONE);
    }

    /** Writes a text file in an existing directory. A symbolic link at the path is replaced. */
    public static PathAction write(String path, SecretText content) {
        return create(path, new Text(Optional.empty(), content));
    }

    /** Edits an existing file. Follows a symbolic link. */
    public static PathAction edit(String path, TextEdit edit) {
        return edit(path, edit, IfMissing.FAIL);
    }

    public static PathAction edit(String path, TextEdit edit, IfMissing ifMissing) {
        return create(path, new Edit(edit, ifMissing));
    }

    /** Creates a symbolic link, or changes the target of an existing link. */
    public static PathAction link(String path, String target) {
        return create(requireName(path), new Link(target, /* replacesFile= */ false));
    }

    /** Creates a directory and its missing parents. */
    public static PathAction directory(String path) {
        return create(path, new Directory(/* updatesExisting= */ true));
    }

    /** Removes a file, a symbolic link or a directory tree, which the run retains. */
    public static PathAction remove(String path) {
        return create(requireName(path), new Absent());
    }

    /**
     * Installs a file or link that an earlier action has prepared, with its owner and mode and without copying it.
     *
     * @param workPath the prepared file, as described at {@link #retainingOriginalAt}
     */
    public static PathAction install(String workPath, String path) {
        return create(path, new WorkFile()).retainingOriginalAt(workPath);
    }

    /** Rejects a path such as {@code /sites/}. An empty variable at its end would otherwise select the whole directory. */
    private static String requireName(String path) {
        if (path.matches("(?s).*/\\.{0,2}")) {
            throw new IllegalArgumentException(
                    "the path must end with a name, but is " + path + "; check whether a variable at its end is empty");
        }
        return path;
    }

    private static PathAction create(String path, Goal goal) {
        var _ = PathResolution.normalizeAbsolutePath("path", path);
        return new PathAction(PathResolution.tidy(path), goal);
    }

    /** Sets the attributes that the argument has. A link, a removal and an installation accept none. */
    public PathAction withAttributes(RequestedFileAttributes other) {
        requireSupport(
                "an owner or a mode",
                other.isEmpty()
                        || !(goal instanceof Link
                                || goal instanceof HardLink
                                || goal instanceof Times
                                || goal instanceof Absent
                                || goal instanceof WorkFile));
        var owner = other.formatOwner().isPresent() ? other : attributes;
        var group = other.formatGroup().isPresent() ? other : attributes;
        var merged = new RequestedFileAttributes(
                other.mode().or(attributes::mode),
                owner.owner(),
                group.group(),
                owner.ownerName(),
                group.groupName(),
                other.label().or(attributes::label));
        return new PathAction(path, goal, merged, options);
    }

    private void requireSupport(String option, boolean isSupported) {
        if (!isSupported) {
            throw new IllegalArgumentException(option + " has no effect on this change: " + describe());
        }
    }

    private boolean isWrite() {
        return goal instanceof Text || goal instanceof Upload || goal instanceof Copy;
    }

    /** Sets the mode, in octal or symbolic. Throws an IllegalArgumentException if the mode is invalid. */
    public PathAction withMode(String mode) {
        var changed = attributes.withMode(Optional.of(mode));
        changed.validate();
        return withAttributes(changed);
    }

    /** Sets whether a write leaves an existing path as it is, including its owner and mode. */
    public PathAction keepingExisting(boolean keeps) {
        requireSupport("keepingExisting", !keeps || isWrite());
        return with(options.keepingExisting(keeps));
    }

    /**
     * Sets the command that must accept new content before it replaces the file.
     *
     * @param command a command line that runs without a shell, with {@code %s} for the path of the new content
     */
    public PathAction validatedBy(Optional<String> command) {
        return withValidator(command.filter(line -> !line.isEmpty())
                .map(line -> new WriteOptions.Validator(CommandText.splitCommandLine(line), VALIDATION_TIMEOUT)));
    }

    public PathAction withValidator(Optional<WriteOptions.Validator> other) {
        requireSupport("a validator", other.isEmpty() || isWrite() || goal instanceof Edit);
        return with(options.withValidator(other));
    }

    /**
     * Makes a write fail if the file is not as the plan saw it. The path must not contain symbolic links.
     *
     * @param sha256 the hash of the current content, or {@link WriteOptions#MISSING}
     */
    public PathAction expecting(String sha256) {
        requireSupport("an expected hash", isWrite());
        return with(options.expecting(sha256));
    }

    /**
     * Retains a replaced file as {@code workPath.before}, where people and later runs can find it, and never copies it
     * to another file system.
     *
     * @param workPath an unused path in a {@linkplain Effect.CreatesDirectory directory of the run} on the same mount
     */
    public PathAction retainingOriginalAt(String workPath) {
        requireSupport("a work path", isWrite() || goal instanceof Edit || goal instanceof WorkFile);
        return with(options.withWorkPath(workPath));
    }

    /** Makes a rollback keep the change, and report it as a {@link RollbackStrategy.PermanentChange}. */
    public PathAction withoutUndo(String difference) {
        return with(options.withoutUndo(difference));
    }

    /**
     * Limits the action to what a user may do, and gives new paths to that user. The connection must have root's privileges.
     * Archives, hard links, work files and validators are not supported, and the host refuses to copy a directory.
     */
    public PathAction asUser(String name) {
        return with(options.asUser(name));
    }

    @Override
    public PathAction conceal() {
        return with(options.conceal());
    }

    @Override
    public boolean isConcealed() {
        return options.concealed().orElse(false);
    }

    private PathAction with(WriteOptions other) {
        return new PathAction(path, goal, attributes, other);
    }

    /** Predicts what the action does on a host in the given state. */
    public PathPrediction predict(PredictedHostState before) {
        return new PathPredictor(before, path).predict(this);
    }

    @Override
    public String kind() {
        return Objects.requireNonNull(goal.getClass().getAnnotation(StoredName.class))
                .value();
    }

    @Override
    public String describe() {
        var subject = path + attributes.describe();
        return switch (goal) {
                    case Text _ when replacesPlannedContent() -> "edit " + subject;
                    case Text _, Upload _ -> "write " + subject;
                    case Copy copy ->
                        (isStaged(copy.source())
                                        ? "write "
                                        : "copy " + copy.source()
                                                + (copy.fileName().isEmpty() ? "/" : "") + " to ")
                                + subject;
                    case Edit _ when isConcealed() || !OutputPolicy.current().showsFileContent() -> "edit " + subject;
                    case Edit edit -> "edit " + subject + ": " + edit.edit().describe();
                    case WorkFile _ -> "install " + path;
                    case TreeAttributes _ -> "set the attributes of everything in " + subject;
                    case Directory _ -> "ensure that directory " + path + " exists" + attributes.describe();
                    case Link link -> "link " + path + " to " + link.target();
                    case HardLink link -> "create the hard link " + path + " to " + link.source();
                    case LinkOwner _ -> "set the owner of the symbolic link " + subject;
                    case Times(var accessed, var modified) ->
                        "set the times of " + path + " (access: " + accessed + ", modification: " + modified + ")";
                    case Touch touch
                    when touch.keepsTimes().orElse(false) -> "ensure that " + path + " exists" + attributes.describe();
                    case Touch _ -> "touch " + subject;
                    case Attributes _ when attributes.isEmpty() -> "check that " + path + " exists";
                    case Attributes(var expected) ->
                        "set the attributes of " + (expected == ExpectedPath.OPTIONAL_TARGET ? "the target of " : "")
                                + subject;
                    case Absent _ -> "remove " + path;
                    case Archive archive ->
                        "extract " + (isStaged(archive.source()) ? "the archive" : archive.source()) + " into "
                                + subject
                                + archive.options().describe()
                                + archive.creates()
                                        .map(other -> ", unless " + other + " exists")
                                        .orElse("");
                }
                + options.describe()
                + (goal instanceof Text text && text.content().findPlainText().isEmpty()
                        ? streamSecretNames()
                                .distinct()
                                .collect(Collectors.joining(", ", ", which contains these secrets: ", ""))
                        : "");
    }

    private boolean replacesPlannedContent() {
        return options.expectedSha256()
                .filter(hash -> !hash.equals(WriteOptions.MISSING))
                .isPresent();
    }

    /** Returns whether a source is a file that an earlier action puts into the run's directory. */
    public static boolean isStaged(String source) {
        return source.startsWith(TransferAction.RUN_DIRECTORY_PREFIX);
    }

    @Override
    public List<Effect> effects() {
        var effects = new ArrayList<Effect>();
        effects.add(
                switch (goal) {
                    // The expected hash already protects an edit that somebody makes during a pause.
                    case Text _
                    when options.expectedSha256().isPresent() ->
                        replacesPlannedContent() ? new Effect.ChangesPath(path) : new Effect.CreatesFile(path);
                    case Text text
                    when text.charset().isPresent() ->
                        new Effect.OverwritesPath(path, Optional.empty(), Optional.of(text.computeSha256()));
                    case Text text -> new Effect.OverwritesPath(path, Optional.of(text.content()), Optional.empty());
                    case Upload upload ->
                        new Effect.OverwritesPath(path, Optional.empty(), Optional.of(upload.sha256()));
                    case Copy _, WorkFile _, Link _, HardLink _ -> new Effect.OverwritesPath(path);
                    case Absent _ -> new Effect.RemovesPath(path);
                    case Edit _,
                            TreeAttributes _,
                            Directory _,
                            Touch _,
                            Attributes _,
                            Archive _,
                            LinkOwner _,
                            Times _ -> new Effect.ChangesPath(path);
                });
        if (goal instanceof Archive archive) {
            effects.add(new Effect.WritesIntoDirectory(path, "", Optional.of(archive.source())));
        }
        var fileName = findFileName();
        if (fileName.isPresent()) {
            Optional<String> source = switch (goal) {
                case Copy copy -> Optional.of(copy.source());
                case HardLink link -> Optional.of(link.source());
                case Goal _ -> Optional.empty();
            };
            effects.add(new Effect.WritesIntoDirectory(path, fileName.get(), source));
        }
        var retained = options.findRetainedPath();
        if (retained.isPresent()) {
            effects.add(new Effect.CreatesFile(retained.get()));
        }
        if (!attributes.isEmpty()) {
            effects.add(new Effect.SetsAttributes(attributes));
        }
        return effects;
    }

    /** Returns the name that the written file gets if the path is a directory. */
    public Optional<String> findFileName() {
        return switch (goal) {
            case Text text -> text.fileName();
            case Upload upload -> Optional.of(upload.fileName());
            case Copy copy -> Optional.of(copy.fileName());
            case HardLink link -> Optional.of(link.fileName());
            case Goal _ -> Optional.empty();
        };
    }

    @Override
    public Duration deadline() {
        var deadline = switch (goal) {
            case Upload upload -> Duration.ofSeconds(60 + upload.size() / TransferAction.SLOWEST_BYTES_PER_SECOND);
            case Archive archive -> archive.deadline();
            case Copy _, TreeAttributes _, Absent _ -> SLOW_DEADLINE;
            case Text _,
                    Edit _,
                    WorkFile _,
                    Directory _,
                    Link _,
                    Touch _,
                    Attributes _,
                    HardLink _,
                    LinkOwner _,
                    Times _ -> FileAction.super.deadline();
        };
        return deadline.plus(
                options.validator().map(WriteOptions.Validator::timeout).orElse(Duration.ZERO));
    }

    @Override
    public Stream<String> streamSecretNames() {
        return switch (goal) {
            case Text text -> text.content().streamSecretNames();
            case Edit edit -> edit.edit().text().streamSecretNames();
            case Goal _ -> Stream.empty();
        };
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return options.permanentChange()
                .<RollbackStrategy>map(RollbackStrategy.PermanentChange::new)
                .orElseGet(() -> RollbackStrategy.ofActions(new RestorePath(path)));
    }

    @Override
    public PredictedHostState applyToPredictedState(PredictedHostState before) {
        return predict(before) instanceof PathPrediction.Change(var changed, var _, var after)
                ? after.withFileDetails(after.files().withChangedPath(changed))
                : before.withFileDetails(before.files().withChangedPath(path));
    }

    /** What an edit does if the file does not exist. */
    public enum IfMissing {
        FAIL,
        /** Edits an empty file, and creates it together with its parent directories. */
        CREATE,
        SKIP
    }

    /** What {@link Attributes} must find at the path. */
    public enum ExpectedPath {
        FILE,
        FILE_OR_DIRECTORY,
        /** The path is a link that need not have a target. Without a target, the action does nothing. */
        OPTIONAL_TARGET
    }

    /** The state that the path must get. */
    public sealed interface Goal {}

    /**
     * A text file. A symbolic link at the path is replaced, unless it leads to a directory.
     *
     * @param fileName the name that the file gets if the path is a directory, or empty to refuse a directory
     * @param charset the Java name of the file's encoding, or empty for UTF-8. With another encoding, the constructor throws an
     *     IllegalArgumentException if the content has a secret or a character that the encoding lacks.
     */
    @StoredName("path.write")
    public record Text(Optional<String> fileName, SecretText content, Optional<String> charset) implements Goal {
        public Text {
            if (charset.isPresent()) {
                // The plan could neither check the characters of a secret nor store its hash.
                var plain = content.findPlainText()
                        .orElseThrow(
                                () -> new IllegalArgumentException("a file that contains a secret must be in UTF-8"));
                if (!Charset.forName(charset.get()).newEncoder().canEncode(plain)) {
                    throw new IllegalArgumentException(
                            "the text has a character that " + charset.get() + " cannot represent");
                }
            }
        }

        public Text(Optional<String> fileName, SecretText content) {
            this(fileName, content, Optional.empty());
        }

        /** Returns the bytes of the file, with placeholders for any secrets. */
        public byte[] encode() {
            return content.toString().getBytes(Charset.forName(charset.orElse("UTF-8")));
        }

        /** Returns the hexadecimal SHA-256 of {@link #encode}. */
        public String computeSha256() {
            return HexFormat.of().formatHex(Sha256.newDigest().digest(encode()));
        }
    }

    /**
     * A file like {@link Text}, with the content that an earlier action has sent to the run's directory.
     *
     * @param source a result of {@link TransferAction#toPathInRunDirectory}
     * @param size the size of the content in bytes
     */
    @StoredName("path.write-upload")
    public record Upload(String source, String fileName, long size, String sha256) implements Goal {}

    /**
     * A copy of a file of the same host like {@link Text}, or a directory of that host merged into the path.
     *
     * @param source an absolute path, or a result of {@link TransferAction#toPathInRunDirectory}
     * @param fileName the name that the copy gets inside the path, if the path or the source is a directory. If it is empty,
     *     the source must be a directory, and only its contents are copied.
     * @param preservesMode whether the file gets the mode of the source
     * @param sha256 the hash that the source must have
     * @param isSecret whether retained copies of the new content must be deleted when the run ends
     * @param followsLinks true to copy the files to which the links in a directory lead, and otherwise empty
     */
    @StoredName("path.copy")
    public record Copy(
            String source,
            String fileName,
            boolean preservesMode,
            Optional<String> sha256,
            boolean isSecret,
            Optional<Boolean> followsLinks)
            implements Goal {
        public Copy(String source, String fileName, boolean preservesMode, Optional<String> sha256, boolean isSecret) {
            this(source, fileName, preservesMode, sha256, isSecret, Optional.empty());
        }
    }

    /**
     * The edited content of the file. The controller reads the file and edits it in memory. The host installs the result
     * only if the file has not changed in the meantime, and otherwise the controller starts again.
     */
    @StoredName("path.edit")
    public record Edit(TextEdit edit, IfMissing ifMissing) implements Goal {
        /** The size limit of the file. */
        public static final int MAX_BYTES = 4 << 20;

        /**
         * Returns the edited content.
         *
         * @throws IllegalArgumentException if the edit fails. The message has none of the content.
         */
        public byte[] apply(byte[] content, String revealed) {
            var start = HexFormat.of().formatHex(content, 0, Math.min(content.length, 2));
            if (start.matches("fffe|feff") && !edit.charset().name().matches(".*UTF-(16|32).*")) {
                throw new IllegalArgumentException("the file is in UTF-16 or UTF-32, which this edit cannot change");
            }
            try {
                var text = edit.charset().newDecoder().decode(ByteBuffer.wrap(content));
                var result = edit.charset().newEncoder().encode(CharBuffer.wrap(edit.apply(text.toString(), revealed)));
                var bytes = new byte[result.remaining()];
                result.get(bytes);
                return bytes;
            } catch (CharacterCodingException e) {
                throw new IllegalArgumentException("the file or its new text is not valid " + edit.charset(), e);
            } catch (RuntimeException | StackOverflowError e) {
                throw e instanceof IllegalArgumentException refusal && isIntended(refusal)
                        ? refusal
                        : new IllegalArgumentException(
                                "the edit threw " + e.getClass().getName());
            }
        }

        /** The JDK and other libraries quote their input in a message, and that input may come from a private file. */
        private boolean isIntended(IllegalArgumentException failure) {
            var thrower = failure.getStackTrace().length == 0 ? "" : failure.getStackTrace()[0].getClassName();
            return thrower.startsWith("dev.runbook.")
                    || thrower.startsWith(edit.getClass().getPackageName() + ".");
        }
    }

    /** See {@link #install}. */
    @StoredName("path.install")
    public record WorkFile() implements Goal {}

    /** The attributes of everything below a directory. Symbolic links below the directory are not followed. */
    @StoredName("path.set-tree-attributes")
    public record TreeAttributes() implements Goal {}

    /**
     * A directory. Its missing parents are created too, all with the requested attributes.
     *
     * @param updatesExisting whether an existing directory gets the attributes too, and a dangling link is followed
     */
    @StoredName("path.ensure-directory")
    public record Directory(boolean updatesExisting) implements Goal {}

    /**
     * A symbolic link. It takes the place of a file only if {@code replacesFile} is true.
     *
     * @param requiresTarget true if the host must refuse a target that does not exist, and otherwise empty
     */
    @StoredName("path.ensure-link")
    public record Link(String target, boolean replacesFile, Optional<Boolean> requiresTarget) implements Goal {
        public Link(String target, boolean replacesFile) {
            this(target, replacesFile, Optional.empty());
        }
    }

    /** The owner and group of a symbolic link itself. The mode is ignored, because a link has none on Linux. */
    @StoredName("path.set-link-owner")
    public record LinkOwner() implements Goal {}

    /**
     * Another name of a regular file. It takes the place of a symbolic link, and of a file only if {@code replacesFile} is true.
     *
     * @param source an absolute path on the same mount. A symbolic link is followed.
     */
    @StoredName("path.ensure-hard-link")
    public record HardLink(String source, boolean replacesFile) implements Goal {
        /** Returns the name that the link gets if the path is a directory. */
        public String fileName() {
            return source.substring(source.lastIndexOf('/') + 1);
        }
    }

    /**
     * An empty file, or an existing path with updated timestamps. Follows a symbolic link.
     *
     * @param keepsTimes true to leave the timestamps of an existing path as they are, and otherwise empty
     */
    @StoredName("path.touch")
    public record Touch(Optional<Boolean> keepsTimes) implements Goal {}

    /**
     * The timestamps of an existing path. Follows a symbolic link. Each time is {@link #NOW}, {@link #PRESERVE}, or a time
     * such as {@code 2024-12-31 23:59:00} in the host's time zone. Any other text causes an IllegalArgumentException.
     */
    @StoredName("path.set-times")
    public record Times(String accessed, String modified) implements Goal {
        public static final String NOW = "now";
        public static final String PRESERVE = "preserve";

        public Times {
            for (var time : List.of(accessed, modified)) {
                if (!time.matches("now|preserve|\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d")) {
                    throw new IllegalArgumentException(
                            "a time must be `now`, `preserve`, or have the form 2024-12-31 23:59:00, but is " + time);
                }
            }
        }
    }

    /** The attributes of an existing path, but not of the contents of a directory. Follows a symbolic link. */
    @StoredName("path.set-attributes")
    public record Attributes(ExpectedPath expected) implements Goal {}

    /** See {@link #remove}. */
    @StoredName("path.remove")
    public record Absent() implements Goal {}

    /**
     * The contents of a tar or zip archive in an existing directory. Nothing is written outside that directory. The
     * attributes apply to the extracted paths. The shell functions are in {@code archives.sh}.
     *
     * @param source an absolute path on the host, or a result of {@link TransferAction#toPathInRunDirectory}
     * @param creates a path whose existence means that there is nothing to do
     * @param receipt the name under which the host remembers the extraction, in lowercase letters and digits. The name
     *     must differ for other destinations, attributes or options.
     * @param deadline the time limit for unpacking and installing all paths
     */
    @StoredName("path.extract-archive")
    public record Archive(
            String source, ExtractionOptions options, Optional<String> creates, String receipt, Duration deadline)
            implements Goal {
        /** Returns the file that stands for the extracted paths on a simulated host. It contains the archive's SHA-256. */
        public static String toSimulatedPath(String directory, String receipt) {
            return (directory.equals("/") ? "" : directory) + "/extracted-" + receipt;
        }
    }
}
