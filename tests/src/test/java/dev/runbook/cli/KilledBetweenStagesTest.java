package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalHostInventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends SIGKILL to the CLI when a stage has finished, and only the host has its result. */
class KilledBetweenStagesTest {
    private static final int END_OF_FIRST_STEP = 5;

    @Test
    void resumesWithOutputThatHostHasStored(@TempDir Path directory) throws IOException {
        var inventory = LocalHostInventory.create(directory).toString();
        var playbook = Files.writeString(directory.resolve("site.yml"), """
                - hosts: all
                  gather_facts: false
                  tasks:
                    - shell: date +%s%N | tee -a /var/lib/created
                      register: stamp
                    - shell: echo {{ stamp.stdout }} >>/var/lib/used
                """);
        var cli = new CliRunner(directory.resolve("state"));
        var killed = cli.runAndKillAfter(
                END_OF_FIRST_STEP, List.of("apply", playbook.toString(), "-i", inventory, "--yes", "--json"));
        assertThat(killed.stdout().lines().toList().getLast()).contains("\"type\":\"step-ended\"");
        assertThat(directory.resolve("disk/used")).doesNotExist();

        var resumed = cli.run("resume", killed.runId(), "--yes");

        assertThat(resumed.exitCode()).as("%s", resumed).isZero();
        assertThat(Files.readAllLines(directory.resolve("disk/used")))
                .hasSize(1)
                .isEqualTo(Files.readAllLines(directory.resolve("disk/created")));
    }
}
