package dev.runbook.engine.transport.ssh;

import static dev.runbook.engine.transport.ssh.ChangedSshSettings.withAgent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.shell.TestWaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands that connection errors suggest and checks that they fix the problem. */
@Timeout(60)
@Tag("root")
class SshHintsTest {
    private static final Pattern COMMAND = Pattern.compile("`([^`]+)`");

    @TempDir
    Path directory;

    private TestSshd sshd;

    @BeforeEach
    void start() throws IOException {
        sshd = TestSshd.start(directory.resolve("sshd"));
    }

    @AfterEach
    void stop() {
        sshd.close();
    }

    private static void assertConnects(SshSettings settings, HostConnectionConfig.SshConnection ssh)
            throws NodeUnreachableException {
        new SshConnector(settings).connect("cp1", ssh).close();
    }

    private static String captureHint(SshSettings settings, HostConnectionConfig.SshConnection ssh) {
        var thrown = catchThrowableOfType(NodeUnreachableException.class, () -> assertConnects(settings, ssh));
        assertThat(thrown).as("it was let in").isNotNull();
        return thrown.advice();
    }

    private static List<String> extractCommands(String hint) {
        return COMMAND.matcher(hint).results().map(found -> found.group(1)).toList();
    }

    /** ssh-keygen accepts only one file, but a host has several keys. */
    @ParameterizedTest
    @ValueSource(strings = {"ed25519", "ecdsa", "rsa"})
    void suggestsCommandsToVerifyAndAddUnknownHost(String type) throws Exception {
        sshd.replaceHostKey(type);
        sshd.write(sshd.knownHosts(), "# no host\n");
        var commands = extractCommands(captureHint(sshd.settings(), sshd.connection()));
        assertThat(commands.getFirst()).isEqualTo("ssh-keygen -lf /etc/ssh/ssh_host_" + type + "_key.pub");
        TestSshd.run("sh", "-c", commands.getLast());
        assertConnects(sshd.settings(), sshd.connection());
    }

    @Test
    void suggestsCommandThatRemovesChangedHostKey() throws Exception {
        sshd.replaceHostKey("ed25519");
        TestSshd.run(
                "sh",
                "-c",
                extractCommands(captureHint(sshd.settings(), sshd.connection())).getFirst());
        assertThat(Files.readString(sshd.knownHosts())).isEmpty();
    }

    /** The suggested commands must use the jump host, because ssh-keyscan and ssh would otherwise connect directly. */
    @Test
    void routesSuggestedCommandsThroughJumpHost() throws Exception {
        sshd.write(sshd.knownHosts(), sshd.knownHostsLine(sshd.name()));
        var jump = sshd.connection();
        var jumpAddress = "root@127.0.0.1:" + sshd.port();
        assertThat(extractCommands(captureHint(sshd.settings(), connectionThrough(jump, "localhost", sshd.port()))))
                .last()
                .asString()
                .startsWith("ssh -p " + sshd.port() + " root@127.0.0.1 ssh-keyscan -p " + sshd.port() + " localhost");
        assertThat(extractCommands(captureHint(sshd.settings(), connectionThrough(jump, "127.0.0.1", 1))))
                .containsExactly("ssh -J " + jumpAddress + " -p 1 root@127.0.0.1");
    }

    private HostConnectionConfig.SshConnection connectionThrough(
            HostConnectionConfig.SshConnection jump, String address, int port) {
        var through = sshd.connectionThrough(jump);
        return new HostConnectionConfig.SshConnection(
                address,
                port,
                through.user(),
                through.keys(),
                through.keyPassphrase(),
                through.password(),
                through.jumps(),
                through.become());
    }

    @Test
    void suggestsAddingEncryptedKeyToAgent() throws Exception {
        var key = directory.resolve("locked");
        TestSshd.generateKey(key, "ed25519", "open sesame");
        sshd.write(directory.resolve("sshd/authorized_keys"), Files.readString(directory.resolve("locked.pub")));
        var socket = directory.resolve("agent");
        var settings = withAgent(sshd.settings(), socket);
        var agent = new ProcessBuilder("ssh-agent", "-D", "-a", socket.toString()).start();
        try {
            TestWaits.waitUntil(() -> Files.exists(socket));
            var command = extractCommands(captureHint(settings, sshd.connection(key, null)))
                    .getFirst();
            assertThat(command).isEqualTo("ssh-add " + key);
            var askpassScript = Files.writeString(directory.resolve("ask"), "#!/bin/sh\necho open sesame\n");
            assertThat(askpassScript.toFile().setExecutable(true)).isTrue();
            TestSshd.run(
                    "env",
                    "SSH_AUTH_SOCK=" + socket,
                    "SSH_ASKPASS_REQUIRE=force",
                    "SSH_ASKPASS=" + askpassScript,
                    "sh",
                    "-c",
                    command);
            assertConnects(settings, sshd.connection(key, null));
        } finally {
            agent.destroy();
        }
    }

    @Test
    void suggestsChmodForKeyReadableByOthers() throws Exception {
        var key = sshd.directory().resolve("id");
        TestSshd.run("chmod", "644", key.toString());
        TestSshd.run(
                "sh",
                "-c",
                extractCommands(captureHint(sshd.settings(), sshd.connection())).getFirst());
        assertConnects(sshd.settings(), sshd.connection());
    }
}
