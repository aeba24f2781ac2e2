package dev.runbook.cli.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.AnsibleAnswers;
import dev.runbook.cli.services.SystemdHost.Ending;
import dev.runbook.cli.services.SystemdHost.Recovery;
import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterImages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.type.TypeReference;

/**
 * Tests {@code package}, {@code sysctl}, {@code user}, {@code group} and the other host settings with real apt and dnf. A rollback is compared
 * with the whole host before the run, and a successful run with the host after the Ansible module has run.
 */
@Tag("fleet")
@Order(2) // a long class
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SystemStepsTest {
    private static final String LAST_STEP_FAILS = "- command: {argv: [sh, -c, 'exit 42'], read_only: true}\n";
    private static final String RUN_STOPS = "- {command: {argv: ['false'], read_only: true}, on_failure: stop}\n";

    @RegisterExtension
    private final AnsibleAnswers ansible = new AnsibleAnswers(
            List.of(), List.of(Path.of("src/test/resources/dev/runbook/cli/services/system-fixture.sh")));

    private SystemdHost host;

    @BeforeAll
    void startHost(@TempDir Path directory) throws IOException {
        var fleet = TestCluster.startBareHosts(1);
        // As a member of the group "etcd", the host would be searched for a control plane in full before every run.
        for (var login : List.of(LoginAccount.ROOT, LoginAccount.OPS)) {
            var inventory = fleet.inventory(login);
            Files.writeString(inventory, Files.readString(inventory).replace(" etcd:\n", " servers:\n"));
        }
        host = new SystemdHost(fleet, fleet.nodes().getFirst(), directory);
        for (var name : List.of("system-fixture.sh", "settings-fixture.sh")) {
            try (var fixture = Objects.requireNonNull(getClass().getResourceAsStream(name))) {
                host.exec("cat >>/root/fixture <<'END'\n" + new String(fixture.readAllBytes(), StandardCharsets.UTF_8)
                        + "END");
            }
        }
        run("prepare; prepare_settings");
    }

    @AfterAll
    void stopHost() {
        host.fleet().close();
    }

    @Test
    @Tag("ansible")
    void upgradesWithAptLikeAnsible() throws Exception {
        assertUpgradeMatchesRecord("apt", "deb demo=1:1; echo edited >/etc/demo.conf");
    }

    @Test
    @Tag("ansible")
    void upgradesWithDnfLikeAnsible() throws Exception {
        assertUpgradeMatchesRecord("dnf", "yum demo-1; echo edited >/etc/demo.conf");
    }

    private void assertUpgradeMatchesRecord(String module, String setup) throws Exception {
        var json = "{\"name\": \"demo\", \"state\": \"latest\"}";
        rollBackAndApply(module, json, setup);
        var changes = listChanges();

        var call = "ansible " + module + " '" + json + "'";
        var expected = ansible.ask(setup + "; " + call, new TypeReference<List<String>>() {}, () -> {
            prepareHost(setup);
            run(call);
            return listChanges();
        });
        assertThat(changes).isNotEmpty().isEqualTo(expected);
    }

    /** These results depend on the kernel, the date or the accounts of the image, so Ansible's answers are not recorded. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        sysctl | {'name': 'net.ipv4.ip_forward', 'value': 'yes', 'sysctl_file': '/etc/sysctl.d/a.conf'} | sysctl net.ipv4.conf.all.accept_redirects=0 net.ipv4.conf.lo.forwarding=1
        user   | {'name': 'app', 'groups': 'adm,mail', 'comment': 'An app', 'shell': '/bin/bash', 'password_expire_max': 90, 'password_expire_min': 1} | :
        group  | {'name': 'app', 'gid': 2000} | useradd app
        """)
    void matchesAnsible(String module, String parameters, String setup) throws Exception {
        var json = parameters.replace('\'', '"');
        rollBackAndApply(module, json, setup);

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
            apt    | {'name': ['demo', 'haproxy'], 'state': 'latest', 'only_upgrade': true} | deb demo=1:1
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
    void upgradesToNewestMatchOfPatternButKeepsMinimumVersion() throws Exception {
        run("reset; deb demo=1:1");
        apply("- package: {name: 'demo>=1:1'}\n", Ending.SUCCEEDED);
        assertThat(run("cat /usr/bin/demo")).isEqualTo("1");
        assertThat(apply("- package: {name: 'demo>=1:9'}\n", Ending.REFUSED).details())
                .contains("no candidate for demo>=1:9");

        apply("- package: {name: 'demo=1:*'}\n", Ending.SUCCEEDED);

        assertThat(run("cat /usr/bin/demo")).isEqualTo("2");
    }

    /** The host has no package lists, and reaches no mirror. */
    @Test
    void installsAndRollsBackPackageWhoseScriptsEnableAndDisableItsUnitAtOnce() throws Exception {
        run("""
                reset; mkdir -p /root/agent/DEBIAN /root/agent/usr/lib/systemd/system; cd /root/agent
                printf 'Package: agent\\nVersion: 1\\nArchitecture: all\\nMaintainer: test\\nDescription: test\\n' >DEBIAN/control
                printf '[Service]\\nExecStart=/bin/sleep 9999\\n[Install]\\nWantedBy=multi-user.target\\n' >usr/lib/systemd/system/agent.service
                printf '#!/bin/sh\\nsystemctl enable --now agent\\n' >DEBIAN/postinst
                printf '#!/bin/sh\\nsystemctl disable --now agent\\n' >DEBIAN/prerm
                chmod 755 DEBIAN/p*; dpkg-deb -Znone -b . /root/agent.deb
                mkdir -p /root/offline/lists; cd /root/offline; echo 'deb http://127.0.0.1:9/debian stable main' >sources.list
                echo 'Dir::State::lists "/root/offline/lists"; Dir::Etc::sourcelist "/root/offline/sources.list";' >apt.conf
                echo 'Dir::Etc::sourceparts "/root/offline/lists"; Acquire::Retries "0";' >>apt.conf
                """);

        try {
            assertRollbackRestoresHost(
                    "cp /root/offline/apt.conf /etc/apt/apt.conf.d/99offline",
                    "- package: {name: /root/agent.deb, start_services: true}\n");
        } finally {
            run("rm -f /etc/apt/apt.conf.d/99offline");
        }
    }

    @ParameterizedTest
    @CsvSource({"apt, deb demo=1:1", "dnf, yum demo-1"})
    void restartsServiceOfUpgradedPackageAndAgainWithTheRestoredFiles(String module, String setup) throws Exception {
        var tasks = """
        - copy: {dest: /etc/demo.d/site, content: new}
        - %s: {name: demo, state: latest}
        """.formatted(module);
        run("reset; " + setup + "; mkdir -p /etc/demo.d; echo old >/etc/demo.d/site; systemctl restart demo");

        applyTasks(tasks + "- {command: grep old /run/demo.loaded, changed_when: false}", Ending.ROLLED_BACK);

        assertThat(run("cat /run/demo.loaded /usr/bin/demo; systemctl is-active demo"))
                .isEqualTo("old\n1\nactive");
        if (module.equals("apt")) {
            var applied = applyTasks(tasks, Ending.SUCCEEDED);
            assertThat(run("cat /run/demo.loaded")).isEqualTo("new");
            revert(applied);
            assertThat(run("cat /run/demo.loaded")).isEqualTo("old");
        }
    }

    @Test
    void withholdsAndNamesRestartThatWouldInterruptEtcd() throws Exception {
        var dropIn = "/run/systemd/system/etcd.service.d";
        try {
            run("reset; rm -rf /etc/default/etcd /var/lib/etcd; deb demo=1:1 etcd-server; mkdir " + dropIn
                    + "; printf '[Unit]\\nRequires=demo.service' >" + dropIn
                    + "/demo.conf; systemctl daemon-reload; systemctl start etcd");
            var processes = run("pgrep -u demo,etcd");

            var result = applyTasks("- apt: {name: demo, state: latest}", Ending.SUCCEEDED);

            var withheld =
                    "demo.service is not restarted after its upgrade, because the control plane needs etcd.service";
            assertThat(result.details()).containsSubsequence(withheld, withheld);
            assertThat(run("pgrep -u demo,etcd")).isEqualTo(processes);
        } finally {
            run("rm -rf " + dropIn + "; systemctl daemon-reload; reset; rm -rf /var/lib/etcd");
        }
    }

    @Test
    void updatesListsAtTheTaskAndWarnsOfWhatStays() throws Exception {
        run("reset; add_provided_package; deb demo-lib; apt-mark auto demo-lib");
        try {
            var result = applyTasks("""
            - {apt: {update_cache: true, autoremove: true}, register: update, failed_when: not update.changed}
            - {apt: {autoclean: true, autoremove: true}, register: removal, failed_when: removal.changed}
            - {apt: {name: [], cache_valid_time: 3600, autoremove: true}, register: removal, failed_when: removal.changed}
            - {apt: {name: bash, state: latest, autoremove: true}, register: removal, failed_when: removal.changed}
            - {shell: apt-cache madison demo-provided | grep /srv/provided, changed_when: false}
            - apt_repository: {repo: "deb [trusted=yes] copy:/srv/provided ./", state: absent}
            - {shell: "! apt-cache madison demo-provided | grep /srv/provided", changed_when: false}
            - copy: {dest: /etc/apt/sources.list.d/provided.list, content: "deb [trusted=yes] copy:/srv/provided ./"}
            - {apt: {name: demo-lib, update_cache: true}, register: update, failed_when: update.changed}
            - {shell: apt-cache madison demo-provided | grep /srv/provided, changed_when: false}
            - {apt: {cache_valid_time: 3600}, register: update, failed_when: update.changed}
            - {command: sh -c "exit 42", changed_when: false}
            """, Ending.ROLLED_BACK);

            assertThat(result.details())
                    .contains("status 42", "stay marked as automatically installed", "a list stays as an empty file");
        } finally {
            run("rm /etc/apt/sources.list.d/provided.list");
        }
    }

    @Test
    void keepsBackupOfManifestOutsideItsDirectory() throws Exception {
        run("reset; mkdir -p /etc/kubernetes/manifests; echo old >/etc/kubernetes/manifests/a.yaml");
        try {
            var result = applyTasks("""
            - {copy: {dest: /etc/kubernetes/manifests/a.yaml, content: new, backup: true}, register: written}
            - command: grep old {{ written.backup_file }}
            """, Ending.SUCCEEDED);

            assertThat(result.details()).contains("the kubelet could run a backup");
            assertThat(run("ls -A /etc/kubernetes/manifests; cat /etc/kubernetes/a.yaml.*~"))
                    .isEqualTo("a.yaml\nold");
        } finally {
            run("rm -r /etc/kubernetes");
        }
    }

    /** As with rsyslog, the service needs a socket that belongs to another package, and that starts the service again. */
    @Test
    void stopsSocketOfRemovedPackageInRollback() throws Exception {
        run("""
        reset; mkdir -p /root/listener/DEBIAN /root/listener/usr/lib/systemd/system; cd /root/listener
        printf 'Package: demo-listener\\nVersion: 1\\nArchitecture: all\\nMaintainer: test\\nDescription: test\\n' >DEBIAN/control
        printf '[Unit]\\nRequires=demo-listener.socket\\n[Service]\\nExecStart=/bin/sleep 9999\\n[Install]\\nWantedBy=multi-user.target\\n' >usr/lib/systemd/system/demo-listener.service
        printf '#!/bin/sh\\nsystemctl enable demo-listener\\n' >DEBIAN/postinst
        chmod 755 DEBIAN/postinst; dpkg-deb -Znone -b . /root/listener.deb
        printf '[Socket]\\nListenFIFO=/run/demo.fifo\\n' >/run/systemd/system/demo-listener.socket
        """);

        applyTasks("""
        - apt: {deb: /root/listener.deb}
        - {shell: echo message >/run/demo.fifo; exit 42, changed_when: false}
        """, Ending.ROLLED_BACK);

        assertThat(
                        run(
                                "systemctl list-units --plain --no-legend --state=active 'demo-listener.*'; rm /run/systemd/system/demo-listener.socket"))
                .isEmpty();
    }

    @Test
    void upgradesAllPackagesAndRemovesUnusedOnes() throws Exception {
        var upgrade = "- package: {upgrade: dist}\n";
        assertRollbackRestoresHost("deb demo=1:1", upgrade);
        apply("- apt: {upgrade: yes}\n", Ending.SUCCEEDED);
        assertThat(run("cat /usr/bin/demo; apt-mark auto demo >/dev/null")).isEqualTo("2");

        apply("- apt: {autoremove: yes}\n", Ending.SUCCEEDED);

        assertThat(run("test -e /usr/bin/demo || echo removed")).isEqualTo("removed");
    }

    @Test
    void undoesNothingAfterIrreversibleStepAndNamesOnlyOneThatHasChangedTheHost() throws Exception {
        run("reset; dpkg -i /root/old.deb");
        var tasks = """
                - copy: {dest: /etc/demo.before, content: text}
                - apt: {upgrade: dist}
                - copy: {dest: /etc/demo.after, content: text}
                - apt: {name: demo, state: absent, purge: true}
                - command: 'false'
                """;

        var result = applyTasks(tasks, Ending.STOPPED);

        assertThat(result.details())
                .contains("has no undo: upgrade all packages")
                .doesNotContain("purge demo");
        assertThat(run("test ! -e /var/lib/runbook/lock; ls /etc/demo.*; cat /usr/bin/demo-lib")
                        .lines())
                .containsExactly("/etc/demo.after", "/etc/demo.before", "1");
    }

    @Test
    void prefersOlderVersionFromDefaultRelease() throws Exception {
        run("reset; add_old_release");
        try {
            apply("- apt: {name: demo-lib, default_release: old}\n", Ending.SUCCEEDED);
            assertThat(run("cat /usr/bin/demo-lib")).isEqualTo("0");
        } finally {
            run("rm /etc/apt/sources.list.d/old.list");
        }
    }

    /** On Debian, apt provides apt-transport-https, which is also a real package. */
    @Test
    void installsProvidedPackageThatOnlyUpdatedListsContain() throws Exception {
        run("reset; add_provided_package");
        try {
            apply("- apt: {name: [demo-lib, demo-provided], update_cache: true}\n", Ending.SUCCEEDED);

            assertThat(run("dpkg-query -W -f '${db:Status-Status}' demo-provided"))
                    .isEqualTo("installed");
        } finally {
            run("rm /etc/apt/sources.list.d/provided.list");
        }
    }

    @Test
    void linksTimeZoneLikeTimedatectl() throws Exception {
        var expected =
                run("timedatectl set-timezone Europe/Paris; readlink /etc/localtime; timedatectl set-timezone Etc/UTC");
        // The idle service would exit during another test and remove its temporary directory.
        run("systemctl stop systemd-timedated");

        var applied = applyTasks("- timezone: {name: Europe/Paris}", Ending.SUCCEEDED);

        assertThat(run("readlink /etc/localtime")).isEqualTo(expected);
        revert(applied);
        assertThat(run("date +%Z")).isEqualTo("UTC");
    }

    @Test
    void createsFilesWithUmaskThatEarlierStepHasConfigured() throws Exception {
        run("reset_settings; cp /etc/login.defs /root");
        try {
            var result = host.withSudo().apply("""
                    - copy: {dest: /mnt/before, content: text}
                    - lineinfile: {path: /etc/login.defs, regexp: ^UMASK, line: UMASK 077}
                    - copy: {dest: /mnt/after, content: text}
                    - sysctl: {name: vm.a, value: 1, reload: false, sysctl_file: /mnt/sysctl.conf}
                    - apt-key: {file: /root/first.asc, keyring: /mnt/ring.gpg}
                    - command: {argv: [sh, -c, 'cd /mnt; stat -c "%n %a" * >/root/modes'], undo: ['true']}
                    """ + LAST_STEP_FAILS);

            assertThat(result.ending()).as(result.details()).isEqualTo(Ending.ROLLED_BACK);
            assertThat(run("cat /root/modes").lines())
                    .containsExactly("after 600", "before 644", "ring.gpg 644", "sysctl.conf 600");
            assertThat(run("cmp /root/login.defs /etc/login.defs; ls /mnt")).isEmpty();
        } finally {
            run("cp /root/login.defs /etc");
        }
    }

    @Test
    void rollsBackAlthoughNoNewSudoSessionCanStart() throws Exception {
        var result = host.withSudo().apply("""
                - file: {path: /etc/sudoers.d/ops, state: absent}
                - copy: {dest: /etc/environment, content: SITE=a}
                """ + LAST_STEP_FAILS);

        assertThat(result.ending()).as(result.details()).isEqualTo(Ending.ROLLED_BACK);
        assertThat(result.details()).contains("exit 42");
        run("test -f /etc/sudoers.d/ops");
    }

    @Test
    void downloadsFromUntrustedServerOnlyWithoutValidation() throws Exception {
        var tasks = """
    - uri: {url: 'https://localhost:8443/first.asc', validate_certs: false}
    - get_url: {url: 'https://localhost:8443/first.asc', dest: '~ops/key', validate_certs: false}
    - unarchive: {src: 'https://localhost:8443/keys.tar', dest: /mnt, remote_src: true, validate_certs: false}
    - apt_key: {url: 'https://localhost:8443/first.asc', keyring: /mnt/ring.gpg, validate_certs: false}
    """;
        var key = run("reset_settings; serve_keys; list_keys /root/first.asc");
        try {
            for (var task : tasks.replace(", validate_certs: false", "").lines().toList()) {
                var result = host.applyPlaybook(task);
                assertThat(result.ending()).as(task).isIn(Ending.REFUSED, Ending.ROLLED_BACK);
                assertThat(result.details()).as(task).contains("certificate");
            }
            applyTasks(tasks, Ending.SUCCEEDED);
            assertThat(run("for file in /home/ops/key /mnt/first.asc /mnt/ring.gpg; do list_keys $file; done")
                            .lines())
                    .containsExactly(key, key, key);
        } finally {
            run("systemctl stop key-server; rm -f /home/ops/key");
        }
    }

    @Test
    void masksAndUnmasksUnit() throws Exception {
        var mask = "- service: {name: demo, state: stopped, masked: true}\n";
        var status = "systemctl is-enabled demo || :; systemctl is-active demo || :";
        assertRollbackRestoresHost("deb demo", mask);

        apply(mask, Ending.SUCCEEDED);
        assertThat(run(status)).isEqualTo("masked\ninactive");

        apply("""
        - {systemd: {name: demo, masked: false, state: started, daemon_reexec: true}, register: unit, failed_when: unit.status.LoadState != 'masked'}
        - {ansible.builtin.service: {name: missing, state: stopped, enabled: false}, register: unit, failed_when: "'Could not find the requested service' not in unit.msg"}
        - {systemd: {name: demo}, register: unit, failed_when: unit.status.ActiveState != 'active'}
        - {ansible.builtin.user: {name: root}, register: account, failed_when: "[account.uid, account.home] != [0, '/root']"}
        """, Ending.SUCCEEDED);
        assertThat(run(status)).isEqualTo("enabled\nactive");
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
    void locksAndExpiresAccountButKeepsItsPassword() throws Exception {
        var task =
                "- ansible.builtin.user: {name: app, password: new, update_password: on_create, password_lock: true, expires: 1900000000}\n";
        assertRollbackRestoresHost("useradd -p old app", task);

        apply(task + "- user: {name: app, password: old}\n", Ending.SUCCEEDED);

        assertThat(run("getent shadow app | cut -d : -f 2,8")).isEqualTo("!old:21990");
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
        assertThat(result.details()).containsSubsequence("RolledBackOutcome", "still differ", "/etc/passwd");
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
        cron: {name: a, job: 'true', cron_file: /home/app/d/a} | useradd -m app; mkdir /home/app/d; touch /home/app/d/a | cd /home/app; mv d e; runuser -u app -- ln -s /etc/sysctl.d d | /home/app/d | cd /home/app; test ! -e d/a && rm d && mv e d
        apt-source: {name: a, directory: /home/app, fields: {types: deb}} | useradd -m app; install -D /dev/null /home/app/sources.list.d/a.sources | cd /home/app; mv *.d e; runuser -u app -- ln -s /etc/sysctl.d sources.list.d | /home/app/sources.list.d | cd /home/app; test ! -e /etc/sysctl.d/a.sources && rm *.d && mv e sources.list.d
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
        cron: {name: a, job: 'true', cron_file: /home/app/link/a} | ROLLED_BACK
        apt-source: {name: a, directory: /home/app, fields: {types: deb}} | ROLLED_BACK
        sysctl: {name: vm.a, value: 1, reload: false, sysctl_file: /home/app/link/a.conf} | REFUSED
        """)
    void refusesLinkOfAnotherUser(String step, Ending ending) throws Exception {
        run(
                "reset; useradd -m app; for name in link sources.list.d; do runuser -u app -- ln -s /etc/sysctl.d /home/app/$name; done");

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

    @Test
    void addsSettingsLikeAnsible() throws Exception {
        assertSettingsMatchAnsible(
                "modprobe base; mkdir /mnt/source /mnt/old; mount -t tmpfs -o size=1m old /mnt/old; echo '@daily old' | crontab -",
                """
    [{"community.general.modprobe": {"name": "filter", "params": "a=1 b=2", "persistent": "present"}},
     {"community.general.modprobe": {"name": "fixed"}},
     {"dpkg_selections": {"name": "sed", "selection": "hold"}},
     {"ansible.posix.mount": {"path": "/mnt/a b/c", "src": "new", "fstype": "tmpfs", "opts": "mode=750", "state": "mounted"}},
     {"ansible.posix.mount": {"path": "/mnt/old", "src": "old", "fstype": "tmpfs", "opts": "noexec,size=2m", "state": "mounted"}},
     {"ansible.posix.mount": {"path": "/mnt/bound", "src": "/mnt/source", "fstype": "none", "opts": "bind,ro", "state": "mounted"}},
     {"cron": {"name": "backup", "job": "true", "hour": 2, "user": "ops"}},
     {"cron": {"name": "PATH", "value": "/bin", "env": true}},
     {"hostname": {"name": "renamed.example"}},
     {"community.general.locale_gen": {"name": "en_GB"}}]""");
    }

    @Test
    void removesSettingsLikeAnsible() throws Exception {
        assertSettingsMatchAnsible("""
    modprobe filter a=1; echo filter >/etc/modules-load.d/site.conf; echo options filter a=1 >/etc/modprobe.d/site.conf
    mkdir /mnt/source /mnt/bound /mnt/old; mount -t tmpfs -o size=1m,nosuid old /mnt/old; mount -o bind,ro /mnt/source /mnt/bound
    echo /swap none swap sw 0 0 >/etc/fstab; printf '#Ansible: backup\\n@daily true\\n' | crontab -""", """
    [{"ansible.posix.mount": {"path": "/mnt/old", "state": "unmounted"}},
     {"ansible.posix.mount": {"path": "/mnt/bound", "state": "unmounted"}},
     {"community.general.modprobe": {"name": "filter", "state": "absent", "persistent": "absent"}},
     {"ansible.posix.mount": {"name": "none", "fstype": "swap", "state": "absent"}},
     {"cron": {"name": "backup", "state": "absent"}}]""");
    }

    /** The properties {@code seed} and {@code rounds} select the tasks. */
    @Test
    void editsConfigurationLikeAnsible() throws Exception {
        var edits = new ConfigurationEdits(Long.getLong("seed", 1), Integer.getInteger("rounds", 5));
        describeAfterAnsible(edits.setup(), edits.tasksAsJson());
        applyTasks(edits.tasksAsJson(), Ending.SUCCEEDED);
        assertSettings("expected");
    }

    @Test
    void suppliesPathsAndFactsThatDependOnEarlierTasks() throws Exception {
        describeAfterAnsible(":", """
    [{"tempfile": {"path": "/mnt", "state": "directory", "suffix": ".x"}}, {"tempfile": {"path": "/mnt", "suffix": ".x"}}]""");
        applyTasks("""
    - user: {name: app, group: mail}
    - ansible.posix.authorized_key: {user: app, key: ssh-rsa AAAA one}
    - {tempfile: {path: /mnt, state: '{{ item }}', suffix: .x}, loop: [directory, file], register: made}
    - hostname: {name: renamed.example}
    - copy: {dest: '{{ made.results[0].path }}/name', content: '{{ ansible_hostname }}'}
    """, Ending.SUCCEEDED);
        assertThat(
                        run("find /home/app/.ssh /mnt/ansible.*.x -printf '%y %m %u:%g\\n' | sort; cat /home/app/.ssh/authorized_keys /mnt/*/name")
                                .lines())
                .containsExactly(
                        "d 700 app:mail",
                        "d 700 root:root",
                        "f 600 app:mail",
                        "f 600 root:root",
                        "f 644 root:root",
                        "ssh-rsa AAAA one",
                        "renamed");
        var selectTemporaryPaths = " | sed -n 's,^/mnt/ansible[.][a-z0-9_]*[.]x ,,p' | sort";
        assertThat(run("describe_settings" + selectTemporaryPaths))
                .hasLineCount(2)
                .isEqualTo(run("cat /root/expected" + selectTemporaryPaths));
    }

    /** Ansible's module needs the script apt-key, which Debian 12 still has. */
    @Test
    void editsKeyringLikeAnsible() throws Exception {
        var image = TestClusterImages.ensureExternalEtcdImage(DebianSuite.BOOKWORM, _ -> {});
        new ClusterShell(
                        host.directory(),
                        Map.of("image", image, "host", host.node().containerId()))
                .run("""
    source=$(docker create "$image")
    trap 'docker rm "$source"' EXIT
    docker cp "$source:/usr/bin/apt-key" - | docker exec -i "$host" tar -x -C /root
    """);
        var tasks = """
    [{"apt_key": {"file": "/root/first.asc", "keyring": "/mnt/ring.gpg"}},
     {"apt_key": {"file": "/root/second.asc", "keyring": "/mnt/ring.gpg"}},
     {"apt_key": {"id": "%s", "keyring": "/mnt/ring.gpg", "state": "absent"}}]""".formatted(run("list_keys /root/first.asc"));
        var describe = "stat -c '%a %U:%G' /mnt/ring.gpg; gpg --show-keys /mnt/ring.gpg";
        run("cat >/root/tasks <<'END'\n" + tasks + "\nEND");
        var expected = run("reset_settings; (use_apt_key; run_modules); " + describe + "; reset_settings");

        applyTasks(tasks, Ending.SUCCEEDED);

        assertThat(run(describe)).isEqualTo(expected).contains(run("list_keys /root/second.asc"));
    }

    @Test
    void addsAndRemovesAptKeys() throws Exception {
        var first = run(
                "reset_settings; cp /root/first.asc /mnt/ring.asc; describe_settings >/root/original; list_keys /root/first.asc");
        var second = run("list_keys /root/second.asc");
        var tasks = """
    - apt_key: {url: 'file:///root/first.asc'}
    - apt_key: {file: /root/second.asc, keyring: /mnt/ring.asc}
    - apt_key: {id: '0x%s', keyring: /mnt/ring.asc, state: absent}
    """.formatted(first);
        var applied = applyTasks(tasks, Ending.SUCCEEDED);
        assertThat(run("list_keys /etc/apt/trusted.gpg.d/runbook.gpg; list_keys /mnt/ring.asc")
                        .lines())
                .containsExactly(first, second);
        assertThat(applyTasks(tasks, Ending.SUCCEEDED).plannedActions()).isZero();
        revert(applied);
        assertSettings("original");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    modprobe: {name: missing} | : | has no module
    modprobe: {name: fixed, state: absent} | : | built into
    dpkg_selections: {name: missing, selection: hold} | : | does not know
    locale_gen: {name: xx_XX} | : | no definition
    apt_key: {file: /root/first.asc, id: ABCDABCD} | : | no valid key
    mount: {path: /mnt/a, state: unmounted} | mount -m -t tmpfs a /mnt/a; touch /mnt/a/data | only in memory
    mount: {path: /mnt/a, src: /srv, fstype: none, opts: bind, state: mounted} | mount -m -t tmpfs a /mnt/a | already mounted
    mount: {path: /mnt/ops/a, src: a, fstype: tmpfs, state: mounted} | : | could replace
    mount: {path: /var/lib, src: a, fstype: tmpfs, state: mounted} | : | would be hidden
    private-path: {path: /mnt/ops, state: directory} | : | already exists
    tempfile: {path: /mnt/ops/link} | : | is not followed
    apt_key: {file: /root/first.asc, keyring: /mnt/ops/link/a.gpg} | : | is not followed
    """)
    void refusesImpossibleOrRedirectedSetting(String task, String setup, String message) throws Exception {
        run("reset_settings; install -d -o ops /mnt/ops; ln -s /etc/cron.d /mnt/ops/link; chown -h ops /mnt/ops/link; "
                + setup);
        assertThat(applyTasks("- " + task, Ending.REFUSED).details()).contains(message);
    }

    @Test
    void refusesMountOverOpenLogOfEtcd() throws Exception {
        run("reset_settings; mkdir -p /mnt/etcd/member/wal; systemd-run --unit=log-writer --service-type=exec"
                + " -p StandardOutput=file:/mnt/etcd/member/wal/0.wal sleep infinity");
        try {
            var result =
                    applyTasks("- mount: {path: /mnt/etcd, src: a, fstype: tmpfs, state: mounted}", Ending.REFUSED);
            assertThat(result.details()).contains("a running etcd would lose");
        } finally {
            run("systemctl stop log-writer");
        }
    }

    @Test
    void retainsLaterEditsOfSettings() throws Exception {
        run("reset_settings; mkdir /mnt/sources.list.d; describe_settings >/root/original");
        var files =
                "/etc/hostname /etc/locale.gen /var/spool/cron/crontabs/ops /mnt/sources.list.d/a.sources /mnt/ring.asc /mnt/private";

        var result = apply(
                """
    - hostname: {name: renamed}
    - locale-gen: {name: en_GB}
    - cron: {name: backup, job: 'true', user: ops}
    - apt-source: {name: a, directory: /mnt, fields: {types: deb}}
    - apt-key: {file: /root/first.asc, keyring: /mnt/ring.asc}
    - private-path: {path: /mnt/private}
    """ + RUN_STOPS,
                Ending.ROLLED_BACK,
                Recovery.rollBackAfter(
                        "hostname other; for file in " + files + "; do echo \"# edit of $file\" >>$file; done"));

        assertThat(result.details())
                .contains("the host name was changed after the step")
                .contains(files.split(" ", -1));
        assertThat(run("uname -n; hostname -F /etc/hostname")).isEqualTo("other");
        assertSettings("original");
        run("for file in " + files + "; do retained \"# edit of $file\"; done");
    }

    @Test
    void keepsSettingsAndDataOfOthers() throws Exception {
        run("reset_settings");
        var result = apply(
                """
    - mount: {path: /mnt/a, src: a, fstype: tmpfs, state: ephemeral}
    - mount: {path: /mnt/a, opts: noexec, state: remounted}
    - copy: {dest: /mnt/a/own, content: own}
    - modprobe: {name: base}
    - dpkg-selections: {name: sed, selection: hold}
    """ + RUN_STOPS,
                Ending.ROLLED_BACK,
                Recovery.rollBackAfter(
                        "touch /mnt/a/data /sys/module/base/busy; echo sed deinstall | dpkg --set-selections"),
                Recovery.rollBackAfter("mv /mnt/a/data /mnt"));
        assertThat(result.details()).contains("sed was changed after the step", "base stays loaded", "only in memory");
        assertThat(run("ls /mnt; dpkg --get-selections sed; reset_settings")).matches("data\nsed\\s+deinstall");
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "- modprobe: {name: filter, persistent: present}",
                "- dpkg-selections: {name: sed, selection: hold}",
                "- apt-key: {file: /root/first.asc}",
                "- mount: {path: /mnt/a, src: a, fstype: tmpfs, state: mounted}",
                "- cron: {name: backup, job: 'true'}",
                "- hostname: {name: renamed}",
                "- locale-gen: {name: en_GB}"
            })
    void settingPassesTheStepContract(String step) throws Exception {
        host.createContract(step, withFixture("reset_settings"), withFixture("describe_settings | md5sum"))
                .verify();
    }

    /** Checks a rollback, a run and a second run of the step that corresponds to a call of an Ansible module. */
    private void rollBackAndApply(String module, String json, String setup) throws Exception {
        var step = module.matches("apt|dnf")
                ? "- package: {use: " + module + ", " + json.substring(1) + "\n"
                : "- " + module + ": " + json + "\n";
        assertRollbackRestoresHost(setup, step);

        apply(step, Ending.SUCCEEDED);
        assertThat(apply(step, Ending.SUCCEEDED).plannedActions())
                .as("actions of a second run")
                .isZero();
    }

    /** Checks a run, a second run, a revert, and the revert of that revert. The tasks are a JSON array. */
    private void assertSettingsMatchAnsible(String setup, String tasks) throws Exception {
        describeAfterAnsible(setup, tasks);
        var applied = applyTasks(tasks, Ending.SUCCEEDED);
        assertSettings("expected");
        assertThat(applyTasks(tasks, Ending.SUCCEEDED).plannedActions())
                .as("actions of a second run")
                .isZero();
        var reverted = revert(applied);
        assertSettings("original");
        revert(reverted);
        assertSettings("expected");
    }

    /** Writes the descriptions {@code expected} and {@code original}, and leaves the host in the original state. */
    private void describeAfterAnsible(String setup, String tasks) {
        run("cat >/root/tasks <<'END'\n" + tasks + "\nEND");
        run("reset_settings; " + setup + "; run_modules; describe_settings >/root/expected");
        run("reset_settings; " + setup + "; describe_settings >/root/original");
    }

    private void assertSettings(String description) {
        assertThat(run("describe_settings | diff -a /root/" + description + " - || :"))
                .as("%s (<) and actual (>)", description)
                .isEmpty();
    }

    private static SystemdHost.Result revert(SystemdHost.Result run) throws Exception {
        var result = run.revert().call();
        assertThat(result.ending()).as(result.details()).isEqualTo(Ending.SUCCEEDED);
        return result;
    }

    private SystemdHost.Result applyTasks(String tasks, Ending expected) throws Exception {
        var result = host.applyPlaybook(tasks.indent(2));
        assertThat(result.ending()).as(result.details()).isEqualTo(expected);
        return result;
    }

    private void assertRollbackRestoresHost(String setup, String steps) throws Exception {
        assertHostUnchanged(setup, steps + LAST_STEP_FAILS, Ending.ROLLED_BACK, "exit 42");
    }

    private void prepareHost(String setup) {
        run("reset; " + setup + "; { describe; describe_units; } >/root/expected");
    }

    /** Returns the lines that the description of the host has lost and gained since {@link #prepareHost}. */
    private List<String> listChanges() {
        return run("{ describe; describe_units; } | diff /root/expected - | sed -n '/^[<>]/p'")
                .lines()
                .toList();
    }

    private void assertHostUnchanged(String setup, String steps, Ending ending, String message) throws Exception {
        prepareHost(setup);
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
