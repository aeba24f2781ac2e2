package dev.runbook.cli.backups;

import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.bundle.BackupCompletenessCheck;
import dev.runbook.etcd.backup.bundle.BackupCompletenessFinding;
import dev.runbook.etcd.backup.bundle.HostFileBackup;
import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.cluster.model.HostInstallationType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Checks whether the host files in a backup are sufficient to rebuild the control plane. */
record HostFileCheck(Terminal terminal, BackupStoreConnector stores) {
    ExitCode run(String location) throws IOException, UsageException {
        List<BackupCompletenessFinding> findings;
        String stem;
        try (var opened = BackupHandle.find(terminal, stores, location)) {
            stem = opened.backup().name().baseName();
            var fetcher = stores.createFetcher(opened.store(), terminal::printNote);
            findings = BackupCompletenessCheck.checkHostBackups(
                    fetchHostFileBackups(opened, fetcher),
                    terminal.environment().clock().instant());
        }
        for (var finding : findings) {
            terminal.emitJson(
                    new BackupJsonOutput.BackupFinding(stem, finding.host(), finding.state(), finding.message()));
            terminal.printText(finding.formatLine());
        }
        boolean missing = findings.stream()
                .anyMatch(finding -> finding.state() == BackupCompletenessFinding.FindingSeverity.MISSING);
        return missing ? ExitCode.BAD_INPUT : ExitCode.DONE;
    }

    /** Downloads the backed-up host files into memory, because they are small and most of them contain secrets. */
    private static List<HostFileBackup> fetchHostFileBackups(BackupHandle opened, BackupFetcher fetcher)
            throws IOException, UsageException {
        var hosts = new ArrayList<HostFileBackup>();
        for (var part : fetcher.fetchAllHostFiles(opened.backup()).values()) {
            hosts.add(new HostFileBackup(part.content().host(), parseInstallationType(part.content()), part.archive()));
        }
        if (hosts.isEmpty()) {
            throw new UsageException(opened.backup().name().baseName()
                    + " contains no host files; add a `backup-pki` step to the backup runbook to include them");
        }
        return hosts;
    }

    private static HostInstallationType parseInstallationType(BackupManifest.Files files) throws UsageException {
        return Stream.of(HostInstallationType.values())
                .filter(profile -> profile.label().equals(files.profile()))
                .findFirst()
                .orElseThrow(() -> new UsageException(
                        "the files from host " + files.host() + " have the unsupported installation type \""
                                + files.profile() + "\"; use the version of runbook that created the backup"));
    }
}
