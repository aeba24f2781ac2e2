package dev.runbook.cli.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.services.SystemdHost.Ending;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code package}, {@code sysctl}, {@code user} and {@code group} with real apt and dnf. A rollback is compared
 * with the whole host before the run, and a successful run with the host after the Ansible module has run.
 */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SystemStepsTest {
    private static final String LAST_STEP_FAILS = "- command: {argv: [sh, -c, 'exit 42'], read_only: true}\n";

    private SystemdHost host;

    @BeforeAll
    void startHost(@TempDir Path directory) throws IOException {
        var fleet = TestCluster.startBareHosts(1);
        host = new SystemdHost(fleet, fleet.nodes().getFirst(), directory);
        try (var fixture = Objects.requireNonNull(getClass().getResourceAsStream("system-fixture.sh"))) {
            host.exec("cat >/root/fixture <<'END'\n" + new String(fixture.readAllBytes(), StandardCharsets.UTF_8)
                    + "END");
        }
        run("prepare");
    }

    @AfterAll
    void stopHost() {
        host.fleet().close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        apt    | {'name': 'demo', 'state': 'latest'} | deb demo=1:1; echo edited >/etc/demo.conf
        dnf    | {'name': 'demo', 'state': 'latest'} | yum demo-1; echo edited >/etc/demo.conf
        sysctl | {'name': 'net.ipv4.ip_forward', 'value': 'yes', 'sysctl_file': '/etc/sysctl.d/a.conf'} | sysctl net.ipv4.conf.all.accept_redirects=0 net.ipv4.conf.lo.forwarding=1
        user   | {'name': 'app', 'groups': 'adm,mail', 'comment': 'An app', 'shell': '/bin/bash'} | :
        group  | {'name': 'app', 'gid': 2000} | useradd app
        """)
    void matchesAnsible(String module, String parameters, String setup) throws Exception {
        var json = parameters.replace('\'', '"');
        var step = module.matches("apt|dnf")
                ? "- package: {use: " + module + ", " + json.substring(1) + "\n"
                : "- " + module + ": " + json + "\n";
        assertRollbackRestoresHost(setup, step);

        apply(step, Ending.SUCCEEDED);
        assertThat(apply(step, Ending.SUCCEEDED).plannedActions())
                .as("actions of a second run")
                .isZero();

        run("describe >/root/expected; reset; " + setup + "; ansible " + module + " '" + json + "'");
        assertThat(run("describe | diff /root/expected - || :"))
                .as("runbook (<) and Ansible (>)")
                .isEmpty();
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        apt    | {'name': ['demo=1:1*', 'awk']} | mkdir /var/lib/demo; echo mine >/var/lib/demo/data; echo mine >/usr/bin/demo
        apt    | {'name': 'demo=1:1', 'allow_downgrade': true} | deb demo
        apt    | {'name': 'demo-lib', 'state': 'absent'} | deb demo
        apt    | {'name': 'demo-next'} | deb demo
        apt    | {'name': 'demo-lib', 'update_cache': true} | deb demo-lib; dpkg -r demo-lib
        dnf    | {'name': 'demo'} | mkdir /var/lib/demo; echo mine >/var/lib/demo/data; echo mine >/usr/bin/demo
        dnf    | {'name': 'demo-1-1', 'allow_downgrade': true} | yum demo-2
        dnf    | {'name': 'demo-lib', 'state': 'absent'} | yum demo-lib; echo edited >/etc/demo-lib.conf
        sysctl | {'name': 'net.ipv4.ip_local_reserved_ports', 'value': '30000-32767,8080,8081', 'sysctl_file': '/etc/sysctl.d/a.conf'} | :
        sysctl | {'name': 'net.ipv4.tcp_rmem', 'value': '0x2000  262144', 'sysctl_file': '/etc/sysctl.d/a.conf'} | printf '# a\\nnet.ipv4.tcp_rmem = 1\\nnet.ipv4.tcp_rmem=2' >/etc/sysctl.d/a.conf
        sysctl | {'name': 'net.ipv4.ip_forward', 'state': 'absent', 'sysctl_file': '/etc/sysctl.d/a.conf'} | echo net.ipv4.ip_forward=1 >/etc/sysctl.d/b; ln -s b /etc/sysctl.d/a.conf
        user   | {'name': 'app', 'system': true, 'home': '/srv/app/a/b'} | groupadd app
        user   | {'name': 'app', 'uid': 2000, 'group': 'adm', 'groups': []} | useradd -m -G mail app
        user   | {'name': 'app', 'groups': ['4'], 'append': true} | useradd -G mail app
        user   | {'name': 'app', 'state': 'absent'} | useradd -m -p hash -G mail app; useradd -G mail later
        group  | {'name': 'app', 'state': 'absent'} | groupadd -U ops,sre app; groupadd later
        group  | {'name': 'app', 'system': true} | :
        """)
    void alsoMatchesAnsible(String module, String parameters, String setup) throws Exception {
        matchesAnsible(module, parameters, setup);
    }

    @Test
    void keepsDataThatIsOlderThanThePackage() throws Exception {
        assertRollbackRestoresHost(
                "mkdir -p /var/lib/etcd/member; echo data >/var/lib/etcd/member/db; echo '# mine' >/etc/default/etcd",
                """
                - package: {name: [etcd-server, haproxy]}
                - command: {argv: [systemctl, is-active, etcd, haproxy], ok_codes: [3], read_only: true}
                """);
    }

    @Tag("thorough")
    @Test
    void keepsHoldAndProcessDuringUpgrade() throws Exception {
        var step = "- package: {name: 'demo=1:2', allow_change_held_packages: true}\n";
        assertRollbackRestoresHost(
                "deb demo=1:1; apt-mark auto demo; apt-mark hold demo; pgrep -u demo >/root/pid", step);

        apply(step, Ending.SUCCEEDED);

        assertThat(run("apt-mark showhold; cat /usr/bin/demo; pgrep -u demo"))
                .isEqualTo("demo\n2\n" + run("cat /root/pid"));
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        package: {name: /root/old.deb} | :
        package: {name: /root/next.rpm, use: dnf} | yum demo-2
        package: {name: demo-lib, state: absent, use: dnf} | yum demo-2
        package: {name: demo-lib, state: latest} | dpkg -i /root/old.deb; cp /root/old.deb /var/cache/apt/archives/demo-lib_1%3a0_all.deb
        package: {name: demo}¶- service: {name: demo, state: started}¶- command: {argv: [touch, /var/lib/demo/data], undo: ['true']} | :
        user: {name: app, system: true}¶- command: {argv: [install, -d, -o, app, /srv/app/], undo: ['true']} | :
        group: {name: app}¶- user: {name: app, group: app}¶- user: {name: app, state: absent} | :
        """)
    void restoresHost(String steps, String setup) throws Exception {
        assertRollbackRestoresHost(setup, "- " + steps.replace('¶', '\n') + "\n");
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        package: {name: demo-broken} | : | ROLLED_BACK | apt-get exited
        package: {name: dem.} | : | REFUSED | Unable to locate
        package: {name: missing, use: dnf} | : | REFUSED | missing
        package: {name: demo-lib, state: latest} | dpkg -i /root/old.deb | REFUSED | a rollback needs demo-lib 1:0
        package: {name: demo-lib, state: latest, use: dnf} | rpm -i /root/old.rpm | REFUSED | a rollback needs demo-lib.noarch 0-1
        package: {name: demo, state: latest} | deb demo=1:1; apt-mark hold demo | REFUSED | Held packages
        sysctl: {name: net.ipv4.tcp_rmem, value: 8192 x} | : | ROLLED_BACK | the kernel rejected
        sysctl: {name: net.missing, value: 1} | : | REFUSED | has no parameter
        user: {name: app, groups: missing} | : | REFUSED | does not exist
        user: {name: demo, state: absent} | deb demo | REFUSED | runs with its UID
        """)
    void failsWithoutChanges(String step, String setup, Ending ending, String message) throws Exception {
        assertHostUnchanged(setup, "- " + step + "\n", ending, message);
    }

    @Tag("thorough")
    @Test
    void waitsForPackageManagerAfterInterruption() throws Exception {
        assertHostUnchanged(":", "- package: {name: demo-cancel}\n", Ending.ROLLED_BACK, "143");
        assertThat(run("cat /var/log/dpkg.log")).contains("status installed demo-cancel");
    }

    @Test
    void plansNothingForEmptyList() throws Exception {
        assertThat(apply("- package: {name: []}\n", Ending.SUCCEEDED).plannedActions())
                .isZero();
    }

    @Test
    void keepsAccountChangesOfOthers() throws Exception {
        run("reset");

        apply("""
            - user: {name: app, groups: mail}
            - command: {argv: [useradd, -G, mail, other], undo: ['true']}
            """ + LAST_STEP_FAILS, Ending.ROLLED_BACK);

        assertThat(run("grpck -r; tail -n 2 /etc/passwd | cut -d : -f 1; getent group mail"))
                .isEqualTo("ops\nother\nmail:x:8:other");
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "- package: {name: demo}",
                "- package: {name: demo-lib, use: dnf}",
                "- sysctl: {name: net.ipv4.ip_forward, value: 1}",
                "- user: {name: app, password: '${{ inputs.hash }}'}",
                "- group: {name: app}"
            })
    void passesTheStepContract(String step) throws Exception {
        host.createContract(step, withFixture("reset"), withFixture("describe | md5sum"))
                .withSecret("hash", "$6$tiger$lily")
                .verify();
    }

    private void assertRollbackRestoresHost(String setup, String steps) throws Exception {
        assertHostUnchanged(setup, steps + LAST_STEP_FAILS, Ending.ROLLED_BACK, "exit 42");
    }

    private void assertHostUnchanged(String setup, String steps, Ending ending, String message) throws Exception {
        run("reset; " + setup + "; { describe; describe_units; } >/root/expected");
        assertThat(apply(steps, ending).details()).contains(message);
        assertThat(run("{ describe; describe_units; } | diff /root/expected - || :"))
                .as("before (<) and after (>) %s", steps)
                .isEmpty();
    }

    private SystemdHost.Result apply(String steps, Ending expected) throws Exception {
        var result = host.apply(steps);
        assertThat(result.ending()).as("%s%s", steps, result.details()).isEqualTo(expected);
        return result;
    }

    private String run(String script) {
        return host.node()
                .exec(Duration.ofMinutes(3), withFixture(script))
                .requireSuccess(script)
                .strip();
    }

    private static String withFixture(String script) {
        return "set -eu; umask 022; . /root/fixture; " + script;
    }
}
