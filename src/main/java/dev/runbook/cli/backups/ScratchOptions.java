package dev.runbook.cli.backups;

import dev.runbook.cli.apply.DecryptedFiles;
import dev.runbook.cli.apply.RunStore;
import dev.runbook.cli.terminal.ScratchFolder;
import dev.runbook.cli.terminal.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import picocli.CommandLine.Option;

/** Where a decrypted snapshot lies while a command reads it. */
final class ScratchOptions {
    @Option(
            names = "--scratch",
            paramLabel = "DIR",
            description = "Folder with space for a decrypted snapshot, which is removed at the end. Default:"
                    + " ${sys:java.io.tmpdir}.")
    Path folder = Path.of(System.getProperty("java.io.tmpdir"));

    ScratchFolder create() throws UsageError {
        try {
            if (!Files.isDirectory(folder)) {
                throw new NoSuchFileException(folder.toString());
            }
            return new DecryptedFiles(RunStore.ofEnvironment(), Clock.systemUTC()).createScratchIn(folder);
        } catch (IOException e) {
            throw new UsageError("no folder can be made in " + folder + " ("
                    + e.getClass().getSimpleName() + "); name one that this user can write to with --scratch DIR");
        }
    }
}
