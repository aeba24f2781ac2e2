package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliRunner;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a journal in an older format is rejected with an explanation and does not hide other runs. */
@Tag("slow")
class OldJournalFormatTest {
    private static final String OLD_RUN_ID = "20261121-093144-2b0c";

    @TempDir
    private Path directory;

    @Test
    void explainsOlderJournalAndStillListsOtherRuns() throws IOException {
        var program = new CliRunner(directory);
        var backup = program.run(List.of(
                "apply",
                CliRunner.shippedRunbook("backup.yml").toString(),
                "-i",
                CliRunner.home().resolve("inventory/simulated.yml").toString(),
                "-e",
                "to=" + directory.resolve("snapshot.db"),
                "-y"));
        assertThat(backup.exitCode()).as(backup.stderr()).isZero();
        var journal = directory.resolve("runs").resolve(OLD_RUN_ID).resolve("journal.jsonl");
        Files.createDirectories(journal.getParent());
        int format = RunEvent.FORMAT - 1;
        var began = "{\"kind\":\"run.began\",\"format\":" + format + "}";
        var checksum = new CRC32C();
        checksum.update(began.getBytes(StandardCharsets.UTF_8));
        Files.writeString(journal, "%08x %s\n".formatted(checksum.getValue(), began));
        var before = Files.readAllBytes(journal);

        var runs = program.run("runs");
        assertThat(runs.exitCode()).as(runs.stderr()).isZero();
        var explanation = new String[] {
            OLD_RUN_ID, "an older version of runbook (format " + format + ";", "version of runbook that started the run"
        };
        assertThat(runs.stdout()).contains("-sim", "succeeded").contains(explanation);
        assertThat(runs.stdout() + runs.stderr()).doesNotContain("unfinished", "corrupt", "error");
        for (var command : List.of(
                List.of("runs", "show", OLD_RUN_ID),
                List.of("revert", OLD_RUN_ID, "-y"),
                List.of("resume", OLD_RUN_ID, "-y"),
                List.of("rollback", OLD_RUN_ID, "-y"),
                List.of("runs", "clean", OLD_RUN_ID, "-y"))) {
            var refused = program.run(command);
            assertThat(refused.exitCode()).as(refused.toString()).isEqualTo(2);
            assertThat(refused.stdout() + refused.stderr())
                    .as(command.toString())
                    .contains(explanation)
                    .doesNotContain("unfinished", "corrupt");
        }
        assertThat(program.run("runs", "clean", "--older-than", "0s", "-y").exitCode())
                .isZero();
        assertThat(Files.readAllBytes(journal)).isEqualTo(before);
    }
}
