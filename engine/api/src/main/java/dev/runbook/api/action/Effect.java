package dev.runbook.api.action;

import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Something that an action does, in terms that the engine understands. The engine derives its safeguards from effects.
 * For example, a rollback restarts a service only after it has restored the service's files, and never undoes a change
 * to a path that a later run has changed again.
 */
public sealed interface Effect {

    /** An effect on the file system of the host. Paths are absolute. */
    sealed interface PathEffect extends Effect {
        String path();

        /** Returns every path that the effect changes. */
        default List<String> paths() {
            return List.of(path());
        }
    }

    /** An effect that discards the content of a path. A paused run does not continue if that file has been edited. */
    sealed interface DiscardsContent extends PathEffect {}

    /** An effect on a systemd unit or a container. A unit has its full name, such as {@code haproxy.service}. */
    sealed interface ServiceEffect extends Effect {}

    /** Creates a file that did not exist. */
    record CreatesFile(String path) implements PathEffect {}

    /**
     * Creates a directory that did not exist. A directory named {@code runbook-<run-id>} or {@code *.runbook-<run-id>}
     * belongs to the run, and {@code runbook runs clean} removes it.
     */
    record CreatesDirectory(String path) implements PathEffect {}

    /** Changes a path in a way that cannot discard an edit, for example by setting its mode. */
    record ChangesPath(String path) implements PathEffect {}

    /**
     * Writes a path, whatever it contained before.
     *
     * @param content the new content, if it is known and written atomically. Any other new content is then somebody
     *     else's edit, even if the action was killed.
     * @param sha256 the hash of such content in hexadecimal, if only the hash is known
     */
    record OverwritesPath(String path, Optional<SecretText> content, Optional<String> sha256)
            implements DiscardsContent {
        /** Declares a write whose content is unknown. */
        public OverwritesPath(String path) {
            this(path, Optional.empty(), Optional.empty());
        }
    }

    /** Removes a path, whatever it contains. */
    record RemovesPath(String path) implements DiscardsContent {}

    /**
     * Writes into a directory and keeps its other entries. This effect narrows an {@link OverwritesPath} of the same
     * action, and applies only if the path turns out to be a directory.
     *
     * @param name the file or directory that is written, or an empty string to write the paths of the source directly
     * @param source the directory or archive on the host that has the paths which are written
     */
    record WritesIntoDirectory(String directory, String name, Optional<String> source) implements Effect {}

    record MovesPath(String path, String target) implements PathEffect {
        @Override
        public List<String> paths() {
            return List.of(path, target);
        }
    }

    /** Starts a unit, unless the unit is running. */
    record StartsService(String unit) implements ServiceEffect {}

    record StopsService(String unit) implements ServiceEffect {}

    /**
     * Interrupts a unit and leaves it running. If an action has only service effects, a rollback repeats the action
     * after it has restored the files of earlier steps.
     */
    record RestartsService(String unit) implements ServiceEffect {}

    record StopsContainer(String name) implements ServiceEffect {}

    /**
     * Restarts running services that only the host can name, such as those of an upgraded package. The action must spare the
     * critical units of the host.
     *
     * @param expected the services that a plan names
     * @param repetition restarts the same services, after a rollback has restored the files of earlier steps
     */
    record MayRestartServices(List<String> expected, Action repetition) implements Effect {
        public MayRestartServices {
            expected = List.copyOf(expected);
        }
    }

    /** Makes systemd read its unit files. A rollback reloads them again after it has restored one. */
    record ReloadsUnitFiles() implements Effect {}

    /** Interrupts every service on the host. */
    record RebootsHost() implements Effect {}

    /** Reads a file of {@code size} bytes on the controller. A decrypted file is retained until the action has ended. */
    record ReadsControllerFile(Path source, long size, String sha256) implements Effect {}

    /** Uses the controller's credentials for another system. A plan that was read from a host is not trusted with them. */
    record UsesControllerCredentials() implements Effect {}

    /** The action sends the host a secret that is not an input of the run, such as a key that it has generated. */
    record SendsSecret() implements Effect {}

    /** Gives the path of a {@link PathEffect} of the same action a mode, an owner or a group. */
    record SetsAttributes(RequestedFileAttributes attributes) implements Effect {}

    /**
     * Receives a file by way of the controller. The host may have a part of the file before its journal has a record.
     *
     * @param sourceHost the host whose current file is read, or empty for a file of the controller
     */
    record ReceivesFile(String path, Optional<String> sourceHost) implements Effect {}

    /**
     * Runs a command that has no undo, such as an author's command or an irreversible upgrade of packages. Once the
     * command has started, a failure stops the run instead of rolling it back, until the next checkpoint.
     *
     * @param canPreventRollback false if the author has declared that the command never changes anything
     */
    record HasNoUndo(boolean canPreventRollback) implements Effect {}

    /**
     * Runs a program whose changes the engine cannot see, and that therefore counts as a change whenever it runs.
     *
     * @param isRepeatable whether a resumed run may run the program again without asking, if its outcome is unknown
     * @param storesResult whether later steps can read the output of the program
     * @param hidesOutput whether that output stays out of journals and reports
     */
    record RunsCommand(boolean isRepeatable, boolean storesResult, boolean hidesOutput) implements Effect {}

    /**
     * Runs a command of the author that may change data, or whose output later steps can save. From then on, an undo
     * retains what it removes or overwrites. See {@link Action#retainingData}.
     */
    record RunsAuthorCommand() implements Effect {}

    /** Starts a command that keeps running after the action. A rollback ends that command before it undoes anything. */
    record StartsBackgroundCommand() implements Effect {
        /** The environment variable that has the ID of the command. The host finds the command's processes by that ID. */
        public static final String ID_VARIABLE = "RUNBOOK_BACKGROUND_ID";

        /** Returns the ID of the command with the given {@link ActionId#record}. */
        public static String formatId(String run, String record) {
            return "runbook-background-" + run + "/" + record;
        }
    }

    /**
     * Declares that the step leaves a service stopped, and keeps it from starting. Somebody may start the service by hand
     * nevertheless, so a resume and a rollback check it first. The hold ends with the undo of the step, with the commit,
     * or when a later step changes one of the paths.
     *
     * @param paths the paths whose state keeps the service from starting
     * @param check prints one clause per line for each way in which the hold is broken, such as "app.service is running"
     * @param stop returns the paths to that state and stops the service. The undo of the step also covers this action.
     */
    record HoldsService(List<String> paths, PluginQuery check, Action stop) implements Effect {
        public HoldsService {
            paths = List.copyOf(paths);
        }
    }

    /** Waits for a condition, which a run tests again after a pause. */
    record WaitsFor(Probe probe) implements Effect {}
}
