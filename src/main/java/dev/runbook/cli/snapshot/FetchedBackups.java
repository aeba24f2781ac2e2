package dev.runbook.cli.snapshot;

import dev.runbook.backup.BackupManifest;
import dev.runbook.backup.catalogue.Backup;
import dev.runbook.backup.catalogue.BackupFailure;
import dev.runbook.backup.catalogue.BackupFetch;
import dev.runbook.backup.catalogue.BackupFinder;
import dev.runbook.backup.catalogue.BackupLocation;
import dev.runbook.backup.catalogue.ManifestSignature;
import dev.runbook.cli.inventory.StoreAccess;
import dev.runbook.cli.terminal.ScratchFolder;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.model.Problem;
import dev.runbook.model.StoredFile;
import dev.runbook.seal.LimitedInput;
import dev.runbook.seal.SealFailure;
import dev.runbook.seal.SealedInput;
import dev.runbook.step.RemoteFiles;
import dev.runbook.step.SignatureStatus;
import dev.runbook.step.SnapshotFacts;
import dev.runbook.store.StoreFailure;
import dev.runbook.text.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Snapshots of backups in stores, and compressed ones: each is fetched or decompressed into a scratch directory when it is first read. */
public final class FetchedBackups implements RemoteFiles {
    private final Terminal terminal;
    private final StoreAccess access;
    private final ScratchFolder scratch;
    private final Path folder;
    private final Map<Path, String> places = new LinkedHashMap<>();
    /** Of those that hosts can fetch themselves. */
    private final Map<Path, StoredFile> origins = new HashMap<>();
    /** As they were found: another one may be the latest by now. */
    private final Map<Path, Backup> backups = new HashMap<>();

    /** Decompressed copies by their files. */
    private final Map<Path, Path> unpacked = new HashMap<>();

    /** Of those that stay in their store. */
    private final Map<Path, SnapshotFacts> described = new HashMap<>();

    private final boolean downloads;

    /** Fetches into a scratch directory, which the caller closes. */
    public FetchedBackups(Terminal terminal, StoreAccess access, ScratchFolder scratch) {
        this(terminal, access, scratch, true);
    }

    /** @param downloads as {@link #downloads} */
    public FetchedBackups(Terminal terminal, StoreAccess access, ScratchFolder scratch, boolean downloads) {
        this.downloads = downloads;
        this.terminal = terminal;
        this.access = access;
        this.scratch = scratch;
        this.folder = scratch.path();
    }

    @Override
    public synchronized Optional<Path> localOf(String text) {
        if (BackupLocation.find(text).isEmpty()) {
            return Optional.empty();
        }
        for (var place : places.entrySet()) {
            if (place.getValue().equals(text)) {
                return Optional.of(place.getKey());
            }
        }
        var local = folder.resolve("backup-" + (places.size() + 1) + ".db");
        places.put(local, text);
        return Optional.of(local);
    }

    @Override
    public synchronized Optional<Problem> fetch(Path local) {
        var text = places.get(local);
        if (text == null) {
            return unpack(local);
        }
        if (Files.exists(local) || described.containsKey(local)) {
            return Optional.empty();
        }
        var location = BackupLocation.parse(text);
        try (var store = access.open(location.store())) {
            var found = BackupFinder.find(store, location.choice(), Instant.now());
            found.notes().forEach(terminal::note);
            var fetch = access.fetch(store, new FetchProgress(terminal));
            var manifest = fetch.manifest(found.backup(), location.part());
            var object = BackupFetch.objectOf(found.backup(), manifest);
            if (manifest.stored().recipients().isEmpty()
                    && store.address(object).isPresent()) {
                origins.put(local, new StoredFile(location.store(), object, Optional.of(downloads)));
            }
            var name = found.backup().name().stem();
            if (downloads) {
                terminal.note("Fetching the backup " + name + " from " + store.url());
                scratch.ensureExists();
                fetch.toFile(found.backup(), location.part(), local);
            } else if (origins.containsKey(local) && manifest.content() instanceof BackupManifest.Snapshot snapshot) {
                terminal.note("The backup " + name + " stays in " + store.url() + ": revision " + snapshot.revision()
                        + ", " + Sizes.of(manifest.stored().plainSize()));
                described.put(local, facts(local, manifest.stored(), snapshot));
            } else {
                return Optional.of(Problem.ofCall(
                        "not-downloaded",
                        "hosts cannot fetch the backup " + name
                                + " themselves: that needs a snapshot in S3 that is not encrypted",
                        "leave out --no-download, or run this on a machine near the store"));
            }
            backups.put(local, found.backup());
            return Optional.empty();
        } catch (IOException | UsageError e) {
            return Optional.of(
                    Problem.ofCall("no-backup", "the backup " + text + " cannot be used: " + e.getMessage(), next(e)));
        }
    }

    /** What a manifest does not tell is taken for absent. */
    private static SnapshotFacts facts(Path local, BackupManifest.Stored stored, BackupManifest.Snapshot snapshot) {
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
                new SnapshotFacts.Leftovers(Optional.empty(), false, List.of(), List.of()));
    }

    @Override
    public boolean downloads() {
        return downloads;
    }

    @Override
    public synchronized Optional<SnapshotFacts> described(Path local) {
        return Optional.ofNullable(described.get(local));
    }

    @Override
    public synchronized SortedMap<String, byte[]> archivesBeside(Path local) throws IOException {
        var archives = new TreeMap<String, byte[]>();
        var backup = backups.get(local);
        if (backup == null) {
            return archives;
        }
        try (var store = access.open(
                BackupLocation.parse(Objects.requireNonNull(places.get(local))).store())) {
            access.fetch(store, new FetchProgress(terminal))
                    .hostParts(backup)
                    .forEach((host, part) -> archives.put(host, part.tar().array()));
        } catch (SealFailure e) {
            throw new IOException(e.getMessage() + "; " + e.next(), e);
        } catch (UsageError e) {
            throw new IOException(e.getMessage(), e);
        }
        return archives;
    }

    @Override
    public synchronized SignatureStatus signatureOf(Path local) {
        try {
            var signers = access.signers();
            if (signers.isEmpty()) {
                return new SignatureStatus.NotChecked();
            }
            // The parts of a backup in a store are verified when they are fetched.
            if (!places.containsKey(local)) {
                ManifestSignature.verifyArchive(signers.get(), local);
            }
            return new SignatureStatus.Valid();
        } catch (IOException e) {
            return new SignatureStatus.Invalid(String.valueOf(e.getMessage()), next(e));
        }
    }

    @Override
    public synchronized Path writePrivately(String name, byte[] content) throws IOException {
        scratch.ensureExists();
        var file = Files.createTempDirectory(folder, "file").resolve(name);
        return Files.write(
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))),
                content);
    }

    private static String next(Exception cause) {
        return switch (cause) {
            case StoreFailure failure -> failure.next();
            case SealFailure failure -> failure.next();
            case BackupFailure failure -> failure.next();
            default -> "";
        };
    }

    @Override
    public synchronized Path plain(Path local) {
        return unpacked.getOrDefault(local, local);
    }

    @Override
    public synchronized Optional<StoredFile> storedAt(Path local) {
        return Optional.ofNullable(origins.get(local));
    }

    /** Decompresses a file of this machine, if it is compressed. */
    private Optional<Problem> unpack(Path file) {
        if (unpacked.containsKey(file) || !Files.isRegularFile(file)) {
            return Optional.empty();
        }
        try {
            if (!SealedInput.isSealed(file)) {
                return Optional.empty();
            }
            terminal.note("Decompressing " + file);
            scratch.ensureExists();
            var place = Files.createTempDirectory(folder, "snapshot");
            var copy = place.resolve(file.getFileName().toString().replaceFirst("(\\.(zst|gz|age))+$", ""));
            // The file does not state its size. A tenth of the free space stays free, so that journals can still be
            // written.
            long limit = Files.getFileStore(place).getUsableSpace() / 10 * 9;
            try (var source = Files.newInputStream(file);
                    var plain = new LimitedInput(
                            SealedInput.openAny(file.toString(), source, access.identities()),
                            limit,
                            () -> new IOException(
                                    "it expands to more than " + Sizes.of(limit) + ", which would fill the disk"))) {
                Files.copy(plain, copy, StandardCopyOption.REPLACE_EXISTING);
            }
            unpacked.put(file, copy);
            return Optional.empty();
        } catch (IOException | UsageError e) {
            return Optional.of(Problem.ofCall(
                    "bad-snapshot",
                    e instanceof SealFailure
                            ? String.valueOf(e.getMessage())
                            : file + " cannot be decompressed into " + folder + ": " + e.getMessage(),
                    e instanceof SealFailure ? next(e) : "free space there, or decompress it yourself"));
        }
    }
}
