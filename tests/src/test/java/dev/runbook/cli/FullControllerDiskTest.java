package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.LocalHostInventory;
import dev.runbook.cli.testing.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests runs on a local host while the disk with the state directory is full. */
@Tag("slow")
class FullControllerDiskTest {
    @TempDir
    private Path directory;

    /** The disk fills up before every step, so the space that the journal has freed is taken again each time. */
    private CliResult apply(String size, String lastStep) throws IOException {
        var disk = new SmallDisk(Files.createDirectory(directory.resolve("state")));
        var steps = new StringBuilder("name: Test\nhosts: a\nsteps:\n");
        for (int index = 0; index < 3; index++) {
            var file = directory.resolve("changed-" + index);
            steps.append("  - " + disk.formatFillingStep("a") + "\n  - command: {argv: [touch, " + file
                    + "], undo: [rm, -f, " + file + "]}\n");
        }
        var runbook = Files.writeString(directory.resolve("runbook.yml"), steps + "  - " + lastStep + "\n");
        return disk.run(
                size,
                List.of(
                        "apply",
                        runbook.toString(),
                        "-i",
                        LocalHostInventory.create(directory).toString(),
                        "-y"));
    }

    @Test
    void finishesRun() throws IOException {
        var result = apply("2m", "commit:");

        assertThat(result.expect(ExitCode.DONE).stdout()).contains("continuing after a failure");
        assertThat(directory.resolve("changed-2")).exists();
    }

    @Test
    void rollsBackFailedRun() throws IOException {
        var result = apply("2m", "command: {argv: [test, -e, /missing], read_only: true}");

        assertThat(result.expect(ExitCode.ROLLED_BACK).stdout()).contains("step 7 ");
        assertThat(directory).isDirectoryNotContaining("glob:**/changed-*");
    }

    @Test
    void rollsBackOtherHostsIfCommandOnLocalhostNeedsDisk() throws IOException {
        var write = "[sh, -c, 'head -c 1000000 /dev/zero >" + directory.resolve("state/silence") + "']";

        var result = apply("2m", "{hosts: localhost, command: {argv: " + write + ", undo: " + write + "}}");

        assertThat(result.expect(ExitCode.STUCK).stdout()).contains("Remaining undo actions:", "localhost: ");
        assertThat(directory).isDirectoryNotContaining("glob:**/changed-*");
    }

    @Test
    void doesNotStartWithoutRoomForRestOfJournal() throws IOException {
        var result = apply("200k", "commit:");

        assertThat(result.expect(ExitCode.PREFLIGHT).stdout())
                .contains("Not started.", "cannot reserve ", "No space left on device");
        assertThat(directory).isDirectoryNotContaining("glob:**/changed-*");
    }
}
