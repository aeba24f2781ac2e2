package dev.runbook.cli.backups;

import dev.runbook.backup.BackupManifest;
import dev.runbook.backup.catalogue.BackupFetch;
import dev.runbook.cli.apply.DecryptedFiles;
import dev.runbook.cli.apply.RunStore;
import dev.runbook.cli.snapshot.FetchProgress;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.model.BackupTarget;
import dev.runbook.report.line.BackupLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code runbook backups fetch}. */
@Command(
        name = "fetch",
        mixinStandardHelpOptions = true,
        description = "Writes the snapshot of a backup to a file, decrypted and compared with its manifest; or with the"
                + " name of another part, such as prod-20261218T145500Z-r12345.cp1.tar.zst.age, the files of that host."
                + " The file is readable by its owner only, because it has the values of Secrets.")
final class FetchCommand implements Callable<Integer> {
    @Parameters(paramLabel = OpenedBackup.LABEL, description = OpenedBackup.DESCRIPTION)
    String location = "";

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "File to write; must not exist yet. Default: the backup's name, in this folder.")
    @Nullable
    Path file;

    @Option(
            names = "--files",
            paramLabel = "DIR",
            description = "Write the files of every host into this folder instead, as HOST.tar, for"
                    + " `runbook apply restore-pki`.")
    @Nullable
    Path files;

    @Mixin
    AccessOptions access = new AccessOptions();

    @Override
    public Integer call() throws IOException, UsageError {
        if (files != null && file != null) {
            throw new UsageError("--files writes into its own folder, so -o has no meaning; leave one of them out");
        }
        var terminal = access.terminal();
        try (var opened = OpenedBackup.find(terminal, access, location)) {
            if (files != null) {
                fetchFiles(terminal, opened, files);
            } else {
                var part = opened.part();
                var ending = part.equals(BackupTarget.SNAPSHOT) ? part : part + ".tar";
                fetch(
                        terminal,
                        opened,
                        part,
                        Optional.ofNullable(file)
                                .orElse(Path.of(opened.backup().name().stem() + "." + ending)));
            }
        }
        return ExitCode.DONE.number();
    }

    /** Writes each host's archive with its manifest and signature, which the step restore-pki verifies. */
    private void fetchFiles(Terminal terminal, OpenedBackup opened, Path folder) throws IOException, UsageError {
        var hosts = opened.hostParts(access.stores().fetch(opened.store(), new FetchProgress(terminal)));
        if (hosts.isEmpty()) {
            throw new UsageError(opened.backup().name().stem()
                    + " has no files of hosts, only a snapshot; try another backup, `runbook backups list` names them");
        }
        for (var host : hosts.keySet()) {
            for (var ending : List.of(".tar", ".json", ".json.sig")) {
                requireAbsent(folder.resolve(host + ending));
            }
        }
        Files.createDirectories(
                folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        for (var host : hosts.entrySet()) {
            var source = host.getValue().source();
            var tar = folder.resolve(host.getKey() + ".tar");
            writeArchive(host.getValue(), tar);
            Files.writeString(folder.resolve(host.getKey() + ".json"), source.json());
            if (source.signature().isPresent()) {
                Files.writeString(
                        folder.resolve(host.getKey() + ".json.sig"),
                        source.signature().get());
            }
            report(terminal, source.manifest(), tar);
        }
    }

    private static void requireAbsent(Path file) throws UsageError {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new UsageError(file + " already exists and is not replaced; choose another path");
        }
    }

    private static void writeArchive(BackupFetch.HostPart part, Path target) throws IOException, UsageError {
        writeDecrypted(
                target,
                file -> Files.write(
                        Files.createFile(
                                file,
                                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))),
                        part.tar().array()));
    }

    @FunctionalInterface
    private interface FileContent {
        void writeTo(Path file) throws IOException;
    }

    /** Writes in a scratch directory next to the target, so that a killed process leaves no partial file for good. */
    private static void writeDecrypted(Path target, FileContent content) throws IOException, UsageError {
        var parent = target.toAbsolutePath().resolveSibling(".").normalize();
        try (var scratch = new DecryptedFiles(RunStore.ofEnvironment(), Clock.systemUTC()).createScratchIn(parent)) {
            var file = scratch.path().resolve("content");
            content.writeTo(file);
            Files.move(file, target);
        } catch (java.nio.file.FileSystemException e) {
            throw new UsageError("cannot write " + target + " (" + e + "); choose a path that this user can write to");
        }
    }

    private void fetch(Terminal terminal, OpenedBackup opened, String part, Path target)
            throws IOException, UsageError {
        requireAbsent(target);
        var fetch = access.stores().fetch(opened.store(), new FetchProgress(terminal));
        var manifest = fetch.manifest(opened.backup(), part);
        if (part.equals(BackupTarget.SNAPSHOT)) {
            writeDecrypted(target, file -> fetch.toFile(opened.backup(), part, file));
        } else {
            writeArchive(Objects.requireNonNull(fetch.hostParts(opened.backup()).get(part)), target);
        }
        report(terminal, manifest, target);
    }

    private static void report(Terminal terminal, BackupManifest manifest, Path target) {
        var stored = manifest.stored();
        terminal.emit(new BackupLine.BackupFetched(
                manifest.backup(), manifest.part(), target.toString(), stored.plainSize(), stored.plainSha256()));
        if (!terminal.json()) {
            terminal.line(target + ": " + stored.plainSize() + " bytes, SHA-256 " + stored.plainSha256()
                    + ", as in the backup's manifest");
        }
    }
}
