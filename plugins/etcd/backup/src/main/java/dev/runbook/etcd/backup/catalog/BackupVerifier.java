package dev.runbook.etcd.backup.catalog;

import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupCheckResult.CheckLevel;
import dev.runbook.etcd.backup.BackupJsonCodec;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupManifest.HashKv;
import dev.runbook.etcd.backup.BackupManifest.Snapshot;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.SnapshotChecksumResult;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Fetches every part of a backup and runs all checks that are possible without starting etcd. */
public record BackupVerifier(BackupFetcher fetcher, Clock clock) {

    /**
     * Verifies a backup. Throws an exception if the backup cannot be checked, for example if the provided age key
     * cannot decrypt it.
     *
     * @param scratch a private temporary directory with enough space for the entire snapshot
     * @return the result of the check, whether it passed or failed
     */
    public BackupCheckResult verify(Backup backup, Path scratch) throws IOException {
        try {
            return createCheckResult(backup, true, verifyBackupParts(backup, scratch));
        } catch (InvalidSnapshotException e) {
            return createCheckResult(backup, false, e.reason());
        } catch (ManifestMismatchException e) {
            return createCheckResult(backup, false, String.valueOf(e.getMessage()));
        } catch (BackupCryptoException e) {
            return switch (e.kind()) {
                case DAMAGED, UNRECOGNIZED_FORMAT, BAD_SIGNATURE ->
                    createCheckResult(backup, false, String.valueOf(e.getMessage()));
                case LOCKED, WRONG_KEY, UNSUPPORTED, INVALID_KEY, UNTRUSTED -> throw e;
            };
        }
    }

    public static void saveCheckResult(BackupStore store, Backup backup, BackupCheckResult check) throws IOException {
        store.put(
                backup.resolveObjectName(BackupStoreObject.buildCheckResultObjectName(backup.name(), check.at())),
                BackupJsonCodec.write(check));
    }

    private static final class ManifestMismatchException extends Exception {
        ManifestMismatchException(String message) {
            super(message);
        }
    }

    private BackupCheckResult createCheckResult(Backup backup, boolean passed, String result) {
        return new BackupCheckResult(
                BackupCheckResult.FORMAT,
                backup.name().baseName(),
                CheckLevel.VERIFIED,
                clock.instant().truncatedTo(ChronoUnit.MILLIS),
                passed,
                result,
                Optional.empty(),
                Optional.empty());
    }

    private String verifyBackupParts(Backup backup, Path scratch)
            throws IOException, InvalidSnapshotException, ManifestMismatchException {
        var file = scratch.resolve(backup.name().baseName() + ".db");
        String result;
        try {
            var manifest = fetcher.fetchToFile(backup, BackupStoreObject.SNAPSHOT, file);
            result = verifySnapshot(manifest, file);
        } finally {
            Files.deleteIfExists(file);
        }
        int hosts = fetcher.fetchAllHostFiles(backup).size();
        return result
                + (hosts == 0 ? "" : "; the files of " + CountFormatter.format(hosts, "host") + " are intact")
                + "; " + describeSignatureStatus(backup);
    }

    private String describeSignatureStatus(Backup backup) {
        if (fetcher.isSignatureCheckEnabled()) {
            boolean listsParts =
                    backup.findSnapshotManifest().flatMap(BackupManifest::parts).isPresent();
            return "every part is signed by an allowed signer"
                    + (listsParts
                            ? ""
                            : ", but deleted host files cannot be detected, because the backup does not list its"
                                    + " parts");
        }
        var unsigned = backup.parts().stream()
                .filter(part -> !part.signed())
                .map(BackupPart::name)
                .toList();
        return "the origin of the backup was not verified because "
                + (unsigned.isEmpty()
                        ? "--allowed-signers was not specified"
                        : "there is no signature for " + String.join(", ", unsigned));
    }

    private static String verifySnapshot(BackupManifest manifest, Path file)
            throws InvalidSnapshotException, ManifestMismatchException {
        if (!(manifest.content() instanceof Snapshot expected)) {
            throw new ManifestMismatchException(
                    "the backup manifest has the wrong type: expected an etcd snapshot, but found an archive of host"
                            + " files");
        }
        try (var snapshotFile = SnapshotFile.open(file)) {
            var summary = snapshotFile.summarize();
            if (summary.storage().trailer() instanceof SnapshotChecksumResult.Mismatch) {
                throw new ManifestMismatchException(
                        "the SHA-256 of the snapshot does not match the checksum at the end of the file");
            }
            long revision = summary.revisions().latest();
            if (revision != expected.revision()) {
                throw new ManifestMismatchException("the snapshot is at revision " + revision
                        + ", but its manifest specifies revision " + expected.revision());
            }
            var message = "all pages of the snapshot are intact at revision " + revision;
            return expected.hashKv().isEmpty()
                    ? message + "; the KV hash was not checked, because the backup does not record the member's hash"
                    : message + "; "
                            + compareHashKv(
                                    snapshotFile, revision, expected.hashKv().get());
        }
    }

    /**
     * Compares the snapshot's HashKV with the value that the member reported. The hashes are comparable only at the
     * same compact revision.
     */
    private static String compareHashKv(SnapshotFile snapshotFile, long revision, HashKv member)
            throws InvalidSnapshotException, ManifestMismatchException {
        var computed = snapshotFile.computeHashKv(revision);
        if (computed.compactRevision() != member.compactRevision()) {
            return "the snapshot's KV hash cannot be compared with the member's, because a compaction ran during the"
                    + " backup";
        }
        if (computed.hash() != member.hash()) {
            throw new ManifestMismatchException("the snapshot's KV hash at revision " + revision + " is "
                    + computed.hash() + ", but the member reported " + member.hash());
        }
        return "KV hash " + computed.hash() + " matches the value reported by the member";
    }
}
