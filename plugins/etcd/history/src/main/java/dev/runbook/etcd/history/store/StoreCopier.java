package dev.runbook.etcd.history.store;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.catalog.BackupStoreObject;
import dev.runbook.etcd.backup.catalog.BackupStoreObject.ObjectType;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.history.select.LogPiece;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOConsumer;

/**
 * Copies backups and logs to another store without changing their encryption or signatures, and reads each copy back. The
 * snapshot's manifest is the last object of a backup, and the oldest pieces of a log come first. An interrupted copy is
 * therefore incomplete or shorter, and repeating the copy adds the missing objects.
 */
public final class StoreCopier {
    /**
     * The objects that were copied. There are none if the destination already had every object.
     *
     * @param failures one sentence for each piece whose entries the destination still lacks
     */
    public record Result(int objects, long bytes, List<String> failures) {}

    private final BackupStore from;
    private final BackupStore to;
    private final Map<String, Long> destinationSizes = new HashMap<>();
    private final BackupListing destination;
    private final Set<String> checkedDirectories = new HashSet<>();
    private final BackupFetcher.DownloadProgressListener progress;

    /** Lists the objects that already exist in the destination. */
    public StoreCopier(BackupStore from, BackupStore to, BackupFetcher.DownloadProgressListener progress)
            throws IOException {
        to.checkReadable();
        this.from = from;
        this.to = to;
        this.progress = progress;
        var objects = to.list("");
        objects.forEach(object -> destinationSizes.put(object.name(), object.size()));
        destination = BackupListing.of(objects);
    }

    /** Names something that a copy would put into the destination without encryption. */
    public Optional<String> findUnencrypted(StoreContents contents) {
        boolean hasPlainLog = contents.logs().entrySet().stream()
                .flatMap(log -> listMissing(log.getKey(), log.getValue()).stream())
                .anyMatch(piece -> !piece.encrypted());
        return contents.backups().stream()
                .filter(backup -> backup.findProblem().isEmpty() && !isInDestination(backup))
                .filter(backup -> backup.parts().stream()
                        .flatMap(part -> part.parsedManifest().stream())
                        .anyMatch(manifest -> manifest.stored().recipients().isEmpty()))
                .map(backup -> backup.name().baseName())
                .findFirst()
                .or(() -> Optional.of("the shipped log").filter(_ -> hasPlainLog));
    }

    /** The current objects of a hidden backup may be those that have overwritten it. */
    private boolean isInDestination(Backup backup) {
        return !backup.isHidden()
                && backup.objects().stream()
                        .allMatch(object -> destinationSizes.getOrDefault(object.name(), -1L) == object.size());
    }

    private List<LogPiece> listMissing(StoredLog log, List<LogPiece> pieces) {
        return pieces.stream()
                .filter(piece -> destinationSizes.getOrDefault(log.resolveName(piece.name()), -1L) < piece.size())
                .toList();
    }

    /**
     * Copies the objects of a backup that the destination lacks, keeping their names.
     *
     * @throws BackupException if the backup is incomplete or corrupt, or if the destination has a different backup with
     *     the same name
     */
    public Result copy(Backup backup) throws IOException {
        if (backup.findProblem().isPresent()) {
            throw new BackupException(
                    "cannot copy " + backup.name().baseName() + " because it is incomplete: "
                            + backup.findProblem().get(),
                    "copy a different backup; run `runbook backups list STORE` to list the backups");
        }
        requireOneDirectory(backup);
        requireOwnLog(backup);
        int objects = 0;
        long bytes = 0;
        var ordered = backup.parseObjects().stream()
                .sorted(Comparator.comparingInt(StoreCopier::getCopyPriority))
                .toList();
        for (var object : isInDestination(backup) ? List.<BackupStoreObject>of() : ordered) {
            var expected = backup.findPartByName(object.part())
                    .filter(_ -> object.role() == ObjectType.DATA)
                    .flatMap(BackupPart::parsedManifest)
                    .map(manifest -> manifest.stored().sha256());
            if (copy(object.stored(), expected)) {
                bytes += object.stored().size();
                objects++;
            }
        }
        return new Result(objects, bytes, List.of());
    }

    /** A restore reads the log next to its backup, so a second directory could make it stop at the end of the staler log. */
    private void requireOneDirectory(Backup backup) throws BackupStoreException {
        var directories = destination.listDirectoriesOf(new BackupListing.Entry(backup.directory(), backup.name()));
        if (!directories.isEmpty() && !directories.contains(backup.directory())) {
            var cluster = backup.name().cluster();
            throw BackupStoreException.forInvalidArgument(
                    to.url() + " already has the backups of " + cluster + " in another directory",
                    directories.first().isEmpty()
                            ? "copy from " + BackupName.resolveInStore(from.urlWithOptions(), cluster) + " instead"
                            : "copy to " + BackupName.resolveInStore(to.urlWithOptions(), cluster) + " instead");
        }
    }

    /** A directory has one log, and a piece does not name its cluster. The clusters of the source's directory may stay together. */
    private void requireOwnLog(Backup backup) throws IOException {
        var cluster = backup.name().cluster();
        var others = destination.listClustersIn(backup.directory());
        others.remove(cluster);
        if (others.isEmpty() || checkedDirectories.contains(backup.directory())) {
            return;
        }
        var source = from.list(backup.resolveObjectName(""));
        others.removeAll(BackupListing.of(source).listClustersIn(backup.directory()));
        boolean hasLog = Stream.concat(source.stream().map(StoredObject::name), destinationSizes.keySet().stream())
                .anyMatch(name -> name.startsWith(backup.resolveObjectName(LogPiece.DIRECTORY)));
        if (hasLog && !others.isEmpty()) {
            throw BackupStoreException.forInvalidArgument(
                    to.url() + " has backups of " + others.getFirst()
                            + ", which cannot share a directory and its shipped log with " + cluster,
                    "copy to " + BackupName.resolveInStore(to.urlWithOptions(), cluster) + " instead");
        }
        checkedDirectories.add(backup.directory());
    }

    private static int getCopyPriority(BackupStoreObject object) {
        return switch (object.role()) {
            case DATA -> 0;
            case SIGNATURE, CHECK -> 1;
            case MANIFEST -> object.part().equals(BackupStoreObject.SNAPSHOT) ? 3 : 2;
        };
    }

    /** Returns false if the destination has the object, for example from an interrupted copy. */
    private boolean copy(StoredObject object, Optional<String> expected) throws IOException {
        var name = object.name();
        LongConsumer listener = bytes -> progress.onProgress(name, bytes, object.size());
        if (destinationSizes.containsKey(name)) {
            var original = expected.isPresent() ? expected.get() : hash(from.readVersion(object), listener);
            if (!hash(to.read(name), listener).equals(original)) {
                throw new BackupException(
                        to.url() + "/" + name + " already exists and differs from the object in " + from.url()
                                + "; it will not be overwritten",
                        "move the existing object, or copy to a different directory");
            }
            return false;
        }
        upload(name, listener, target -> {
            var sent = transfer(from.readVersion(object), target, listener);
            if (!expected.orElse(sent).equals(sent)) {
                throw new BackupException(
                        from.url() + "/" + name + " is corrupt: its size or SHA-256 does not match the manifest",
                        "copy a different backup, and investigate why this backup was modified");
            }
        });
        destinationSizes.put(name, object.size());
        return true;
    }

    /** Copies the pieces that the destination lacks, and goes on after a piece that is damaged, unreadable or gone. */
    public Result copy(StoredLog log, List<LogPiece> pieces) throws IOException {
        var missing = listMissing(log, pieces);
        var failed = ObjectRequests.run(missing, piece -> {
            var name = log.resolveName(piece.name());
            if (destinationSizes.containsKey(name)) {
                throw LogPiece.createDamageError(
                        to.url() + " has a truncated object with that name, which will not be overwritten");
            }
            upload(name, _ -> {}, target -> log.copyObject(from, piece, target));
        });
        for (var marker : log.points().markers()) {
            if (!pieces.isEmpty() && !destinationSizes.containsKey(log.resolveName(marker))) {
                to.put(log.resolveName(marker), new byte[0]);
            }
        }
        var failures = new ArrayList<String>();
        failed.forEach((piece, failure) -> {
            // Pruning deletes the small pieces that a larger one replaces, perhaps during this copy.
            if (pieces.stream()
                    .noneMatch(other -> other.history().equals(piece.history())
                            && other.supersedes(piece)
                            && !failed.containsKey(other))) {
                failures.add("cannot copy " + log.resolveName(piece.name()) + ": " + failure.getMessage());
            }
        });
        var copied =
                missing.stream().filter(piece -> !failed.containsKey(piece)).toList();
        return new Result(
                copied.size(), copied.stream().mapToLong(LogPiece::size).sum(), failures);
    }

    private void upload(String name, LongConsumer listener, IOConsumer<OutputStream> content) throws IOException {
        var sent = new StreamDigest();
        try (var upload = to.create(name)) {
            content.accept(sent.wrapStream(upload.outputStream()));
            upload.publish();
        }
        if (!hash(to.read(name), listener).equals(sent.sha256())) {
            // The object stays, because it may be another writer's.
            throw BackupStoreException.forCorruptData(
                    to.url() + "/" + name + " does not match the uploaded data",
                    "delete that object unless another command is writing it, then try again");
        }
    }

    private static String hash(InputStream source, LongConsumer listener) throws IOException {
        return transfer(source, OutputStream.nullOutputStream(), listener);
    }

    /** Copies and closes a stream, and returns its SHA-256. */
    private static String transfer(InputStream source, OutputStream target, LongConsumer listener) throws IOException {
        var digest = new StreamDigest();
        try (var hashed = digest.wrapStream(source, listener)) {
            hashed.transferTo(target);
        }
        return digest.sha256();
    }
}
