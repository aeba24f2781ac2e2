package dev.runbook.api.action;

import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An action on files and directories. {@link PathAction} is the only one that writes a file of the host. The others move
 * paths, prepare the run's working directories, and undo.
 */
public sealed interface FileAction extends Action
        permits PathAction,
                FileAction.CreateDirectory,
                FileAction.RemoveEmptyDirectory,
                FileAction.RemoveUploadedFile,
                FileAction.MovePath,
                FileAction.RestorePath,
                FileAction.ArchiveRetainedPaths,
                FileAction.SetFileAttributes,
                FileAction.ExtractDirectory,
                FileAction.ExtractFiles {
    @Override
    default boolean mayChangeUnknownPaths() {
        return false;
    }

    /** Creates a single directory. The parent directory must exist. */
    @StoredName("file.create-directory")
    record CreateDirectory(String path, PathAttributes attributes) implements FileAction {

        @Override
        public boolean isAuxiliary() {
            return true;
        }

        @Override
        public List<Effect> effects() {
            return List.of(new Effect.CreatesDirectory(path));
        }

        @Override
        public String describe() {
            return "create directory " + path + " (" + attributes + ")";
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new RemoveEmptyDirectory(path));
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withPath(path, new PathState.Directory(attributes));
        }
    }

    /** Undoes {@link CreateDirectory}. If the directory is not empty, the action leaves it in place and succeeds. */
    @StoredName("file.remove-empty-directory")
    record RemoveEmptyDirectory(String path) implements FileAction {
        @Override
        public List<Effect> effects() {
            return List.of(new Effect.ChangesPath(path));
        }

        @Override
        public String describe() {
            return "remove directory " + path + " if it is empty";
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withPath(path, new PathState.AbsentPath());
        }
    }

    /** Deletes a completely or partially uploaded file. The file must be in a directory that the run created. */
    @StoredName("file.remove-uploaded")
    record RemoveUploadedFile(String path) implements FileAction {
        @Override
        public List<Effect> effects() {
            return List.of(new Effect.ChangesPath(path));
        }

        @Override
        public String describe() {
            return path.startsWith(TransferAction.RUN_DIRECTORY_PREFIX)
                    ? "delete the uploaded file"
                    : "delete uploaded file " + path;
        }

        /** Returns a long timeout, because deleting an uploaded file of several gigabytes is slow on some disks. */
        @Override
        public Duration deadline() {
            return Duration.ofMinutes(5);
        }

        /** Returns no undo, because the file is only a copy of a file on the controller. */
        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.NONE;
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withPath(path, new PathState.AbsentPath());
        }
    }

    /** Renames a file or directory within one file system. The target must not exist. */
    @StoredName("file.move")
    record MovePath(String from, String to) implements FileAction {
        @Override
        public List<Effect> effects() {
            return List.of(new Effect.MovesPath(from, to));
        }

        @Override
        public String describe() {
            return "move " + from + " to " + to;
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new MovePath(to, from));
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withPathMoved(from, to);
        }
    }

    /**
     * Undoes a {@link PathAction} from the record that the host wrote. Data that another program has since put at the
     * path is retained in the run's directory.
     *
     * @param path the path that the action names, for display
     * @param keepsUsedDirectory whether a new directory stays in place if it has entries that no action recorded. By
     *     default, such a directory is retained like other data.
     * @param retainsData whether the version that the action wrote is retained too
     */
    @StoredName("path.restore")
    record RestorePath(String path, Optional<Boolean> keepsUsedDirectory, Optional<Boolean> retainsData)
            implements FileAction {
        public RestorePath(String path) {
            this(path, Optional.empty());
        }

        public RestorePath(String path, Optional<Boolean> keepsUsedDirectory) {
            this(path, keepsUsedDirectory, Optional.empty());
        }

        @Override
        public RestorePath retainingData() {
            return new RestorePath(path, keepsUsedDirectory, Optional.of(true));
        }

        @Override
        public List<Effect> effects() {
            return List.of(new Effect.ChangesPath(path));
        }

        @Override
        public String describe() {
            return "restore the earlier state of " + path;
        }

        @Override
        public Duration deadline() {
            return PathAction.SLOW_DEADLINE;
        }
    }

    /**
     * Moves the paths that {@link PathAction}s have retained on other file systems into the run's directory. Deletes
     * their uploads, and the retained copies of files with secrets that the run itself wrote.
     *
     * @param records the {@link ActionId#record}s of the actions, in the order of the plan. The actions must be beyond the
     *     reach of a rollback.
     */
    @StoredName("path.archive-retained")
    record ArchiveRetainedPaths(List<String> records) implements FileAction {
        public ArchiveRetainedPaths {
            records = List.copyOf(records);
        }

        @Override
        public String describe() {
            return "move the retained files to the run's directory";
        }

        @Override
        public Duration deadline() {
            return PathAction.SLOW_DEADLINE;
        }
    }

    /**
     * Applies the owner, mode and SELinux label of another path to a directory tree. The mode is applied only to the
     * top-level directory.
     */
    @StoredName("file.set-attributes")
    record SetFileAttributes(String path, PathAttributes attributes, Optional<String> labelOf) implements FileAction {

        @Override
        public boolean isAuxiliary() {
            return true;
        }

        @Override
        public List<Effect> effects() {
            return List.of(new Effect.ChangesPath(path));
        }

        @Override
        public String describe() {
            return "set the owner and mode of " + path + " (" + attributes + ")";
        }

        /** Returns no undo, because the action changes only a file or directory that this run created. */
        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.NONE;
        }
    }

    /**
     * Creates a directory with the mode and owner recorded in an archive. The owner is set by user name if a user with
     * that name exists on the host. The parent directory must exist.
     *
     * @param archive an archive of this host's files, with paths relative to the root directory
     */
    @StoredName("file.extract-directory")
    record ExtractDirectory(String archive, String path) implements FileAction {
        @Override
        public List<Effect> effects() {
            return List.of(new Effect.CreatesDirectory(path));
        }

        @Override
        public String describe() {
            return "create directory " + path + " with its original owner and mode";
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new RemoveEmptyDirectory(path));
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.exists(path)
                    ? before
                    : before.withPath(path, new PathState.Directory(PathAttributes.PRIVATE_DIRECTORY));
        }
    }

    /**
     * Extracts the files and links of one archived directory into a new working directory. Modes and owners are
     * restored as for {@link ExtractDirectory}.
     *
     * @param paths the original paths, which must all be in the same directory
     * @param into the destination directory, in which each file keeps its name
     */
    @StoredName("file.extract")
    record ExtractFiles(String archive, List<String> paths, String into) implements FileAction {
        public ExtractFiles {
            paths = List.copyOf(paths);
            if (paths.isEmpty()
                    || paths.stream()
                                    .map(ExtractFiles::getParentDirectory)
                                    .distinct()
                                    .count()
                            != 1) {
                throw new IllegalArgumentException(
                        "files that are extracted together must be in the same directory: " + paths);
            }
        }

        private static String getParentDirectory(String path) {
            return path.substring(0, path.lastIndexOf('/'));
        }

        @Override
        public List<Effect> effects() {
            return List.of(new Effect.ChangesPath(into));
        }

        @Override
        public String describe() {
            return "extract " + paths.size() + (paths.size() == 1 ? " file" : " files") + " from archived directory "
                    + getParentDirectory(paths.getFirst()) + " into " + into;
        }

        /** Returns no undo, because the action writes only to this run's working directory. */
        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.NONE;
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withPath(into, new PathState.Directory(PathAttributes.PRIVATE_DIRECTORY));
        }
    }
}
