package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalHostInventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the file, copy and template steps on the local host, from a working directory other than the runbook's. */
@Tag("slow")
class FileStepsTest {
    private static final String STEPS = """
          - file: {path: HOST/new/conf.d, state: directory, mode: "0750"}
          - template: {src: app.conf.tpl, dest: HOST/new/conf.d/app.conf}
          - copy: {src: motd, dest: HOST/motd}
          - copy: {content: "new\\n", dest: HOST/private}
          - file: {path: HOST/old, state: absent}
          - file: {path: HOST/script, mode: "0700"}
          - file: {path: HOST/current, state: link, src: new}
          - file: {path: HOST/flag, state: touch, mode: "0640"}
          - file: {path: HOST/motd, state: touch}
        """;

    @TempDir
    private Path directory;

    private Path host;

    @BeforeEach
    void createFiles() throws IOException {
        host = Files.createDirectory(directory.resolve("host"));
        LocalHostInventory.create(directory);
        Files.writeString(directory.resolve("app.conf.tpl"), "host-{{ inventory_hostname }}\n");
        Files.writeString(directory.resolve("motd"), "Welcome\nnew line\n");
        writeOnHost("motd", "Welcome\nold line\n", "rw-r--r--");
        writeOnHost("private", "confidential\n", "rw-------");
        writeOnHost("script", "true\n", "rw-r--r--");
        Files.createDirectory(host.resolve("old"));
        Files.createSymbolicLink(host.resolve("current"), Path.of("old"));
        writeOnHost("old/data", "data\n", "rw-r--r--");
    }

    @Test
    void showsDiffsAndChangesNothingInSecondRun() throws IOException {
        var runbook = writeRunbook(STEPS);

        var first = run("apply", runbook, "-y", "--diff").expect(ExitCode.DONE);

        assertThat(first.stdout()).contains("- old line", "+ new line").doesNotContain("confidential", "+ host-a");
        assertThat(host.resolve("new/conf.d/app.conf")).hasContent("host-a").hasSize(7);
        assertThat(host.resolve("motd")).hasSameTextualContentAs(directory.resolve("motd"));
        assertThat(host.resolve("old")).doesNotExist();
        assertThat(readMode("new/conf.d")).isEqualTo("rwxr-x---");
        assertThat(readMode("script")).isEqualTo("rwx------");
        assertThat(readMode("private")).as("mode of the replaced file").isEqualTo("rw-------");
        assertThat(Files.readSymbolicLink(host.resolve("current"))).hasToString("new");
        assertThat(host.resolve("flag")).isEmptyFile();
        assertThat(readMode("flag")).isEqualTo("rw-r-----");
        assertThat(run("plan", runbook, "-v").expect(ExitCode.DONE).stdout())
                .contains(
                        "conf.d already has the requested owner and mode",
                        "app.conf already has the requested content",
                        "motd already has the requested content",
                        "private already has the requested content",
                        "old does not exist",
                        "current already links to new",
                        "script already has the requested owner and mode");
    }

    @Test
    void rollsBackEveryChange() throws IOException {
        var runbook = writeRunbook(STEPS + "  - command: {argv: [\"false\"], read_only: true}\n");

        run("apply", runbook, "-y").expect(ExitCode.ROLLED_BACK);

        assertThat(host.resolve("new/conf.d/app.conf")).doesNotExist();
        assertThat(host.resolve("motd")).hasContent("Welcome\nold line");
        assertThat(host.resolve("private")).hasContent("confidential");
        assertThat(host.resolve("old/data")).hasContent("data");
        assertThat(readMode("script")).isEqualTo("rw-r--r--");
        assertThat(Files.readSymbolicLink(host.resolve("current"))).hasToString("old");
        assertThat(host.resolve("flag")).doesNotExist();
    }

    @Test
    void reappliesFileStepsAfterCommandModifiesTheSameFiles() throws IOException {
        var runbook = writeRunbook("""
              - command: {argv: [sh, -c, "echo false >script; touch scratch; echo text >flag"], chdir: HOST, irreversible: true}
              - copy: {content: "true\\n", dest: HOST/script}
              - file: {path: HOST/scratch, state: absent}
              - file: {path: HOST/flag, state: touch}
            """);

        run("apply", runbook, "-y").expect(ExitCode.DONE);

        assertThat(host.resolve("script")).hasContent("true");
        assertThat(host.resolve("scratch")).doesNotExist();
        assertThat(host.resolve("flag")).hasContent("text");
    }

    @Test
    void reportsStopAtCommandWithoutUndoInEveryFormatAndRevertsEarlierFile() throws IOException {
        var runbook = writeRunbook("""
                - copy: {content: new, dest: HOST/kept}
                - command: {argv: [touch, HOST/migrated], irreversible: true}
                - command: {argv: ['false'], irreversible: true}
                """);
        var summary = directory.resolve("summary.md");
        var html = directory.resolve("report.html");
        var junit = directory.resolve("junit.xml");

        var result = run("apply", runbook, "-y", "--summary=" + summary, "--html=" + html, "--junit=" + junit)
                .expect(ExitCode.STUCK);
        var json = run("apply", runbook, "-y", "--json").expect(ExitCode.STUCK);

        assertThat(List.of(result.stdout(), Files.readString(summary), Files.readString(html), Files.readString(junit)))
                .allSatisfy(report -> assertThat(report)
                        .contains(
                                "Stopped",
                                "step 2 (command) on ",
                                "runbook resume " + result.runId(),
                                "runbook revert " + result.runId())
                        .doesNotContain("original state"));
        assertThat(json.stdout()).contains("\"outcome\":\"stopped\"").doesNotContain("runbook revert");
        var revert = new CliRunner(directory.resolve("state"))
                .run("revert", result.runId(), "-y", "--json")
                .expect(ExitCode.STUCK);
        assertThat(revert.stdout()).contains("\"outcome\":\"partly-applied\"");
        assertThat(host.resolve("kept")).doesNotExist();
        assertThat(host.resolve("migrated")).exists();
    }

    @Test
    void cleansUpMovedDataOnlyByRunIdAndSaysSo() throws IOException {
        var runbook = writeRunbook("""
                - copy: {content: new, dest: HOST/file}
                - command: {argv: [sh, -c, 'echo data >HOST/file; false'], read_only: true}
                """);
        var id = run("apply", runbook, "-y").expect(ExitCode.ROLLED_BACK).runId();
        var cli = new CliRunner(directory.resolve("state"));

        assertThat(cli.run("runs", "clean", "--keep=0", "-y")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("Kept run " + id)
                .doesNotContain("Removed");
        assertThat(cli.run("runs", "clean", id, "-y").expect(ExitCode.DONE).stdout())
                .contains("may be its only copy", "Removed the artifacts of run " + id + ".");
    }

    @Test
    void rejectsSavedPlanAfterFileHasChanged() throws IOException {
        var saved = directory.resolve("saved.plan");
        run("plan", writeRunbook(STEPS), "--output", saved.toString()).expect(ExitCode.DONE);
        Files.writeString(host.resolve("motd"), "edited by hand\n");

        var result = run("apply", saved, "-y");

        assertThat(result.stderr() + result.stdout()).contains("motd changed since the plan was created");
        assertThat(host.resolve("motd")).hasContent("edited by hand");
        assertThat(host.resolve("new")).doesNotExist();
    }

    private void writeOnHost(String name, String text, String mode) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(host.resolve(name), text), PosixFilePermissions.fromString(mode));
    }

    private String readMode(String name) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(host.resolve(name)));
    }

    private Path writeRunbook(String steps) throws IOException {
        return Files.writeString(
                directory.resolve("files.yml"), "hosts: all\nsteps:\n" + steps.replace("HOST", host.toString()));
    }

    private CliResult run(String command, Path runbook, String... options) {
        var arguments = new ArrayList<>(List.of(
                command,
                runbook.toString(),
                "-i",
                directory.resolve("inventory.yml").toString()));
        arguments.addAll(List.of(options));
        return new CliRunner(directory.resolve("state")).run(arguments);
    }
}
