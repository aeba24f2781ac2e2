package dev.runbook.doctor.evidence;

import dev.runbook.backup.BackupManifest;
import dev.runbook.backup.catalog.Backup;
import dev.runbook.steps.shared.RecoverySource;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The backup from which a cluster would be restored.
 *
 * @param location the value of the restore runbook's {@code snapshot} input
 * @param peerUrls the peer URLs of the members when the backup was taken
 * @param keyOptions the command-line options that provide the keys to decrypt and verify the backup
 */
public record LatestBackup(
        String location,
        Instant taken,
        long revision,
        String clusterId,
        List<String> peerUrls,
        List<String> keyOptions) {
    public LatestBackup {
        peerUrls = List.copyOf(peerUrls);
        keyOptions = List.copyOf(keyOptions);
    }

    /**
     * Describes a backup that has a complete snapshot.
     *
     * @param store the URL or the absolute path of the store in which the backup was found
     */
    public static LatestBackup of(String store, Backup backup, List<String> keyOptions) {
        var snapshot = backup.findSnapshotContent();
        return new LatestBackup(
                backup.formatLocationIn(store),
                backup.name().taken(),
                snapshot.map(BackupManifest.Snapshot::revision).orElse(0L),
                snapshot.map(BackupManifest.Snapshot::clusterId).orElse(""),
                snapshot.stream()
                        .flatMap(content -> content.members().stream())
                        .flatMap(member -> member.peerUrls().stream())
                        .toList(),
                keyOptions);
    }

    public RecoverySource toSource() {
        return new RecoverySource.Snapshot(revision, clusterId, Optional.of(taken));
    }
}
