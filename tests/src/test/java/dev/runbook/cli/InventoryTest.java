package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** End-to-end tests of inventories that are empty, have unsupported settings, or use Ansible Vault. */
@Tag("slow")
class InventoryTest {
    private static final String SIMULATED =
            CliRunner.home().resolve("inventory/simulated.yml").toString();

    /** An inventory without hosts, like kubespray's sample inventory. */
    private static final String EMPTY = """
        [kube_control_plane]
        # node1 ansible_host=192.0.2.1

        [etcd:children]
        kube_control_plane
        """;

    @TempDir
    private Path directory;

    @Test
    void failsWhenInventoryHasNoHosts() throws IOException {
        var inventory = write("inventory.ini", EMPTY).toString();
        var backup = directory.resolve("new.db");
        for (var command : List.of(
                List.of("validate", shippedRunbook("restore.yml")),
                List.of("plan", shippedRunbook("restore.yml"), "-e", "snapshot=any.db"),
                List.of("plan", shippedRunbook("restore.yml"), "-e", "snapshot=any.db", "--simulate"),
                List.of("apply", shippedRunbook("restore.yml"), "-e", "snapshot=any.db", "-y"),
                List.of("prove", shippedRunbook("restore.yml"), "-e", "snapshot=any.db"))) {
            assertThat(run(command, "-i", inventory).expect(ExitCode.BAD_INPUT).stderr())
                    .contains("error[no-hosts]: the runbook host pattern \"etcd\" matches no hosts: group etcd has no"
                            + " hosts");
        }
        assertThat(run(List.of("apply", shippedRunbook("backup.yml"), "-e", "to=" + backup, "-y"), "-i", inventory)
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains(
                        "error[no-hosts]: the runbook host pattern \"etcd\" matches no hosts: group etcd has no hosts")
                .contains("Nothing was changed.");
        assertThat(backup).doesNotExist();
        assertThat(run(List.of("facts"), "-i", inventory)
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("error[no-hosts]");
        assertThat(run(List.of("unlock", "-y"), "-i", inventory)
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("the inventory has no hosts");
    }

    @Test
    void failsWhenLimitExcludesAllHosts() {
        var backup = directory.resolve("new.db");
        for (var limit : List.of("--limit", "-l")) {
            assertThat(run(
                                    List.of("apply", shippedRunbook("backup.yml"), "-e", "to=" + backup, "-y"),
                                    "-i",
                                    SIMULATED,
                                    limit,
                                    "all:!etcd")
                            .expect(ExitCode.BAD_INPUT)
                            .stderr())
                    .contains("error[no-hosts]", "--limit \"all:!etcd\"");
        }
        assertThat(backup).doesNotExist();
    }

    /**
     * The plan must list the steps that match no host. If the control plane group of the inventory is empty, the
     * cluster has no API servers.
     */
    @Test
    void reportsStepsThatRunOnNoHost() throws IOException {
        var inventory = write("etcd-alone.yml", """
            etcd:
              vars: {ansible_connection: simulated}
              hosts: {e1: {ip: 192.0.2.1}, e2: {ip: 192.0.2.2}, e3: {ip: 192.0.2.3}}
            kube_control_plane: {hosts: {}}
            """).toString();
        var backup = directory.resolve("alone.db");
        run(List.of("apply", shippedRunbook("backup.yml"), "-e", "to=" + backup, "-y"), "-i", inventory)
                .expect(ExitCode.DONE);

        var applied = run(
                        List.of("apply", shippedRunbook("restore.yml"), "-e", "snapshot=" + backup, "-y", "-v"),
                        "-i",
                        inventory)
                .expect(ExitCode.DONE);

        assertThat(applied.stdout())
                .containsPattern(" 4\\. Stop every API server.* \\(skipped: no matching hosts\\)\\n+ 5\\. ")
                .contains("13. Verify the API servers (skipped: no matching hosts)")
                .contains("[13/15] Verify the API servers  (skipped)");
    }

    /**
     * An inventory setting that runbook ignores may be the reason why a host is unreachable. The test connects to port
     * 1 on localhost, which refuses connections.
     */
    @Test
    void printsInventoryWarningsWhenHostsAreUnreachable() throws IOException {
        write("ansible.cfg", "[defaults]\nremote_user = ops\n");
        var inventory = write("hosts.ini", """
            [etcd]
            n1 ansible_host=alias.invalid ansible_ssh_args='-p 1' ansible_ssh_common_args='-o HostName=127.0.0.1 -4'
            [all:vars]
            ansible_password=x
            """).toString();
        for (var command : List.of(
                List.of("apply", shippedRunbook("backup.yml"), "-e", "to=" + directory.resolve("x.db"), "-y"),
                List.of("facts"))) {
            assertThat(run(command, "-i", inventory).expect(ExitCode.PREFLIGHT).stderr())
                    .contains("n1: error[unreachable]: SSH connection to 127.0.0.1 port 1")
                    .contains("warning[ssh-argument]: ansible_ssh_common_args contains arguments that are ignored: -4")
                    .contains("ansible.cfg sets remote_user, but the file is ignored");
        }
    }

    /**
     * Exit code 5 (hosts unreachable) shows that the CLI tried to connect, which means that the password was accepted.
     */
    @Test
    void usesProvidedPasswordInsteadOfVaultedPassword() throws IOException {
        var inventory = write("hosts.ini", "[etcd]\nm1 ansible_host=127.0.0.1 ansible_port=1 ansible_become=yes\n")
                .toString();
        write("group_vars/etcd.yml", """
            ansible_password: x
            ansible_become_password: !vault |
              $ANSIBLE_VAULT;1.1;AES256
              6162
            """);
        var password = write("password", "s3cret-7\n").toString();
        var backup = List.of("apply", shippedRunbook("backup.yml"), "-e", "to=" + directory.resolve("x.db"), "-y");

        assertThat(run(List.of("validate", shippedRunbook("backup.yml")), "-i", inventory)
                        .expect(ExitCode.DONE)
                        .stderr())
                .contains("warning[opaque-variable]", "-K, --become-password-file FILE or RUNBOOK_BECOME_PASSWORD");
        assertThat(run(backup, "-i", inventory).expect(ExitCode.BAD_INPUT).stderr())
                .contains("error[opaque-variable]", "-K, --become-password-file FILE or RUNBOOK_BECOME_PASSWORD")
                .doesNotContain("-e ansible_become_password");
        assertThat(run(backup, "-i", inventory, "--become-password-file", password)
                        .expect(ExitCode.PREFLIGHT)
                        .stderr())
                .contains("error[unreachable]")
                .doesNotContain("opaque-variable", "s3cret-7");
        var arguments = new ArrayList<>(backup);
        arguments.addAll(List.of("-i", inventory));
        new CliRunner(directory.resolve("state"))
                .run(directory, Map.of("RUNBOOK_BECOME_PASSWORD", "s3cret-7"), arguments)
                .expect(ExitCode.PREFLIGHT);
        // Commands that take no runbook also reject the invalid inventory variable, instead of failing with an internal
        // error.
        assertThat(run(List.of("unlock", "-y"), "-i", inventory)
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("error[opaque-variable]");
    }

    @Test
    void showsSourceOfEachConnectionSetting() throws IOException {
        write("ansible.cfg", "[defaults]\nremote_user = ops\nremote_port = 23\n");
        var ssh = write("ssh", "Host m1\n  HostName 192.0.2.7\n  ForwardAgent yes\nHost m2\n  Port 24\n");
        write(
                "hosts.ini",
                "[etcd]\nm1 ansible_port=22\n[all:vars]\nansible_password=s3cret\n" + "ansible_ssh_common_args='-F "
                        + ssh + "'\n");

        var shown = run(
                        Map.of("ANSIBLE_PRIVATE_KEY_FILE", "/keys/a"),
                        List.of("inventory", "show", "--verbose", "-i", "hosts.ini"))
                .expect(ExitCode.DONE);

        assertThat(shown.stdout())
                .contains(
                        "ansible_port = 22  (hosts.ini:2:",
                        "ansible_user = ops  (ansible.cfg:2:",
                        "ansible_ssh_private_key_file = /keys/a  ($ANSIBLE_PRIVATE_KEY_FILE)",
                        "hostname = 192.0.2.7  (" + ssh + ")")
                .doesNotContain("s3cret", "forwardagent", "= 24", "= 23");
    }

    /** Uses a fake sudo that prompts like the real binary and logs its arguments. */
    @Test
    void readsSudoPasswordFromCommand() throws IOException {
        var sudo = write("sudo", """
            #!/bin/bash
            echo "$*" >>%s/calls
            while [ "$1" != -- ]; do [ "$1" != -p ] || prompt=$2; shift; done
            shift
            printf '%%s' "$prompt" >&2
            IFS= read -r password
            [ "$password" = "s3cret 7" ] && exec "$@"
            echo "sudo: 1 incorrect password attempt" >&2
            exit 1
            """.formatted(directory));
        assertThat(sudo.toFile().setExecutable(true)).isTrue();
        var inventory = write("hosts.yml", """
            all:
              vars: {ansible_connection: local, ansible_become: true, ansible_become_exe: %s}
              hosts: {m1: , m2: }
            """.formatted(sudo)).toString();
        var command = "echo ran >>ran; echo \"s3cret 7\"; echo not the first line";
        var facts = List.of(
                "facts", "-i", inventory, "-o", directory.resolve("facts.json").toString());

        var arguments = new ArrayList<>(facts);
        arguments.addAll(List.of("--become-password-command", command));
        run(Map.of(), arguments).expect(ExitCode.DONE);
        assertThat(directory.resolve("ran")).hasContent("ran");
        run(Map.of("RUNBOOK_BECOME_PASSWORD_COMMAND", command), facts).expect(ExitCode.DONE);
        assertThat(directory.resolve("calls")).content().contains("-u root").doesNotContain("s3cret");

        Files.delete(directory.resolve("calls"));
        arguments.set(arguments.size() - 1, "set -x; echo \"s3cret 7\"; echo the store is locked >&2; exit 3");
        assertThat(run(Map.of(), arguments).expect(ExitCode.BAD_INPUT).stderr())
                .contains("--become-password-command exited with status 3", "the store is locked")
                .doesNotContain("s3cret");
        arguments.set(arguments.size() - 1, "true");
        assertThat(run(Map.of(), arguments).expect(ExitCode.BAD_INPUT).stderr()).contains("did not print a password");
        assertThat(directory.resolve("calls")).doesNotExist();
    }

    private CliResult run(Map<String, String> environment, List<String> arguments) {
        return new CliRunner(directory.resolve("state")).run(directory, environment, arguments);
    }

    /** A comma-separated host list is stored unchanged in the journal and in a saved plan. */
    @Test
    void acceptsHostListOnCommandLine() throws IOException {
        var groups = write("groups.yml", """
            all: {vars: {ansible_connection: simulated}}
            etcd: {hosts: {192.0.2.1: , 192.0.2.2: , 192.0.2.3: }}
            """).toString();
        var backup = directory.resolve("x.db");
        var plan = directory.resolve("plan");
        run(
                        List.of("plan", shippedRunbook("backup.yml"), "-e", "to=" + backup, "-o", plan.toString()),
                        "-i",
                        "192.0.2.1,192.0.2.2,192.0.2.3",
                        "-i",
                        groups)
                .expect(ExitCode.DONE);
        new CliRunner(directory.resolve("state"))
                .run(directory, Map.of(), List.of("apply", plan.toString(), "-y"))
                .expect(ExitCode.DONE);
        assertThat(backup).isNotEmptyFile();
    }

    private Path write(String name, String content) throws IOException {
        var file = directory.resolve(name);
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        return Files.writeString(file, content);
    }

    private CliResult run(List<String> command, String... extraArguments) {
        var arguments = new ArrayList<>(command);
        arguments.addAll(List.of(extraArguments));
        return new CliRunner(directory.resolve("state")).run(arguments);
    }

    private static String shippedRunbook(String runbook) {
        return CliRunner.shippedRunbook(runbook).toString();
    }
}
