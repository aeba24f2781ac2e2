package dev.runbook.etcd.backup.store.directory;

import dev.runbook.engine.formats.io.BulkInputStream;
import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.ObjectNameValidator;
import dev.runbook.etcd.backup.store.ObjectUpload;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.backup.store.UnfinishedUpload;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * A store that keeps objects as files in a directory. The directory is created with the first object, but its parent
 * must exist.
 */
public final class FileSystemBackupStore implements BackupStore {
    private final Path root;

    /** Creates a backup store in the directory with the given absolute path. */
    public FileSystemBackupStore(Path root) {
        this.root = root.normalize();
    }

    @Override
    public String url() {
        return root.toString();
    }

    @Override
    public List<StoredObject> list(String prefix) throws BackupStoreException {
        return listFiles(ObjectNameValidator.validateNamePrefix(prefix)).stream()
                .filter(file -> ObjectNameValidator.isValidObjectName(file.name()))
                .toList();
    }

    @Override
    public List<UnfinishedUpload> listUnfinishedUploads() throws BackupStoreException {
        return listFiles("").stream()
                .flatMap(file -> UnfinishedUpload.fromPartialFile(file).stream())
                .toList();
    }

    @Override
    public void abortUpload(UnfinishedUpload upload) throws BackupStoreException {
        deleteFile(root.resolve(upload.id()));
    }

    private List<StoredObject> listFiles(String prefix) throws BackupStoreException {
        checkParentExists();
        if (Files.isRegularFile(root)) {
            throw BackupStoreException.forInvalidArgument(
                    root + " is a file, not a backup store",
                    "specify the directory of a store. For a snapshot file, `runbook snapshot status FILE` shows the"
                            + " revision");
        }
        var directory = root.resolve(prefix.substring(0, prefix.lastIndexOf('/') + 1));
        if (Files.isRegularFile(directory)) {
            return List.of();
        }
        try {
            var objects = new ArrayList<StoredObject>();
            Files.walkFileTree(
                    directory,
                    EnumSet.of(FileVisitOption.FOLLOW_LINKS),
                    Integer.MAX_VALUE,
                    createListingVisitor(prefix, objects));
            objects.sort(Comparator.comparing(StoredObject::name));
            return List.copyOf(objects);
        } catch (IOException e) {
            throw translateError("cannot list " + root, e);
        }
    }

    @Override
    public InputStream read(String name) throws BackupStoreException {
        var file = resolveFile(name);
        try {
            var source = Files.newInputStream(file);
            return new BulkInputStream() {
                @Override
                public int read(byte[] bytes, int offset, int length) throws BackupStoreException {
                    try {
                        return source.read(bytes, offset, length);
                    } catch (IOException e) {
                        throw translateError("cannot read " + file, e).toUnreadable();
                    }
                }

                @Override
                public void close() throws IOException {
                    source.close();
                }
            };
        } catch (IOException e) {
            throw translateError("cannot read " + file, e).toUnreadable();
        }
    }

    @Override
    public ObjectUpload create(String name) throws BackupStoreException {
        var file = resolveFile(name);
        checkParentExists();
        try {
            DurableFile.createPrivateDirectories(Objects.requireNonNull(file.getParent()));
            if (Files.exists(file)) {
                throw BackupStoreException.forExistingObject(file);
            }
            return new FileSystemUpload(file);
        } catch (IOException e) {
            throw translateError("cannot write " + file, e);
        }
    }

    @Override
    public void delete(String name) throws BackupStoreException {
        deleteFile(resolveFile(name));
    }

    private static void deleteFile(Path file) throws BackupStoreException {
        try {
            if (Files.deleteIfExists(file)) {
                DurableFile.syncParent(file);
            }
        } catch (IOException e) {
            throw translateError("cannot delete " + file, e);
        }
    }

    @Override
    public void close() {
        // A directory store holds no open resources.
    }

    private Path resolveFile(String name) throws BackupStoreException {
        return root.resolve(ObjectNameValidator.validateObjectName(name));
    }

    /**
     * Fails if the store's parent directory is missing. The backup disk may be unmounted, in which case writing would
     * fill the underlying file system.
     */
    private void checkParentExists() throws BackupStoreException {
        var parent = root.resolveSibling(".").normalize();
        // If the directory cannot be examined, the operation itself reports the reason.
        if (Files.notExists(parent) || Files.isRegularFile(parent)) {
            throw new BackupStoreException(
                    FailureKind.MISSING,
                    "parent directory " + parent + " of store " + root + " does not exist",
                    "mount the disk, or create the directory with `mkdir -p " + parent + "`");
        }
    }

    static BackupStoreException translateError(String operation, IOException cause) {
        return switch (cause) {
            case BackupStoreException known -> known;
            case NoSuchFileException _ ->
                BackupStoreException.forMissingObject(operation + ": no such file or directory");
            case FileAlreadyExistsException file ->
                BackupStoreException.forInvalidArgument(
                        operation + ": " + file.getFile() + " is not a directory", "specify a directory as the store");
            case AccessDeniedException _ ->
                BackupStoreException.forAccessDenied(
                        operation + ": permission denied",
                        "check the owner and permissions of the directory with `ls -ld`");
            default -> {
                var reason = cause instanceof FileSystemException system ? system.getReason() : cause.getMessage();
                var text = reason == null ? "unknown error" : reason.toLowerCase(Locale.ROOT);
                var full = text.contains("no space") || text.contains("quota");
                yield new BackupStoreException(
                        FailureKind.OTHER,
                        operation + ": " + text,
                        full
                                ? "check the disk usage with `df -h` and free up space"
                                : "check the disk with `dmesg` and `mount`");
            }
        };
    }

    /** Creates a visitor that skips directories with invalid object names, such as lost+found. */
    private SimpleFileVisitor<Path> createListingVisitor(String prefix, List<StoredObject> objects) {
        return new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return directory.equals(root) || ObjectNameValidator.isValidObjectName(toObjectName(directory))
                        ? FileVisitResult.CONTINUE
                        : FileVisitResult.SKIP_SUBTREE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                var name = toObjectName(file);
                if (attributes.isRegularFile() && name.startsWith(prefix)) {
                    objects.add(new StoredObject(
                            name,
                            attributes.size(),
                            attributes.lastModifiedTime().toInstant()));
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                // A file that was deleted during the listing is not an error.
                if (failure instanceof NoSuchFileException
                        || (!file.equals(root) && !ObjectNameValidator.isValidObjectName(toObjectName(file)))) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }
        };
    }

    private String toObjectName(Path path) {
        return root.relativize(path).toString();
    }
}
