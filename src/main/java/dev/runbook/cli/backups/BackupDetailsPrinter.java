package dev.runbook.cli.backups;

import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.snapshot.DisplayFormatter;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.catalog.BackupPart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Prints the contents of a backup as listed in its manifests, and its verification results. */
record BackupDetailsPrinter(Terminal terminal, BackupStoreConnector stores) {
    void print(String location) throws IOException, UsageException {
        try (var opened = BackupHandle.find(terminal, stores, location)) {
            var backup = opened.backup();
            terminal.emitJson(BackupFormatter.toJsonLine(backup.name().cluster(), backup));
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("backup", backup.name().baseName()));
            rows.add(List.of("taken", backup.name().taken().toString()));
            rows.add(List.of("state", BackupFormatter.describeIntegrityStatus(backup)));
            for (var part : backup.parts()) {
                part.parsedManifest()
                        .ifPresent(manifest -> terminal.emitJson(BackupFormatter.toJsonLine(manifest, part.signed())));
                rows.addAll(buildBackupPartRows(part));
            }
            for (var check : backup.checks()) {
                terminal.emitJson(BackupFormatter.toJsonLine(check));
                rows.add(List.of(
                        BackupFormatter.describeCheckLevel(check.kind()),
                        check.at() + (check.passed() ? ": " : ": FAILED: ") + check.result()));
            }
            terminal.printText(DisplayFormatter.alignColumns(rows));
        }
    }

    private static List<List<String>> buildBackupPartRows(BackupPart part) {
        if (part.parsedManifest().isEmpty()) {
            return List.of(List.of("part " + part.name(), part.findProblem().orElse("")));
        }
        var manifest = part.parsedManifest().get();
        var stored = manifest.stored();
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(
                "part " + part.name(),
                ByteSizeFormatter.format(stored.size()) + " stored, " + ByteSizeFormatter.format(stored.plainSize())
                        + " uncompressed, " + (stored.recipients().isEmpty() ? "not encrypted" : "encrypted")
                        + (part.signed() ? ", signed" : ", not signed")
                        + part.findProblem().map(reason -> "; " + reason).orElse("")));
        switch (manifest.content()) {
            case BackupManifest.Snapshot snapshot -> {
                var source = "taken from " + snapshot.host() + " at revision " + snapshot.revision();
                var members = snapshot.members().stream().map(BackupManifest.Member::name);
                var objects =
                        snapshot.objects().entrySet().stream().map(count -> count.getKey() + ": " + count.getValue());
                var run = manifest.madeBy().run();
                rows.add(List.of("  snapshot", source + ", etcd " + snapshot.etcdVersion()));
                rows.add(List.of("  members", String.join(", ", members.toList())));
                rows.add(List.of("  objects", String.join(", ", objects.toList())));
                rows.add(List.of("  creator", manifest.madeBy().controller() + (run.isEmpty() ? "" : ", run " + run)));
            }
            case BackupManifest.Files files ->
                rows.add(List.of(
                        "  files", files.files().size() + " from " + files.host() + " (" + files.profile() + ")"));
        }
        return List.copyOf(rows);
    }
}
