package dev.runbook.engine.runtime.simulator;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.facts.PathFacts;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.FileMode;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Sha256;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The file system of a simulated host. Each file action has the same result (done, rejected or already done) as the
 * corresponding shell function in files.sh has on a real host.
 */
public final class SimulatedFileSystem {
    public static final PathAttributes PUBLIC_FILE = new PathAttributes("0644", 0, 0);

    /** A file or directory. Two paths with the same inode refer to the same file. */
    public record FileEntry(int inode, String content, PathAttributes attributes) {
        public boolean isDirectory() {
            return content.startsWith(DIRECTORY);
        }

        /** Returns the target if this entry is a symbolic link. */
        public Optional<String> findLinkTarget() {
            return content.startsWith(LINK) ? Optional.of(content.substring(LINK.length())) : Optional.empty();
        }
    }

    /**
     * The content prefix that marks a simulated file entry as a directory. It cannot occur in a text file. A plugin
     * may append text that stands for the directory's contents.
     */
    public static final String DIRECTORY = "\0directory";

    /** The content prefix that marks an entry as a symbolic link. The target follows. */
    static final String LINK = "\0link:";

    static final int SETGID = 02000;

    private static final int MAX_LINKS = 40;

    public record UploadedFile(Path source, long size) {}

    private final TreeMap<String, FileEntry> entries = new TreeMap<>();
    private final Map<String, UploadedFile> uploads = new HashMap<>();

    /** The targets of the symbolic links, by path. Actions may move a link or modify its target. */
    final Map<String, String> links = new HashMap<>();

    /** The hashes that stand for the content of files which the facts describe only by their SHA-256. */
    private final Set<String> hashedContents = new HashSet<>();

    final Set<String> mountPoints = new HashSet<>();

    /** The reasons why paths cannot be modified, by resolved path. */
    private final Map<String, HostQueryResult.ReadOnlyPathReason> readOnlyReasons = new HashMap<>();

    private int inodes;

    /** The inodes that have ever had several names. Only these need a search through all entries. */
    private final Set<Integer> linkedInodes = new HashSet<>();

    /** The user who runs the actions, and that user's umask. */
    private int user;

    private int umask = 0022;

    /** Whether any entry has ever been a symbolic link. Most hosts have none, and resolving a path is then trivial. */
    private boolean hasLinkEntries;

    public Map<String, FileEntry> copyEntries() {
        return new TreeMap<>(entries);
    }

    public boolean exists(String path) {
        return path.equals("/") || links.containsKey(path) || entries.containsKey(resolveParents(path));
    }

    public Optional<String> findContent(String path) {
        return findEntry(path).map(FileEntry::content);
    }

    public Optional<FileEntry> findEntry(String path) {
        return Optional.ofNullable(entries.get(resolve(path)));
    }

    /** Returns the uploaded file with the given SHA-256. A simulated upload stores only that hash as content. */
    public Optional<UploadedFile> findUpload(String content) {
        return Optional.ofNullable(uploads.get(content));
    }

    /** Returns the sorted names of the entries in a directory. */
    List<String> listNames(String path) {
        return viewEntriesBelow(path).keySet().stream()
                .filter(other -> other.length() > path.length() + 1 && other.indexOf('/', path.length() + 1) < 0)
                .map(other -> other.substring(path.length() + 1))
                .toList();
    }

    /** Creates a file or directory at the given path, together with any missing parent directories. */
    public void createEntry(String named, String content, PathAttributes attributes) {
        var path = resolve(named);
        var parent = getParentPath(path);
        if (!exists(parent)) {
            createDefaultDirectory(parent);
        }
        putEntry(path, content, attributes);
    }

    public void createDefaultDirectory(String path) {
        createEntry(path, DIRECTORY, new PathAttributes("0755", 0, 0));
    }

    public void addMountPoint(String path) {
        mountPoints.add(path);
    }

    /** Adds a path that is a symbolic link or cannot be modified. */
    void addKnownPath(PathFacts found) {
        if (!found.resolvedPath().equals(found.path())) {
            links.put(found.path(), found.resolvedPath());
        }
        found.readOnlyReason().ifPresent(reason -> readOnlyReasons.putIfAbsent(found.resolvedPath(), reason));
    }

    Optional<HostQueryResult.ReadOnlyPathReason> findReadOnlyReason(String resolvedPath) {
        return Optional.ofNullable(readOnlyReasons.get(resolvedPath));
    }

    /** Changes the content of an inode under all of its names. */
    public void setContent(FileEntry file, String content) {
        entries.replaceAll((_, entry) ->
                entry.inode() == file.inode() ? new FileEntry(entry.inode(), content, entry.attributes()) : entry);
    }

    public void removePath(String path) {
        entries.remove(path);
    }

    /** Puts a new inode at a resolved path. */
    public void putEntry(String path, String content, PathAttributes attributes) {
        hasLinkEntries |= content.startsWith(LINK);
        entries.put(path, new FileEntry(++inodes, content, attributes));
    }

    /** Puts a file whose content is known only by its SHA-256 at a resolved path. */
    void putHashedFile(String path, String sha256, PathAttributes attributes) {
        hashedContents.add(sha256);
        putEntry(path, sha256, attributes);
    }

    void setUser(HostQueryResult.NodeIdentity identity) {
        user = identity.uid();
        umask = Integer.parseInt(identity.umask().orElse(HostQueryResult.NodeIdentity.USUAL_UMASK), 8);
    }

    /** Creates a file, link or directory at a resolved path, with the owner and mode that Linux would give it. */
    void putWithDefaultAttributes(String path, String content) {
        var parent = findEntryAt(getParentPath(path))
                .map(FileEntry::attributes)
                .filter(attributes -> (Integer.parseInt(attributes.mode(), 8) & SETGID) != 0);
        int mode = content.startsWith(LINK)
                ? 0777
                : content.startsWith(DIRECTORY) ? (0777 & ~umask) | (parent.isPresent() ? SETGID : 0) : 0666 & ~umask;
        putEntry(
                path,
                content,
                new PathAttributes(
                        FileMode.format(mode),
                        user,
                        parent.map(PathAttributes::gid).orElse(user)));
    }

    boolean isDirectory(String path) {
        return resolve(path).equals("/")
                || findEntry(path).filter(FileEntry::isDirectory).isPresent();
    }

    /** Gives an existing inode another name. */
    void putHardLink(String path, FileEntry entry) {
        linkedInodes.add(entry.inode());
        entries.put(path, entry);
    }

    /** Returns the entry at a resolved path, without following a symbolic link. */
    public Optional<FileEntry> findEntryAt(String path) {
        return Optional.ofNullable(entries.get(path));
    }

    boolean hasSeveralNames(FileEntry entry) {
        return listLinkedNames(entry).size() > 1;
    }

    /** Returns the names of an inode, or an empty list if it has never had several. */
    private List<String> listLinkedNames(FileEntry entry) {
        if (!linkedInodes.contains(entry.inode())) {
            return List.of();
        }
        return entries.entrySet().stream()
                .filter(other -> other.getValue().inode() == entry.inode())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the SHA-256 of a file's content. */
    public String computeSha256(FileEntry file) {
        return uploads.containsKey(file.content()) || hashedContents.contains(file.content())
                ? file.content()
                : Sha256.hashText(file.content());
    }

    ActionResult createDirectory(FileAction.CreateDirectory create) {
        var before = entries.get(create.path());
        if (before != null) {
            return before.isDirectory()
                    ? createUnchangedResult()
                    : createPreconditionFailedResult(create.path() + " exists but is not a directory");
        }
        if (!exists(getParentPath(create.path()))) {
            return createPreconditionFailedResult("directory " + getParentPath(create.path()) + " does not exist");
        }
        putEntry(create.path(), DIRECTORY, create.attributes());
        return createSuccessResult();
    }

    ActionResult removeEmptyDirectory(String path) {
        var before = entries.get(path);
        if (before != null && !before.isDirectory()) {
            return createPreconditionFailedResult(path + " is not a directory");
        }
        boolean hasChildren = !viewEntriesBelow(path).isEmpty();
        if (!exists(path) || hasChildren) {
            return createUnchangedResult();
        }
        entries.remove(path);
        return createSuccessResult();
    }

    public ActionResult move(String from, String to) {
        if (!exists(from)) {
            return exists(to)
                    ? createUnchangedResult()
                    : createPreconditionFailedResult("neither " + from + " nor " + to + " exists");
        }
        boolean isCopy = !isDirectory(from) && findContent(from).equals(findContent(to));
        if (exists(to) && !isCopy) {
            return createPreconditionFailedResult("both " + from + " and " + to + " exist");
        }
        if (!exists(getParentPath(to))) {
            return createPreconditionFailedResult("directory " + getParentPath(to) + " does not exist");
        }
        renamePath(from, to);
        return createSuccessResult();
    }

    void renamePath(String from, String to) {
        if (links.containsKey(from)) {
            links.put(to, links.remove(from));
            return;
        }
        var moved = new HashMap<>(viewEntriesBelow(from));
        findEntryAt(from).ifPresent(entry -> moved.put(from, entry));
        moved.keySet().forEach(entries::remove);
        moved.forEach((path, entry) -> entries.put(to + path.substring(from.length()), entry));
    }

    public Optional<String> findLinkTarget(String path) {
        return Optional.ofNullable(links.get(path))
                .or(() -> findEntryAt(resolveParents(path)).flatMap(FileEntry::findLinkTarget));
    }

    ActionResult uploadFile(TransferAction.SendFile send, boolean partial) {
        if (exists(send.path())) {
            return findContent(send.path()).equals(Optional.of(send.sha256()))
                    ? createUnchangedResult()
                    : createPreconditionFailedResult(send.path() + " already exists with different content");
        }
        if (!send.path().startsWith(TransferAction.RUN_DIRECTORY_PREFIX) && !exists(getParentPath(send.path()))) {
            return createPreconditionFailedResult("directory " + getParentPath(send.path()) + " does not exist");
        }
        uploads.put(send.sha256(), new UploadedFile(send.source(), send.size()));
        putEntry(partial ? send.path() + ".part" : send.path(), send.sha256(), send.attributes());
        return createSuccessResult();
    }

    /** Deletes the given paths recursively. */
    public ActionResult removeAll(List<String> trees) {
        int before = entries.size();
        for (var tree : trees) {
            entries.remove(tree);
            viewEntriesBelow(tree).clear();
        }
        return entries.size() < before ? createSuccessResult() : createUnchangedResult();
    }

    ActionResult setAttributes(String path, PathAttributes attributes) {
        var before = entries.get(path);
        if (before == null) {
            return createPreconditionFailedResult(path + " does not exist");
        }
        var names = hasSeveralNames(before) ? listLinkedNames(before) : List.of(path);
        for (var name : names) {
            entries.computeIfPresent(name, (_, entry) -> new FileEntry(entry.inode(), entry.content(), attributes));
        }
        return createSuccessResult();
    }

    public static String getParentPath(String path) {
        int slash = path.lastIndexOf('/');
        return slash <= 0 ? "/" : path.substring(0, slash);
    }

    /** Resolves all symbolic links in a path. The result need not exist. */
    String resolve(String path) {
        return resolve(path, true);
    }

    /** Resolves the symbolic links in a path, except for a link at its end. */
    String resolveParents(String path) {
        return resolve(path, false);
    }

    private String resolve(String path, boolean followsLast) {
        for (var link : links.entrySet()) {
            if (path.equals(link.getKey()) || path.startsWith(link.getKey() + "/")) {
                return resolve(link.getValue() + path.substring(link.getKey().length()), followsLast);
            }
        }
        return hasLinkEntries || path.contains("/.") ? followLinkEntries(path, followsLast, MAX_LINKS) : path;
    }

    /** Replaces the first link or dot name in a path, and continues with the result. A dead end is left as it is. */
    private String followLinkEntries(String path, boolean followsLast, int linksLeft) {
        for (int start = 0, end; start < path.length(); start = end) {
            end = (path + "/").indexOf('/', start + 1);
            var parent = path.substring(0, start);
            var name = path.substring(start + 1, end);
            var rest = path.substring(end);
            if (name.isEmpty() || name.equals(".") || name.equals("..")) {
                if (!parent.isEmpty()
                        && findEntryAt(parent).filter(FileEntry::isDirectory).isEmpty()) {
                    return path;
                }
                var base = name.equals("..") ? parent.substring(0, Math.max(0, parent.lastIndexOf('/'))) : parent;
                return (base + rest).isEmpty() ? "/" : followLinkEntries(base + rest, followsLast, linksLeft);
            }
            var target = findEntryAt(parent + "/" + name).flatMap(FileEntry::findLinkTarget);
            if (target.isPresent() && (followsLast || !rest.isEmpty())) {
                var next = (target.get().startsWith("/") ? "" : parent + "/") + target.get() + rest;
                return linksLeft == 0 ? path : followLinkEntries(next, followsLast, linksLeft - 1);
            }
        }
        return path;
    }

    private SortedMap<String, FileEntry> viewEntriesBelow(String directory) {
        return entries.subMap(directory + "/", directory + (char) ('/' + 1));
    }
}
