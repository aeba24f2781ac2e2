package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.OperatorShell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests what reaches sudo's I/O log. Like sudo, the script of this test puts a pipe in the place of each stream that it
 * records. {@code FaultsExternalTest} uses the real program.
 */
class SudoLogTest {
    private static final String CANARY = "canary-of-sudo";

    @TempDir
    private Path directory;

    private Path files;
    private CliRunner program;

    @BeforeEach
    void createHost() throws IOException {
        program = new CliRunner(directory.resolve("state"));
        files = Files.createDirectory(directory.resolve("files"));
        for (var path : List.of(directory, files)) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        write("files/private", CANARY, "rw-------");
        write("files/public", "hello\n", "rw-r--r--");
        write("files/key", "-----BEGIN PRIVATE KEY-----\n" + CANARY, "rw-r--r--");
        write("files/large", CANARY.repeat(100_000), "rw-r--r--");
        write("sudo", """
            #!/bin/sh
            while [ "$1" != -- ]; do shift; done
            shift
            set -- unshare --mount sh -c 'mount --bind "$0" /var/lib && exec "$@"' %2$s "$@"
            if [ -e %1$s/stdin ]; then tee -a %1$s/stdin | "$@"
            elif [ -e %1$s/stdout ]; then "$@" | tee -a %1$s/stdout
            else exec "$@"
            fi
            """.formatted(directory, Files.createDirectory(directory.resolve("disk"))), "rwx------");
        writeInventory("");
    }

    private Path write(String name, String text, String mode) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), text), PosixFilePermissions.fromString(mode));
    }

    private void writeInventory(String variables) throws IOException {
        Files.writeString(
                directory.resolve("hosts.ini"),
                "a ansible_connection=local ansible_become=true ansible_become_exe=" + directory + "/sudo "
                        + variables);
    }

    private Path startLogging(String stream) throws IOException {
        return Files.createFile(directory.resolve(stream));
    }

    private CliResult apply(String file, String... extraArguments) throws IOException {
        var runbook = Files.writeString(
                directory.resolve("site.yml"),
                file.replace("FILES", files.toString()).replace("CANARY", CANARY));
        var arguments = new ArrayList<>(List.of("apply", runbook.toString(), "-y", "-i", directory + "/hosts.ini"));
        arguments.addAll(List.of(extraArguments));
        return program.run(arguments);
    }

    private CliResult applyTasks(String tasks, String... extraArguments) throws IOException {
        return apply("- {hosts: a, gather_facts: false, tasks: [" + tasks + "]}", extraArguments);
    }

    private static void assertHasNoCanary(Path log) throws IOException {
        assertThat(Files.readString(log, StandardCharsets.ISO_8859_1))
                .doesNotContain(
                        CANARY, Base64.getEncoder().encodeToString("canary-of".getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        stdin  | copy: {dest: FILES/new, content: CANARY, mode: "0600"}
        stdin  | template: {dest: FILES/new, src: FILES/private, mode: "0600"}
        stdin  | copy: {dest: FILES/new, src: FILES/key}
        stdin  | copy: {dest: FILES/new, src: FILES/large}
        stdin  | lineinfile: {path: FILES/private, line: more}
        stdin  | {command: echo CANARY, no_log: true}
        stdin  | command: {cmd: tee FILES/new, stdin: "-----BEGIN PRIVATE KEY-----\\nMIIEvQIBADANBgkqhkiG9w0 CANARY"}
        stdout | lineinfile: {path: FILES/private, line: more}
        stdout | fetch: {src: FILES/private, dest: FILES/new, flat: true}
        stdout | shell: cat FILES/private
        stdout | fetch: {src: FILES/key, dest: FILES/new, flat: true}
        stdout | {slurp: {src: FILES/private}, register: read}, debug: {var: read.source}
        """)
    void refusesConfidentialDataBeforeAnyChange(String stream, String task) throws IOException {
        var log = startLogging(stream);
        var refused = applyTasks("file: {path: FILES/first, state: touch}, " + task);
        assertThat(refused.expect(ExitCode.PREFLIGHT).stderr())
                .contains("error[sudo-io-log]", "log_" + stream, "runbook_allow");
        assertThat(files.resolve("first")).doesNotExist();
        assertHasNoCanary(log);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        stdin  | fetch: {src: FILES/private, dest: FILES/fetched, flat: true}
        stdin  | command: grep -e client-key-data -e 'BEGIN PRIVATE KEY-----' FILES/key
        stdout | copy: {dest: FILES/key, content: CANARY, mode: "0600"}
        """)
    void allowsPublicDataAndStreamThatIsNotLogged(String stream, String task) throws IOException {
        var log = startLogging(stream);
        applyTasks(
                        "copy: {dest: FILES/new, src: FILES/public, mode: '0644'}, lineinfile: {path: FILES/new, line: more},"
                                + " fetch: {src: FILES/public, dest: FILES/copy, flat: true}, " + task)
                .expect(ExitCode.DONE);
        assertHasNoCanary(log);
    }

    @Test
    void refusesToShipLogOfEtcd() throws IOException {
        startLogging("stdout");
        var group = Files.writeString(directory.resolve("group.ini"), "[etcd]\na\n");
        var refused = program.run(
                "backups",
                "ship",
                directory + "/prod",
                "--allow-unencrypted",
                "-i",
                directory + "/hosts.ini",
                "-i",
                group.toString());
        assertThat(refused.expect(ExitCode.BAD_INPUT).stderr()).contains("would receive etcd's log", "runbook_allow");
    }

    @Test
    void acceptsLogOnCommandLineOrInInventory() throws IOException {
        var log = startLogging("stdin");
        var refused = applyTasks("copy: {dest: FILES/one, content: CANARY, mode: '0600'}")
                .expect(ExitCode.PREFLIGHT);
        var printed = List.of(
                OperatorShell.findCommand(refused, "-e allow=sudo-io-log").split(" ", -1));
        program.run(printed.subList(1, printed.size())).expect(ExitCode.DONE);
        assertThat(log).content().contains(CANARY);
        writeInventory("runbook_allow=sudo-io-log");
        applyTasks("copy: {dest: FILES/two, content: CANARY, mode: '0600'}").expect(ExitCode.DONE);
    }

    @Test
    void refusesUploadAndRollsBackAfterRunHasTurnedOnLog() throws IOException {
        var result = applyTasks("file: {path: FILES/first, state: touch}, copy: {dest: " + directory
                + "/stdin, content: ''}, copy: {dest: FILES/new, src: FILES/large}");
        assertThat(result.expect(ExitCode.ROLLED_BACK).stdout()).contains("I/O log", "allow=sudo-io-log");
        assertThat(files.resolve("first")).doesNotExist();
    }

    @Test
    void warnsAboutLogAfterAutomaticRollback() throws IOException {
        startLogging("stdin");

        var result = apply("""
            hosts: a
            steps:
              - file: {path: FILES/first, state: touch}
              - command: {argv: [test, -e, FILES/ready], read_only: true}
            """).expect(ExitCode.ROLLED_BACK);

        assertThat(result.stdout() + result.stderr()).contains("log_input", "The log may have received secrets");
    }

    @Test
    void explainsRefusalOfHistoryOnlyWithLog() throws IOException {
        startLogging("stdout");

        var result = program.run("history", "-i", directory + "/hosts.ini").expect(ExitCode.PREFLIGHT);

        assertThat(result.stderr())
                .contains("error[sudo-io-log]", "no host could be examined")
                .doesNotContain("write-ahead log", "ansible_become");
    }

    @Test
    void doctorKeepsKeysOutOfLogAndNamesSkippedChecks() throws IOException {
        var log = startLogging("stdout");
        Files.createDirectories(directory.resolve("disk/kubelet"));
        Files.createDirectory(directory.resolve("manifests"));
        write("disk/kubelet/config.yaml", "staticPodPath: " + directory + "/manifests", "rw-------");
        write(
                "encryption.yaml",
                "kind: EncryptionConfiguration\nresources: [{providers: [{aesgcm: {keys: [{secret: " + CANARY
                        + "}]}}]}]",
                "rw-------");
        write("manifests/kube-apiserver.yaml", """
            apiVersion: v1
            kind: Pod
            metadata: {name: kube-apiserver, namespace: kube-system}
            spec:
              containers:
                - name: kube-apiserver
                  command: [kube-apiserver, --encryption-provider-config=DIR/encryption.yaml]
                  volumeMounts: [{name: files, mountPath: DIR}]
              volumes: [{name: files, hostPath: {path: DIR}}]
            """.replace("DIR", directory.toString()), "rw-------");
        write("manifests/kube-controller-manager.yaml", """
            apiVersion: v1
            kind: Pod
            metadata: {name: kube-controller-manager, namespace: kube-system}
            spec:
              containers:
                - name: kube-controller-manager
                  command: [kube-controller-manager, --cluster-signing-key-file=FILES/key, --root-ca-file=FILES/public]
                  volumeMounts: [{name: files, mountPath: FILES}]
              volumes: [{name: files, hostPath: {path: FILES}}]
            """.replace("FILES", files.toString()), "rw-------");

        var result = program.run("doctor", "--duration", "0s", "-i", directory + "/hosts.ini");

        assertHasNoCanary(log);
        assertThat(result.expect(ExitCode.CHANGES).stdout().replaceAll("\\s+", " "))
                .contains("Unknown: most checks were skipped on a", "Not checked", "-e allow=sudo-io-log");
        assertThat(program.run("doctor", "-e", "allow=other", "-i", directory + "/hosts.ini")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("allow=sudo-io-log");
    }

    @Test
    void resumesOnlyWithAcceptanceIfLogWasTurnedOnDuringPause() throws IOException {
        var run = apply("""
            hosts: a
            steps:
              - file: {path: FILES/first, state: touch}
              - checkpoint:
              - command: {argv: [test, -e, FILES/ready], read_only: true}
              - copy: {dest: FILES/new, content: CANARY, mode: "0600"}
            """).expect(ExitCode.INTERRUPTED).runId();
        Files.createFile(files.resolve("ready"));
        var log = startLogging("stdin");

        var refused = program.run("resume", run, "-y").expect(ExitCode.PREFLIGHT);
        assertThat(refused.stdout() + refused.stderr()).contains("log_input", "allow=sudo-io-log");
        assertHasNoCanary(log);
        program.run("resume", run, "-y", "-e", "allow=sudo-io-log").expect(ExitCode.DONE);
        assertThat(files.resolve("new")).hasContent(CANARY);
    }
}
