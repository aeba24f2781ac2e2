package dev.runbook.cli.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.CrashPoint;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a recovery from lost quorum keeps the data on the hosts, and that failures on that path are survived. */
@Tag("fleet")
@SuppressWarnings("NullAway.Init") // set by start
@Order(2) // a long class
class RecoveryOnHostTest {
    private static final String DATA = "/var/lib/etcd/default";
    private static final String KILL = "systemctl kill -s KILL etcd || :; systemctl stop etcd";
    private static final String LIST_LEFTOVERS = "find /var/lib -maxdepth 1 -name 'runbook-*'";

    /**
     * The traffic that does not grow with the database. A recovery of three empty members takes 3.7 MB, mostly for the
     * library that each remote shell gets. The directories that an earlier restore has retained add to that.
     */
    private static final long FIXED_BYTES = 4_500_000;

    /** The preview of a revert lists the 17,000 keys of the cluster (1.2 MB) and of the snapshot (0.3 MB, compressed). */
    private static final long PREVIEW_BYTES = 1_500_000;

    private static final String CTL =
            "ETCDCTL_API=3 etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/etcd/pki/ca.crt"
                    + " --cert /etc/etcd/pki/healthcheck-client.crt --key /etc/etcd/pki/healthcheck-client.key ";

    @TempDir
    private Path directory;

    private ControlPlane members;
    private TestClusterNode survivor;
    private CliRunner program;
    private final List<String> acknowledged = new ArrayList<>();

    private void start(DebianSuite suite) {
        members = ControlPlane.external(ControlPlanes.leaseExternal(suite, 3));
        survivor = members.fleet().nodes().getFirst();
        program = new CliRunner(directory.resolve("state"));
    }

    @AfterEach
    void releaseCluster() {
        members.fleet().close();
    }

    @Test
    void movesAtMostTwoPercentOfDatabaseOverControllerConnections() throws Exception {
        start(DebianSuite.TRIXIE);

        long size = restoreLargeDatabase();
        var service = "/registry/services/specs/default/web";
        run(
                survivor,
                CTL + "put " + service
                        + " '{\"apiVersion\": \"v1\", \"kind\": \"Service\", \"spec\": {\"type\": \"LoadBalancer\"}}'");
        loseQuorum();
        var files = "find member -type f -exec sha256sum {} + | sort";
        var before = run(survivor, "cd " + DATA + "; " + files);

        var runbook = editRunbook("    with:\n", "      safety_snapshot_max_mb: 1\n");
        long start = countControllerBytes();
        var result = program.run(members.applyArguments(runbook, LoginAccount.OPS, "{}"))
                .expect(ExitCode.DONE);
        long moved = countControllerBytes() - start;

        System.out.println(result + "moved " + moved + " bytes for a database of " + size);
        assertThat(size).isGreaterThan(50_000_000);
        assertThat(moved - FIXED_BYTES).isLessThan(size / 50);
        assertThat(result.stdout())
                .contains("0, selected", "exists only on etcd1, etcd2, etcd3", "runbook apply backup");
        assertThat(run(survivor, "cd \"$(ls -dt " + DATA + ".runbook-*/old | head -n 1)\"; " + files))
                .isEqualTo(before);
        assertThat(run(survivor, LIST_LEFTOVERS)).isEmpty();
        assertRecovered();

        run(survivor, CTL + "del " + service + "; " + CTL + "put acknowledged-later x");
        var recovered = result.stdout().replaceFirst("(?s).*Done\\. Run (\\S+) succeeded.*", "$1");
        start = countControllerBytes();
        var reverted = program.run(members.argumentsForRun("revert", recovered, "-e", "survivor=etcd1"))
                .expect(ExitCode.DONE);
        moved = countControllerBytes() - start;

        System.out.println(reverted + "moved " + moved + " bytes");
        assertThat(moved - FIXED_BYTES - PREVIEW_BYTES).isLessThan(size / 50);
        assertThat(reverted.stdout())
                .containsOnlyOnce("Plan for run")
                .contains("deletes 1 object", "recreates 1 object (services: 1)", "LoadBalancer", "exists only on");
        assertThat(run(survivor, LIST_LEFTOVERS)).isEmpty();
        assertRecovered();
    }

    @Test
    void downloadsDataWhoseLastTransactionIsMixed() {
        start(DebianSuite.TRIXIE);
        members.awaitHealthy();
        run(survivor, CTL + "put other old");
        acknowledged.add("acknowledged-0");
        loseQuorumAfter("printf '\\ndel other\\nput acknowledged-0 new\\n\\n\\n' | " + CTL + "txn");
        // Root now owns /var/lib/etcd on this host, but the restore must create the data directory for the etcd user.
        run(members.fleet().nodes().getLast(), "rm -r /var/lib/etcd; mkdir -m 755 /var/lib/etcd");
        var second = members.fleet().nodes().get(1);
        run(second, "chown root " + DATA);
        assertThat(program.run(recovery()).expect(ExitCode.PREFLIGHT).stderr())
                .contains("[data-directory-owner]", "run `chown -h etcd " + DATA + "`");
        run(second, "mv " + DATA + " /var/lib/elsewhere; ln -s /var/lib/elsewhere " + DATA);
        assertThat(program.run(recovery()).expect(ExitCode.PREFLIGHT).stderr())
                .contains("check that the symbolic link at " + DATA)
                .doesNotContain("chown");
        run(second, "rm " + DATA + "; mv /var/lib/elsewhere " + DATA);
        run(second, "chown -h etcd " + DATA);

        var result = program.run(recovery()).expect(ExitCode.DONE);

        assertThat(result.toString()).contains("also downloaded", "both deletes and writes keys");
        assertRecovered();
    }

    @Test
    @Tag("thorough")
    void usesControllerIfHostsCannotShareOrExamineSnapshot() throws Exception {
        start(DebianSuite.TRIXIE);
        long size = restoreLargeDatabase();
        loseQuorum();
        run(survivor, "mv /usr/bin/openssl /root/");
        long start = countControllerBytes();
        try {
            program.run(recovery()).expect(ExitCode.DONE);
        } finally {
            run(survivor, "mv /root/openssl /usr/bin/");
        }
        assertThat(countControllerBytes() - start).isGreaterThan(2 * size);
        assertRecovered();

        // The examination fails after its compaction.
        loseQuorum();
        run(survivor, """
            mv /usr/bin/etcdctl /root/etcdctl
            printf '%s\\n' '#!/bin/sh' 'case $* in *unix*hashkv*) echo broken >&2; exit 1 ;; esac' 'exec /root/etcdctl "$@"' >/usr/bin/etcdctl
            chmod +x /usr/bin/etcdctl
            """);
        try {
            assertThat(program.run(recovery()).expect(ExitCode.DONE).toString()).contains("also downloaded", "broken");
        } finally {
            run(survivor, "mv /root/etcdctl /usr/bin/etcdctl");
        }
        assertRecovered();
    }

    @Test
    void doesNotTakeFailedReadForEndOfLog() throws IOException {
        start(DebianSuite.TRIXIE);
        var shell = new OperatorShell(directory);
        members.awaitHealthy();
        var nodes = members.fleet().nodes();
        run(survivor, CTL + "put other old");
        // Only a write in its database file shows that the stale member has the same history.
        run(nodes.getLast(), "until grep -aq other " + DATA + "/member/snap/db; do sleep 0.1; done; sleep 1; " + KILL);
        acknowledged.add("acknowledged-0");
        run(
                survivor,
                "until head -c 300000 /dev/zero | tr '\\0' x | " + CTL + "put filler; do sleep 0.2; done; " + CTL
                        + "put acknowledged-0 right; " + KILL);
        run(nodes.get(1), KILL + "; rm -r " + DATA + "/member");
        // The only log with the last write has a bad block, at which dd fails as it does after an I/O error.
        run(survivor, """
            mv /usr/bin/dd /root/dd
            cat >/usr/bin/dd <<'END'
            #!/bin/sh
            case $1$3 in *.walskip=*) ;; *) exec /root/dd "$@" ;; esac
            good=$((48 - ${3#skip=}))
            [ "$good" -lt "${4#count=}" ] || exec /root/dd "$@"
            [ "$good" -le 0 ] || /root/dd "$1" "$2" "$3" count=$good status=none
            [ ! -e /root/fails-once ] || mv /root/dd /usr/bin/dd
            echo 'dd: Input/output error' >&2
            exit 1
            END
            chmod +x /usr/bin/dd
            """);
        try {
            var refused = program.run(recovery()).expect(ExitCode.PREFLIGHT);
            System.out.println(refused);
            assertThat(refused.stderr())
                    .contains("[data-unreadable]", "etcd1: cannot read " + DATA, "at byte 196608", "Input/output error")
                    .contains("-e survivor=etcd1", "-e survivor=etcd3");
            for (var host : List.of("etcd1", "etcd3")) {
                var salvage = members.applyArguments(
                        CliRunner.shippedRunbook("salvage.yml"),
                        LoginAccount.ROOT,
                        "to=" + directory.resolve(host + ".db"));
                shell.follow(program.run(salvage).expect(ExitCode.PREFLIGHT), "survivor=" + host);
                assertThat(shell.run("runbook snapshot ls " + host + ".db").stdout())
                        .contains("other");
            }

            // A read that succeeds at the second attempt needs no decision.
            run(survivor, "touch /root/fails-once");
            program.run(recovery()).expect(ExitCode.DONE);
        } finally {
            run(survivor, "rm -f /root/fails-once; [ ! -e /root/dd ] || mv /root/dd /usr/bin/dd");
        }
        assertRecovered();
    }

    @Test
    void dropsNewerCopyOrDeletedDatabaseOnlyIfOperatorSaysSo() throws IOException {
        start(DebianSuite.TRIXIE);
        var shell = new OperatorShell(directory);
        members.awaitHealthy();
        run(survivor, CTL + "put other old; systemctl stop etcd; cp -a " + DATA + " /root/older; systemctl start etcd");
        loseQuorum();
        run(survivor, "mv " + DATA + " " + DATA + ".bak; mv /root/older " + DATA);

        var refused =
                program.run(recovery("-e", "allow=database-deleted,clock-skew")).expect(ExitCode.PREFLIGHT);
        System.out.println(refused);
        assertThat(refused.stderr()).contains("[newer-data-exists]", "etcd1:" + DATA + ".bak", "-e survivor=etcd1 ");
        var recovered = shell.follow(refused, "survivor=etcd1:")
                .stdout()
                .replaceFirst("(?s).*Done\\. Run (\\S+) succeeded.*", "$1");
        assertRecovered();
        run(survivor, "rm -r " + DATA + ".bak");

        var restart = Files.writeString(directory.resolve("restart.yml"), """
            hosts: etcd
            inputs:
              allow: {type: list, default: []}
            steps:
              - preflight: {allow: '{{ inputs.allow }}'}
              - restart-etcd:
            """);
        var arguments = members.applyArguments(restart, LoginAccount.ROOT, "allow=cannot-restart");
        var delete = "rm " + DATA + "/member/snap/db";
        run(members.fleet().nodes().getLast(), delete);
        refused = program.run(arguments).expect(ExitCode.PREFLIGHT);
        System.out.println(refused);
        assertThat(refused.stderr()).contains("[database-deleted]", "allow=cannot-restart,database-deleted");
        for (var command : OperatorShell.findCommand(refused, "remove-member").split(" && ", -1)) {
            shell.run(command);
        }
        assertRecovered();

        members.fleet().nodes().forEach(node -> run(node, delete));
        refused = program.run(members.argumentsForRun("revert", recovered, "-e", "survivor=etcd1"))
                .expect(ExitCode.PREFLIGHT);
        System.out.println(refused);
        assertThat(refused.stderr()).contains("[database-deleted]").doesNotContain("@FILE-WITH");
        program.run(members.argumentsForRun(
                        "revert", recovered, "-e", "survivor=etcd1", "-e", "allow=database-deleted"))
                .expect(ExitCode.DONE);
        acknowledged.clear();
        assertRecovered();
    }

    @Test
    void changesNothingIfDiskIsFullOrPlanIsNotConfirmed() throws IOException {
        checkFullDiskAndUnconfirmedPlan(DebianSuite.TRIXIE);
    }

    @Test
    @Tag("thorough")
    void changesNothingIfDiskIsFullOrPlanIsNotConfirmedOnEtcd34() throws IOException {
        checkFullDiskAndUnconfirmedPlan(DebianSuite.BOOKWORM);
    }

    private void checkFullDiskAndUnconfirmedPlan(DebianSuite suite) throws IOException {
        start(suite);
        loseQuorum();
        var runbook = editRunbook("\ninputs:\n", "  work_dir: {type: string, default: ''}\n");
        var onSmallDisk = members.applyArguments(runbook, LoginAccount.ROOT, "work_dir=/mnt");
        var unconfirmed = new ArrayList<>(recovery());
        unconfirmed.remove("-y");

        run(survivor, "mount -t tmpfs -o mode=755,size=20m tmpfs /mnt");
        try {
            assertThat(program.run(onSmallDisk).expect(ExitCode.ROLLED_BACK).toString())
                    .contains("MiB are required");
            assertThat(program.run(unconfirmed).expect(ExitCode.BAD_INPUT).stdout())
                    .contains("Switch every member");
            assertThat(run(survivor, LIST_LEFTOVERS + "; ls -A /mnt")).isEmpty();

            // Without openssl, the survivor cannot serve the snapshot, so the controller relays it.
            run(survivor, "mount -o remount,size=1g /mnt; mv /usr/bin/openssl /root/");
            program.run(onSmallDisk).expect(ExitCode.DONE);
            assertThat(run(survivor, "ls -A /mnt")).isEmpty();
        } finally {
            run(survivor, "umount /mnt; [ -e /usr/bin/openssl ] || mv /root/openssl /usr/bin/");
        }
        assertRecovered();
    }

    @Test
    @Tag("thorough")
    void downloadsSnapshotThatAnotherStepNeeds() throws IOException {
        start(DebianSuite.TRIXIE);
        loseQuorum();
        var runbook = editRunbook("\nsteps:\n", "  - drill: {snapshot: '{{ inputs.snapshot }}', members: 1}\n");

        var result = program.run(members.applyArguments(runbook, LoginAccount.ROOT, "{}"))
                .expect(ExitCode.DONE);

        assertThat(result.toString()).contains("Downloading the snapshot from etcd1");
        assertRecovered();
    }

    @ParameterizedTest
    @Tag("thorough")
    @EnumSource(names = {"BOOKWORM", "TRIXIE"})
    void survivesCrashesOfControllerAndPowerCutOfSurvivor(DebianSuite suite) {
        start(suite);
        loseQuorum();
        var complete = program.run(recovery("--json")).expect(ExitCode.DONE);
        assertThat(complete.stdout()).contains("copy etcd1:/var/lib/runbook-").doesNotContain("also downloaded");
        assertRecovered();
        var points = CrashPoint.parseAll(complete.stdout());
        var salvage = points.stream()
                .takeWhile(point -> !point.kind().equals("run-ended"))
                .toList();
        int saved = salvage.stream()
                .filter(point -> point.kind().equals("action-ended"))
                .toList()
                .get(7)
                .number();
        int staging = findPoint(points, point -> point.step() == 3);

        loseQuorum();
        program.run(members.argumentsForRun("rollback", crashAfter(saved))).expect(ExitCode.DONE);
        assertThat(run(survivor, LIST_LEFTOVERS)).isEmpty();

        var rolledBack = crashAfter(
                findPoint(points, point -> point.step() == 3 && point.kind().equals("step-ended")));
        program.run(members.argumentsForRun("rollback", rolledBack)).expect(ExitCode.DONE);

        // After the boot, the survivor runs without a quorum.
        var interrupted = crashAfter(staging);
        survivor.kill();
        survivor.start();
        program.run(members.argumentsForRun("rollback", interrupted)).expect(ExitCode.DONE);
        assertThat(program.run(recovery()).expect(ExitCode.DONE).stdout()).contains("exists only on");
        assertRecovered();

        loseQuorum();
        var unfinished = crashAfter(staging);

        assertThat(program.run(members.argumentsForRun("runs", "clean", "--older-than=0s"))
                        .toString())
                .contains("the unfinished run " + unfinished);
        program.run(members.argumentsForRun("resume", unfinished)).expect(ExitCode.DONE);
        assertThat(run(survivor, LIST_LEFTOVERS)).isEmpty();
        assertRecovered();

        checkTakeover(staging);
    }

    @Test
    void letsAnotherControllerFinishRecovery() throws IOException {
        start(DebianSuite.TRIXIE);
        loseQuorum();

        // The end of the first run is not the end of the recovery.
        var resumed =
                program.run(members.argumentsForRun("resume", crashAfter(5))).expect(ExitCode.STUCK);
        assertThat(resumed.stderr()).contains("[command-unfinished]");
        var complete = new OperatorShell(directory).follow(resumed, "restore-lost-quorum");
        assertRecovered();

        checkTakeover(findPoint(CrashPoint.parseAll(complete.stdout()), point -> point.step() == 3));
    }

    private void checkTakeover(int staging) {
        loseQuorum();
        var takenOver = crashAfter(staging + 2);
        new CliRunner(directory.resolve("other"))
                .runTrustingStoredPlan(
                        members.argumentsForRun("resume", takenOver, "--from-node", survivor.name(), "--take-over"))
                .expect(ExitCode.DONE);
        assertRecovered();

        // After a takeover, only the first controller knows the snapshot.
        assertThat(run(survivor, LIST_LEFTOVERS)).isNotEmpty();

        for (var name : run(survivor, LIST_LEFTOVERS).lines().toList()) {
            program.run(members.argumentsForRun("runs", "clean", name.substring("/var/lib/runbook-".length())))
                    .expect(ExitCode.DONE);
        }
        assertThat(run(survivor, LIST_LEFTOVERS)).isEmpty();
    }

    @Test
    void givesLastWriteOfLoneSurvivorToMembersThatJoinLaterOnEtcd34() throws IOException {
        checkMembersThatJoinLater(DebianSuite.BOOKWORM);
    }

    @Test
    @Tag("thorough")
    void givesLastWriteOfLoneSurvivorToMembersThatJoinLater() throws IOException {
        checkMembersThatJoinLater(DebianSuite.TRIXIE);
    }

    private void checkMembersThatJoinLater(DebianSuite suite) throws IOException {
        start(suite);
        loseQuorum();
        var others = members.fleet().nodes().subList(1, 3);
        others.forEach(TestClusterNode::kill);

        var result = program.run(recovery("--unreachable=etcd2,etcd3")).expect(ExitCode.DONE);

        assertThat(result.stdout()).contains("exists only on etcd1.");
        var hint = result.stdout().replaceFirst("(?s).*take a backup with `([^`]+)`.*", "$1");
        var shell = new OperatorShell(directory);
        shell.run(hint);
        shell.run("test -s after-*.db");
        others.forEach(TestClusterNode::start);
        var rejoin = program.start(members.applyArguments(
                CliRunner.shippedRunbook("rejoin.yml"), LoginAccount.ROOT, "member=etcd2,etcd3"));
        rejoin.awaitLine(CliRunner.TIMEOUT, "] Start the member").signal("KILL").awaitResult(CliRunner.TIMEOUT);
        String interrupted;
        try (var runs = Files.list(directory.resolve("state/runs"))) {
            interrupted = runs.map(run -> run.getFileName().toString())
                    .max(String::compareTo)
                    .orElseThrow();
        }

        // Only the hosts can tell another controller that a second member has to join.
        var other = new CliRunner(directory.resolve("other"));
        var resumed = other.runTrustingStoredPlan(
                        members.argumentsForRun("resume", interrupted, "--from-node", "etcd2", "--take-over"))
                .expect(ExitCode.DONE);
        System.out.println(resumed);

        assertThat(resumed.stdout()).contains("Joining etcd3");
        assertThat(other.run(members.argumentsForRun("resume", interrupted))
                        .expect(ExitCode.DONE)
                        .stdout())
                .doesNotContain("Joining");
        assertRecovered();
    }

    private static int findPoint(List<CrashPoint> points, Predicate<CrashPoint> condition) {
        return points.stream().filter(condition).findFirst().orElseThrow().number();
    }

    /** Kills a recovery after a journal record, and returns the run that is then unfinished. */
    private String crashAfter(int record) {
        var output = program.runAndKillAfter(record, recovery("--json")).stdout();
        return new CliResult(0, output.substring(output.lastIndexOf("{\"type\":\"run-began\"")), "", Duration.ZERO)
                .runId();
    }

    /** Fills the cluster with Kubernetes objects, and returns the size of its database. */
    private long restoreLargeDatabase() throws IOException {
        var process = new ProcessBuilder(
                        CliRunner.home().resolve("fleet/database").toString(), "52M")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        var snapshot = Path.of(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip());
        program.run(members.applyArguments(
                        CliRunner.shippedRunbook("restore.yml"),
                        LoginAccount.ROOT,
                        "snapshot=" + snapshot,
                        "-e",
                        "allow=snapshot-member-mismatch"))
                .expect(ExitCode.DONE);
        return Files.size(snapshot);
    }

    /** Kills the survivor directly after it has acknowledged a write, and deletes the data of the other members. */
    private void loseQuorum() {
        members.awaitHealthy();
        var key = "acknowledged-" + acknowledged.size();
        acknowledged.add(key);
        loseQuorumAfter(CTL + "put " + key + " right");
    }

    private void loseQuorumAfter(String write) {
        run(survivor, write + "; " + KILL);
        for (var node : members.fleet().nodes().subList(1, 3)) {
            run(node, KILL + "; rm -r " + DATA + "/member");
        }
    }

    private void assertRecovered() {
        members.awaitHealthy();
        for (var node : members.fleet().nodes()) {
            var keys = members.fleet()
                    .runEtcdctl(node, "get", "--prefix", "acknowledged-", "--keys-only")
                    .requireSuccess("read the keys");
            assertThat(keys.lines().filter(key -> !key.isEmpty())).containsExactlyElementsOf(acknowledged);
        }
    }

    private Path editRunbook(String after, String addition) throws IOException {
        var text = Files.readString(CliRunner.shippedRunbook("restore-lost-quorum.yml"));
        return Files.writeString(
                CliRunner.copyShippedRunbooks(directory).resolve("edited.yml"), text.replace(after, after + addition));
    }

    private List<String> recovery(String... options) {
        return members.applyArguments(
                CliRunner.shippedRunbook("restore-lost-quorum.yml"), LoginAccount.OPS, "{}", options);
    }

    /** The bridge's own interface counts the packets of this machine, but not those between the hosts. */
    private long countControllerBytes() throws IOException {
        var gateway = InetAddress.ofLiteral(survivor.address().replaceFirst("\\d+$", "1"));
        var statistics = Path.of(
                "/sys/class/net", NetworkInterface.getByInetAddress(gateway).getName(), "statistics");
        return Long.parseLong(Files.readString(statistics.resolve("rx_bytes")).strip())
                + Long.parseLong(
                        Files.readString(statistics.resolve("tx_bytes")).strip());
    }

    private static String run(TestClusterNode node, String sh) {
        return node.exec("set -eu; " + sh)
                .requireSuccess(sh + " on " + node.name())
                .strip();
    }
}
