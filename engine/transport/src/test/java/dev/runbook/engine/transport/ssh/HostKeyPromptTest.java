package dev.runbook.engine.transport.ssh;

import static dev.runbook.engine.transport.ssh.ChangedSshSettings.withOpenSshConfig;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.contentOf;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.SshConnection;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.UnknownHostKeyException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when an unknown host key is a question, with a real sshd and with ssh as the reader of the new entries. */
@Timeout(120)
@Tag("root")
class HostKeyPromptTest {
    @TempDir
    Path directory;

    private final List<String> questions = new CopyOnWriteArrayList<>();
    private TestSshd sshd;
    private Path config;

    @BeforeEach
    void start() throws IOException {
        sshd = TestSshd.start(directory.resolve("sshd"));
        sshd.write(sshd.knownHosts(), "");
        config = directory.resolve("config");
        configure("");
    }

    @AfterEach
    void stop() {
        sshd.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void addsEntryThatOpenSshAccepts(boolean isHashed) throws Exception {
        configure("HashKnownHosts " + (isHashed ? "yes" : "no"));

        connect(createConnector(true), "cp1");

        assertThat(questions).containsExactly(sshd.name());
        assertThat(contentOf(sshd.knownHosts().toFile()))
                .startsWith(isHashed ? "|1|" : sshd.name())
                .hasLineCount(1);
        TestSshd.run("ssh", "-F", config.toString(), "-oStrictHostKeyChecking=yes", "cp1", "true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"StrictHostKeyChecking yes", "BatchMode yes"})
    void doesNotAskIfConfigurationForbidsIt(String setting) throws IOException {
        configure(setting);

        assertThatThrownBy(() -> connect(createConnector(true), "cp1")).isInstanceOf(UnknownHostKeyException.class);
        assertThat(questions).isEmpty();
    }

    @Test
    void refusesDeclinedKeyAndDoesNotAskWhenReconnecting() throws IOException {
        configure("StrictHostKeyChecking no");
        var connector = createConnector(false);

        assertThatThrownBy(() -> connect(connector, "cp1")).isInstanceOf(UnknownHostKeyException.class);
        assertThatThrownBy(() -> connect(connector, "cp1")).isInstanceOf(UnknownHostKeyException.class);

        assertThat(questions).hasSize(1);
        assertThat(sshd.knownHosts()).isEmptyFile();
    }

    @Test
    void neverAsksAboutChangedOrRevokedKey() throws IOException {
        sshd.write(sshd.knownHosts(), sshd.knownHostsLine("@revoked *"));
        assertThatThrownBy(() -> connect(createConnector(true), "cp1")).hasMessageContaining("revokes that key");

        sshd.write(sshd.knownHosts(), sshd.knownHostsLine(sshd.name()));
        sshd.replaceHostKey("ed25519");
        assertThatThrownBy(() -> connect(createConnector(true), "cp1")).hasMessageContaining("has changed");

        assertThat(questions).isEmpty();
    }

    @Test
    void refusesKeyThatChangesDuringQuestion() {
        var connector = createConnector(true, () -> sshd.replaceHostKey("ed25519"));

        assertThatThrownBy(() -> connect(connector, "cp1")).hasMessageContaining("has changed");
        assertThat(questions).hasSize(1);
    }

    @Test
    void needsNoConnectionToSurviveQuestion() throws Exception {
        configure("Host cp1\nHostKeyAlias cp1\nProxyJump bastion");

        connect(
                createConnector(true, () -> {
                    sshd.stop();
                    sshd.restart();
                }),
                "cp1");

        assertThat(questions).containsExactly(sshd.name(), "cp1");
    }

    @Test
    void asksOnceAboutJumpHostOfParallelConnections() throws IOException {
        configure("Host cp1\nHostKeyAlias cp1\nHost cp2\nHostKeyAlias cp2\nHost cp*\nProxyJump bastion");
        var connector = createConnector(true);

        var failures = NodeSet.runInParallel(
                Set.of("cp1", "cp2"), host -> Optional.ofNullable(catchThrowable(() -> connect(connector, host))));

        assertThat(failures.values()).allMatch(Optional::isEmpty);
        assertThat(questions).containsExactlyInAnyOrder(sshd.name(), "cp1", "cp2");
        assertThat(Files.readAllLines(sshd.knownHosts())).hasSize(3);
    }

    private void configure(String settings) throws IOException {
        Files.writeString(config, """
    HostName 127.0.0.1
    Port %d
    User root
    IdentityFile %s/id
    UserKnownHostsFile %s
    %s
    """.formatted(sshd.port(), sshd.directory(), sshd.knownHosts(), settings));
    }

    private SshConnector createConnector(boolean answer) {
        return createConnector(answer, () -> {});
    }

    private SshConnector createConnector(boolean answer, ThrowingCallable duringQuestion) {
        return new SshConnector(withOpenSshConfig(
                        SshSettings.defaults(directory),
                        new SshSettings.OpenSshConfigLocation(directory, Optional.of(config), true))
                .withPrompt((_, key) -> {
                    questions.add(key.name());
                    assertThat(catchThrowable(duringQuestion)).isNull();
                    return answer;
                }));
    }

    private void connect(SshConnector connector, String host) throws NodeUnreachableException {
        var ssh = new SshConnection(
                host,
                22,
                "root",
                List.of(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                sshd.connection().become(),
                List.of(host));
        connector.connect(host, ssh).close();
    }
}
