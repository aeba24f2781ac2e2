package dev.runbook.cli.backups;

import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.backup.catalog.BackupPart;
import java.util.List;
import java.util.Locale;

/** Formats backups as text for users and as JSON Lines for scripts. */
final class BackupFormatter {
    private BackupFormatter() {}

    static BackupJsonOutput toJsonLine(String cluster, Backup backup) {
        return new BackupJsonOutput.Backup(
                cluster,
                backup.name().baseName(),
                backup.name().taken(),
                backup.revision(),
                backup.size(),
                backup.determineIntegrityStatus(),
                backup.findProblem(),
                backup.parts().stream().map(BackupPart::name).toList(),
                backup.futureDated(),
                backup.isHidden());
    }

    static BackupJsonOutput toJsonLine(BackupCheckResult check) {
        return new BackupJsonOutput.BackupCheck(
                check.backup(),
                check.kind(),
                check.at(),
                check.passed(),
                check.result(),
                check.recovery().map(time -> time.toMillis() / 1000.0));
    }

    static BackupJsonOutput toJsonLine(BackupManifest manifest, boolean signed) {
        var stored = manifest.stored();
        return new BackupJsonOutput.BackupPart(
                manifest.backup(),
                manifest.part(),
                stored.object(),
                stored.size(),
                stored.plainSize(),
                stored.plainSha256(),
                !stored.recipients().isEmpty(),
                signed,
                switch (manifest.content()) {
                    case BackupManifest.Snapshot snapshot -> snapshot.host();
                    case BackupManifest.Files files -> files.host();
                },
                switch (manifest.content()) {
                    case BackupManifest.Snapshot snapshot ->
                        snapshot.objects().entrySet().stream()
                                .map(count -> new BackupJsonOutput.ObjectCount(count.getKey(), count.getValue()))
                                .toList();
                    case BackupManifest.Files _ -> List.of();
                });
    }

    static String describeIntegrityStatus(Backup backup) {
        return (backup.isHidden() ? "deleted or overwritten, only earlier versions remain; " : "")
                + (backup.futureDated() ? "the backup is dated in the future; " : "")
                + switch (backup.determineIntegrityStatus()) {
                    case INCOMPLETE -> "incomplete: " + backup.findProblem().orElse("");
                    case CHECK_FAILED ->
                        "check failed: "
                                + backup.lastCheck()
                                        .map(BackupCheckResult::result)
                                        .orElse("");
                    case COMPLETE -> "complete, never checked";
                    case VERIFIED ->
                        describeCheckLevel(backup.lastCheck()
                                .map(BackupCheckResult::kind)
                                .orElse(BackupCheckResult.CheckLevel.VERIFIED));
                };
    }

    static String describeCheckLevel(BackupCheckResult.CheckLevel kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }
}
