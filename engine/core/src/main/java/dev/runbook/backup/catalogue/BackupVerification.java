package dev.runbook.backup.catalogue;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.BackupCheck.Kind;
import dev.runbook.backup.BackupJson;
import dev.runbook.backup.BackupManifest;
import dev.runbook.backup.BackupManifest.HashKv;
import dev.runbook.backup.BackupManifest.Snapshot;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.bbolt.Trailer;
import dev.runbook.etcd.snapshot.SnapshotFile;
import dev.runbook.seal.SealFailure;
import dev.runbook.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Fetches every part of a backup and checks all that can be checked without starting etcd. */
public final class BackupVerification {
    private final BackupFetch fetch;
    private final Clock clock;

    public BackupVerification(BackupFetch fetch, Clock clock) {
        this.fetch = fetch;
        this.clock = clock;
    }

    /**
     * Verifies a backup.
     *
     * @param scratch a private folder with space for the whole snapshot
     * @return passed or not; a backup that cannot be judged is an exception, such as one that the given identity cannot
     *     decrypt
     */
    public BackupCheck verify(Backup backup, Path scratch) throws IOException {
        try {
            var result = parts(backup, scratch);
            return check(backup, true, result);
        } catch (BadSnapshot e) {
            return check(backup, false, "the snapshot " + e.fault().text());
        } catch (Contradiction e) {
            return check(backup, false, String.valueOf(e.getMessage()));
        } catch (SealFailure e) {
            return switch (e.kind()) {
                case DAMAGED, NOT_SEALED, BAD_SIGNATURE -> check(backup, false, String.valueOf(e.getMessage()));
                case LOCKED, WRONG_KEY, UNSUPPORTED, INVALID_KEY, UNTRUSTED -> throw e;
            };
        }
    }

    /** Writes a check into the store, beside the backup. */
    public static void record(Store store, Backup backup, BackupCheck check) throws IOException {
        var name = BackupObject.ofCheck(backup.name(), check.at());
        try (var upload = store.create(backup.folder().isEmpty() ? name : backup.folder() + "/" + name)) {
            upload.bytes().write(BackupJson.write(check));
            upload.publish();
        }
    }

    /** What a backup holds is not what its manifest says. */
    private static final class Contradiction extends Exception {
        private static final long serialVersionUID = 1;

        Contradiction(String message) {
            super(message);
        }
    }

    private BackupCheck check(Backup backup, boolean passed, String result) {
        return new BackupCheck(
                BackupCheck.FORMAT,
                backup.name().stem(),
                Kind.VERIFIED,
                clock.instant().truncatedTo(ChronoUnit.MILLIS),
                passed,
                result,
                Optional.empty());
    }

    private String parts(Backup backup, Path scratch) throws IOException, BadSnapshot, Contradiction {
        var file = scratch.resolve(backup.name().stem() + ".db");
        String result;
        try {
            var manifest = fetch.toFile(backup, BackupObject.SNAPSHOT, file);
            result = snapshot(manifest, file);
        } finally {
            Files.deleteIfExists(file);
        }
        for (var part : backup.hostParts()) {
            // Fails for an incomplete part, which hostParts would skip.
            fetch.manifest(backup, part.name());
        }
        int hosts = fetch.hostParts(backup).size();
        return result
                + (hosts == 0 ? "" : "; the files of " + hosts + (hosts == 1 ? " host" : " hosts") + " are intact")
                + "; " + authenticity(backup);
    }

    private String authenticity(Backup backup) {
        if (fetch.checksSignatures()) {
            return "every part is signed by an allowed signer";
        }
        var unsigned = backup.parts().stream()
                .filter(part -> !part.signed())
                .map(Part::name)
                .toList();
        return "its origin is not verified, because "
                + (unsigned.isEmpty()
                        ? "--allowed-signers was not given"
                        : "there is no signature for " + String.join(", ", unsigned));
    }

    private static String snapshot(BackupManifest manifest, Path file) throws BadSnapshot, Contradiction {
        if (!(manifest.content() instanceof Snapshot wanted)) {
            throw new Contradiction("the manifest of the snapshot describes files of a host");
        }
        try (var opened = SnapshotFile.open(file)) {
            var summary = opened.summarize();
            if (summary.storage().trailer() instanceof Trailer.Mismatch) {
                throw new Contradiction("the snapshot's SHA-256 does not match the one at its end");
            }
            long revision = summary.revisions().latest();
            if (revision != wanted.revision()) {
                throw new Contradiction(
                        "the snapshot ends at revision " + revision + ", and its manifest says " + wanted.revision());
            }
            var whole = "every page of the snapshot is whole, at revision " + revision;
            return wanted.hashKv().isEmpty()
                    ? whole + "; no member's HashKV is known"
                    : whole + "; " + hash(opened, revision, wanted.hashKv().get());
        }
    }

    /** Equal data has another HashKV after another compaction. */
    private static String hash(SnapshotFile opened, long revision, HashKv member) throws BadSnapshot, Contradiction {
        var own = opened.hashKv(revision);
        if (own.compactRevision() != member.compactRevision()) {
            return "HashKV is not comparable, because a compaction ran meanwhile";
        }
        if (own.hash() != member.hash()) {
            throw new Contradiction("HashKV at revision " + revision + " is " + own.hash()
                    + ", and the member reported " + member.hash());
        }
        return "HashKV is " + own.hash() + ", as the member reported";
    }
}
