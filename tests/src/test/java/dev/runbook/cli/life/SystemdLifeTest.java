package dev.runbook.cli.life;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.drill.DrillLeftovers;
import dev.runbook.cli.members.EtcdTestBinaries;
import dev.runbook.cli.salvage.QuorumLoss;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.Completes;
import dev.runbook.cli.testing.CompletionCheck;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.cli.testing.SampleStore;
import dev.runbook.cli.testing.SigningKey;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes one etcd cluster under systemd through the shipped runbooks, as over a year of operation, while a client writes.
 * After each runbook, every member must have exactly the acknowledged writes that no restore has discarded.
 *
 * <p>The cluster starts with etcd 3.4, and runs 3.5.16 after the second stage. Each stage can also be selected alone.
 */
@Tag("fleet")
@Order(1) // the longest class
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // set before the first stage
class SystemdLifeTest implements CompletionCheck.Subject {
    /** A peer URL at which no etcd member is listening. */
    private static final String LOST_PEER_URL = "https://127.0.0.9:2390";

    private static final String PKI = "cd /etc/etcd/pki\n";
    private static final String ETCDCTL = "ETCDCTL_API=3 etcdctl --endpoints https://127.0.0.1:2379 --cacert ca.crt"
            + " --cert healthcheck-client.crt --key healthcheck-client.key --command-timeout 30s";

    private Path directory;
    private ControlPlane members;
    private TestCluster fleet;
    private TestClusterNode first;
    private TestClusterNode last;
    private WriteLedger ledger;
    private String archiveRun = "";

    /** Whether the cluster has passed its last check. If not, the remaining stages fail without waiting for it. */
    private boolean intact = true;

    @BeforeAll
    void startCluster(@TempDir Path temporary) throws IOException {
        directory = temporary;
        fleet = ControlPlanes.leaseExternal(DebianSuite.BOOKWORM, 3);
        members = ControlPlane.external(fleet);
        members.installZstd();
        first = fleet.nodes().getFirst();
        last = fleet.nodes().getLast();
        ledger = WriteLedger.startOnMembers(fleet.nodes());
    }

    @AfterAll
    void removeCluster() {
        fleet.close();
    }

    @Override
    public CliRunner program() {
        return new CliRunner(directory.resolve("state"));
    }

    @BeforeEach
    void requireIntactCluster() {
        assertThat(intact).as("the earlier stages have left the cluster intact").isTrue();
    }

    @AfterEach
    void checkCluster() {
        if (intact) {
            intact = false;
            members.awaitHealthy();
            ledger.assertMatches(fleet, fleet.nodes());
            assertThat(listMembers())
                    .hasSize(3)
                    .allMatch(line -> line.contains(", started, ") && line.endsWith(", false"));
            assertThat(new HashSet<>(members.hashes(members.revision()).values()))
                    .hasSize(1);
            assertThat(ControlPlaneState.readLocks(members)).isEqualTo(members.sameForAllNodes(""));
            intact = true;
        }
    }

    /** The archiver then runs during all upgrades, membership changes and restores. */
    @Test
    @Order(0)
    @Completes("continuous-backup")
    void startsContinuousBackup() {
        archiveRun = apply("continuous-backup", "min_free_percent=0").runId();

        last.kill();
        last.start();
        members.awaitHealthy();

        assertThat(run(last, """
                systemctl is-active runbook-etcd-archive.timer
                systemctl start runbook-etcd-archive || systemctl start runbook-etcd-archive
                ls -d /var/lib/runbook-etcd-archive/log-* | wc -l
                """))
                .as("the state of the timer and the number of archived logs after a power failure")
                .isEqualTo("active\n1");
    }

    @Test
    @Order(1)
    @Completes({"backup", "upgrade-etcd", "restore-before-upgrade"})
    void undoesMinorUpgradeWithSnapshot() throws IOException {
        long kept = ledger.awaitWrite();
        var snapshot = backUp("before-upgrade.db");
        long firstLost = ledger.awaitWrite();

        var upgraded = changeVersion("upgrade-etcd", DebianSuite.TRIXIE);
        assertThat(upgraded.stdout())
                .contains("runs etcd " + DebianSuite.TRIXIE.etcdVersion() + " with cluster version 3.5");
        checkCluster();

        long lastLost = ledger.awaitWrite();
        // A data directory may contain files that etcd has not created.
        run(last, "cd /var/lib/etcd/default; mkdir lost+found; touch notes.txt");
        apply("restore-before-upgrade", "snapshot=" + snapshot, "version=3.4.23", "retained_by=" + upgraded.runId());
        ledger.acceptRestore(fleet, kept, firstLost, lastLost);
        assertRuns(DebianSuite.BOOKWORM.etcdVersion());
    }

    /** A downgrade by a minor version needs etcd 3.6, which Debian does not have. */
    @Test
    @Order(2)
    @Completes({"upgrade-etcd", "downgrade-etcd"})
    void upgradesAndReturnsToEarlierPatchVersion() throws IOException {
        apply(
                "upgrade-etcd",
                "version=" + EtcdTestBinaries.NEXT_PATCH_VERSION,
                "binaries=" + EtcdTestBinaries.extractAsNextPatchVersion(directory));
        assertRuns(EtcdTestBinaries.NEXT_PATCH_VERSION);
        checkCluster();
        changeVersion("downgrade-etcd", DebianSuite.TRIXIE);
    }

    @Test
    @Order(6)
    @Completes("renew-certificates")
    void renewsCertificatesThatExpireSoonOrLackTheClientUsage() throws IOException {
        var caKey = fleet.directory().resolve("etcd-ca.key");
        runOnAll(PKI + """
                cat >/run/ca.key <<'END'
                %s
                END
                echo extendedKeyUsage=serverAuth,clientAuth >/run/server.ext
                echo extendedKeyUsage=serverAuth >/run/peer.ext
                for role in server peer; do
                    openssl x509 -x509toreq -in $role.crt -signkey $role.key -copy_extensions copy |
                        openssl x509 -req -copy_extensions copy -CA ca.crt -CAkey /run/ca.key -set_serial 7 -days 2 \\
                            -extfile /run/$role.ext -out short.crt
                    chown etcd: short.crt; mv short.crt $role.crt
                done
                rm /run/ca.key
                """.formatted(Files.readString(caKey)));
        var checkServedCertificates = PKI + """
                for port in 2379 2380; do
                    openssl s_client -connect "$(hostname -i):$port" -cert server.crt -key server.key </dev/null 2>/dev/null |
                        openssl x509 -noout -checkend $((300 * 86400)) || :
                done | uniq
                """;
        assertThat(runOnAll(checkServedCertificates)).isEqualTo(members.sameForAllNodes("Certificate will expire"));
        // The open connections keep the cluster working, but the members could not connect again.
        var refused = attempt(CliRunner.shippedRunbook("make-room.yml"), List.of(), "quota_mib=4000");
        assertThat(refused.expect(ExitCode.PREFLIGHT).stderr())
                .contains("error[cannot-restart]", "/etc/etcd/pki/peer.crt", "lacks the extended key usage clientAuth");

        apply("renew-certificates", "ca_keys=" + caKey);

        assertThat(runOnAll(checkServedCertificates)).isEqualTo(members.sameForAllNodes("Certificate will not expire"));
    }

    @Test
    @Order(7)
    @Completes("rejoin")
    void rejoinsMemberThatLostItsData() {
        // The empty member never becomes ready, and systemd would wait 90 s for it.
        run(last, """
                systemctl stop etcd
                rm -rf /var/lib/etcd/default
                mkdir -p /run/systemd/system/etcd.service.d
                printf '[Service]\\nTimeoutStartSec=10\\n' >/run/systemd/system/etcd.service.d/impatient.conf
                systemctl daemon-reload
                systemctl start etcd || :
                rm /run/systemd/system/etcd.service.d/impatient.conf
                systemctl daemon-reload
                """);

        apply("rejoin", "member=" + last.name());

        // Rejoining a healthy member is rejected before anything is changed.
        attempt(CliRunner.shippedRunbook("rejoin.yml"), List.of(), "member=" + last.name())
                .expect(ExitCode.PREFLIGHT);
    }

    @Test
    @Order(8)
    @Completes({"remove-member", "add-member"})
    void removesMemberAndAddsItBackAfterFailedJoin() throws IOException {
        var member = "member=" + last.name();
        apply("remove-member", member);
        var two = listMembers();
        assertThat(two).hasSize(2);
        ledger.assertMatches(fleet, fleet.nodes().subList(0, 2));

        run(last, """
                rm -rf /var/lib/etcd/default
                mkdir -p /run/systemd/system/etcd.service.d
                printf '[Service]\\nExecStartPre=/bin/false\\n' >/run/systemd/system/etcd.service.d/broken.conf
                systemctl daemon-reload
                """);
        var impatient = RunbookText.shipped("add-member.yml")
                .withTimeout("Start the member", "15s")
                .writeTo(directory);
        attempt(impatient, List.of(), member).expect(ExitCode.ROLLED_BACK);
        assertThat(listMembers()).isEqualTo(two);

        run(last, "rm /run/systemd/system/etcd.service.d/broken.conf; systemctl daemon-reload");
        apply("add-member", member);
    }

    @Test
    @Order(9)
    @Completes("replace-member")
    void replacesLostMemberWithEmptyHost() {
        // The last host becomes an empty host, and a member that never responds takes its place in the member list.
        var oldId = findMemberId(last.name());
        run(last, "systemctl stop etcd; rm -rf /var/lib/etcd/default");
        changeMembers("member", "remove", oldId);
        changeMembers("member", "add", "lost", "--peer-urls=" + LOST_PEER_URL);
        var lostId = findMemberId(LOST_PEER_URL);

        apply("replace-member", "old_member=" + lostId, "member=" + last.name());

        assertThat(listMembers()).noneMatch(line -> line.startsWith(lostId + ","));
    }

    @Test
    @Order(10)
    @Completes("install-etcdutl")
    void installsRestoreToolOnEveryHost() throws IOException {
        var tool = extractBinaries(DebianSuite.TRIXIE).resolve("etcdutl");

        apply("install-etcdutl", "binary=" + tool);

        assertThat(runOnAll("cd /usr/local/bin; stat -c '%U %a' etcdutl; ./etcdutl version | head -n 1"))
                .isEqualTo(members.sameForAllNodes("root 755\netcdutl version: 3.5.16"));
    }

    @Test
    @Order(11)
    @Completes({"salvage", "restore-lost-quorum"})
    void restoresAllAcknowledgedWritesAfterQuorumLoss() {
        QuorumLoss.assertAcknowledgedWritesAreRestored(members, program(), directory);
    }

    @Test
    @Order(12)
    @Completes({"backup-offsite", "replay", "restore-pki", "restore"})
    void recoversWritesAfterBackupWhenTwoHostsAreReinstalled()
            throws IOException, GeneralSecurityException, InterruptedException {
        var store = SampleStore.create(directory);
        var signer = SigningKey.create(directory);
        var url = store.directory().toUri().toString();
        var identity = List.of("--identity", store.identity().toString());
        apply("backup-offsite", "to=" + url, "encrypt_to=" + store.recipient(), "sign_with=" + signer.privateKey());
        checkCluster();

        // Only the write-ahead log has the writes between the backup and this revision.
        long kept = ledger.awaitWrite();
        long revision = members.revision();
        long firstLost = ledger.awaitWrite();
        var snapshot = directory.resolve("replayed.db");
        attempt(
                        CliRunner.shippedRunbook("replay.yml"),
                        identity,
                        "snapshot=" + url,
                        "until=" + revision,
                        "to=" + snapshot)
                .expect(ExitCode.DONE);
        checkCluster();

        long lastLost = ledger.awaitWrite();
        var hashFiles = "sha256sum /etc/etcd/pki/*; stat -c '%n %U %a' /etc/etcd/pki/*";
        var original = runOnAll(hashFiles);
        for (var node : fleet.nodes().subList(1, 3)) {
            run(
                    node,
                    PKI + "systemctl kill -s KILL etcd; systemctl stop etcd;"
                            + " rm -r ca.crt server.* peer.* /etc/default/etcd /var/lib/etcd/default");
        }
        var files = directory.resolve("files");
        program()
                .run(
                        "backups",
                        "fetch",
                        url,
                        "--files",
                        files.toString(),
                        "--identity",
                        store.identity().toString())
                .expect(ExitCode.DONE);
        attempt(
                        CliRunner.shippedRunbook("restore-pki.yml"),
                        List.of(
                                "--limit",
                                "etcd2,etcd3",
                                "--allowed-signers",
                                signer.publicKey().toString()),
                        "from=" + files)
                .expect(ExitCode.DONE);
        assertThat(runOnAll(hashFiles)).isEqualTo(original);

        // The remaining member has no quorum, so no safety snapshot can be taken.
        apply("restore", "snapshot=" + snapshot, "allow=no-safety-snapshot");
        ledger.acceptRestore(fleet, kept, firstLost, lastLost);
    }

    @Test
    @Order(13)
    void restoresFromContinuousBackupAndKeepsItAfterRevert() {
        if (archiveRun.isEmpty()) {
            archiveRun = apply("continuous-backup", "min_free_percent=0").runId();
        }
        // A run that the timer has already begun may have missed the last restore.
        runOnAll("systemctl start runbook-etcd-archive || :; systemctl start runbook-etcd-archive");
        ledger.awaitWrite();
        long kept = ledger.awaitWrite();
        long revision = members.revision();
        long firstLost = ledger.awaitWrite();
        var revert = new ArrayList<>(List.of("revert", archiveRun, "-y"));
        revert.addAll(members.connectionArguments(LoginAccount.OPS));
        program().run(revert).expect(ExitCode.DONE);
        assertThat(runOnAll("systemctl list-timers --all | grep etcd-archive || find /etc -name '*etcd-archive*'"))
                .isEqualTo(members.sameForAllNodes(""));
        long lastLost = ledger.awaitWrite();

        var restored = apply("restore", "until=" + revision);

        assertThat(restored.stdout()).contains("/var/lib/runbook-etcd-archive/log-");
        ledger.acceptRestore(fleet, kept, firstLost, lastLost);
    }

    /**
     * Every member is killed while the client writes, so no member that has shut down cleanly can supply a write. The
     * members commit their databases only once an hour, so the rollback must take the last writes from the logs.
     */
    @Test
    @Order(14)
    void rollsBackWithAllAcknowledgedWritesAfterKillingMembersThatIgnoreTheStopSignal() {
        var snapshot = backUp("before-kill.db");
        for (var node : fleet.nodes()) {
            run(node, """
                    systemctl set-environment ETCD_BACKEND_BATCH_INTERVAL=1h
                    systemctl restart etcd
                    systemctl unset-environment ETCD_BACKEND_BATCH_INTERVAL
                    """);
        }
        members.awaitHealthy();
        // etcd ignores SIGWINCH. Without the limit of the run, systemd would wait forever.
        runOnAll("""
                mkdir -p /run/systemd/system/etcd.service.d
                printf '[Service]\\nKillSignal=SIGWINCH\\nTimeoutStopSec=infinity\\n' >/run/systemd/system/etcd.service.d/10-deaf.conf
                systemctl daemon-reload
                journalctl -n 1 --cursor-file /run/deaf.cursor
                """);
        var failing = RunbookText.shipped("restore.yml")
                .insertBefore("Stop every member", """
                    - name: Write a last key
                      command: {argv: [sh, -c, 'cd /etc/etcd/pki && %s put last-key only-in-the-log'], read_only: true}
                    """.formatted(ETCDCTL))
                .insertBefore("Switch every member to the restored data", """
                    - name: Check that the database lacks the key
                      command:
                        argv: [sh, -c, 'test "$(grep -c only-in-the-log /var/lib/etcd/default/member/snap/db)" = 0']
                        read_only: true
                    """)
                .insertBefore("Start every member", """
                    - name: Fail after the switch
                      command: {argv: ['false'], read_only: true}
                    """)
                .writeTo(directory);
        try {
            var result = attempt(failing, List.of(), "snapshot=" + snapshot).expect(ExitCode.ROLLED_BACK);

            assertThat(result.stdout().substring(result.stdout().indexOf("Rolled back.")))
                    .contains("Fail after the switch");
            assertThat(fleet.nodes())
                    .allSatisfy(
                            node -> assertThat(fleet.getValue(node, "last-key")).contains("only-in-the-log"));
            assertThat(
                            runOnAll(
                                    "journalctl --cursor-file /run/deaf.cursor | grep -c 'etcd.service: Main process exited, code=killed, status=9/'"))
                    .isEqualTo(members.sameForAllNodes("1"));
            assertThat(runOnAll("systemctl show -P TimeoutStopUSec etcd"))
                    .isEqualTo(members.sameForAllNodes("infinity"));
        } finally {
            runOnAll("rm /run/systemd/system/etcd.service.d/10-deaf.conf; systemctl daemon-reload");
        }
    }

    /** The stages with large values come last, because every later restart, join and recovery would read the values. */
    @Test
    @Order(20)
    @Completes("drill")
    void runsRestoreDrillWithoutAffectingLiveCluster() {
        writeLargeKeys();
        var snapshot = backUp("drill.db");
        var before = ControlPlaneState.of(members);
        var running = runOnAll("systemctl show -P MainPID etcd");

        try (var writers = BackgroundWriters.startOn(members)) {
            writers.collectResults(1);
            var drill = apply("drill", "snapshot=" + snapshot);
            var writes = writers.collectResults(1);

            System.out.println("writes during the drill: " + writes);
            assertThat(writes)
                    .allSatisfy((_, written) -> assertThat(written.failed()).isEmpty());
            assertThat(drill.stdout())
                    .contains("3 members agree on the cluster ID, leader and KV hash", " keys at ")
                    .containsPattern(
                            "etcd\\d: recovered in \\d+\\.\\d s, measured from the start of the transfer to the"
                                    + " end of verification");
        }
        assertThat(DrillLeftovers.findOn(members)).isEqualTo(members.sameForAllNodes(DrillLeftovers.NONE));
        assertThat(runOnAll("systemctl show -P MainPID etcd")).isEqualTo(running);
        before.assertUnchanged(members);
    }

    @Test
    @Order(21)
    @Completes("maintain")
    void reclaimsSpaceOfDeletedKeys() {
        writeLargeKeys();
        fleet.runEtcdctl(first, "del", "--prefix", "/large/").requireSuccess("delete the large keys");
        ledger.awaitWrite();

        apply("maintain", "{\"rule\": \"db_size > 0\", \"keep\": 1}");

        assertThat(runOnAll("stat -c %s /var/lib/etcd/default/member/snap/db").values())
                .as("the database sizes")
                .allMatch(size -> Long.parseLong(size) < 20_000_000);
    }

    @Test
    @Order(22)
    @Completes("make-room")
    void acceptsWritesAgainAfterDatabaseWasFull() {
        for (var node : fleet.nodes()) {
            run(node, "echo ETCD_QUOTA_BACKEND_BYTES=16777216 >>/etc/default/etcd; systemctl restart etcd");
        }
        members.awaitHealthy();
        run(first, PKI + """
                for _ in $(seq 60); do
                    head -c 675000 /dev/zero | base64 -w0 | %s put /registry/widgets/shop/noisy 2>&1 | grep 'space exceeded' && exit
                done
                """.formatted(ETCDCTL));
        assertThat(fleet.runEtcdctl(last, "put", "refused", "1").stderr()).contains("database space exceeded");

        var room = apply("make-room", "quota_mib=64");

        assertThat(room.stdout()).containsPattern("MiB widgets in shop: \\d+ revisions, 1 current ");
        assertThat(fleet.runEtcdctl(last, "alarm", "list").requireSuccess("list the alarms"))
                .isEmpty();
        assertThat(runOnAll(
                        PKI + "curl -sS --cacert ca.crt --cert peer.crt --key peer.key https://127.0.0.1:2379/metrics"
                                + " | grep ^etcd_server_quota_backend_bytes"))
                .isEqualTo(members.sameForAllNodes("etcd_server_quota_backend_bytes 6.7108864e+07"));
    }

    private CliResult apply(String runbook, String... values) {
        return attempt(CliRunner.shippedRunbook(runbook + ".yml"), List.of(), values)
                .expect(ExitCode.DONE);
    }

    private CliResult attempt(Path runbook, List<String> options, String... values) {
        var arguments = new ArrayList<>(List.of("apply", runbook.toString(), "-y"));
        arguments.addAll(members.connectionArguments(LoginAccount.OPS));
        arguments.addAll(options);
        for (var value : values) {
            arguments.addAll(List.of("-e", value));
        }
        var result = program().run(arguments);
        System.out.println(runbook.getFileName() + ": exit status " + result.exitCode() + " after "
                + result.elapsed().toSeconds() + " s");
        return result;
    }

    private Path backUp(String name) {
        var snapshot = directory.resolve(name);
        apply("backup", "to=" + snapshot);
        checkCluster();
        return snapshot;
    }

    private CliResult changeVersion(String runbook, DebianSuite target) throws IOException {
        var result = apply(runbook, "version=" + target.etcdVersion(), "binaries=" + extractBinaries(target));
        assertRuns(target.etcdVersion());
        return result;
    }

    private Path extractBinaries(DebianSuite suite) throws IOException {
        var binaries = directory.resolve("etcd-" + suite.etcdVersion());
        return Files.exists(binaries) ? binaries : EtcdTestBinaries.extract(suite, directory);
    }

    private void assertRuns(String version) {
        assertThat(runOnAll(PKI + ETCDCTL + " endpoint status").values())
                .allSatisfy(status -> assertThat(status).contains(", " + version + ","));
    }

    /** Writes 20 MB of zeros. Every later stage that copies the log would spend seconds on compressing random data. */
    private void writeLargeKeys() {
        run(
                first,
                PKI + "for key in $(seq 20); do head -c 750000 /dev/zero | base64 -w0 | " + ETCDCTL
                        + " put /large/$key; done");
    }

    /** Retries an etcdctl command, because etcd rejects membership changes during and shortly after an election. */
    private void changeMembers(String... arguments) {
        Poller.pollUntil("etcdctl " + String.join(" ", arguments), Duration.ofMinutes(1), () -> {
            var result = fleet.runEtcdctl(first, arguments);
            return result.succeeded() ? "" : "exit status " + result.exitCode() + ": " + result.stderr();
        });
    }

    private String findMemberId(String field) {
        return listMembers().stream()
                .filter(line -> line.contains(", " + field + ", "))
                .map(line -> line.substring(0, line.indexOf(',')))
                .findFirst()
                .orElseThrow();
    }

    private List<String> listMembers() {
        return fleet.runEtcdctl(first, "member", "list")
                .requireSuccess("list the members")
                .lines()
                .toList();
    }

    private Map<String, String> runOnAll(String script) {
        return members.mapNodes(node -> run(node, script));
    }

    private static String run(TestClusterNode node, String script) {
        return node.exec(Duration.ofMinutes(3), "set -eu\n" + script)
                .requireSuccess("run a script on " + node.name())
                .strip();
    }
}
