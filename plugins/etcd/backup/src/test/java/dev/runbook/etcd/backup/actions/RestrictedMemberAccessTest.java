package dev.runbook.etcd.backup.actions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.LocalBinaries;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.factory.NodeFactory;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.TestSshd;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.ExpectedMemberState;
import dev.runbook.etcd.cluster.probes.MemberConsistencyProbe;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.client.TestPki;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests access to a healthy etcd member when sshd forbids port forwarding or the certificates do not match. Uses a real
 * etcd and a real sshd.
 */
@Timeout(120)
@Tag("slow")
@Order(1) // a long class
class RestrictedMemberAccessTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final String STANDARD_COMMANDS =
            "sh dash dd cat printf stat mkdir mv rm rmdir ls ln cp chmod chown sync sha256sum od tr cut head tail sed"
                    + " awk mawk gawk grep date id uname hostname sleep timeout flock setsid env test expr wc sort find"
                    + " xargs basename dirname readlink df du touch mktemp tee ps kill true false";

    @TempDir
    private Path directory;

    private TestSshd sshd;
    private TestPki pki;
    private LocalEtcd etcd;
    private Node node;

    @BeforeEach
    void start() throws Exception {
        LocalBinaries.require("etcd", "openssl", "bash");
        sshd = TestSshd.start(directory.resolve("sshd"));
        sshd.configure(noStartupFiles());
        pki = TestPki.create(directory);
        etcd = LocalEtcd.start(
                directory,
                "data",
                LocalEtcd.newPeerUrl(),
                "token",
                "--cert-file=" + pki.path("server.crt"),
                "--key-file=" + pki.path("server.key"),
                "--client-cert-auth",
                "--trusted-ca-file=" + pki.path("ca.crt"));
        var shell = ShellSettings.forDirectory(directory + "/state");
        node = new NodeFactory(sshd.settings(), shell, new JetcdMemberDialer()).createNode("cp1", sshd.connection());
        node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
        assertThat(execute(new WaitForProbeAction(
                        new MemberStateProbe(access(), ExpectedMemberState.anyHealthyMember()),
                        TIMEOUT,
                        ActionExecutionPhase.FORWARD)))
                .isInstanceOf(ActionResult.SuccessResult.class);
    }

    @AfterEach
    void stop() throws Exception {
        for (var started : Stream.of(node, etcd, sshd).filter(Objects::nonNull).toList()) {
            started.close();
        }
    }

    private ActionResult execute(dev.runbook.api.action.Action action) {
        return node.execute(new ActionBatch("r1", 1, 1, List.of(action)), (index, result) -> {})
                .results()
                .getFirst();
    }

    private EtcdConnectionConfig access() {
        return access("127.0.0.1", "client");
    }

    private EtcdConnectionConfig access(String host, String identity) {
        return new EtcdConnectionConfig(
                host,
                etcd.clientPort,
                Optional.of(new EtcdConnectionConfig.TlsFiles(
                        Optional.of(pki.path("ca.crt")),
                        Optional.of(new EtcdConnectionConfig.ClientCertificate(
                                pki.path(identity + ".crt"), pki.path(identity + ".key"))))));
    }

    private MemberUnreachableException expectUnreachable(EtcdConnectionConfig access) {
        try (var member = EtcdMemberClient.open(node, access)) {
            throw new AssertionError("the member is reachable: " + member.readStatus());
        } catch (MemberUnreachableException e) {
            return e;
        } catch (dev.runbook.api.action.NodeUnreachableException e) {
            throw new AssertionError(e);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"AllowTcpForwarding remote", "PermitOpen none", "DisableForwarding yes"})
    void usesRelayCommandWhenSshdForbidsForwarding(String line) throws Exception {
        sshd.configure(line, noStartupFiles());
        assertAllRequestsSucceed("through.db");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "python3"})
    void connectsWithEachSupportedRelayCommand(String program) throws Exception {
        LocalBinaries.require(program);
        sshd.configure("AllowTcpForwarding no", environment(program));
        assertAllRequestsSucceed("by-" + program + ".db");
    }

    private void assertAllRequestsSucceed(String file) throws Exception {
        try (var member = EtcdMemberClient.open(node, access())) {
            var status = member.readStatus();
            assertThat(member.listMembers()).hasSize(1);
            assertThat(member.computeHashAt(status.revision()).hash()).isNotNegative();
        }
        assertThat(node.evaluateProbe(new MemberConsistencyProbe(List.of(access(), access(), access())), TIMEOUT))
                .isEqualTo(new ProbeResult.ProbeSuccess());
        assertThat(execute(new StreamSnapshot(
                        access(), Optional.empty(), directory.resolve(file), TIMEOUT, Optional.empty())))
                .isInstanceOf(ActionResult.SuccessResult.class);
        assertThat(Files.size(directory.resolve(file)) % 512).isEqualTo(32);
        etcd.kill();
        assertThat(expectUnreachable(access()).reason()).isEqualTo(MemberUnreachableReason.NOTHING_LISTENS);
    }

    /** An empty script for the second of two wait actions would terminate the remote shell, and the run would hang. */
    @Test
    void keepsRemoteShellOpenBetweenConsecutiveWaitActions() throws Exception {
        // A hang lasts longer than the timeout of the test.
        var patient = new ShellSettings(directory + "/state", List.of(), Duration.ofSeconds(10), Duration.ofHours(1));
        var wait = new WaitForProbeAction(
                new MemberStateProbe(access(), ExpectedMemberState.anyHealthyMember()),
                TIMEOUT,
                ActionExecutionPhase.FORWARD);
        try (var other = new NodeFactory(sshd.settings(), patient, new JetcdMemberDialer())
                .createNode("cp1", sshd.connection())) {
            assertThat(other.execute(new ActionBatch("r1", 1, 1, List.of(wait, wait, wait)), (index, result) -> {})
                            .results())
                    .hasOnlyElementsOfType(ActionResult.SuccessResult.class);
        }
    }

    @Test
    void leavesNoRelayProcessRunning() throws Exception {
        sshd.configure("AllowTcpForwarding no", noStartupFiles());
        for (int count = 0; count < 3; count++) {
            assertThat(node.evaluateProbe(
                            new MemberStateProbe(access(), ExpectedMemberState.anyHealthyMember()), TIMEOUT))
                    .isEqualTo(new ProbeResult.ProbeSuccess());
        }
        var target = " " + etcd.clientPort + " ";
        dev.runbook.engine.transport.shell.TestWaits.waitUntil(() -> ProcessHandle.allProcesses()
                .noneMatch(process -> process.info().commandLine().orElse("").contains(target)));
    }

    @Test
    void reportsForwardingRefusedWhenNoRelayCommandExists() throws Exception {
        sshd.configure("AllowTcpForwarding no", environment(""));
        var failure = expectUnreachable(access());
        assertThat(failure.reason()).isEqualTo(MemberUnreachableReason.FORWARDING_REFUSED);
        assertThat(failure)
                .hasMessageContaining(
                        "sshd on the host does not allow TCP forwarding to 127.0.0.1 port " + etcd.clientPort)
                .hasMessageContaining("bash, python3, socat and nc are not installed");
    }

    /** Returns an sshd setting that isolates the test from the local user's shell startup files. */
    private String noStartupFiles() {
        return "SetEnv HOME=" + directory;
    }

    /** Returns an sshd setting that limits PATH to a minimal set of commands and disables shell startup files. */
    private String environment(String program) throws IOException {
        return noStartupFiles() + " PATH=" + createPathDirectory(program);
    }

    /** Creates a PATH directory with the minimum commands that a host needs, plus one additional command. */
    private Path createPathDirectory(String extraCommand) throws IOException {
        var programs = Files.createDirectories(directory.resolve("programs-" + extraCommand));
        for (var name : (STANDARD_COMMANDS + " " + extraCommand).strip().split(" ", -1)) {
            for (var source : List.of("/usr/bin/", "/bin/", "/usr/sbin/")) {
                var program = Path.of(source + name);
                if (Files.exists(program) && !Files.exists(programs.resolve(name))) {
                    Files.createSymbolicLink(programs.resolve(name), program);
                }
            }
        }
        return programs;
    }

    @Test
    void reportsCertificateRejectedByClientOrServer() {
        var name = expectUnreachable(access("localhost", "client"));
        assertThat(name.reason()).isEqualTo(MemberUnreachableReason.TLS);
        assertThat(name).hasMessageContaining("localhost");
        var servers = expectUnreachable(access("127.0.0.1", "server-only"));
        assertThat(servers.reason()).isEqualTo(MemberUnreachableReason.TLS);
        assertThat(servers)
                .hasMessageContaining(
                        "CN=server-only is valid only for servers: its extended key usage does not include clientAuth");
        assertThat(expectUnreachable(access("127.0.0.1", "none")).reason()).isEqualTo(MemberUnreachableReason.TLS);
    }

    @Test
    void reportsElapsedTimeWhenMemberHangs() throws Exception {
        etcd.signal("STOP");
        try {
            long begun = System.nanoTime();
            var failure = expectUnreachable(access());
            var waited = Duration.ofNanos(System.nanoTime() - begun);
            assertThat(failure.reason()).isEqualTo(MemberUnreachableReason.TIMED_OUT);
            var reported = Pattern.compile(".*did not respond within (\\d+\\.\\d) s")
                    .matcher(String.valueOf(failure.getMessage()));
            assertThat(reported.matches()).as(failure.getMessage()).isTrue();
            assertThat(Double.parseDouble(reported.group(1)))
                    .isBetween((double) JetcdMemberDialer.DEADLINE.toSeconds(), waited.toMillis() / 1000.0 + 0.1);
        } finally {
            etcd.signal("CONT");
        }
        assertThatThrownBy(() -> {
                    throw expectUnreachable(access("127.0.0.1", "none"));
                })
                .hasMessageContaining("does not exist on cp1");
    }
}
