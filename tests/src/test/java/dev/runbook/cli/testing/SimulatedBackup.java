package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Provides a snapshot of the simulated hosts in {@code inventory/simulated.yml}, taken once on first use. */
public final class SimulatedBackup {
    private static Optional<byte[]> bytes = Optional.empty();

    private SimulatedBackup() {}

    public static synchronized Path writeTo(Path file) throws IOException {
        if (bytes.isEmpty()) {
            new CliRunner(file.resolveSibling("state-of-backup"))
                    .run(
                            "apply",
                            CliRunner.shippedRunbook("backup.yml").toString(),
                            "-i",
                            CliRunner.home().resolve("inventory/simulated.yml").toString(),
                            "-e",
                            "to=" + file,
                            "-y")
                    .expect(ExitCode.DONE);
            assertThat(file).isNotEmptyFile();
            bytes = Optional.of(Files.readAllBytes(file));
            return file;
        }
        return Files.write(file, bytes.get());
    }
}
