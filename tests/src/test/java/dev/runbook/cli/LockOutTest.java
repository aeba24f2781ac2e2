package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClosableTerminal;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Lets a playbook with {@code serial: 1} close the login on the first of three hosts. OpenSSH decides whether a
 * login works afterwards.
 */
@Tag("fleet")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before the tests
class LockOutTest {
    /** The first task leaves a trace that no rollback removes. */
    private static final String PLAY = """
            - hosts: all
              serial: 1
              gather_facts: false
              tasks:
              - {command: touch /run/touched, changed_when: false}
            """;

    private static final String RESTART_SSHD = "- service: {name: ssh, state: restarted}\n";

    /** The image has no packet filter, so routing rules drop every answer of sshd except those to the open sessions. */
    private static final String DROP_NEW_CONNECTIONS = """
            - shell: >-
                for peer in $(ss -Htn state established sport = :22 | tr -s ' ' | cut -d ' ' -f 4); do
                ip rule add pref 100 ipproto 6 sport 22 dport ${peer##*:} lookup main; done;
                ip rule add pref 200 ipproto 6 sport 22 blackhole
              vars: {runbook_undo: 'ip rule del pref 200; while ip rule del pref 100; do :; done'}
            """;

    private static final String REPLACE_KEYS = """
            - authorized_key:
                user: ops
                key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g colleague
                exclusive: true
            """;

    private static final String OMIT_USER =
            "- copy: {dest: /etc/ssh/sshd_config.d/users.conf, content: AllowUsers admin}\n" + RESTART_SSHD;

    enum Way {
        KEYS(REPLACE_KEYS),
        ALLOW_USERS(OMIT_USER),
        ALLOW_USERS_WITH_OWN_CHECK(OMIT_USER + "- meta: reset_connection\n- wait_for_connection: {timeout: 15}\n"),
        PORT("- copy: {dest: /etc/ssh/sshd_config.d/port.conf, content: Port 2222}\n" + RESTART_SSHD),
        STOPPED_SSHD("- service: {name: ssh, state: stopped}\n"),
        PAM("- lineinfile: {path: /etc/pam.d/sshd, insertbefore: BOF, line: account required pam_deny.so}\n"),
        SUDOERS("- copy: {dest: /etc/sudoers.d/ops, content: 'ops ALL=(ALL:ALL NOPASSWD', mode: '0440'}\n"),
        /** A large file needs a second shell, which sudo refuses. */
        SUDOERS_BEFORE_UPLOAD("""
                - file: {path: /etc/sudoers.d/ops, state: absent}
                - copy: {src: large, dest: /opt/large}
                """),
        SHELL("- user: {name: ops, shell: /usr/sbin/nologin}\n"),
        EXPIRED_ACCOUNT("- user: {name: ops, expires: 172800}\n"),
        HOME_MODE("- file: {path: /home/ops, mode: '0777'}\n"),
        FIREWALL(DROP_NEW_CONNECTIONS);

        private final String tasks;

        Way(String tasks) {
            this.tasks = tasks;
        }
    }

    private TestCluster fleet;
    private TestClusterNode first;
    private Path inventory;
    private Path directory;
    private CliRunner cli;

    @BeforeAll
    void startFleet(@TempDir Path temporary) throws IOException {
        fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3);
        inventory = ControlPlanes.removeEtcd(fleet, LoginAccount.OPS, temporary);
        first = fleet.nodes().getFirst();
    }

    @AfterAll
    void removeFleet() {
        fleet.close();
    }

    @BeforeEach
    void reset(@TempDir Path temporary) throws IOException {
        directory = temporary;
        cli = new CliRunner(directory.resolve("state"));
        Files.write(directory.resolve("large"), new byte[2 << 20]);
        // A restart also clears the penalties that sshd has given for the denied logins of the previous test.
        first.exec("rm -f /run/touched; systemctl reset-failed ssh; systemctl restart ssh")
                .requireSuccess("reset the first host");
    }

    @ParameterizedTest
    @EnumSource(names = {"SUDOERS_BEFORE_UPLOAD", "FIREWALL"})
    void rollsBackThroughOpenSessionAndLeavesOtherHostsAlone(Way way) throws Exception {
        assertRollsBack(way);
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource
    void rollsBackEveryWayToCloseLogin(Way way) throws Exception {
        assertRollsBack(way);
    }

    @Test
    void rollsBackThroughSharedConnectionOfOpenSsh() throws Exception {
        assertRollsBack(Way.KEYS, "-e", "ansible_connection=openssh");
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource(names = {"PAM", "SUDOERS", "FIREWALL"})
    void rollsBackOtherWaysThroughSharedConnectionOfOpenSsh(Way way) throws Exception {
        assertRollsBack(way, "-e", "ansible_connection=openssh");
    }

    @Test
    void offersRevertOnTerminalIfCommandPreventsRollback() throws Exception {
        var arguments = buildArguments(REPLACE_KEYS + "- command: 'true'\n");
        try (var terminal = new ClosableTerminal(cli, directory, arguments, "; echo status=$?.")) {
            terminal.awaitText("[yes/no]");
            assertThat(terminal.readScreen()).contains("nothing was undone", "refuses new logins", "is still open");
            assertThat(canLogIn()).as("a login before the revert").isFalse();

            terminal.type("yes\n");
            terminal.awaitText("status=3.");
        }
        first.exec("systemctl restart ssh").requireSuccess("clear the penalties of sshd");
        assertOnlyFirstHostWasTouchedAndAcceptsLogin();
    }

    @Test
    void offersToRepeatHandlerIfLoginStaysClosedAfterRevert() throws Exception {
        var arguments = buildArguments("""
                - {copy: {dest: /etc/ssh/sshd_config.d/users.conf, content: AllowUsers admin}, notify: Restart}
                - shell: echo once >>/run/touched
                handlers:
                - {name: Restart, command: systemctl restart ssh}
                """);
        try (var terminal = new ClosableTerminal(cli, directory, arguments, "; echo status=$?.")) {
            terminal.awaitText("[yes/no]");
            terminal.type("yes\n");
            terminal.awaitText("Repeat task \"Restart");
            terminal.type("yes\n");
            terminal.awaitText("status=3.");
            assertThat(terminal.readScreen()).contains("A new login to " + first.name() + " works again");
        }

        assertOnlyFirstHostWasTouchedAndAcceptsLogin();
        assertThat(first.exec("cat /run/touched")
                        .requireSuccess("read the trace")
                        .lines())
                .containsExactly("once");
    }

    private void assertRollsBack(Way way, String... options) throws Exception {
        var arguments = buildArguments(way.tasks);
        arguments.addAll(List.of(options));

        var result = cli.run(arguments).expect(ExitCode.ROLLED_BACK);

        if (way == Way.ALLOW_USERS_WITH_OWN_CHECK) {
            assertThat(result.stdout()).contains("could not open a new login");
        } else if (way == Way.SUDOERS_BEFORE_UPLOAD) {
            assertThat(result.stdout()).contains("cannot upload", "sudo requires a password");
        } else {
            assertThat(result.toString())
                    .contains("a new login to " + first.name() + " has failed", "works again", "allow=login-closed");
        }
        assertOnlyFirstHostWasTouchedAndAcceptsLogin();
    }

    private List<String> buildArguments(String tasks) throws IOException {
        var playbook = Files.writeString(directory.resolve("site.yml"), PLAY + tasks.indent(2));
        return new ArrayList<>(List.of(
                "apply",
                playbook.toString(),
                "--inventory=" + inventory,
                "--known-hosts=" + fleet.directory().resolve("known_hosts"),
                "--lost-node-timeout=10",
                "--yes"));
    }

    private void assertOnlyFirstHostWasTouchedAndAcceptsLogin() throws Exception {
        assertThat(fleet.nodes())
                .filteredOn(node -> node.exec("test -e /run/touched").succeeded())
                .containsExactly(first);
        assertThat(canLogIn()).as("a new login with sudo").isTrue();
    }

    private boolean canLogIn() throws IOException, InterruptedException {
        return new ProcessBuilder(
                                "ssh",
                                "-Fnone",
                                "-oBatchMode=yes",
                                "-oIdentityAgent=none",
                                "-oUserKnownHostsFile=" + fleet.directory().resolve("known_hosts"),
                                "-i" + fleet.directory().resolve("id_ed25519"),
                                "ops@" + first.address(),
                                "sudo -n true")
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }
}
