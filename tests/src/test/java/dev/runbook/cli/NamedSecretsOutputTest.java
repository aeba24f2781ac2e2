package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalHostInventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs playbooks as a CI job does, and reads every output. Each value that must be masked starts with {@code zq-}. */
@Tag("root")
class NamedSecretsOutputTest {
    private static final String REPORTS = " --html page.html --junit junit.xml";

    @TempDir
    private Path directory;

    @BeforeEach
    void createInventory() throws IOException {
        LocalHostInventory.create(directory);
    }

    @Test
    void masksNamedValuesInEveryOutputOfEveryCommand() throws IOException {
        Files.writeString(directory.resolve("api_token.txt"), "zq-file\n");
        Files.writeString(directory.resolve("read.txt"), "zq-read\n");
        Files.writeString(directory.resolve("site.yml"), """
            - hosts: a
              gather_facts: false
              vars:
                db_password: "zq-it's <a> $play"
                users: [{name: ann, password: zq-item}]
              tasks:
                - name: Use {{ lookup('env', 'DB_TOKEN') }}
                  shell: echo {{ db_password | quote }} {{ lookup('file', 'api_token.txt') }} {{ api_key }} >{{ playbook_dir }}/got
                  vars: {runbook_undo: "true {{ api_key }}"}
                - {command: "echo shown {{ item.password }}", loop: "{{ users }}"}
                - {command: printf z%s q-registered, register: admin_password}
                - {slurp: {src: "{{ playbook_dir }}/read.txt"}, register: join_token}
                - debug: {msg: "{{ join_token.content | b64decode }}"}
                - debug: {msg: "{{ users }} {{ db_password }}"}
                - shell: echo {{ api_key }} >&2; test -e {{ playbook_dir }}/ready
            """);
        var arguments = " site.yml -i inventory.yml -e api_key=zq-extra";

        assertThat(readAll(run(ExitCode.DONE, "plan" + arguments + REPORTS))).contains("echo shown ********");
        var applied = run(ExitCode.STUCK, "apply -y -v" + arguments + REPORTS);
        assertThat(readAll(applied)).contains("echo shown ********").doesNotContain("zq-");
        assertThat(directory.resolve("got")).hasContent("zq-it's <a> $play zq-file zq-extra");

        Files.createFile(directory.resolve("ready"));
        for (var command : List.of(
                "runs show", "runs show --json", "runs show --html page.html", "resume -y --json", "revert -y -v")) {
            var result = run(command + " " + applied.runId());
            assertThat(result.exitCode()).as(result.toString()).isIn(0, ExitCode.STUCK.number());
            assertThat(readAll(result)).as(command).doesNotContain("zq-");
        }
    }

    @Test
    void masksNamedValuesOnAnotherMachine() throws IOException {
        Files.writeString(directory.resolve("site.yml"), """
            [{hosts: a, gather_facts: false, tasks: [{command: "false {{ lookup('env', 'DB_TOKEN') }}"}]}]
            """);
        var id = run(ExitCode.STUCK, "apply -y site.yml -i inventory.yml").runId();

        var other = new CliRunner(directory.resolve("other"));
        other.run(directory, Map.of(), List.of("resume", "-y", id, "--from-node", "a", "-i", "inventory.yml"))
                .expect(ExitCode.STUCK);

        assertThat(other.run(directory, Map.of(), List.of("runs", "show", id)).stdout())
                .contains("false ********");
    }

    @Test
    void showsCommandsAndFileContentWithoutTerminalOnlyIfAsked() throws IOException {
        Files.writeString(directory.resolve("site.yml"), """
            - hosts: a
              gather_facts: false
              tasks:
                - command: /bin/true in-command
                - copy: {dest: "/var/lib/{{ name }}", content: "in-file\\n", mode: "0644"}
                - lineinfile: {path: "/var/lib/{{ name }}", line: in-line}
            """);
        var arguments = " site.yml -i inventory.yml" + REPORTS + " -e name=";

        for (var options : List.of("a", "b --json")) {
            assertThat(readAll(run(ExitCode.DONE, "apply -y" + arguments + options)))
                    .contains("run a command")
                    .doesNotContain("in-command", "in-file", "in-line");
        }
        assertThat(readAll(run(ExitCode.DONE, "apply -y --diff" + arguments + "c")))
                .contains("in-file", "in-line")
                .doesNotContain("in-command");
        assertThat(run(ExitCode.DONE, "apply -y -v" + arguments + "d").stdout()).contains("in-command", "in-file");
        assertThat(run(ExitCode.DONE, "plan" + arguments + "e").stdout()).contains("in-command", "in-file");
    }

    @Test
    void masksSavedPlanWithoutItsVariables() throws IOException {
        Files.writeString(directory.resolve("site.yml"), """
            [{hosts: a, gather_facts: false, tasks: [{command: "echo shown {{ lookup('env', 'DB_TOKEN') }}"}]}]
            """);
        run(ExitCode.DONE, "plan site.yml -i inventory.yml -o saved.json");

        assertThat(run(ExitCode.DONE, "plan show saved.json").stdout()).contains("echo shown ********");
    }

    @Test
    void keepsTextFromBecomingMarkupOrCommandOfCiServer() throws IOException {
        Files.writeString(directory.resolve("site.yml"), """
            - hosts: a
              gather_facts: false
              tasks:
                - {name: "R&amp;D $x$ :tada: ##[group]", debug: {msg: "one\\n::add-mask::two"}}
                - {command: "sh -c 'echo ::stop-commands::x >&2; echo \\"##[error]y\\" >&2; exit 1'"}
            """);
        var result = run(ExitCode.STUCK, "apply -y -v site.yml -i inventory.yml");

        assertThat(result.stdout() + result.stderr())
                .contains("##\\u005bgroup]", "\n::error title=")
                .doesNotContain("##[")
                .doesNotContainPattern("(?m)^\\s*::(add-mask|stop-commands)");
        assertThat(directory.resolve("summary.md")).content().contains("R\\&amp;D \\$x\\$ \\:tada:");
    }

    private CliResult run(ExitCode expected, String command) {
        return run(command).expect(expected);
    }

    private CliResult run(String command) {
        var variables =
                Map.of("DB_TOKEN", "zq-variable", "GITHUB_ACTIONS", "true", "GITHUB_STEP_SUMMARY", "summary.md");
        return new CliRunner(directory.resolve("state")).run(directory, variables, List.of(command.split(" ")));
    }

    /** Returns the output and the reports of a command, and deletes the reports. */
    private String readAll(CliResult result) throws IOException {
        var text = new StringBuilder(result.stdout()).append(result.stderr());
        for (var name : List.of("summary.md", "page.html", "junit.xml")) {
            if (Files.exists(directory.resolve(name))) {
                text.append(Files.readString(directory.resolve(name)));
                Files.delete(directory.resolve(name));
            }
        }
        assertThat(text).doesNotContain("zq-");
        return text.toString();
    }
}
