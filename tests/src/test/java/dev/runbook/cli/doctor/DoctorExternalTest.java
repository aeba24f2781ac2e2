package dev.runbook.cli.doctor;

import static dev.runbook.cli.doctor.Operator.awaitSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.members.EtcdTestBinaries;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.SampleStore;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Breaks an etcd cluster under systemd, checks the diagnosis, and follows the printed commands. */
@Tag("fleet")
class DoctorExternalTest {
    private static final String DATA = "/var/lib/etcd/default";
    private static final String ERASE_DATA = "systemctl kill -s KILL etcd; systemctl stop etcd; rm -rf " + DATA + "/*";

    private static final String ETCDCTL = "etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/etcd/pki/ca.crt"
            + " --cert=/etc/etcd/pki/peer.crt --key=/etc/etcd/pki/peer.key";

    private static final String SURVIVE_DELETION = """
        mkdir -p /etc/systemd/system/etcd.service.d
        # Without the periodic purge, etcd does not exit while a busy machine runs the diagnosis.
        printf '%s\\n' ETCD_MAX_SNAPSHOTS=0 ETCD_MAX_WALS=0 >>/etc/default/etcd
        printf '[Service]\\nUser=root\\n' >/etc/systemd/system/etcd.service.d/root.conf
        systemctl daemon-reload
        systemctl restart etcd
        """;

    /** The test cluster that can be reused, if the previous test left it in its original state. */
    private static Optional<ControlPlane> reusable = Optional.empty();

    private final ControlPlane cluster = takeCluster();
    private final TestClusterNode etcd1 = cluster.fleet().node("etcd1");
    private final TestClusterNode etcd2 = cluster.fleet().node("etcd2");
    private final TestClusterNode etcd3 = cluster.fleet().node("etcd3");
    private final Path directory;
    private final Operator operator;
    private final String object;

    DoctorExternalTest(@TempDir Path directory, TestInfo test) {
        this.directory = directory;
        this.operator = new Operator(
                cluster, LoginAccount.OPS, directory, EvidenceRecorder.createIfRequested(test, cluster, directory));
        this.object = cluster.writeUniqueObject("kept");
    }

    private static ControlPlane takeCluster() {
        var taken = reusable.orElseGet(() -> ControlPlane.external(ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3)));
        reusable = Optional.empty();
        return taken;
    }

    @AfterEach
    void removeChangedCluster() {
        if (reusable.isEmpty()) {
            cluster.fleet().close();
        }
    }

    @AfterAll
    static void removeCluster() {
        reusable.ifPresent(last -> last.fleet().close());
    }

    /** Asserts that every member still has the data, and lets the next test use the cluster. */
    private void expectDataAndReuseCluster() {
        assertThat(cluster.objectPresence(object)).isEqualTo(cluster.sameForAllNodes(true));
        reusable = Optional.of(cluster);
    }

    private static void run(TestClusterNode node, String script) {
        node.exec("(set -e\n" + script + "\n)").requireSuccess(script);
    }

    /** Stops a member, changes its host, and waits until the next start has failed. */
    private void breakStart(TestClusterNode node, String script) {
        run(node, "systemctl stop etcd\n" + script + "\nsystemctl start --no-block etcd");
        awaitSuccess(node, "systemctl is-failed etcd");
    }

    @Test
    void reportsNoProblemsOnHealthyClusterAndWritesReports() {
        var html = directory.resolve("doctor.html");
        var metrics = directory.resolve("doctor.prom");
        var result = operator.runDoctor("--json", "--html", html.toString(), "--metrics", metrics.toString())
                .expect(ExitCode.DONE);
        assertThat(result.stdout())
                .contains("\"type\":\"certificate\"", "\"role\":\"leader\"", "\"status\":\"healthy\"")
                .doesNotContain("root-cause");
        assertThat(html).content().contains("Healthy: no problem was found.");
        assertThat(metrics)
                .content()
                .contains("runbook_doctor_causes{severity=\"error\"} 0", "path=\"/etc/etcd/pki/peer.crt\"");
        expectDataAndReuseCluster();
    }

    @Test
    void reportsStoppedMemberInDiagnosisAndInPreflightFailure() throws IOException {
        run(etcd2, "systemctl stop etcd");
        var report = operator.expectCause("etcd2: etcd is stopped");
        var page = directory.resolve("incomplete.html");
        assertThat(operator.runDoctor("--backups", "/unmounted/prod", "--html", page.toString())
                        .expect(ExitCode.BAD_INPUT)
                        .toString())
                .as("the output with a store that cannot be read")
                .contains("etcd2: etcd is stopped", "/unmounted of store /unmounted/prod does not exist");
        assertThat(page).doesNotExist();
        var refused = operator.program()
                .run(cluster.applyArguments(Path.of("maintain"), LoginAccount.OPS, "keep=10"))
                .expect(ExitCode.PREFLIGHT);
        assertThat(refused.stderr())
                .endsWith(report.text()
                        .substring(
                                report.text().indexOf("Cause 1: "),
                                report.text().indexOf("\nProtection: ")));
        operator.followFirstStep(report);
        expectDataAndReuseCluster();
    }

    @ParameterizedTest
    @Tag("thorough")
    @ValueSource(strings = {"member", "member/snap/db"})
    void rescuesDeletedFilesOfRunningMemberNextToStaleMember(String deleted) throws IOException {
        run(etcd1, SURVIVE_DELETION);
        run(etcd3, "systemctl stop etcd");
        cluster.fleet().putKey("later", "kept");
        run(etcd2, ERASE_DATA);
        Poller.pollUntil(
                "etcd1 to lose its leader",
                Duration.ofMinutes(1),
                () -> etcd1.exec(ETCDCTL + " endpoint status -w json").stdout().contains("\"leader\"")
                        ? "it has a leader"
                        : "");
        run(etcd1, "rm -r " + DATA + "/" + deleted);

        var refused = operator.program()
                .run(cluster.applyArguments(Path.of("restore-lost-quorum"), LoginAccount.OPS, "{}"))
                .expect(ExitCode.PREFLIGHT);
        System.out.println(refused);
        assertThat(refused.stderr()).contains("[database-deleted]", "do not stop that member");
        var restoreOther = cluster.applyArguments(
                Path.of("restore"), LoginAccount.OPS, "snapshot=" + saveSnapshotOfOtherHistory());
        assertThat(operator.program()
                        .run(restoreOther)
                        .expect(ExitCode.PREFLIGHT)
                        .stderr())
                .contains("[database-deleted]", "the snapshot has another history");
        operator.followFirstStep(operator.expectCause(".*the data files were deleted.*"));

        assertThat(cluster.fleet().getValue(etcd3, "later")).contains("kept");
    }

    /** Saves a snapshot of a new cluster that has a higher revision than the tested one. */
    private Path saveSnapshotOfOtherHistory() throws IOException {
        var encoded = etcd3.exec("""
                set -e; cd "$(mktemp -d)"
                timeout 60 etcd --listen-client-urls http://127.0.0.1:12379 --advertise-client-urls http://127.0.0.1:12379 \\
                    --listen-peer-urls http://127.0.0.1:12380 >/dev/null 2>&1 &
                until curl -fs http://127.0.0.1:12379/health >/dev/null; do sleep 0.2; done
                curl -fs -d '{"key":"YQ=="}' 'http://127.0.0.1:12379/v3/kv/put?[1-500]' >/dev/null
                etcdctl --endpoints 127.0.0.1:12379 snapshot save other.db >/dev/null
                kill $!; base64 other.db
                """).requireSuccess("save another history");
        return Files.write(
                directory.resolve("other.db"), Base64.getMimeDecoder().decode(encoded));
    }

    @Test
    void findsDataThatTheMembersStartedWithout() {
        var nodes = cluster.fleet().nodes();
        var stop = "systemctl kill -s KILL etcd; systemctl stop etcd; ";
        // The members also get their key through a group of the unit, which the check of a restart must allow.
        nodes.forEach(node -> run(node, stop + """
                mkdir -p /srv/disk/etcd /run/systemd/system/etcd.service.d; mv %s/member /srv/disk/etcd/
                printf '[Service]\\nSupplementaryGroups=adm\\n' >/run/systemd/system/etcd.service.d/group.conf
                chown root:adm /etc/etcd/pki/peer.key; chmod 640 /etc/etcd/pki/peer.key
                systemctl daemon-reload""".formatted(DATA)));
        nodes.forEach(node -> run(node, "systemctl start --no-block etcd"));
        cluster.awaitHealthy();

        assertThat(operator.expectCause("the cluster may lack writes that etcd\\d has")
                        .text())
                .contains(":/srv/disk/etcd is at revision", "restore-lost-quorum", "the search for mislaid etcd data");

        // The data of the empty start stays on the disks, and is no reason for an alarm.
        cluster.fleet().putKey("after-empty-start", "value");
        nodes.forEach(node ->
                run(node, stop + "mv " + DATA + "/member /srv/disk/member.bad; mv /srv/disk/etcd/member " + DATA));
        nodes.forEach(node -> run(node, "systemctl start --no-block etcd"));
        operator.expectHealthy();
        assertThat(cluster.objectPresence(object)).isEqualTo(cluster.sameForAllNodes(true));
    }

    @Test
    @Tag("thorough")
    void signsExpiredCaAgain() throws IOException {
        var key = Files.readString(cluster.fleet().directory().resolve("etcd-ca.key"));
        for (var node : cluster.fleet().nodes()) {
            run(
                    node,
                    "cd /etc/etcd/pki; echo '" + key + "' >ca.key\n"
                            + "openssl x509 -in ca.crt -signkey ca.key -days 0 >expired; cat expired >ca.crt\n"
                            + "sleep 1; systemctl restart --no-block etcd");
        }

        var report = operator.expectCause("the certificate authority CN=etcd-ca has expired");

        assertThat(report.text()).contains("Outage: ");
        operator.followFirstStep(report);
        assertThat(cluster.objectPresence(object)).isEqualTo(cluster.sameForAllNodes(true));
    }

    @Test
    void movesMemberToNewAddressOfItsHost() throws IOException {
        var first = etcd3.address();
        var second = first.replaceFirst("\\d+$", "53");
        var caKey = cluster.fleet().directory().resolve("etcd-ca.key");
        var members = cluster.fleet().runEtcdctl(etcd1, "member", "list").requireSuccess("list the members");
        var cause = "etcd3: the address of the host has changed from %s to %s";

        run(etcd3, "systemctl stop etcd");
        awaitSuccess(etcd1, ETCDCTL + " endpoint health");
        operator.changeAddress(etcd3, first, second);
        breakStart(etcd3, "");
        var report = operator.expectCause(cause.formatted(first, second));
        assertThat(report.text()).contains("set the shell variable ETCD_CA_KEY");
        operator.paste("ETCD_CA_KEY=" + caKey + "\n" + report.listScripts().getFirst());
        awaitSuccess(etcd1, ETCDCTL + " endpoint health --cluster");

        // On the way back, the host has the CA's key, and somebody has already corrected the settings.
        run(etcd3, "systemctl stop etcd\necho '" + Files.readString(caKey) + "' >/etc/etcd/pki/ca.key");
        awaitSuccess(etcd1, ETCDCTL + " endpoint health");
        operator.changeAddress(etcd3, second, first);
        run(etcd3, "sed -i s/%s/%s/g /etc/default/etcd".formatted(second, first));

        operator.followFirstStep(operator.expectCause(cause.formatted(second, first)));

        run(etcd3, "rm /etc/etcd/pki/ca.key /etc/etcd/pki/*~ /etc/etcd/pki/*.csr");
        assertThat(cluster.fleet().runEtcdctl(etcd3, "member", "list").stdout()).isEqualTo(members);
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void rejoinsMemberWithEmptyDataDirectory() throws IOException {
        run(etcd3, ERASE_DATA);
        operator.followFirstStep(operator.expectCause("etcd3: the member has lost its data"));
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void restoresQuorumFromLastMemberWithData() throws IOException {
        run(etcd2, ERASE_DATA);
        run(etcd3, ERASE_DATA);
        awaitNoLeader(etcd1);
        var report = operator.expectCause("quorum is lost: .*");
        assertThat(report.text().lines()).hasSizeLessThanOrEqualTo(30);
        operator.followFirstStep(report);
        expectDataAndReuseCluster();
    }

    static void awaitNoLeader(TestClusterNode node) {
        awaitSuccess(node, ETCDCTL + " endpoint status 2>&1 | grep -q 'no leader'");
    }

    @Test
    void rollsBackUnfinishedRunInsteadOfStartingStoppedMembers() throws IOException {
        var runbook = Files.writeString(directory.resolve("stop.yml"), """
            name: Restart a member slowly
            hosts: etcd
            steps:
              - preflight:
              - hosts: etcd3
                stop-etcd:
              - wait-for: {path: /root/never}
                timeout: 5m
              - hosts: etcd3
                start-etcd:
              - verify:
            """);
        var arguments = new ArrayList<>(List.of("apply", runbook.toString(), "--yes", "--json"));
        arguments.addAll(cluster.connectionArguments(LoginAccount.OPS));
        var process = new CliRunner(directory.resolve("other-controller"))
                .start(arguments)
                .awaitStep("wait-for");
        process.signal("KILL").awaitResult(CliRunner.TIMEOUT);
        operator.followFirstStep(
                operator.expectCause("etcd1, etcd2, etcd3: run \\S+ did not finish, and still holds the locks"));
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void startsTwoStoppedMembersInsteadOfRestoring() throws IOException {
        run(etcd2, "systemctl stop etcd");
        run(etcd3, "systemctl stop etcd");
        awaitNoLeader(etcd1);
        operator.followFirstStep(operator.expectCause("etcd2, etcd3: etcd is stopped"));
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void removesMemberWhoseHostNoLongerExists() throws IOException {
        etcd3.kill();
        awaitSuccess(etcd1, ETCDCTL + " endpoint health");
        operator.paste(operator.expectCause("etcd3: the host is unreachable")
                .listScripts()
                .getLast());
        operator.expectCause("etcd3: the host is unreachable, and is no longer a member of the cluster");
        removeFromInventory(etcd3);
        operator.runDoctor().expect(ExitCode.DONE);
    }

    @Test
    @Tag("thorough")
    void suggestsCheckingUnreachableHostsBeforeRestoringQuorum() throws IOException {
        etcd2.kill();
        etcd3.kill();
        awaitNoLeader(etcd1);
        var report = operator.expectCause("quorum is lost: .*");
        assertThat(report.text().lines()).hasSizeLessThanOrEqualTo(30);
        assertThat(report.listScripts().getFirst()).doesNotContain("runbook apply");
        operator.paste(report.listScripts().getLast());
        removeFromInventory(etcd2);
        removeFromInventory(etcd3);
        operator.runDoctor().expect(ExitCode.DONE);
        assertThat(cluster.fleet().getValue("/registry/configmaps/default/" + object))
                .isPresent();
    }

    private void removeFromInventory(TestClusterNode node) throws IOException {
        var inventory = cluster.fleet().inventory(LoginAccount.OPS);
        Files.writeString(inventory, Files.readString(inventory).replaceFirst(" +" + node.name() + ":\n.*\n.*\n", ""));
    }

    @Test
    @Tag("thorough")
    void restoresLatestBackupWhenAllDataIsLost() throws IOException, GeneralSecurityException {
        var store = SampleStore.create(directory);
        operator.program()
                .run(cluster.applyArguments(
                        Path.of("backup-offsite"),
                        LoginAccount.OPS,
                        "to=" + store.directory(),
                        "-e",
                        "encrypt_to=" + store.recipient()))
                .expect(ExitCode.DONE);
        cluster.fleet().nodes().forEach(node -> run(node, ERASE_DATA));
        operator.followFirstStep(operator.expectCause(
                "no member has usable data",
                "--backups",
                store.directory().toString(),
                "--identity",
                store.identity().toString()));
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void reportsWhetherOldRevisionsOrCurrentKeysFilledDatabase() throws IOException {
        for (var node : cluster.fleet().nodes()) {
            run(node, "echo ETCD_QUOTA_BACKEND_BYTES=16777216 >>/etc/default/etcd; systemctl restart etcd");
        }
        fillDatabase("/registry/widgets/shop/noisy");
        operator.followFirstStep(operator.expectCause("old revisions have filled the database .*"));
        fillDatabase("/registry/widgets/shop/widget-$number");
        operator.followFirstStep(operator.expectCause("the current keys have filled the database .*"));
        cluster.writeUniqueObject("accepted");
    }

    private void fillDatabase(String key) {
        cluster.awaitHealthy();
        run(
                etcd1,
                "for number in $(seq 300); do head -c 150000 /dev/urandom | base64 | " + ETCDCTL + " put " + key
                        + " 2>&1" + " | grep -q 'space exceeded' && exit; done; false");
    }

    @Test
    @Tag("thorough")
    void diagnosesFullDiskAndSuggestsStartingMemberAfterCleanup() throws IOException {
        run(etcd3, """
            systemctl stop etcd
            cp -a /var/lib/etcd /root/etcd
            mount -t tmpfs -o size=300m tmpfs /var/lib/etcd
            cp -a /root/etcd/. /var/lib/etcd
            systemctl start etcd
            head -c 300m /dev/zero >/var/lib/etcd/core.1234 || :
            """);
        // etcd has preallocated its files, so it fails only when the files have to grow.
        awaitSuccess(etcd3, "head -c 900000 /dev/urandom | " + ETCDCTL + " put large; systemctl is-failed etcd");
        var report = expectCauseOnTmpfs("etcd3: the file system /var/lib/etcd is full");
        assertThat(operator.paste(report.listScripts().getFirst())).contains("/var/lib/etcd/core.1234");
        run(etcd3, "rm /var/lib/etcd/core.1234");
        followFirstStepOnTmpfs(expectCauseOnTmpfs("etcd3: etcd exited because its disk was not writable"));

        run(etcd3, "mount -o remount,nr_inodes=50 /var/lib/etcd; seq -f /var/lib/etcd/file%g 50 | xargs touch || :");
        expectCauseOnTmpfs("etcd3: the file system /var/lib/etcd has no free inodes");
        run(etcd3, "systemctl stop etcd; rm /var/lib/etcd/file*; mount -o remount,ro /var/lib/etcd");
        expectCauseOnTmpfs("etcd3: the file system /var/lib/etcd is mounted read-only");
    }

    private Operator.Report expectCauseOnTmpfs(String pattern) {
        return operator.expectCauses(List.of(pattern, "etcd3: the member keeps its data only in memory"));
    }

    private void followFirstStepOnTmpfs(Operator.Report report) throws IOException {
        operator.paste(report.listScripts().getFirst());
        cluster.awaitHealthy();
        operator.expectCause("etcd3: the member keeps its data only in memory");
    }

    @Test
    @Tag("thorough")
    void upgradesMemberWithOlderMinorVersion() throws IOException {
        var old = EtcdTestBinaries.extract(DebianSuite.BOOKWORM, directory).resolve("etcd");
        operator.paste("docker cp " + old + " " + etcd3.containerId() + ":/root/etcd-3.4");
        breakStart(etcd3, "cp /root/etcd-3.4 /usr/bin/etcd");
        var report = operator.expectCause("etcd3: etcd 3.4.23 cannot start in a cluster that runs etcd 3.5.16");
        assertThat(report.text()).contains("cluster cannot be downgraded");
        operator.followFirstStep(report);
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void finishesUpgradeWhenRunningMembersHaveDifferentMinorVersions() throws IOException {
        var old = EtcdTestBinaries.extract(DebianSuite.BOOKWORM, directory).resolve("etcd");
        cluster.fleet().nodes().forEach(node -> run(node, ERASE_DATA));
        operator.paste("docker cp " + old + " " + etcd3.containerId() + ":/root/etcd-3.4");
        run(etcd3, "cp /root/etcd-3.4 /usr/bin/etcd");
        cluster.fleet().nodes().forEach(node -> run(node, "systemctl start --no-block etcd"));
        cluster.fleet().nodes().forEach(node -> awaitSuccess(node, ETCDCTL + " put started yes"));

        var report = new Operator.Report(operator.runDoctor().stdout());

        assertThat(report.text()).contains("etcd3: the member runs an older minor version than etcd 3.5.16");
        operator.followFirstStep(report);
    }

    @Test
    @Tag("thorough")
    void rejoinsMemberThatWasRestoredIntoSeparateCluster() throws IOException {
        restoreIntoSeparateCluster(etcd1);
        operator.followFirstStep(operator.expectCause("etcd1: the member belongs to a different cluster"));
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void diagnosesBlockedPeerPort() throws IOException {
        run(etcd2, "for port in sport dport; do ip rule add priority 100 ipproto 6 $port 2380 blackhole; done");
        awaitNoLeader(etcd2);
        var report = operator.expectCause("etcd2: the network blocks connections between this member and its peers");
        assertThat(operator.paste(report.listScripts().getFirst())).contains("dport 2380 blackhole");
        run(etcd2, "ip rule flush priority 100");
        operator.expectHealthy();
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void diagnosesSlowDiskOfMember() throws IOException {
        var pid = operator.paste(
                        "docker top " + etcd2.containerId() + " -o pid,comm | awk '$2 == \"etcd\" { print $1 }'")
                .strip();
        var delay = new ProcessBuilder(
                        "strace",
                        "-f",
                        "-o",
                        "/dev/null",
                        "-e",
                        "trace=fdatasync",
                        "-e",
                        "inject=fdatasync:delay_exit=200ms",
                        "-p",
                        pid)
                .start();
        try {
            assertThat(delay.errorReader(StandardCharsets.UTF_8).readLine()).contains("attached");
            var html = directory.resolve("doctor.html");
            operator.expectCause("etcd2: the disk is too slow for etcd", "--duration", "6s", "--html", html.toString());
            assertThat(html).content().contains("the disk is too slow", "<svg");
        } finally {
            delay.destroy();
        }
        delay.onExit().join();
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void repairsClusterInWhichOneMemberIsStoppedAndAnotherLostItsData() throws IOException {
        run(etcd1, ERASE_DATA);
        run(etcd2, "systemctl stop etcd");
        awaitNoLeader(etcd3);
        var scripts = operator.expectCauses(List.of("etcd2: etcd is stopped", "etcd1: the member has lost its data"))
                .listScripts();
        operator.paste(scripts.getFirst());
        awaitSuccess(etcd2, ETCDCTL + " endpoint health");
        operator.paste(scripts.getLast());
        operator.expectHealthy();
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void explainsWhyMemberDoesNotStart() throws IOException {
        breakStart(etcd3, "chown -R root: " + DATA);
        operator.followFirstStep(
                operator.expectCause("etcd3: etcd runs as the user etcd, who cannot access the data directory"));

        breakStart(etcd3, "mv /usr/bin/etcd /root/etcd-moved");
        operator.expectCause("etcd3: etcd lacks a file or an image that it needs");

        breakStart(
                etcd3,
                "mv /root/etcd-moved /usr/bin/etcd; systemd-run -u squatter systemd-socket-activate -a -l 2380 true;"
                        + " sleep 1");
        var report = operator.expectCause("etcd3: etcd exited because another process uses its port");
        assertThat(operator.paste(report.listScripts().getFirst())).containsPattern(":2380 .*systemd-socket");

        breakStart(etcd3, "systemctl stop squatter; echo ETCD_SNAPSHOT_COUNT=many >>/etc/default/etcd");
        report = operator.expectCause("etcd3: etcd exits because its configuration has an invalid setting");
        run(etcd3, "sed -i /=many/d /etc/default/etcd");
        operator.paste(report.listScripts().getLast());
        operator.expectHealthy();
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void rejoinsMemberWithDamagedFiles() throws IOException {
        breakStart(etcd3, "dd if=/dev/zero of=" + DATA + "/member/snap/db bs=8k count=1 conv=notrunc");
        operator.followFirstStep(operator.expectCause("etcd3: the member's data is damaged"));
        breakStart(
                etcd2,
                "for wal in " + DATA
                        + "/member/wal/*.wal; do printf XXXXXXXX | dd of=$wal bs=1 seek=40 conv=notrunc; done");
        operator.followFirstStep(operator.expectCause("etcd2: the member's data is damaged"));
        run(etcd1, "rm -rf " + DATA + "/*");
        operator.followFirstStep(operator.expectCause("etcd1: the member has lost its data"));
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void restartsHungMember() throws IOException {
        run(etcd3, "systemctl kill -s STOP etcd");
        awaitSuccess(etcd1, ETCDCTL + " endpoint health");
        operator.followFirstStep(
                operator.expectCause("etcd3: etcd is running, but responds neither to clients nor to peers"));
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void replacesMemberNamedInCorruptAlarm() throws IOException {
        raiseAlarm(etcd1, "CORRUPT", findMemberId("etcd2"));
        operator.followFirstStep(
                operator.expectCause("etcd2: the member's data differs from the data of the other members"));
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void suggestsPromotingMemberThatIsStillLearner() throws IOException {
        run(etcd3, ERASE_DATA + "; sed -i s/STATE=new/STATE=existing/ /etc/default/etcd");
        awaitSuccess(etcd1, ETCDCTL + " member remove " + findMemberId("etcd3"));
        awaitSuccess(etcd1, ETCDCTL + " member add etcd3 --learner --peer-urls=https://" + etcd3.address() + ":2380");
        run(etcd3, "systemctl start etcd");
        operator.followFirstStep(operator.expectCause("etcd3: the member is a learner, .*"));
        expectDataAndReuseCluster();
    }

    private static void restoreIntoSeparateCluster(TestClusterNode node) {
        run(node, ETCDCTL + " snapshot save /root/alone.db\n" + """
            systemctl stop etcd
            . /etc/default/etcd
            rm -rf "$ETCD_DATA_DIR"
            etcdutl snapshot restore /root/alone.db --name "$ETCD_NAME" --data-dir "$ETCD_DATA_DIR" \\
              --initial-cluster "$ETCD_NAME=$ETCD_INITIAL_ADVERTISE_PEER_URLS" --initial-advertise-peer-urls "$ETCD_INITIAL_ADVERTISE_PEER_URLS"
            chown -R etcd: "$ETCD_DATA_DIR"
            systemctl start etcd\
            """);
    }

    @Test
    @Tag("thorough")
    void restoresAllHostsFromSeparateClusterWithNewerData() throws IOException {
        restoreIntoSeparateCluster(etcd1);
        run(etcd1, ETCDCTL + " put newer yes");

        operator.followFirstStep(
                operator.expectCauses(List.of("etcd1: the member leads a separate cluster, .*", "etcd1: .*")));

        assertThat(cluster.fleet().getValue(etcd3, "newer")).contains("yes");
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void restoresHostsThatEachRestoredSnapshotAlone() throws IOException {
        cluster.fleet().nodes().forEach(node -> run(node, ETCDCTL + " snapshot save /root/alone.db"));
        cluster.fleet().nodes().forEach(node -> run(node, """
            %s
            rmdir %2$s
            etcdutl snapshot restore /root/alone.db --data-dir %2$s
            chown -R etcd: %2$s
            systemctl start etcd\
            """.formatted(ERASE_DATA, DATA)));
        run(etcd2, ETCDCTL + " put newer yes");

        operator.followFirstStep(operator.expectCause("etcd1, etcd2, etcd3: the hosts form separate clusters, .*"));

        assertThat(cluster.fleet().getValue(etcd3, "newer")).contains("yes");
        expectDataAndReuseCluster();
    }

    /** Edits the configuration of members, and restarts them without waiting for a quorum. */
    private static void reconfigure(List<TestClusterNode> nodes, String expression) {
        nodes.forEach(node -> run(node, "systemctl kill -s KILL etcd; systemctl stop etcd"));
        nodes.forEach(node -> run(
                node,
                "sed -i '/PEER_URLS/%s' /etc/default/etcd; systemctl start --no-block etcd".formatted(expression)));
        nodes.forEach(node -> awaitSuccess(node, "ss -ltn | grep -q ':23[89]0 '"));
    }

    @Test
    @Tag("thorough")
    void repairsPeerUrlsThatDifferFromMemberList() throws IOException {
        var cause = ": the member list has other peer URLs than the configuration, .*";
        reconfigure(List.of(etcd3), "s/:2380/:2390/");
        operator.followFirstStep(operator.expectCause("etcd3" + cause));

        reconfigure(cluster.fleet().nodes(), "s/https:/http:/");
        operator.followFirstStep(operator.expectCause("etcd1, etcd2, etcd3" + cause));
        assertThat(cluster.objectPresence(object)).isEqualTo(cluster.sameForAllNodes(true));
    }

    @Test
    @Tag("thorough")
    void namesMemberThatWasAddedButNeverStarted() throws IOException {
        awaitSuccess(etcd1, ETCDCTL + " member add etcd4 --peer-urls=https://" + etcd1.address() + ":2390");
        run(etcd3, "systemctl stop etcd");
        awaitNoLeader(etcd1);
        operator.paste(operator.expectCauses(List.of("a member was added, but has never .*", "etcd3: etcd is stopped"))
                .listScripts()
                .getFirst());
        cluster.awaitHealthy();
        operator.followFirstStep(operator.expectCause("the member \\S+ was added, but has never started"));
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void namesHostWithAnotherCa() {
        run(etcd3, """
            cd /etc/etcd
            cp -a pki pki.original
            cd pki
            new='openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 300'
            $new -subj /CN=etcd-ca -addext basicConstraints=CA:TRUE -keyout ca.key -out ca.crt
            for name in peer server healthcheck-client; do
                $new -subj /CN=etcd3 -CA ca.crt -CAkey ca.key -keyout $name.key -out $name.crt \\
                    -addext extendedKeyUsage=serverAuth,clientAuth -addext subjectAltName=IP:127.0.0.1,IP:%s
            done\
            """.formatted(etcd3.address()));
        reconfigure(List.of(etcd3), "s/:2380/&/");

        operator.expectCause("etcd3: the host has another etcd CA than the other hosts, .*");

        run(etcd3, "cd /etc/etcd; rm -r pki; mv pki.original pki; systemctl restart etcd");
        operator.expectHealthy();
        // The cluster is not reused, because the logs of the peers still show rejected certificates.
        assertThat(cluster.objectPresence(object)).isEqualTo(cluster.sameForAllNodes(true));
    }

    @Test
    @Tag("thorough")
    void restoresQuorumFromIntactMemberNextToSeparateCluster() throws IOException {
        restoreIntoSeparateCluster(etcd1);
        run(etcd2, ERASE_DATA);
        awaitNoLeader(etcd3);

        var report = operator.expectCause("quorum is lost: .*");

        assertThat(report.listScripts().getFirst()).contains("survivor=etcd3", "data=etcd3:");
        operator.followFirstStep(report);
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void restoresCopyOfDataDirectoryWhenAllDataIsLost() throws IOException {
        run(etcd2, "systemctl stop etcd; cp -a " + DATA + " " + DATA + ".bak");
        cluster.fleet()
                .nodes()
                .forEach(node -> run(node, "systemctl stop etcd; rm -rf " + DATA + "/* " + DATA + ".runbook-*"));

        operator.followFirstStep(operator.expectCause("no member has usable data"));

        run(etcd2, "rm -r " + DATA + ".bak");
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void rescuesDeletedDatabaseFromRunningMember() throws IOException {
        // In a container, root lacks CAP_SYS_PTRACE and cannot read the open files of another user's process.
        cluster.fleet().nodes().forEach(node -> run(node, SURVIVE_DELETION));
        cluster.fleet().nodes().forEach(node -> run(node, "rm -rf " + DATA + "/*"));

        operator.followFirstStep(operator.expectCause("etcd1, etcd2, etcd3: the data files were deleted, .*"));

        assertThat(cluster.objectPresence(object)).isEqualTo(cluster.sameForAllNodes(true));
    }

    @Test
    @Tag("thorough")
    void removesMemberThatNeverStarted() throws IOException {
        awaitSuccess(etcd1, ETCDCTL + " member add ghost --peer-urls=https://" + etcd3.address() + ":2399");

        operator.followFirstStep(operator.expectCause("the member .* was added, but has never started"));

        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void replacesLostMemberWithEmptyHost() throws IOException {
        run(etcd3, ERASE_DATA + "; sed -i -e /^ETCD_NAME/s/etcd3/other/ -e /PEER_URLS/s/2380/2390/ /etc/default/etcd");

        var report = operator.expectCause("etcd3: the host is in the etcd group, but is not a member of the cluster");

        assertThat(report.listScripts().getFirst()).contains("replace-member");
        operator.followFirstStep(report);
    }

    @Test
    @Tag("thorough")
    void mountsDataDiskAndStartsMember() throws IOException {
        run(etcd3, """
            systemctl stop etcd
            mv /var/lib/etcd /root/disk
            mkdir /var/lib/etcd
            echo '/root/disk /var/lib/etcd none bind 0 0' >>/etc/fstab
            """);

        operator.paste(operator.expectCause("etcd3: the disk of the data directory is not mounted")
                .listScripts()
                .getFirst());

        operator.followFirstStep(operator.expectCause("etcd3: etcd is stopped"));
    }

    @Test
    @Tag("thorough")
    void shrinksDatabaseThatIsCloseToQuota() throws IOException {
        for (var node : cluster.fleet().nodes()) {
            run(node, "echo ETCD_QUOTA_BACKEND_BYTES=16777216 >>/etc/default/etcd; systemctl restart etcd");
        }
        var fill =
                "until [ $(" + ETCDCTL + " endpoint status -w fields | sed -n 's/^.DBSize. : //p') -gt 14000000 ]; do"
                        + " head -c 150000 /dev/urandom | base64 | " + ETCDCTL + " put noisy; done";
        run(etcd1, fill);
        var report = new Operator.Report(operator.runDoctor().stdout());
        assertThat(report.listScripts().getFirst()).contains("make-room");
        operator.followFirstStep(report);

        run(
                etcd1,
                fill + "; " + ETCDCTL + " compact --physical $(" + ETCDCTL
                        + " put noisy x -w fields | sed -n 's/^.Revision. : //p')");
        run(etcd1, "for number in 1 2 3; do sleep 0.2; " + ETCDCTL + " put noisy x; done");
        report = new Operator.Report(operator.runDoctor().stdout());
        assertThat(report.listScripts().getFirst()).contains("apply maintain");
        operator.followFirstStep(report);
    }

    @Test
    @Tag("thorough")
    void pointsMembersBackToTheirDataInsteadOfRestoring() throws IOException {
        var change = "sed -i /^ETCD_DATA_DIR/s,default,other, /etc/default/etcd";
        var title = "etcd2, etcd3: etcd is configured with a different data directory .*";
        List.of(etcd2, etcd3).forEach(node -> run(node, change));
        var beforeRestart = operator.expectCause(title);
        assertThat(beforeRestart.text()).doesNotContain("systemctl restart");
        operator.followFirstStep(beforeRestart);

        List.of(etcd2, etcd3).forEach(node -> breakStart(node, change));
        awaitNoLeader(etcd1);
        var report = operator.expectCause(title);

        assertThat(report.text()).doesNotContain("runbook apply");
        operator.followFirstStep(report);
        List.of(etcd2, etcd3).forEach(node -> run(node, "rm -rf /var/lib/etcd/other"));
        expectDataAndReuseCluster();
    }

    /** Runs etcd1 with --force-new-cluster, so that each side has a write that the other side lacks. */
    private void forceNewCluster() {
        run(etcd1, "systemctl stop etcd");
        awaitSuccess(etcd2, ETCDCTL + " put majority-" + object + " yes");
        run(
                etcd1,
                "echo ETCD_FORCE_NEW_CLUSTER=true >>/etc/default/etcd; systemctl start etcd;"
                        + " sed -i /FORCE_NEW/d /etc/default/etcd");
        awaitSuccess(etcd1, ETCDCTL + " put forced-" + object + " yes");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("thorough")
    void losesOnlyStatedWritesAfterForceNewCluster(boolean keepsForcedMember) throws IOException {
        forceNewCluster();
        List.of(etcd2, etcd3).forEach(node -> awaitSuccess(node, "! systemctl is-active etcd"));

        var report = operator.expectCause("etcd1: the member leads a separate cluster, .*");

        assertThat(report.text())
                .contains("--force-new-cluster", "Observed twice", "writes that only etcd1 has accepted are lost")
                .doesNotContain("no data loss");
        operator.paste(report.listScripts().get(keepsForcedMember ? 0 : 1));
        operator.expectHealthy();
        assertThat(cluster.fleet().getValue(etcd3, "forced-" + object).isPresent())
                .isEqualTo(keepsForcedMember);
        assertThat(cluster.fleet().getValue(etcd1, "majority-" + object).isPresent())
                .isEqualTo(!keepsForcedMember);
        expectDataAndReuseCluster();
    }

    private static void raiseAlarm(TestClusterNode node, String type, String memberId) {
        run(node, """
            cd /etc/etcd/pki
            curl -fsS --cacert ca.crt --cert peer.crt --key peer.key https://127.0.0.1:2379/v3/maintenance/alarm \\
              -d '{"action":"ACTIVATE","alarm":"%s","memberID":"%s"}'\
            """.formatted(type, Long.toUnsignedString(Long.parseUnsignedLong(memberId, 16))));
    }

    @Test
    @Tag("thorough")
    void clearsAlarmOfRemovedMember() throws IOException {
        var id = findMemberId("etcd3");
        raiseAlarm(etcd1, "NOSPACE", id);
        operator.program()
                .run(cluster.applyArguments(Path.of("remove-member"), LoginAccount.OPS, "member=etcd3"))
                .expect(ExitCode.DONE);
        run(etcd1, ETCDCTL + " put accepted yes");
        assertThat(operator.runDoctor("--json").stdout()).contains("\"losesData\":true", "\"source\":\"peers\"");
        operator.followFirstStep(operator.expectCause("etcd3: the host is in the etcd group, but is not a member .*"));

        raiseAlarm(etcd1, "NOSPACE", id);
        var report = operator.expectCause("a stale alarm blocks writes");

        assertThat(report.text()).contains(id + " names a member that is no longer in the cluster");
        operator.followFirstStep(report);
        run(etcd1, ETCDCTL + " put accepted again");
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void doesNotConcludeOutageFromTimeouts() throws IOException {
        // etcd commits its database every 100 ms. As in a cluster that is in use, the databases have earlier writes in
        // common, and the last write may be only in the logs.
        run(etcd1, "sleep 1 && " + ETCDCTL + " put last write");
        cluster.fleet().nodes().forEach(node -> run(node, "systemctl kill -s STOP etcd"));

        var report = operator.expectCause("etcd1, etcd2, etcd3: etcd did not answer in time, .*");

        assertThat(report.text()).startsWith("Unknown: ").doesNotContain("runbook apply", "systemctl restart");
        cluster.fleet().nodes().forEach(node -> run(node, "systemctl kill -s CONT etcd"));
        operator.followFirstStep(report);
        expectDataAndReuseCluster();
    }

    @Test
    @Tag("thorough")
    void deletesFilesThatEtcdNeverRemoves() throws IOException {
        run(etcd3, """
            systemctl stop etcd
            cp -a /var/lib/etcd/default /root/data
            mount -t tmpfs -o size=300m tmpfs /var/lib/etcd
            cp -a /root/data /var/lib/etcd/default
            systemctl start etcd
            cd /var/lib/etcd/default/member/snap
            for index in 1 2; do head -c 70m /dev/zero >0000000000000002-000000000000000$index.snap.broken; done
            """);

        var report = expectCauseOnTmpfs("etcd3: the file system /var/lib/etcd is full");

        assertThat(report.text()).contains("etcd never removes " + DATA + "/member/snap/*.snap.broken: 2 files");
        followFirstStepOnTmpfs(report);
    }

    private String findMemberId(String name) {
        return etcd1.exec(ETCDCTL + " member list | grep ' " + name + ",' | cut -d, -f1")
                .requireSuccess("list the members")
                .strip();
    }

    @Test
    @Tag("thorough")
    void doesNotSuggestRemovingMemberWhoseHostKeyChanged() {
        run(etcd3, "rm /etc/ssh/ssh_host_*; ssh-keygen -A; systemctl restart ssh");
        assertThat(operator.expectCause("etcd3: the host is up, but cannot be examined over SSH")
                        .text())
                .contains("has changed", "The member responds to its peers")
                .doesNotContain("remove-member");
    }
}
