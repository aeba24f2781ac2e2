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
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.catalog.SnapshotUnpacker;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.snapshot.BackupResolver;
import dev.runbook.etcd.cluster.snapshot.SignatureStatus;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.cluster.wal.EndOfLog;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.history.select.BackupSides;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.LatestAfterLossException;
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
    /** The backups that have been fetched, and the compressed files under their own path and under that of their copy. */
    private final Map<Path, FetchedFile> fetched = new HashMap<>();
    /** The backups selected so far. They are cached because "latest" may later refer to a different backup. */
    private final Map<Path, Backup> backups = new HashMap<>();

    private final Map<Path, SortedMap<String, byte[]>> hostFiles = new HashMap<>();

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

    /** Returns the cache of a command, or empty if the command reads no stores. */
    public static Optional<BackupDownloadCache> find(RemoteFileResolver remote) {
        return remote instanceof BackupDownloadCache cache ? Optional.of(cache) : Optional.empty();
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
        if (Files.exists(local) || describe(local).manifestFacts().isPresent()) {
            return Optional.empty();
        }
        var location = BackupLocation.parse(text);
        try (var source = open(local)) {
            var store = source.store();
            var found = new BackupFinder(source, access).find(location.choice());
            found.notes().forEach(notes);
            var fetch = access.createFetcher(store, notes);
            var manifest = fetch.fetchManifest(found.backup(), location.selectedPartName());
            var object = BackupFetcher.resolveDataObjectName(found.backup(), manifest);
            boolean isDirect = manifest.stored().recipients().isEmpty()
                    && !found.backup().isHidden()
                    && store.presign(object).isPresent();
            var stored = Optional.of(new BackupStoreFile(location.store(), object, Optional.of(downloads)))
                    .filter(_ -> isDirect);
            Optional<SnapshotFacts> facts = Optional.empty();
            var name = found.backup().name().baseName();
            if (downloads) {
                notes.accept("Downloading backup " + name + " from " + store.url());
                scratch.ensureExists();
                fetch.fetchToFile(found.backup(), location.selectedPartName(), local);
            } else if (isDirect && manifest.content() instanceof BackupManifest.Snapshot snapshot) {
                notes.accept("Using backup " + name + " in " + store.url() + " without downloading it: revision "
                        + snapshot.revision() + ", "
                        + ByteSizeFormatter.format(manifest.stored().plainSize()));
                facts = Optional.of(buildSnapshotFactsFromManifest(local, manifest.stored(), snapshot));
            } else {
                return Optional.of(Problem.onCommandLine(
                        "not-downloaded",
                        "the hosts cannot download backup " + name
                                + " directly; direct download requires an unencrypted snapshot in S3"
                                + (found.backup().isHidden() ? " that has not been deleted" : ""),
                        "omit --no-download, or run this command on a machine with a fast connection to the store"));
            }
            backups.put(local, found.backup());
            fetched.put(local, new FetchedFile(local, text, stored, facts));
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

    /** Returns whether a path stands for a whole backup store, as opposed to one backup or file. */
    public synchronized boolean isStore(Path local) {
        var url = backupUrls.get(local);
        return url == null ? Files.isDirectory(local) : !BackupLocation.hasSelector(url);
    }

    /** Returns the store that a path stands for, or that has the backup for which it stands. */
    private String locateStore(Path local) {
        return BackupLocation.parse(describe(local.toAbsolutePath()).origin()).store();
    }

    private StoreSource open(Path local) throws IOException {
        return access.openSource(locateStore(local), Instant.now());
    }

    /** Returns the names of the backups in a store that contain a snapshot, oldest first. */
    public List<String> listBackups(String url) throws IOException {
        try (var source = new StoreSource(access.openStore(url), Optional.empty(), Instant.now())) {
            return source.readCatalog()
                    .streamBackups()
                    .filter(backup -> backup.snapshot().isPresent())
                    .map(Backup::name)
                    .sorted(BackupName.OLDEST_FIRST)
                    .map(BackupName::baseName)
                    .toList();
        }
    }

    /** Returns the backups from which a replay may begin, newest first. Fails if the store that a path stands for has none. */
    public synchronized List<Backup> listBases(Path store) throws IOException {
        try (var source = open(store)) {
            var found = new BackupFinder(source, access).findBases();
            found.notes().forEach(notes);
            return found.backups();
        } catch (LatestAfterLossException e) {
            throw new IOException(
                    e.getMessage() + "; "
                            + e.formatHintForInput(
                                    describe(store.toAbsolutePath()).origin()),
                    e);
        } catch (IOException e) {
            throw BackupException.appendHint(e);
        }
    }

    /** Returns the path to which a backup of a store is downloaded when that path is first read. */
    public synchronized Path resolveBackup(Path store, Backup backup) {
        var path = resolveLocalPath(backup.formatLocationIn(locateStore(store))).orElseThrow();
        backups.putIfAbsent(path, backup);
        return path;
    }

    /** Returns the log next to a backup that has been resolved or fetched. Each store is listed once. */
    public synchronized StoredLog readLog(Path local) throws IOException {
        var log = logs.get(locateStore(local));
        if (log == null) {
            try (var source = open(local)) {
                var backup = Objects.requireNonNull(backups.get(local));
                log = source.readLogOf(backup);
                try {
                    log.addEarlierVersions(source.store());
                } catch (BackupStoreException e) {
                    notes.accept("cannot look for deleted pieces of the log: " + e.getMessage());
                }
            } catch (IOException e) {
                throw BackupException.appendHint(e);
            }
            logs.put(locateStore(local), log);
        }
        return log;
    }

    /** Returns the log after a backup, or empty if the path is an ordinary file or its store has no shipped log. */
    public synchronized Optional<ShippedLog> findShippedLog(Path local, RecoveryTarget target) throws IOException {
        var backup = backups.get(local);
        return backup == null || !readLog(local).points().hasLog()
                ? Optional.empty()
                : Optional.of(new ShippedLog(access, locateStore(local), readLog(local), backup, target));
    }

    /** Returns the location that selects a backup by its name, if the user has selected that backup as the newest one. */
    public synchronized Optional<String> findNameOfLatest(Path local) {
        return Optional.ofNullable(backups.get(local))
                .filter(_ -> BackupLocation.parse(describe(local).origin()).choice()
                        instanceof BackupLocation.BackupSelector.LatestBackupSelector)
                .map(backup -> backup.formatLocationIn(locateStore(local)));
    }

    /** Returns how far the names in the store show its log to go, or empty if the log has no entry after the backup. */
    public synchronized Optional<EndOfLog> findEndOfLogAfter(Path local) throws IOException {
        var backup = Objects.requireNonNull(backups.get(local));
        try (var source = open(local)) {
            var end = source.readLog(ClusterBackups.of("", List.of(backup)))
                    .points()
                    .findEndOfLogAfter(backup);
            // Only the other manifests show a loss, or that a later history is of an obsolete side.
            return end.isEmpty() ? end : source.readLogOf(backup).points().findEndOfLogAfter(backup);
        }
    }

    /**
     * Returns the earlier backup with the host files for a backup that contains only a snapshot. For the result of a replay,
     * returns the backup whose host files it has. Returns empty if the given file has host files or is not from a store.
     */
    public synchronized Optional<Path> findEarlierHostFiles(Path local) throws IOException {
        var base = replays.getOrDefault(local, local);
        var backup = backups.get(base);
        // Do not fall back if host files have an untrusted signature, because the operator must see that error.
        if (backup == null
                || backup.hasHostFiles()
                || backup.hostFileParts().stream().anyMatch(BackupPart::isUntrusted)) {
            return Optional.ofNullable(replays.get(local));
        }
        try (var source = open(base)) {
            return source.readClusterOf(backup).findHostFiles(backup).map(files -> resolveBackup(base, files));
        } catch (IOException e) {
            throw BackupException.appendHint(e);
        }
    }

    @Override
    public synchronized FetchedFile describe(Path local) {
        return fetched.getOrDefault(local, FetchedFile.of(local, backupUrls.getOrDefault(local, local.toString())));
    }

    /** Makes replays ignore the logs on the hosts, so that they test the store. */
    public synchronized void useOnlyShippedLog() {
        usesOnlyShippedLog = true;
    }

    public synchronized boolean shouldUseOnlyShippedLog() {
        return usesOnlyShippedLog;
    }

    /** Lets the result of a replay stand for a backup, whose host files and signature it then has. */
    public synchronized void recordReplay(Path result, Path backup) {
        replays.put(result, backup);
    }

    @Override
    public boolean shouldDownloadSnapshotsToController() {
        return downloads;
    }

    @Override
    public synchronized SortedMap<String, byte[]> readHostFiles(Path local) throws IOException {
        var archives = hostFiles.get(local);
        if (archives == null) {
            var base = replays.get(local);
            archives = base == null ? fetchHostFiles(local) : readHostFiles(base);
            hostFiles.put(local, archives);
        }
        return archives;
    }

    private SortedMap<String, byte[]> fetchHostFiles(Path local) throws IOException {
        var archives = new TreeMap<String, byte[]>();
        var backup = backups.get(local);
        if (backup == null) {
            return archives;
        }
        try (var store = access.openStore(locateStore(local))) {
            backup.hostFileParts()
                    .forEach(part -> part.findProblem()
                            .ifPresent(reason -> notes.accept(
                                    "cannot use the files of " + part.name() + " in the backup: " + reason)));
            access.createFetcher(store, notes)
                    .fetchHostFiles(backup)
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

    /** Decompresses a local file if it is compressed or archived. */
    private Optional<Problem> decompress(Path file) {
        if (fetched.containsKey(file)) {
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
            fetched.put(file, FetchedFile.of(copy, file.toString()));
            fetched.put(copy, FetchedFile.of(copy, file.toString()));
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
