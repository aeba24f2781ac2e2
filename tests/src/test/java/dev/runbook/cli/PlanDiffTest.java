package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalHostInventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the diffs of a plan show every change and no secret. */
@Tag("slow")
class PlanDiffTest {
    private static final String SECRETS = """
        API_TOKEN=VALUE
        api_key: VALUE
        header = "Authorization: Bearer VALUE"
        env:
        - name: DB_PASSWORD
          value: VALUE
        client_secret: |
          context1
          context2
          context3
          VALUE
        -----BEGIN PRIVATE KEY-----
        context4
        context5
        context6
        VALUE
        -----END PRIVATE KEY-----
        shown: plain-VERSION
        """;

    @TempDir
    private Path directory;

    private Path inventory;

    @BeforeEach
    void createHost() throws IOException {
        Files.setAttribute(directory, "unix:mode", 0755);
        inventory = LocalHostInventory.create(directory);
    }

    @Test
    void masksSecretsInEveryFormat() throws IOException {
        Files.writeString(
                directory.resolve("file"), SECRETS.replace("VALUE", "hunter1").replace("VERSION", "1"));
        Files.writeString(
                directory.resolve("new"), SECRETS.replace("VALUE", "hunter2").replace("VERSION", "2"));
        var steps = "[{copy: {src: new, dest: DIR/file}}]";
        var markdown = directory.resolve("plan.md");
        var html = directory.resolve("report");

        var outputs = new ArrayList<String>();
        outputs.add(run(steps, "plan", "--details", "--summary", markdown.toString(), "--html", html.toString())
                .stdout());
        outputs.add(run(steps, "plan", "--json").stdout());
        outputs.add(Files.readString(markdown));
        try (var pages = Files.list(html)) {
            outputs.add(Files.readString(pages.findFirst().orElseThrow()));
        }
        var applied = run(steps, "apply", "-y", "--diff");
        outputs.add(applied.stdout());
        try (var files = Files.walk(directory.resolve("state"))) {
            outputs.add(Files.readString(files.filter(file -> file.toString().endsWith(".jsonl"))
                    .findFirst()
                    .orElseThrow()));
        }

        assertThat(outputs)
                .allSatisfy(output -> assertThat(output)
                        .contains("plain-1", "plain-2", "api_key: ********")
                        .doesNotContain("hunter1", "hunter2", "context3", "context6"));
    }

    @Test
    void showsChangesOfWhitespace() throws IOException {
        Files.writeString(directory.resolve("file"), "top:\n    key: 1\nspace \ndos\r\nlast");

        var plan = run("[{copy: {content: \"top:\\nkey: 1\\nspace\\ndos\\nlast\\n\", dest: DIR/file}}]", "plan");

        assertThat(plan.stdout().lines().map(String::strip))
                .contains(
                        "-     key: 1",
                        "+ key: 1",
                        "- space  [ends with \" \\n\"]",
                        "- dos  [ends with \"\\r\\n\"]",
                        "- last  [no line break]",
                        "+ last");
    }

    private CliResult run(String steps, String command, String... options) throws IOException {
        var runbook = Files.writeString(
                directory.resolve("runbook.yml"), "hosts: all\nsteps: " + steps.replace("DIR", directory.toString()));
        var arguments = new ArrayList<>(List.of(command, runbook.toString(), "-i", inventory.toString()));
        arguments.addAll(List.of(options));
        return new CliRunner(directory.resolve("state")).run(arguments).expect(ExitCode.DONE);
    }
}
