package dev.runbook.cli.backups;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.BackupManifest;
import dev.runbook.backup.catalogue.Backup;
import dev.runbook.backup.catalogue.Part;
import dev.runbook.report.line.BackupLine;
import dev.runbook.report.line.LineVocabulary.BackupState;
import dev.runbook.report.line.LineVocabulary.CheckKind;
import java.util.List;
import java.util.Optional;

/** Backups in words, and as lines for programs. */
final class BackupText {
    private BackupText() {}

    static BackupLine line(String cluster, Backup backup) {
        return new BackupLine.Backup(
                cluster,
                backup.name().stem(),
                backup.name().taken(),
                backup.name().revision(),
                backup.size(),
                switch (backup.condition()) {
                    case INCOMPLETE -> BackupState.INCOMPLETE;
                    case CHECK_FAILED -> BackupState.CHECK_FAILED;
                    case COMPLETE -> BackupState.COMPLETE;
                    case VERIFIED -> BackupState.VERIFIED;
                },
                backup.problem(),
                backup.parts().stream().map(Part::name).toList(),
                backup.futureDated());
    }

    static BackupLine line(BackupCheck check) {
        return new BackupLine.BackupCheck(
                check.backup(),
                switch (check.kind()) {
                    case VERIFIED -> CheckKind.VERIFIED;
                    case DRILLED -> CheckKind.DRILLED;
                },
                check.at(),
                check.passed(),
                check.result(),
                check.recovery().map(time -> time.toMillis() / 1000.0));
    }

    static BackupLine line(BackupManifest manifest, boolean signed) {
        var stored = manifest.stored();
        return new BackupLine.BackupPart(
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
                                .map(count -> new BackupLine.ObjectCount(count.getKey(), count.getValue()))
                                .toList();
                    case BackupManifest.Files _ -> List.of();
                });
    }

    /** The state in a word or two, and the reason where it is not usable. */
    static String state(Backup backup) {
        return (backup.futureDated() ? "dated in the future; " : "")
                + switch (backup.condition()) {
                    case INCOMPLETE -> "incomplete: " + backup.problem().orElse("");
                    case CHECK_FAILED -> "check failed: " + result(backup.lastCheck());
                    case COMPLETE -> "complete, never checked";
                    case VERIFIED ->
                        kind(backup.lastCheck().map(BackupCheck::kind).orElse(BackupCheck.Kind.VERIFIED));
                };
    }

    static String kind(BackupCheck.Kind kind) {
        return switch (kind) {
            case VERIFIED -> "verified";
            case DRILLED -> "drilled";
        };
    }

    private static String result(Optional<BackupCheck> check) {
        return check.map(BackupCheck::result).orElse("");
    }
}
