package dev.runbook.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalHostInventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the example's {@code ini-value} step gets from the engine what the shipped file steps get. */
@Tag("slow")
@Tag("package")
class PluginFileStepTest {
    private static final String EDIT = "  - ini-value: {path: /var/lib/app.ini, section: a, key: port, value: '81'}\n";

    @TempDir
    private Path directory;

    @Test
    void showsDiff() throws IOException {
        var inventory = LocalHostInventory.create(directory).toString();
        Files.writeString(directory.resolve("disk/app.ini"), "[a]\nport = 80\n");
        assertThat(run("first", "plan", writeRunbook(EDIT), "-i", inventory)
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("port = 80", "port = 81");
    }

    @Test
    void editsPrivateFileThatCommandWritesAfterSavedPlanAndTakeover() throws IOException {
        var inventory = LocalHostInventory.create(directory).toString();
        Files.writeString(directory.resolve("disk/source"), "[a]\npassword = correct-horse\n");
        var runbook = writeRunbook("""
              - command: {argv: [install, -m, "600", /var/lib/source, /var/lib/app.ini], undo: [rm, /var/lib/app.ini]}
              - command: {argv: [test, -e, /var/lib/fixed], read_only: true}
                on_failure: stop
            """ + EDIT);
        var saved = directory.resolve("saved");
        run("first", "plan", runbook, "-i", inventory, "-o", saved.toString()).expect(ExitCode.DONE);
        var id = run("first", "apply", saved.toString(), "-i", inventory, "--yes")
                .expect(ExitCode.INTERRUPTED)
                .runId();
        Files.createFile(directory.resolve("disk/fixed"));

        run("second", "resume", id, "--yes", "--from-node", "a", "-i", inventory)
                .expect(ExitCode.DONE);

        var file = directory.resolve("disk/app.ini");
        assertThat(file).hasContent("[a]\nport = 81\npassword = correct-horse\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        for (var stored : List.of(saved, directory.resolve("second/runs/" + id + "/journal.jsonl"))) {
            assertThat(stored).content().doesNotContain("correct-horse");
        }
    }

    @Test
    void rollbackReloadsAfterRestoringFile() throws IOException {
        var inventory = LocalHostInventory.create(directory).toString();
        Files.writeString(directory.resolve("disk/app.ini"), "[a]\nport = 80\n");
        var reload = "[sh, -c, 'cat /var/lib/app.ini >>/var/lib/loaded']";
        var runbook = writeRunbook(EDIT + """
              - command: {argv: %s, undo: %s}
              - command: {argv: ["false"], read_only: true}
            """.formatted(reload, reload));

        run("first", "apply", runbook, "-i", inventory, "--yes").expect(ExitCode.ROLLED_BACK);

        assertThat(directory.resolve("disk/loaded")).hasContent("[a]\nport = 81\n[a]\nport = 80\n");
    }

    private String writeRunbook(String steps) throws IOException {
        return Files.writeString(directory.resolve("runbook.yml"), "hosts: a\nsteps:\n" + steps)
                .toString();
    }

    private CliResult run(String controller, String... arguments) {
        var jar = CliRunner.home().resolve("plugins/example/target/runbook-example.jar");
        return new CliRunner(directory.resolve(controller))
                .run(Stream.concat(Stream.of(arguments), Stream.of("--plugin", jar.toString()))
                        .toList());
    }
}
