package dev.runbook.cli.backups;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.options.SettingsOption;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.store.DecryptedFileCleaner;
import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.actions.BackupTarget;
import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "fetch",
        description =
                "Downloads the snapshot in a backup, decrypts it, and verifies it against the manifest. To download"
                        + " the files of a host instead, specify that part of the backup, such as"
                        + " prod-20261218T145500Z-r12345.cp1.tar.zst.age. The output file is readable only by its"
                        + " owner, because it contains Secret values.")
final class BackupFetchCommand extends AbstractBackupReadingCommand {
    @Parameters(paramLabel = "BACKUP", arity = "0..1", description = BackupHandle.DESCRIPTION)
    String location = "";

    @Mixin
    SettingsOption inventory = new SettingsOption();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "The output file, which must not exist. Default: the backup name, in the current directory.")
    @Nullable
    Path file;

    @Option(
            names = "--files",
            paramLabel = "DIR",
            description =
                    "Fetch the backed-up host files instead of the snapshot. They are written to this directory as one"
                            + " HOST.tar per host, for use with `runbook apply restore-pki`.")
    @Nullable
    Path files;

    BackupFetchCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws IOException, UsageException {
        if (files != null && file != null) {
            throw new UsageException("--files and -o cannot be used together; specify only one of them");
        }
        try (var opened = BackupHandle.find(terminal, stores, location)) {
            if (files != null) {
                fetchHostFiles(terminal, opened, files);
            } else {
                fetchBackupPart(terminal, opened);
            }
        }
        return ExitCode.DONE;
    }

    /** Writes each host's file archive with its manifest and signature, which the {@code restore-pki} step verifies. */
    private void fetchHostFiles(Terminal terminal, BackupHandle opened, Path directory)
            throws IOException, UsageException {
        var hosts = stores.createFetcher(opened.store(), terminal::printNote).fetchAllHostFiles(opened.backup());
        if (hosts.isEmpty()) {
            throw new UsageException(opened.backup().name().baseName()
                    + " contains only a snapshot and no host files; run `runbook backups list STORE` to find"
                    + " another backup");
        }
        for (var host : hosts.keySet()) {
            for (var extension : List.of(".tar", ".json", ".json.sig")) {
                requireFileAbsent(directory.resolve(host + extension));
            }
        }
        Files.createDirectories(directory, OwnerOnly.DIRECTORY);
        for (var host : hosts.entrySet()) {
            var source = host.getValue().source();
            var tar = directory.resolve(host.getKey() + ".tar");
            writeArchive(host.getValue(), tar);
            Files.writeString(directory.resolve(host.getKey() + ".json"), source.json());
            if (source.signature().isPresent()) {
                Files.writeString(
                        directory.resolve(host.getKey() + ".json.sig"),
                        source.signature().get());
            }
            printFetchResult(terminal, source.manifest(), tar);
        }
    }

    private static void requireFileAbsent(Path file) throws UsageException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new UsageException(file + " already exists and will not be overwritten; choose another path");
        }
    }

    private void writeArchive(BackupFetcher.FetchedHostFiles part, Path target) throws IOException, UsageException {
        writeDecryptedFile(
                target,
                file -> Files.write(
                        Files.createFile(file, OwnerOnly.FILE), part.tar().array()));
    }

    @FunctionalInterface
    private interface FileContentWriter {
        void writeTo(Path file) throws IOException;
    }

    /** Writes a temporary file and renames it, so that a killed process never leaves a partial file at the target. */
    private void writeDecryptedFile(Path target, FileContentWriter content) throws IOException, UsageException {
        var parent = target.toAbsolutePath().resolveSibling(".").normalize();
        try (var scratch = new DecryptedFileCleaner(new StateDirectory(environment).openRunStore(), environment.clock())
                .createTemporaryDirectoryIn(parent, environment::printWarningAtExit)) {
            var file = scratch.path().resolve("content");
            content.writeTo(file);
            DurableFile.publish(file, target);
        } catch (FileSystemException e) {
            throw new UsageException(
                    "cannot write " + target + " (" + e + "); choose a path that the current user can write to");
        }
    }

    private void fetchBackupPart(Terminal terminal, BackupHandle opened) throws IOException, UsageException {
        var part = opened.part();
        var extension = part.equals(BackupTarget.SNAPSHOT) ? part : part + ".tar";
        var target = file != null
                ? file
                : environment.directory().resolve(opened.backup().name().baseName() + "." + extension);
        requireFileAbsent(target);
        var fetcher = stores.createFetcher(opened.store(), terminal::printNote);
        var manifest = fetcher.fetchManifest(opened.backup(), part);
        if (part.equals(BackupTarget.SNAPSHOT)) {
            writeDecryptedFile(target, file -> fetcher.fetchToFile(opened.backup(), part, file));
        } else {
            var hosts = fetcher.fetchHostFiles(opened.backup());
            writeArchive(Objects.requireNonNull(hosts.get(part)), target);
        }
        printFetchResult(terminal, manifest, target);
    }

    private static void printFetchResult(Terminal terminal, BackupManifest manifest, Path target) {
        var stored = manifest.stored();
        terminal.printResult(
                new BackupJsonOutput.BackupFetched(
                        manifest.backup(),
                        manifest.part(),
                        target.toString(),
                        stored.plainSize(),
                        stored.plainSha256()),
                target + ": " + stored.plainSize() + " bytes, SHA-256 " + stored.plainSha256()
                        + " (matches the backup manifest)");
    }
}
