package dev.runbook.etcd.backup.bundle;

import dev.runbook.etcd.cluster.model.HostInstallationType;

/** The files of one host in a backup. */
public record HostFileBackup(String host, HostInstallationType profile, HostFileTarArchive files) {
    BackupCompletenessFinding createOkFinding(String message) {
        return new BackupCompletenessFinding(BackupCompletenessFinding.FindingSeverity.OK, host, message);
    }

    BackupCompletenessFinding createWarningFinding(String message) {
        return new BackupCompletenessFinding(BackupCompletenessFinding.FindingSeverity.WARNING, host, message);
    }

    BackupCompletenessFinding createMissingFileFinding(String message) {
        return new BackupCompletenessFinding(BackupCompletenessFinding.FindingSeverity.MISSING, host, message);
    }
}
