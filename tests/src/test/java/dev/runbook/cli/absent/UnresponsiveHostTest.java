package dev.runbook.cli.absent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClosableTerminal;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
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
 * Tests the commands that work while the attempt to reach a host still runs. The host's sshd is suspended, so a
 * connection waits for the banner until it times out, or until the test resumes sshd.
 */
@Tag("fleet")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // set before the first stage
class UnresponsiveHostTest {
    /** Lets an attempt last until the test resumes sshd, however slow the machine is. */
    private static final String NO_TIMEOUT = "--connect-timeout=600";

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private ControlPlane cluster;
    private TestClusterNode first;
    private TestClusterNode third;
    private Path state;
    private Path snapshot;

    @BeforeAll
    void startCluster(@TempDir Path directory) {
        snapshot = directory.resolve("backup.db");
        cluster = ControlPlane.external(ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3));
        first = cluster.fleet().node("etcd1");
        third = cluster.fleet().node("etcd3");
        cluster.fleet().putKey("key", "kept");
    }

    @BeforeEach
    void suspendSshd(@TempDir Path directory) {
        state = directory;
        runOn(third, "systemctl kill --kill-whom=main -s STOP ssh");
    }

    @AfterEach
    void resumeSshd() {
        runOn(third, "systemctl kill --kill-whom=main -s CONT ssh");
        Poller.pollUntil(
                "sshd to accept its connections", CliRunner.TIMEOUT, () -> countAttempts() == 0 ? "" : "waiting");
    }

    @AfterAll
    void removeCluster() {
        cluster.fleet().close();
    }

    private static String runOn(TestClusterNode host, String script) {
        return host.exec(script).requireSuccess(script).strip();
    }

    /** The kernel queues every connection until sshd accepts it, even if the client has given up. */
    private int countAttempts() {
        return Integer.parseInt(runOn(third, "ss -Hltn4 'sport = :22' | awk '{ print $2 }'"));
    }

    private void awaitAttempt() {
        Poller.pollUntil("an attempt to connect", CliRunner.TIMEOUT, () -> countAttempts() > 0 ? "" : "none yet");
    }

    private List<String> buildDoctorArguments(String... options) {
        var arguments = new ArrayList<>(List.of("doctor", "root@" + first.address(), "--duration=0s"));
        arguments.add("--known-hosts=" + cluster.fleet().directory().resolve("known_hosts"));
        arguments.add("--private-key=" + cluster.fleet().directory().resolve("id_ed25519"));
        arguments.addAll(List.of(options));
        return arguments;
    }

    private List<String> buildArgumentsWithoutThirdHost(String runbook, String... options) {
        var arguments = new ArrayList<>(List.of("apply", runbook, "--unreachable=etcd3"));
        arguments.addAll(cluster.connectionArguments(LoginAccount.ROOT));
        arguments.addAll(List.of(options));
        return arguments;
    }

    private void stopMembers(String... hosts) {
        for (var host : hosts) {
            runOn(cluster.fleet().node(host), "systemctl stop etcd");
        }
    }

    /** The followers forward the request for the alarms to the dead leader, and elect a new one before it times out. */
    @Test
    @Order(0)
    void findsQuorumDirectlyAfterLeaderHasDied() {
        resumeSshd();
        for (var host : cluster.fleet().nodes()) {
            runOn(host, """
                    systemctl set-environment ETCD_ELECTION_TIMEOUT=3000
                    systemctl restart etcd
                    systemctl unset-environment ETCD_ELECTION_TIMEOUT
                    """);
        }
        cluster.awaitHealthy();
        var leader = cluster.fleet().nodes().stream()
                .filter(host -> cluster.fleet()
                        .runEtcdctl(host, "endpoint", "status")
                        .stdout()
                        .contains(", true, "))
                .findFirst()
                .orElseThrow();
        var arguments = new ArrayList<>(List.of("plan", "backup", "-e", "to=" + snapshot));
        arguments.addAll(cluster.connectionArguments(LoginAccount.ROOT));
        // The first command of a JVM is too slow to reach the members before the election.
        new CliRunner(state).run(arguments).expect(ExitCode.DONE);

        runOn(leader, "systemctl kill -s KILL etcd; systemctl stop etcd");
        try {
            var result = new CliRunner(state).run(arguments);

            assertThat(result.expect(ExitCode.DONE).stderr()).doesNotContain("not responding");
        } finally {
            runOn(leader, "systemctl start etcd");
        }
    }

    @Test
    @Order(1)
    void triesHostOnceForDiscoveryAndDiagnosis() {
        var result = new CliRunner(state).run(buildDoctorArguments()).expect(ExitCode.CHANGES);

        // On a slow machine, the failure becomes stale after another timeout, which justifies a new attempt.
        assertThat(result.elapsed()).isGreaterThan(DEFAULT_TIMEOUT.multipliedBy(2L * countAttempts() - 1));
        assertThat(result.stdout()).contains("timed out after 10 s").doesNotContain("not responded yet");
    }

    @Test
    @Order(1)
    void showsTimeoutOfHostWhileOtherHostsAreStillExamined(@TempDir Path directory) throws Exception {
        // Fact gathering calls timeout(1), so this wrapper pauses the examination of etcd1.
        runOn(first, """
                cat >/usr/local/bin/timeout <<'END'
                #!/bin/sh
                while [ -e /usr/local/bin/timeout ]; do sleep 0.1; done
                exec /usr/bin/timeout "$@"
                END
                chmod +x /usr/local/bin/timeout
                """);
        var arguments = new ArrayList<>(List.of("doctor", "--duration=0s", "--connect-timeout=5"));
        arguments.addAll(cluster.connectionArguments(LoginAccount.ROOT));
        var timedOut = Pattern.compile("etcd3 +failed");
        try (var terminal = new ClosableTerminal(new CliRunner(state), directory, arguments, "")) {
            terminal.await(
                    "the table has the timeout of etcd3",
                    () -> timedOut.matcher(terminal.readScreen()).find());
            assertThat(terminal.readScreen()).doesNotContainPattern("etcd1 +(ok|failed)");
        } finally {
            runOn(first, "rm /usr/local/bin/timeout");
        }
    }

    @Test
    @Order(2)
    void showsOtherHostsButConcludesNothingUntilLateHostResponds(@TempDir Path directory) throws Exception {
        stopMembers("etcd3");
        var answered = Pattern.compile("etcd1 +ok .*(leader|follower)");
        var arguments = buildDoctorArguments(NO_TIMEOUT);
        try (var terminal = new ClosableTerminal(new CliRunner(state), directory, arguments, "; echo status=$?.")) {
            awaitAttempt();
            Thread.sleep(Duration.ofSeconds(8));
            terminal.await(
                    "the table has the answer of etcd1",
                    () -> answered.matcher(terminal.readScreen()).find());
            assertThat(terminal.readScreen()).containsPattern("etcd3 +waiting").doesNotContain("Cause ");
            assertThat(countAttempts()).isEqualTo(1);
            resumeSshd();

            terminal.awaitText("status=" + ExitCode.CHANGES.number() + ".");
            assertThat(terminal.readScreen())
                    .contains("Cause 1: etcd3: etcd is stopped")
                    .doesNotContain("unreachable");
        }
    }

    @Test
    @Order(3)
    void stopsNoMemberIfHostReturnsDuringConfirmation(@TempDir Path directory) throws Exception {
        new CliRunner(state)
                .run(buildArgumentsWithoutThirdHost("backup", "-y", "-e", "to=" + snapshot))
                .expect(ExitCode.DONE);
        var process = runOn(first, "systemctl show -P MainPID etcd");
        int earlierAttempts = countAttempts();

        var arguments = buildArgumentsWithoutThirdHost("restore", "-e", "snapshot=" + snapshot);
        try (var terminal = new ClosableTerminal(new CliRunner(state), directory, arguments, "; echo status=$?.")) {
            terminal.awaitText("[yes/no]");
            terminal.await(
                    "the attempt has timed out",
                    () -> countAttempts() > earlierAttempts
                            && runOn(third, "ss -Htn state established 'sport = :22'")
                                    .isEmpty());
            resumeSshd();
            terminal.type("yes\n");
            terminal.awaitText("status=" + ExitCode.ROLLED_BACK.number() + ".");
            assertThat(terminal.readScreen()).contains("declared unreachable but is responding");
        }
        assertThat(runOn(first, "systemctl show -P MainPID etcd")).isEqualTo(process);
    }

    @Test
    @Order(4)
    void refusesRecoveryWhileExcludedMemberRunsAndNoOtherMemberDoes() {
        runOn(third, "systemctl start etcd");
        stopMembers("etcd2", "etcd1");
        try {
            var result = new CliRunner(state)
                    .run(buildArgumentsWithoutThirdHost("restore-lost-quorum", "-y"))
                    .expect(ExitCode.PREFLIGHT);

            assertThat(result.stdout() + result.stderr()).containsOnlyOnce("error[excluded-member-running]");
        } finally {
            stopMembers("etcd3");
        }
    }

    @Test
    @Order(5)
    void rollsBackResumedRestoreIfExcludedMajorityHasReturned(@TempDir Path directory) throws InterruptedException {
        var second = cluster.fleet().node("etcd2");
        var runner = new CliRunner(state);
        var options = new ArrayList<>(List.of("-y", "--unreachable=etcd2,etcd3"));
        options.addAll(cluster.connectionArguments(LoginAccount.ROOT));
        var pausing = RunbookText.shipped("restore.yml")
                .insertBefore("Start every member", """
                    - name: Wait for the test
                      command: {argv: [sh, -c, 'until [ -e /run/proceed ]; do sleep 0.1; done'], read_only: true}
                    """)
                .writeTo(directory);
        options.addAll(0, List.of("apply", pausing.toString(), "-e", "snapshot=" + snapshot));
        // Both hosts refuse the connection, so the test waits for no timeout.
        resumeSshd();
        runOn(second, "systemctl stop ssh");
        runOn(third, "systemctl stop ssh");
        try {
            var restore = runner.start(options).awaitLine(CliRunner.TIMEOUT, "] Wait for the test");
            restore.signal("KILL").awaitExitCode(CliRunner.TIMEOUT);
            runOn(first, "touch /run/proceed");
            runOn(second, "systemctl start --no-block etcd");
            runOn(third, "systemctl start etcd");
            cluster.fleet().putKey(third, "during-pause", "kept");

            var resume = new ArrayList<>(List.of("resume", restore.runId(), "-y"));
            resume.addAll(cluster.connectionArguments(LoginAccount.ROOT));
            var result = runner.run(resume).expect(ExitCode.ROLLED_BACK);

            assertThat(result.stdout()).contains("the old cluster may have regained quorum");
            runOn(first, "systemctl start etcd");
            assertThat(cluster.fleet().getValue(first, "during-pause")).contains("kept");
        } finally {
            runOn(second, "systemctl start ssh");
            runOn(third, "systemctl start ssh");
            stopMembers("etcd3", "etcd2", "etcd1");
            // The next test looks for the directories of its own run.
            runOn(first, "rm -rf /var/lib/etcd/*.runbook-*");
        }
    }

    @Test
    @Order(6)
    void salvagesAndStagesDuringAttemptAndDiscardsBothIfHostResponds() throws IOException {
        var recovery = new CliRunner(state)
                .startInBackground(buildArgumentsWithoutThirdHost("restore-lost-quorum", "-y", NO_TIMEOUT))
                .awaitLine(CliRunner.TIMEOUT, "Switch every member");
        Poller.pollUntil(
                "the staged data",
                CliRunner.TIMEOUT,
                () -> runOn(first, "ls -a /var/lib/etcd").contains("runbook") ? "" : "none yet");
        assertThat(countAttempts()).isEqualTo(1);
        resumeSshd();

        var result = recovery.awaitResult(CliRunner.TIMEOUT).expect(ExitCode.ROLLED_BACK);
        assertThat(result.stdout() + result.stderr())
                .contains("declared unreachable but is responding")
                .containsOnlyOnce("skipping this host");
        assertThat(runOn(first, "ls -a /var/lib/etcd")).doesNotContain("runbook");
        try (var files = Files.walk(state)) {
            assertThat(files).noneMatch(file -> file.toString().endsWith(".db"));
        }
    }

    @Test
    @Order(7)
    void triesExcludedHostForFullTimeBeforeRecovery() {
        var result = new CliRunner(state)
                .run(buildArgumentsWithoutThirdHost("restore-lost-quorum", "-y"))
                .expect(ExitCode.DONE);

        assertThat(result.stdout() + result.stderr()).containsOnlyOnce("skipping this host");
        assertThat(countAttempts()).isPositive();
        assertThat(result.elapsed()).isGreaterThan(DEFAULT_TIMEOUT.multipliedBy(countAttempts()));
        assertThat(cluster.fleet().getValue(first, "key")).contains("kept");
    }
}
