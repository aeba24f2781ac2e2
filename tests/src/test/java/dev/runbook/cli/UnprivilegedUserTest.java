package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs runbooks on a local host as the user {@code nobody}, with a private {@code /var/tmp}. */
@Tag("slow")
class UnprivilegedUserTest {
    private static final int NOBODY = 65534;

    private static final String STEPS = """
          - file: {path: DIR/home/conf, state: directory, group: 65534}
          - copy: {content: "new", dest: DIR/home/conf/app.conf, mode: "0400"}
          - copy: {content: "new", dest: DIR/home/existing}
          - file: {path: DIR/home/link, state: link, src: conf}
          - command: {argv: [touch, flag], undo: [rm, -f, flag]}
        """;

    @TempDir
    private Path directory;

    private Path home;

    @BeforeEach
    void createHost() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        home = giveToUser(Files.createDirectory(directory.resolve("home")));
        giveToUser(Files.writeString(home.resolve("existing"), "old"));
        Files.setAttribute(Files.createDirectory(directory.resolve("tmp")), "unix:mode", 01777);
        writeLoginScript(home);
        Files.writeString(
                directory.resolve("inventory.yml"),
                "all: {hosts: {a: {ansible_connection: local, ansible_become: true, ansible_become_exe: %s/sudo}}}"
                        .formatted(directory));
    }

    @Test
    void appliesRunbookThatNeedsNoRoot() throws IOException {
        var run = apply(STEPS).expect(ExitCode.DONE).runId();

        assertThat(home.resolve("link/app.conf")).hasContent("new");
        assertThat(home.resolve("existing")).hasContent("new");
        assertThat(Files.getAttribute(home.resolve("flag"), "unix:uid")).isEqualTo(NOBODY);
        assertThat(home.resolve(".local/state/runbook-hosts"))
                .isDirectoryRecursivelyContaining("glob:**/runs/" + run + "/journal");
    }

    @Test
    void rollsBackForUserWithoutHomeDirectory() throws IOException {
        writeLoginScript(Path.of("/nonexistent"));

        var run = apply(STEPS + "  - command: {argv: ['false'], read_only: true}\n")
                .expect(ExitCode.ROLLED_BACK)
                .runId();

        assertThat(home.resolve("existing")).hasContent("old");
        assertThat(home.toFile().list()).containsExactly("existing");
        assertThat(directory.resolve("tmp/runbook-" + NOBODY + "/runs/" + run + "/journal"))
                .exists();
    }

    @Test
    void doesNotKeepJournalInDirectoryOfAnotherUser() throws IOException {
        writeLoginScript(Path.of("/nonexistent"));
        var foreign = Files.createDirectory(directory.resolve("tmp/runbook-" + NOBODY));
        Files.setAttribute(foreign, "unix:mode", 0777);

        var result = apply(STEPS);

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.toString()).contains("/var/tmp/runbook-65534 belongs to another user");
        assertThat(foreign).isEmptyDirectory();
        assertThat(home.resolve("existing")).hasContent("old");
    }

    @Test
    void refusesToTouchForeignFileThatThePlanCouldNotSee() throws IOException {
        var foreign = Files.createFile(directory.resolve("tmp/foreign"));
        Files.setAttribute(foreign, "unix:mode", 0666);
        var before = Files.getLastModifiedTime(foreign);

        var result = apply("""
              - command: {argv: [ln, -s, DIR/tmp/foreign, DIR/home/link], undo: [rm, DIR/home/link]}
              - file: {path: DIR/home/link, state: touch}
            """).expect(ExitCode.ROLLED_BACK);

        assertThat(result.stdout()).contains("belongs to user ID 0");
        assertThat(Files.getLastModifiedTime(foreign)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"group: 65534", "mode: '0775'"})
    void refusesChangeThatOnlyMemberOfGroupCouldUndo(String change) throws IOException {
        var shared = giveToUser(Files.createDirectory(home.resolve("shared")));
        Files.setAttribute(shared, "unix:gid", 33);
        Files.setAttribute(shared, "unix:mode", 02755);
        var step = "  - file: {path: DIR/home/%s, " + change + "}\n";
        var link = "  - command: {argv: [ln, -s, shared, DIR/home/link], undo: [rm, DIR/home/link]}\n";

        var planned = apply(step.formatted("shared")).expect(ExitCode.PREFLIGHT);
        var unforeseen = apply(link + step.formatted("link")).expect(ExitCode.ROLLED_BACK);

        assertThat(List.of(planned.toString(), unforeseen.toString()))
                .allSatisfy(text -> assertThat(text).contains("only a member of group 33"));
        assertThat(Files.getAttribute(shared, "unix:mode")).isEqualTo(042755);
    }

    @Test
    void namesEveryMissingPrivilegeBeforeAnyChange() throws IOException {
        Files.setAttribute(Files.createDirectory(directory.resolve("private")), "unix:mode", 0700);
        Files.createFile(directory.resolve("private/file"));
        Files.createFile(directory.resolve("tmp/foreign"));
        Files.createFile(home.resolve("foreign"));

        var result = apply("""
              - file: {path: DIR/private/file, state: absent}
              - command: {argv: [touch, flag], undo: [rm, -f, flag]}
              - copy: {content: x, dest: DIR/new}
              - file: {path: DIR/home/foreign, mode: "0600"}
              - file: {path: DIR/tmp/foreign, state: absent}
              - copy: {content: x, dest: DIR/home/owner, owner: 0}
              - copy: {content: x, dest: DIR/home/group, group: 0}
              - service: {name: example, state: started}
            """);

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.toString().replaceAll("\\s+", " "))
                .contains(
                        "user nobody lacks the privileges to",
                        "no permission to enter " + directory + "/private",
                        "no permission to write to " + directory + " ",
                        home + "/foreign belongs to user ID 0",
                        directory + "/tmp/foreign belongs to user ID 0",
                        "only root may give a path to another user",
                        "not a member of group 0",
                        "only root may do that",
                        "ansible_become: true");
        assertThat(home.toFile().list()).containsExactlyInAnyOrder("existing", "foreign");
    }

    /** The expected values are those that ansible-core 2.20 gives to a command for the same login. */
    @Test
    void startsCommandWithSettingsOfLogin() throws IOException {
        var arguments = prepareApply("""
              - register: settings
                command:
                  argv: [sh, -c, 'echo "$(umask) $PWD ${LC_ALL-unset} [$(cat)] $(grep SigIgn /proc/self/status | cut -f2)"']
                  read_only: true
              - debug: "{{ settings.stdout }}"
            """);

        // The command must not inherit the SIGHUP that the process ignores.
        var result = new CliRunner(directory.resolve("state"))
                .runUnder(List.of("env", "-u", "LC_ALL"), arguments)
                .expect(ExitCode.DONE);

        // The C library reserves signals 32 and 33.
        assertThat(result.stdout()).containsPattern("0027 " + home + " unset \\[] 0000000[01][08]0000000");
    }

    private void writeLoginScript(Path homeVariable) throws IOException {
        var script = Files.writeString(directory.resolve("sudo"), """
            #!/bin/sh
            while [ "$1" != -- ]; do shift; done
            shift
            cd %1$s/home && umask 027
            HOME=%2$s exec unshare --mount sh -c 'mount --bind "$0" /var/tmp && exec "$@"' %1$s/tmp \\
                setpriv --reuid %3$d --regid %3$d --clear-groups "$@"
            """.formatted(directory, homeVariable, NOBODY));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static Path giveToUser(Path path) throws IOException {
        Files.setAttribute(path, "unix:uid", NOBODY);
        return Files.setAttribute(path, "unix:gid", NOBODY);
    }

    private CliResult apply(String steps) throws IOException {
        return new CliRunner(directory.resolve("state")).run(prepareApply(steps));
    }

    private List<String> prepareApply(String steps) throws IOException {
        var runbook = Files.writeString(
                directory.resolve("runbook.yml"), "hosts: all\nsteps:\n" + steps.replace("DIR", directory.toString()));
        return List.of(
                "apply",
                runbook.toString(),
                "-y",
                "-i",
                directory.resolve("inventory.yml").toString());
    }
}
