package dev.runbook.model.action;

import dev.runbook.model.Attributes;
import dev.runbook.model.NodeState;
import dev.runbook.model.PathState;
import dev.runbook.model.Probe;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Files and folders of the node: made, moved, written, replaced. The node does these alone and within milliseconds. */
public sealed interface FileAction extends Action {
    @Override
    default boolean worksOutside() {
        return false;
    }

    /** A rename needs no space on the disk. */
    @Override
    default boolean needsSpace() {
        return false;
    }

    /** Makes one folder; its parent must be there. */
    record MakeFolder(String path, Attributes attributes) implements FileAction {
        @Override
        public String describe() {
            return "make folder " + path + " (" + attributes + ")";
        }

        @Override
        public boolean needsSpace() {
            return true;
        }

        @Override
        public Compensation compensation() {
            return Compensation.by(new RemoveEmptyFolder(path));
        }

        @Override
        public NodeState effectOn(NodeState before) {
            return before.with(path, new PathState.Folder(attributes, Optional.empty()));
        }
    }

    /** Undoes {@link MakeFolder}: a folder that holds files stays, and that is success. */
    record RemoveEmptyFolder(String path) implements FileAction {
        @Override
        public String describe() {
            return "remove folder " + path + " if it is empty";
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("only an empty folder goes");
        }

        @Override
        public NodeState effectOn(NodeState before) {
            return before.with(path, new PathState.Absent());
        }
    }

    /** Undoes {@link TransferAction.SendFile}, a part of it too: only in a folder of the run. */
    record RemoveSent(String path) implements FileAction {
        @Override
        public String describe() {
            return "delete what was sent to " + path;
        }

        /** Some disks take long for a large file. */
        @Override
        public Duration deadline() {
            return Duration.ofMinutes(5);
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("it is a compensation itself");
        }

        @Override
        public NodeState effectOn(NodeState before) {
            return before.with(path, new PathState.Absent());
        }
    }

    /** Renames within one file system; the target must not be there. */
    record MovePath(String from, String to) implements FileAction {
        @Override
        public String describe() {
            return "move " + from + " to " + to;
        }

        @Override
        public Compensation compensation() {
            return Compensation.by(new MovePath(to, from));
        }

        @Override
        public Optional<Probe> neverPerformed() {
            return Optional.of(new Probe.PathPresent(from));
        }

        @Override
        public NodeState effectOn(NodeState before) {
            return before.moved(from, to);
        }
    }

    /** Writes a file that was not there; undone by moving it to {@code aside}. */
    record CreateFile(String path, String content, Attributes attributes, String aside) implements FileAction {
        @Override
        public String describe() {
            return "write " + path + " (" + attributes + ")";
        }

        @Override
        public boolean needsSpace() {
            return true;
        }

        @Override
        public Compensation compensation() {
            return Compensation.by(new MovePath(path, aside));
        }

        @Override
        public Optional<Probe> neverPerformed() {
            return Optional.of(new Probe.PathAbsent(path));
        }

        @Override
        public NodeState effectOn(NodeState before) {
            return before.with(path, new PathState.TextFile(content, attributes));
        }
    }

    /**
     * Replaces a file in one rename, after retaining the old one, the very inode, as {@code kept}: a path on the same
     * file system whose folder is there.
     *
     * @param expectedSha256 of the file as planned against; another content is a failure
     */
    record ReplaceFile(String path, String content, Attributes attributes, String expectedSha256, String kept)
            implements FileAction {
        @Override
        public String describe() {
            return "edit " + path;
        }

        @Override
        public boolean needsSpace() {
            return true;
        }

        @Override
        public Compensation compensation() {
            return Compensation.by(new UndoReplaceFile(kept, path));
        }

        @Override
        public NodeState effectOn(NodeState before) {
            return before.with(kept, before.at(path).orElse(new PathState.OtherFile(attributes)))
                    .with(path, new PathState.TextFile(content, attributes));
        }
    }

    /** Undoes {@link ReplaceFile}: the retained file gets its name back, whatever is there now. */
    record UndoReplaceFile(String kept, String path) implements FileAction {
        @Override
        public String describe() {
            return "undo the edit of " + path;
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("it is a compensation itself");
        }

        @Override
        public NodeState effectOn(NodeState before) {
            return before.moved(kept, path);
        }
    }

    /**
     * Moves a staged file or symbolic link to its place, in one rename; what was there, the very inode, is retained. All
     * three lie on one file system.
     */
    record PlaceFile(String staged, String path, String kept) implements FileAction {
        @Override
        public String describe() {
            return "place " + path;
        }

        @Override
        public Compensation compensation() {
            return Compensation.by(new UndoPlaceFile(path, kept, staged));
        }

        @Override
        public Optional<Probe> neverPerformed() {
            return Optional.of(new Probe.PathAbsent(path));
        }

        @Override
        public NodeState effectOn(NodeState before) {
            return (before.present(path) ? before.moved(path, kept) : before).moved(staged, path);
        }
    }

    /** Places a file like {@link PlaceFile}, but a rollback keeps it, because the replaced file holds an expired certificate. */
    record ReplaceExpiredCertificate(PlaceFile place) implements FileAction {
        @Override
        public String describe() {
            return place.describe() + " (a rollback keeps it)";
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Remains(
                    place.path() + " keeps its renewed certificate, because the old one has expired or is about to");
        }

        @Override
        public NodeState effectOn(NodeState before) {
            return place.effectOn(before);
        }
    }

    /** Undoes {@link PlaceFile}: the file moves back to where it was staged, and the retained one to its place. */
    record UndoPlaceFile(String path, String kept, String staged) implements FileAction {
        @Override
        public String describe() {
            return "undo the placing of " + path;
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("it is a compensation itself");
        }

        @Override
        public NodeState effectOn(NodeState before) {
            var undone = before.moved(path, staged);
            return undone.present(kept) ? undone.moved(kept, path) : undone;
        }
    }

    /** Copies a file that may hold secrets into a folder of the run, with its owner and mode, and with one part that is public replaced. */
    record CopyReplacing(String path, String copy, String part, String replacement) implements FileAction {
        @Override
        public String describe() {
            return "prepare " + copy;
        }

        @Override
        public boolean needsSpace() {
            return true;
        }

        @Override
        public Compensation compensation() {
            return Compensation.by(new RemoveSent(copy));
        }
    }

    /** Gives a tree the owner, mode (of its top) and SELinux label of another path. */
    record MatchAttributes(String path, Attributes attributes, Optional<String> labelOf) implements FileAction {
        @Override
        public String describe() {
            return "set owner and mode of " + path + " (" + attributes + ")";
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("the path lies in the run's own folder");
        }
    }

    /**
     * Makes a folder with the mode and owner that it has in an archive; the owner by name where the host knows the name. Its
     * parent must be there.
     *
     * @param archive of this node, with paths relative to its root
     */
    record UnpackFolder(String archive, String path) implements FileAction {
        @Override
        public String describe() {
            return "make folder " + path + " as it was";
        }

        @Override
        public boolean needsSpace() {
            return true;
        }

        @Override
        public Compensation compensation() {
            return Compensation.by(new RemoveEmptyFolder(path));
        }

        @Override
        public NodeState effectOn(NodeState before) {
            return before.present(path)
                    ? before
                    : before.with(path, new PathState.Folder(Attributes.PRIVATE_FOLDER, Optional.empty()));
        }
    }

    /**
     * Unpacks files and links of one folder into a new folder of the run, with their modes and owners as for {@link
     * UnpackFolder}.
     *
     * @param paths where they were, all in the same folder
     * @param into where each lands by its name
     */
    record UnpackFiles(String archive, List<String> paths, String into) implements FileAction {
        public UnpackFiles {
            paths = List.copyOf(paths);
            if (paths.isEmpty()
                    || paths.stream().map(UnpackFiles::folder).distinct().count() != 1) {
                throw new IllegalArgumentException("files of one folder are unpacked together, not " + paths);
            }
        }

        private static String folder(String path) {
            return path.substring(0, path.lastIndexOf('/'));
        }

        @Override
        public String describe() {
            return "unpack the files of " + folder(paths.getFirst()) + " (" + paths.size() + ") into " + into;
        }

        @Override
        public boolean needsSpace() {
            return true;
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("the files lie in the run's own folder");
        }

        @Override
        public NodeState effectOn(NodeState before) {
            return before.with(into, new PathState.Folder(Attributes.PRIVATE_FOLDER, Optional.empty()));
        }
    }
}
