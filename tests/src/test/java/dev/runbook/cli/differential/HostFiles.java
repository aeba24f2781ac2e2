package dev.runbook.cli.differential;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Every path of an {@link IsolatedHost} at one moment, except for caches, logs and the files of the test machine. */
record HostFiles(SortedMap<String, DirectoryEntry> entries) {
    /** The user and group ID of the unprivileged account. */
    static final int NEIGHBOUR = 2000;

    static final int READ = 4;
    static final int WRITE = 2;
    static final int SEARCH = 1;

    static final String RUNS = "/var/lib/runbook";
    static final String PACKAGE_DATABASE = "/var/lib/dpkg/status";

    private static final Set<String> SKIPPED = Set.of(
            "/usr", "/proc", "/dev", "/run", "/var/log", "/var/cache", "/var/lib/apt", "/etc/apt", "/etc/.pwd.lock");

    /**
     * One directory entry.
     *
     * @param inode the device and inode number. tmpfs does not reuse inode numbers.
     * @param data the content of a file or the target of a link
     */
    record DirectoryEntry(String inode, Scenario.Kind kind, int mode, int owner, int group, String data) {
        boolean isDirectory() {
            return kind == Scenario.Kind.DIRECTORY;
        }

        boolean isFile() {
            return kind == Scenario.Kind.FILE;
        }

        boolean isLink() {
            return kind == Scenario.Kind.LINK;
        }

        /** Returns whether the neighbour has a permission, or can get it with chmod. */
        boolean allows(int permission) {
            return !isLink() && (owner == NEIGHBOUR || ((group == NEIGHBOUR ? mode >> 3 : mode) & permission) != 0);
        }

        @Override
        public String toString() {
            return "%s %04o %d:%d inode %s \"%s\""
                    .formatted(kind, mode, owner, group, inode, data.replace("\n", "\\n"));
        }
    }

    /** Reads a tree without following links, which would lead to the files of the test machine. */
    static HostFiles read(Path root, boolean includesRuns) {
        var files = new HostFiles(new TreeMap<>());
        try {
            files.add(root, "/", includesRuns);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files;
    }

    private void add(Path file, String path, boolean includesRuns) throws IOException {
        if (SKIPPED.contains(path) || (path.startsWith("/var/lib/dpkg/") && !path.equals(PACKAGE_DATABASE))) {
            return;
        }
        var unix = Files.readAttributes(file, "unix:mode,uid,gid,dev,ino", NOFOLLOW_LINKS);
        int mode = (int) Objects.requireNonNull(unix.get("mode"));
        var kind = switch (mode & 0170000) {
            case 0040000 -> Scenario.Kind.DIRECTORY;
            case 0120000 -> Scenario.Kind.LINK;
            default -> Scenario.Kind.FILE;
        };
        var data = kind == Scenario.Kind.LINK ? Files.readSymbolicLink(file).toString() : "";
        var entry = new DirectoryEntry(
                unix.get("dev") + ":" + unix.get("ino"),
                kind,
                mode & 07777,
                (int) Objects.requireNonNull(unix.get("uid")),
                (int) Objects.requireNonNull(unix.get("gid")),
                (mode & 0170000) == 0100000 ? Files.readString(file, ISO_8859_1) : data);
        entries.put(path, entry);
        if (entry.isDirectory() && (includesRuns || !Scenario.isAtOrBelow(path, RUNS) || entry.allows(SEARCH))) {
            try (var children = Files.newDirectoryStream(file)) {
                for (var child : children) {
                    add(child, join(path, child.getFileName().toString()), includesRuns);
                }
            }
        }
    }

    Optional<DirectoryEntry> find(String path) {
        return Optional.ofNullable(entries.get(path));
    }

    DirectoryEntry get(String path) {
        return Objects.requireNonNull(entries.get(path), path);
    }

    String readText(String path) {
        return find(path).map(DirectoryEntry::data).orElse("");
    }

    /** Returns whether the neighbour can enter every directory above an existing path. */
    boolean isReachable(String path) {
        return listAncestors(path).stream().allMatch(parent -> get(parent).allows(SEARCH));
    }

    /** Returns the files that contain a text. */
    List<String> search(String text) {
        return entries.keySet().stream()
                .filter(path -> get(path).isFile() && get(path).data().contains(text))
                .toList();
    }

    /** Returns the properties that a rollback must restore, which do not include inode numbers. */
    Tree toTree() {
        var paths = new TreeMap<String, Map<String, String>>();
        entries.forEach((path, entry) -> paths.put(
                path,
                Map.of(
                        Tree.TYPE, entry.kind().toString(),
                        Tree.MODE, "%04o".formatted(entry.mode()),
                        Tree.OWNER, entry.owner() + ":" + entry.group(),
                        Tree.CONTENT, entry.data())));
        paths.keySet().removeIf(path -> Scenario.isAtOrBelow(path, RUNS));
        return new Tree(paths);
    }

    /** Returns whether a path is in one of the locations in which runs keep their own files. */
    static boolean belongsToRun(String path) {
        return Scenario.isAtOrBelow(path, RUNS) || path.contains("/.runbook-");
    }

    /** Returns the directories above a path, from its parent to the root. */
    static List<String> listAncestors(String path) {
        var ancestors = new ArrayList<String>();
        for (var each = path; !each.equals("/"); each = parentOf(each)) {
            ancestors.add(parentOf(each));
        }
        return ancestors;
    }

    static String parentOf(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    static String join(String directory, String name) {
        return (directory.equals("/") ? "" : directory) + "/" + name;
    }
}
