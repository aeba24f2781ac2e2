package dev.runbook.cli.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.services.SystemdHost.Ending;
import dev.runbook.cli.services.SystemdHost.Recovery;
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
    private static final String RUN_STOPS = "- {command: {argv: ['false'], read_only: true}, on_failure: stop}\n";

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
        apt    | {'name': 'demo'} | deb demo=1:1; dpkg -r demo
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
    void revertsUnitPackageAndAccountAndRevertsTheRevert() throws Exception {
        var describe = "{ describe; describe_units; }";
        run("reset; " + describe + " >/root/original");
        var applied = apply("""
    - user: {name: app}
    - package: {name: 'demo=1:1', start_services: true}
    - copy: {dest: /etc/demo.d/site, content: configured}
    - service: {name: demo, state: restarted}
    """, Ending.SUCCEEDED);
        run("runuser -u demo -- sh -ec 'cd /var/lib/demo; mkdir tables; echo rows >tables/orders'");
        run(describe + " >/root/applied; rm /run/demo.loaded");

        var reverted = applied.revert().call();
        assertThat(reverted.ending()).as(reverted.details()).isEqualTo(Ending.SUCCEEDED);
        assertThat(run(describe + " | diff /root/original - || :")).isEmpty();

        var reapplied = reverted.revert().call();
        assertThat(reapplied.ending()).as(reapplied.details()).isEqualTo(Ending.SUCCEEDED);
        assertThat(run(describe + " | diff /root/applied - || :")).isEmpty();
        assertThat(run("cat /run/demo.loaded")).isEqualTo("configured");
        assertThat(run("cat /run/demo.orders"))
                .as("the data at the start of the service")
                .isEqualTo("rows");
    }

    @Test
    void refusesRevertThatBreaksLaterRpm() throws Exception {
        run("reset");
        var applied = apply("- package: {name: demo-lib, use: dnf}\n", Ending.SUCCEEDED);
        run("rpm -i --noscripts /srv/rpm/noarch/demo-2-*");

        var refused = applied.revert().call();
        assertThat(refused.ending()).as(refused.details()).isEqualTo(Ending.REFUSED);
        assertThat(refused.details()).contains("demo-lib is needed by demo-2-1.noarch");

        run("rpm -q demo-lib; rpm -e --noscripts demo");
        var reverted = applied.revert().call();
        assertThat(reverted.ending()).as(reverted.details()).isEqualTo(Ending.SUCCEEDED);

        run("rpm -i --noscripts /srv/rpm/noarch/demo-1-*");
        var removed = apply("- package: {name: demo, state: absent, use: dnf}\n", Ending.SUCCEEDED);
        run("rpm -i /root/next.rpm");
        assertThat(removed.revert().call().details()).contains("would break a package", "obsoleted by demo-next");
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

    @Test
    void keepsWorkThatFollowsFailedPackage() throws Exception {
        run("reset; useradd leaver; echo rule >/etc/demo.rule; echo old >/etc/demo.other");

        apply(
                "- {package: {name: demo-broken}, on_failure: stop}\n",
                Ending.ROLLED_BACK,
                new Recovery("userdel leaver; rm /etc/demo.rule; useradd -m alice; echo new >/etc/demo.other", true),
                Recovery.rollBackAfter("mkdir /var/lib/other; echo rows >/var/lib/other/data"));

        assertThat(run("grep -oE '^(leaver|alice|broken)' /etc/passwd; ls -d /home/alice /etc/demo*;"
                        + " cat /etc/demo.other /var/lib/other/data"))
                .isEqualTo("alice\n/etc/demo.other\n/home/alice\nnew\nrows");
    }

    @Test
    void undoesOnlyThePackageWithoutSecondListing() throws Exception {
        run("reset");

        var result = apply(
                "- {package: {name: demo-crash}, on_failure: stop}\n",
                Ending.ROLLED_BACK,
                Recovery.rollBackAfter("while pgrep -x apt-get; do sleep 0.1; done; echo new >/etc/demo.other"),
                Recovery.rollBackAfter(":"));

        assertThat(result.details()).containsSubsequence("ManualIntervention", "/etc/demo.other", "/etc/passwd");
        assertThat(run("ls /etc/demo*; id -un crashed")).isEqualTo("/etc/demo.other\ncrashed");
    }

    /** The check must succeed after the rollback. {@code retained TEXT} searches the data that a cleanup keeps. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        sysctl: {name: net.ipv4.ip_forward, value: 1, sysctl_file: /etc/sysctl.d/a.conf} | echo '# site' >/etc/sysctl.d/a.conf | echo '# edit 1' >>/etc/sysctl.d/a.conf | a.conf is now in | retained 'edit 1'; test "$(cat /etc/sysctl.d/a.conf)" = '# site'
        sysctl: {name: net.ipv4.ip_local_reserved_ports, value: 80} | : | sysctl net.ipv4.ip_local_reserved_ports=81 | keeps its value | grep -x 81 /proc/sys/net/ipv4/ip_local_reserved_ports
        user: {name: app} | : | usermod -c 'edit 2' app; useradd -g app alice | The group app stays | retained 'edit 2'; test "$(id -gn alice)" = app; test -z "$(getent passwd app)"
        user: {name: app, uid: 2000} | useradd -m -u 1500 app | install -o app -m 600 /dev/null /home/app/data | RolledBack | test "$(stat -c %u /home/app/data)" = 1500
        service: {name: demo, enabled: true} | printf '[Service]\\nExecStart=/bin/true\\n[Install]\\nWantedBy=demo.target' >/etc/systemd/system/demo.service | cd /etc/systemd/system; ln -s /dev/null demo.target.wants/other | demo.target.wants stays | cd /etc/systemd/system; test "$(ls demo.target.wants)" = other; rm -r demo.*
        package: {name: demo-lib, state: absent} | deb demo-lib | echo 'edit 5' >/usr/bin/demo-lib | /usr/bin/demo-lib was changed | retained 'edit 5'
        package: {name: demo-lib} | : | echo 'edit 3' >/etc/demo-lib.conf; echo 'edit 4' >/usr/bin/demo-lib | /usr/bin/demo-lib was changed | retained 'edit 3'; retained 'edit 4'; test ! -e /etc/demo-lib.conf
        """)
    void keepsLaterWork(String step, String setup, String work, String message, String check) throws Exception {
        run("reset; " + setup);

        var result = apply("- " + step + "\n" + RUN_STOPS, Ending.ROLLED_BACK, Recovery.rollBackAfter(work));

        assertThat(result.details()).contains(message);
        run(check);
    }

    /** The rollback stops after the work, and ends after the repair. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        user: {name: app, state: absent} | useradd -u 1500 app | useradd -u 1500 alice | now has alice with the ID 1500 | userdel alice
        sysctl: {name: vm.a, value: 1, reload: false, sysctl_file: /home/app/d/a.conf} | useradd -m app; mkdir /home/app/d; touch /home/app/d/a.conf | cd /home/app; mv d e; runuser -u app -- ln -s /etc/sysctl.d d | replaced with a link | cd /home/app; test ! -e d/a.conf && rm d && mv e d
        sysctl: {name: vm.a, value: 1, reload: false, sysctl_file: /home/app/d/a.conf} | useradd -m app; mkdir /home/app/d /home/app/f; touch /home/app/d/a.conf /home/app/f/a.conf | cd /home/app; mv d e; mv f d | replaced with a link | cd /home/app; mv d f; mv e d
        """)
    void stopsBeforeUnsafeUndo(String step, String setup, String work, String message, String repair) throws Exception {
        run("reset; " + setup);

        var result = apply(
                "- " + step + "\n" + RUN_STOPS,
                Ending.ROLLED_BACK,
                Recovery.rollBackAfter(work),
                Recovery.rollBackAfter(repair));

        assertThat(result.details()).containsSubsequence("ManualIntervention", message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        user: {name: alice, home: /home/app/link/alice} | ROLLED_BACK
        sysctl: {name: vm.a, value: 1, reload: false, sysctl_file: /home/app/link/a.conf} | REFUSED
        """)
    void refusesLinkOfAnotherUser(String step, Ending ending) throws Exception {
        run("reset; useradd -m app; runuser -u app -- ln -s /etc/sysctl.d /home/app/link");

        assertThat(apply("- " + step + "\n", ending).details()).contains("is not followed");
        assertThat(run("ls -A /etc/sysctl.d")).isEmpty();
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "- package: {name: demo}",
                "- package: {name: demo-lib, use: dnf}",
                "- sysctl: {name: net.ipv4.ip_forward, value: 1}",
                "- user: {name: app, password: '{{ inputs.hash }}'}",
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

    private SystemdHost.Result apply(String steps, Ending expected, Recovery... recoveries) throws Exception {
        var result = host.apply(steps, recoveries);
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
