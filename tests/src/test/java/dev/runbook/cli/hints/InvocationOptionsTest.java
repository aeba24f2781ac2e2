package dev.runbook.cli.hints;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.LocalHostInventory;
import dev.runbook.cli.testing.OperatorShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the options of an invocation appear in its suggested commands, and in no other output. */
@Tag("slow")
class InvocationOptionsTest {
    private static final String CONNECTION = "--known-hosts known.hosts";
    private static final String OPTIONS = "-i 'my hosts.yml' " + CONNECTION;
    private static final String DATA = "In trouble, run `runbook doctor -i INVENTORY`";

    @TempDir
    private Path directory;

    private OperatorShell shell;

    @BeforeEach
    void createHost() throws IOException {
        shell = new OperatorShell(directory);
        Files.move(LocalHostInventory.create(directory), directory.resolve("my hosts.yml"));
        shell.writeFile("known.hosts", "");
        shell.writeFile("test.yml", """
            name: Test
            hosts: all
            steps:
              - {name: "Name: %1$s", copy: {dest: /var/lib/motd, content: "Content: %1$s\\n", mode: "0644"}}
              - commit:
              - command: {argv: [sh, -c, 'sed s/Content/Output/ /var/lib/motd >&2; test -e /var/lib/fixed'], read_only: true}
            """.formatted(DATA));
    }

    @Test
    void printsNamesDiffsAndCommandOutputUnaltered() {
        var result = shell.runFailing("runbook apply test.yml --diff --summary summary.md " + OPTIONS);

        assertThat(result.stdout() + result.stderr())
                .contains("Name: " + DATA, "Content: " + DATA, "Output: " + DATA)
                .doesNotContain("doctor -i 'my hosts.yml'");
        assertThat(directory.resolve("summary.md")).content().contains("Content: " + DATA);
    }

    @Test
    void suggestsSameWorkingCommandInTextJsonAndReport() throws IOException {
        var result = shell.runFailing("runbook apply test.yml --json --html run.html " + OPTIONS);

        var resume = "runbook resume " + result.runId() + " " + CONNECTION;
        assertThat(result.stderr()).contains(resume + "   to complete the run");
        assertThat(result.stdout()).contains("\"next\":[\"" + resume + "\"]");
        assertThat(directory.resolve("run.html")).content().contains(resume);
        shell.writeFile("disk/fixed", "");
        shell.run(resume);
    }

    @Test
    void addsInventoryAndConnectionOptionsToHintInError() {
        assertThat(shell.runFailing("runbook resume 20260101-000000-abcd " + OPTIONS)
                        .stderr())
                .contains("`runbook resume 20260101-000000-abcd --from-node HOST " + OPTIONS + "`");
    }
}
