package dev.runbook.etcd.history.store;

import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RemoteFileResolver;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.KnownSides;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.backup.catalog.SnapshotUnpacker;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.snapshot.BackupResolver;
import dev.runbook.etcd.cluster.snapshot.SignatureStatus;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.ShippedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Provides local copies of stored backups and compressed snapshots, fetched to a temporary directory on first use. */
public final class BackupDownloadCache implements RemoteFileResolver, BackupResolver, KnownSides.Reader {
    /** The code of the problem that a store is unreachable or refuses a request, which is no fault of the input. */
    public static final String STORE_ACCESS_FAILED = "store-access-failed";

    private final Consumer<String> notes;
    private final BackupAccess access;
    private final TemporaryDirectory scratch;

    private final Map<Path, String> backupUrls = new LinkedHashMap<>();
    /** The locations in the backup store of the snapshots that hosts can download directly. */
    private final Map<Path, BackupStoreFile> origins = new HashMap<>();
    /** The backups selected so far. They are cached because "latest" may later refer to a different backup. */
    private final Map<Path, Backup> backups = new HashMap<>();

    /** The decompressed copies, keyed by the path of the compressed file. */
    private final Map<Path, Path> decompressedCopies = new HashMap<>();

    /** The metadata of snapshots that are not downloaded, taken from their backup manifests. */
    private final Map<Path, SnapshotFacts> manifestFacts = new HashMap<>();

    private final Map<Path, SortedMap<String, byte[]>> hostArchives = new HashMap<>();

    /** The backups that the results of replays stand for. */
    private final Map<Path, Path> replays = new HashMap<>();

    /** The shipped logs by the URL of their store. */
    private final Map<String, StoredLog> logs = new HashMap<>();

    private final boolean downloads;
    private boolean usesOnlyShippedLog;

    /**
     * Creates a backup cache in the temporary directory. Snapshots are downloaded only if {@code downloads} is true.
     */
    public BackupDownloadCache(
            Consumer<String> notes, BackupAccess access, TemporaryDirectory scratch, boolean downloads) {
        this.downloads = downloads;
        this.notes = notes;
        this.access = access;
        this.scratch = scratch;
    }

    @Override
    public synchronized Optional<Path> resolveLocalPath(String text) {
        if (BackupLocation.tryParse(text).isEmpty()) {
            return Optional.empty();
        }
        for (var entry : backupUrls.entrySet()) {
            if (entry.getValue().equals(text)) {
                return Optional.of(entry.getKey());
            }
        }
        var local = scratch.path().resolve("backup-" + (backupUrls.size() + 1) + ".db");
        backupUrls.put(local, text);
        return Optional.of(local);
    }

    @Override
    public synchronized Optional<Problem> fetch(Path local) {
        var text = backupUrls.get(local);
        if (text == null) {
            return Files.isRegularFile(local) && !replays.containsKey(local)
                    ? access.checkUnsignedFile(local).or(() -> decompress(local))
                    : Optional.empty();
        }
        if (Files.exists(local) || manifestFacts.containsKey(local)) {
            return Optional.empty();
        }
        var location = BackupLocation.parse(text);
        try (var store = access.openStore(location.store())) {
            var found = BackupFinder.findBackup(
                    store, location.choice(), access.readAllowedSigners(), Instant.now(), access);
            found.notes().forEach(notes);
            var fetch = access.createFetcher(store, notes);
            var manifest = fetch.fetchManifest(found.backup(), location.selectedPartName());
            var object = BackupFetcher.resolveDataObjectName(found.backup(), manifest);
            if (manifest.stored().recipients().isEmpty()
                    && !found.backup().isHidden()
                    && store.presign(object).isPresent()) {
                origins.put(local, new BackupStoreFile(location.store(), object, Optional.of(downloads)));
            }
            var name = found.backup().name().baseName();
            if (downloads) {
                notes.accept("Downloading backup " + name + " from " + store.url());
                scratch.ensureExists();
                fetch.fetchToFile(found.backup(), location.selectedPartName(), local);
            } else if (origins.containsKey(local) && manifest.content() instanceof BackupManifest.Snapshot snapshot) {
                notes.accept("Using backup " + name + " in " + store.url() + " without downloading it: revision "
                        + snapshot.revision() + ", "
                        + ByteSizeFormatter.format(manifest.stored().plainSize()));
                manifestFacts.put(local, buildSnapshotFactsFromManifest(local, manifest.stored(), snapshot));
            } else {
                return Optional.of(Problem.onCommandLine(
                        "not-downloaded",
                        "the hosts cannot download backup " + name
                                + " directly; direct download requires an unencrypted snapshot in S3"
                                + (found.backup().isHidden() ? " that has not been deleted" : ""),
                        "omit --no-download, or run this command on a machine with a fast connection to the store"));
            }
            backups.put(local, found.backup());
            return Optional.empty();
        } catch (LatestAfterLossException e) {
            return Optional.of(Problem.onCommandLine(
                    LatestAfterLossException.CODE, String.valueOf(e.getMessage()), e.formatHintForInput(text)));
        } catch (IOException e) {
            var summary = "cannot use backup " + text + ": " + e.getMessage();
            return Optional.of(
                    e instanceof BackupStoreException failure && !failure.isCausedByInput()
                            ? Problem.onCommandLine(STORE_ACCESS_FAILED, summary, failure.hint())
                            : Problem.onCommandLine("no-backup", summary, BackupException.extractHint(e)));
        }
    }

    /** Throws the failure of the store that a problem of {@link #fetch} reports. Other problems are left to the caller. */
    public static void rethrowStoreFailure(Problem problem) throws BackupStoreException {
        if (problem.code().equals(STORE_ACCESS_FAILED)) {
            throw new BackupStoreException(BackupStoreException.FailureKind.OTHER, problem.summary(), problem.next());
        }
    }

    /** Builds snapshot metadata from a backup manifest. Values that the manifest does not record are left empty. */
    private static SnapshotFacts buildSnapshotFactsFromManifest(
            Path local, BackupManifest.StoredObjectInfo stored, BackupManifest.Snapshot snapshot) {
        return new SnapshotFacts(
                local,
                stored.plainSize(),
                stored.plainSha256(),
                true,
                snapshot.revision(),
                Optional.of(snapshot.etcdVersion()),
                snapshot.members().stream()
                        .flatMap(member -> member.peerUrls().stream())
                        .toList(),
                List.of(),
                stored.plainSize(),
                Optional.empty(),
                0,
                new SnapshotFacts.AuthAndMembershipState(Optional.empty(), false, List.of(), List.of()));
    }

    @Override
    public List<String> listBackups(String url) throws IOException {
        try (var store = access.openStore(url)) {
            return BackupCatalog.read(store, Optional.empty(), Instant.now()).clusters().stream()
                    .flatMap(cluster -> cluster.backups().stream())
                    .filter(backup -> backup.snapshot().isPresent())
                    .map(Backup::name)
                    .sorted(BackupName.OLDEST_FIRST)
                    .map(BackupName::baseName)
                    .toList();
        }
    }

    @Override
    public synchronized List<Lineage> readLineages() {
        var found = new ArrayList<>(access.readJournalLineages());
        backupUrls.values().stream()
                .map(text -> BackupLocation.parse(text).store())
                .distinct()
                .forEach(url -> found.addAll(readSides(url).listLineages()));
        return found;
    }

    @Override
    public BackupSides readSides(String url) {
        return access.readSides(url, notes);
    }

    @Override
    public synchronized boolean isStore(Path local) {
        var url = backupUrls.get(local);
        return url == null ? Files.isDirectory(local) : !BackupLocation.hasSelector(url);
    }

    @Override
    public synchronized List<StoredSnapshot> listSnapshots(Path local) throws IOException {
        var url = BackupLocation.parse(describeOrigin(local.toAbsolutePath())).store();
        try (var store = access.openStore(url)) {
            var snapshots = new ArrayList<StoredSnapshot>();
            for (var backup : BackupFinder.listRestorableBackups(
                    store, access.readAllowedSigners(), Instant.now(), access, notes)) {
                var path = resolveLocalPath(backup.formatLocationIn(url)).orElseThrow();
                backups.putIfAbsent(path, backup);
                snapshots.add(new StoredSnapshot(
                        path,
                        backup.name().taken(),
                        backup.findSnapshotContent()
                                .map(BackupManifest.Snapshot::revision)
                                .orElse(0L),
                        StoredLog.getClusterId(backup),
                        backup.hostFileParts().stream()
                                .anyMatch(part -> part.findProblem().isEmpty())));
            }
            return snapshots;
        } catch (LatestAfterLossException e) {
            throw new IOException(
                    e.getMessage() + "; " + e.formatHintForInput(describeOrigin(local.toAbsolutePath())), e);
        } catch (IOException e) {
            throw BackupException.appendHint(e);
        }
    }

    @Override
    public synchronized Optional<ShippedLog> findShippedLog(Path local, RecoveryTarget target) throws IOException {
        var backup = backups.get(local);
        if (backup == null) {
            return Optional.empty();
        }
        var url = BackupLocation.parse(Objects.requireNonNull(backupUrls.get(local)))
                .store();
        var log = logs.get(url);
        if (log == null) {
            try (var store = access.openStore(url)) {
                log = StoredLog.read(store, access.readAllowedSigners(), Instant.now());
                try {
                    log.addEarlierVersions(store);
                } catch (BackupStoreException e) {
                    notes.accept("cannot look for deleted pieces of the log: " + e.getMessage());
                }
            } catch (IOException e) {
                throw BackupException.appendHint(e);
            }
            logs.put(url, log);
        }
        return log.isEmpty() ? Optional.empty() : Optional.of(new ShippedLogReader(access, url, log, backup, target));
    }

    @Override
    public synchronized Optional<String> findNameOfLatest(Path local) {
        return Optional.ofNullable(backupUrls.get(local))
                .map(BackupLocation::parse)
                .filter(location -> location.choice() instanceof BackupLocation.BackupSelector.LatestBackupSelector)
                .flatMap(location -> Optional.ofNullable(backups.get(local))
                        .map(backup -> backup.formatLocationIn(location.store())));
    }

    @Override
    public synchronized Optional<EndOfLog> findEndOfLogAfter(Path local) throws IOException {
        var backup = Objects.requireNonNull(backups.get(local));
        try (var store =
                access.openStore(BackupLocation.parse(describeOrigin(local)).store())) {
            var signers = access.readAllowedSigners();
            var own = StoredLog.read(store, backup, signers, Instant.now());
            // Only the other manifests show a loss, or that a later history is of an obsolete side.
            var log = own.findLastPieceAfter(backup).isEmpty() ? own : StoredLog.read(store, signers, Instant.now());
            return log.findLastPieceAfter(backup).map(piece -> piece.toEndOfLog(log.isLost(piece, backup)));
        }
    }

    /** Makes replays ignore the logs on the hosts. */
    public synchronized void useOnlyShippedLog() {
        usesOnlyShippedLog = true;
    }

    @Override
    public synchronized boolean shouldUseOnlyShippedLog() {
        return usesOnlyShippedLog;
    }

    @Override
    public synchronized void recordReplay(Path result, Path backup) {
        replays.put(result, backup);
    }

    @Override
    public boolean shouldDownloadSnapshotsToController() {
        return downloads;
    }

    @Override
    public synchronized Optional<SnapshotFacts> readFactsFromManifest(Path local) {
        return Optional.ofNullable(manifestFacts.get(local));
    }

    @Override
    public synchronized SortedMap<String, byte[]> readHostArchives(Path local) throws IOException {
        var archives = hostArchives.get(local);
        if (archives == null) {
            var base = replays.get(local);
            archives = base == null ? fetchHostArchives(local) : readHostArchives(base);
            hostArchives.put(local, archives);
        }
        return archives;
    }

    @Override
    public synchronized Optional<Path> findEarlierHostFiles(Path local) throws IOException {
        var base = replays.getOrDefault(local, local);
        var backup = backups.get(base);
        // Do not fall back if host files have an untrusted signature, because the operator must see that error.
        if (backup == null
                || backup.hostFileParts().stream()
                        .anyMatch(part -> part.findProblem().isEmpty() || part.isUntrusted())) {
            return Optional.ofNullable(replays.get(local));
        }
        return listSnapshots(base).stream()
                .filter(other -> other.hasHostFiles()
                        && !other.taken().isAfter(backup.name().taken()))
                .findFirst()
                .map(StoredSnapshot::local);
    }

    private SortedMap<String, byte[]> fetchHostArchives(Path local) throws IOException {
        var archives = new TreeMap<String, byte[]>();
        var backup = backups.get(local);
        if (backup == null) {
            return archives;
        }
        try (var store = access.openStore(BackupLocation.parse(Objects.requireNonNull(backupUrls.get(local)))
                .store())) {
            backup.hostFileParts()
                    .forEach(part -> part.findProblem()
                            .ifPresent(reason -> notes.accept(
                                    "cannot use the files of " + part.name() + " in the backup: " + reason)));
            access.createFetcher(store, notes)
                    .fetchHostArchives(backup)
                    .forEach((host, part) -> archives.put(host, part.tar().array()));
        } catch (IOException e) {
            throw BackupException.appendHint(e);
        }
        return archives;
    }

    @Override
    public synchronized SignatureStatus verifyBackupSignature(Path local) {
        try {
            var signers = access.readAllowedSigners();
            if (signers.isEmpty()) {
                return new SignatureStatus.UnverifiedSignature();
            }
            // Only local files need a signature check here. Backups from a store are verified when they are downloaded.
            if (!backupUrls.containsKey(replays.getOrDefault(local, local))) {
                BackupFetcher.verifyFetchedArchive(signers.get(), local);
            }
            return new SignatureStatus.ValidSignature();
        } catch (IOException e) {
            return new SignatureStatus.InvalidSignature(String.valueOf(e.getMessage()), BackupException.extractHint(e));
        }
    }

    @Override
    public synchronized Path writePrivateFile(String name, byte[] content) throws IOException {
        scratch.ensureExists();
        var file = Files.createTempDirectory(scratch.path(), "file").resolve(name);
        return Files.write(Files.createFile(file, OwnerOnly.FILE), content);
    }

    @Override
    public synchronized Path resolveUncompressedPath(Path local) {
        return decompressedCopies.getOrDefault(local, local);
    }

    @Override
    public synchronized String describeOrigin(Path local) {
        var original = decompressedCopies.keySet().stream()
                .filter(compressed -> local.equals(decompressedCopies.get(compressed)))
                .findFirst()
                .orElse(local);
        return backupUrls.getOrDefault(original, original.toString());
    }

    @Override
    public synchronized Optional<BackupStoreFile> findBackupStoreLocation(Path local) {
        return Optional.ofNullable(origins.get(local));
    }

    /** Decompresses a local file if it is compressed or archived. */
    private Optional<Problem> decompress(Path file) {
        if (decompressedCopies.containsKey(file)) {
            return Optional.empty();
        }
        try {
            if (!SnapshotUnpacker.isPacked(file)) {
                return Optional.empty();
            }
            notes.accept("Decompressing " + file);
            scratch.ensureExists();
            var tempDirectory = Files.createTempDirectory(scratch.path(), "snapshot");
            var copy = tempDirectory.resolve(
                    file.getFileName().toString().replaceFirst("(\\.(zst|gz|age|zip|tar|tgz))+$", ""));
            SnapshotUnpacker.unpack(file, access.readAgeIdentities(), copy);
            decompressedCopies.put(file, copy);
            return Optional.empty();
        } catch (BackupCryptoException | BackupException e) {
            return Optional.of(Problem.onCommandLine(
                    "bad-snapshot", String.valueOf(e.getMessage()), BackupException.extractHint(e)));
        } catch (IOException e) {
            return Optional.of(Problem.onCommandLine(
                    "bad-snapshot",
                    "cannot decompress " + file + " into " + scratch.path() + ": " + e.getMessage(),
                    "free up space in the temporary directory, or decompress the file manually"));
        }
    }
}
