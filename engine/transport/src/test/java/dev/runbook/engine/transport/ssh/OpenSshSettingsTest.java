package dev.runbook.engine.transport.ssh;

import static dev.runbook.engine.transport.ssh.ChangedSshSettings.withAgent;
import static dev.runbook.engine.transport.ssh.ChangedSshSettings.withOpenSshConfig;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.CommandText;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.local.LocalEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests hosts that are described only in an OpenSSH configuration file, using three real sshd servers: a host and two
 * jump hosts.
 */
@Tag("root")
@Tag("slow")
class OpenSshSettingsTest extends SshConfigTestBase {
    OpenSshSettingsTest() {
        super(HostConnectionConfig.SshConnection.SshClientType.BUILT_IN);
    }

    @Test
    void resolvesHostByAlias() throws Exception {
        trustHostKey("cp1", host);
        Files.writeString(config, hostConfigBlock("cp1", host));
        assertConnects("cp1");
        assertConnects("-F " + config + " cp1");
        assertThat(captureConnectError("-p 1 cp1")).contains("127.0.0.1 port 1");
        assertThat(captureConnectError("-l daemon cp1")).contains("SSH authentication failed for user daemon");
        host.replaceHostKey("ed25519");
        assertThat(captureConnectError("cp1")).contains("host key for cp1 has changed");
    }

    @Test
    void verifiesHostKeyOfEachJumpHost() throws Exception {
        trustHostKey("cp1", host);
        trustHostKey("one", first);
        trustHostKey("two", second);
        Files.writeString(
                config,
                hostConfigBlock("cp1", host) + "ProxyJump one,two\n" + hostConfigBlock("one", first)
                        + hostConfigBlock("two", second));
        assertConnects("cp1");
        Files.writeString(
                config,
                hostConfigBlock("cp1", host) + hostConfigBlock("one", first) + hostConfigBlock("two", second)
                        + "ProxyJump one\n");
        assertConnects("-J two cp1");
        assertConnects("-o ProxyJump=two cp1");
        first.stop();
        assertThat(captureConnectError("-J two cp1")).contains("jump host 127.0.0.1 for cp1");
        first.restart();
        for (var entry : Map.of("one", first, "two", second, "cp1", host).entrySet()) {
            var changed = entry.getValue();
            changed.replaceHostKey("ed25519");
            assertThat(captureConnectError("-J two cp1"))
                    .contains("has changed: the host presented", changed.knownHosts() + ":1");
            trustHostKey(entry.getKey(), changed);
        }
        assertConnects("-J two cp1");
    }

    @Test
    void reportsJumpHostCycle() throws Exception {
        Files.writeString(config, "Host a\nProxyJump b\nHost b\nProxyJump a\n");
        assertThat(captureConnectError("a")).contains("cycle");
    }

    @Test
    void connectsThroughProxyCommand() throws Exception {
        trustHostKey("cp1", host);
        var program = Files.writeString(
                directory.resolve("proxy"), "exec 3<>\"/dev/tcp/$1/$2\" || exit 1\ncat <&3 &\ncat >&3\nkill $!\n");
        Files.writeString(config, hostConfigBlock("cp1", host) + "ProxyCommand bash " + program + " %h %p\n");
        assertConnects("cp1");
        assertThat(captureConnectError("-p 1 cp1")).contains("ProxyCommand error output", "refused");
        assertThat(captureConnectError("-o 'ProxyCommand=echo no way >&2; false' cp1"))
                .contains("ProxyCommand error output: no way");
        host.replaceHostKey("ed25519");
        assertThat(captureConnectError("cp1")).contains("has changed: the host presented");
    }

    /**
     * The error message suggests connecting through nc on the jump host, but runbook uses nc only if the operator
     * configures it.
     */
    @Test
    void suggestsWorkaroundWhenJumpHostProhibitsForwarding() throws Exception {
        trustHostKey("cp1", host);
        trustHostKey("one", first);
        var binDirectory = Files.createDirectories(directory.resolve("programs"));
        var netcat = Files.writeString(
                binDirectory.resolve("nc"),
                "#!/bin/bash\nexec 3<>\"/dev/tcp/$1/$2\" || exit 1\ncat <&3 &\ncat >&3\nkill $!\n");
        assertThat(netcat.toFile().setExecutable(true)).isTrue();
        first.configure(
                "AllowTcpForwarding no", "SetEnv HOME=" + directory + " PATH=" + binDirectory + ":/usr/bin:/bin");
        // The suggested command refers to the jump host by address and port instead of by alias.
        Files.writeString(
                config,
                hostConfigBlock("cp1", host) + hostConfigBlock("one", first) + hostConfigBlock("127.0.0.1", first));
        Files.writeString(first.knownHosts(), first.knownHostsLine("one") + first.knownHostsLine("127.0.0.1"));

        var refusal = catchThrowableOfType(NodeUnreachableException.class, () -> assertConnects("-J one cp1"));

        assertThat(refusal)
                .hasMessageContaining("cp1: SSH connection to 127.0.0.1 port %d through 127.0.0.1 failed", host.port())
                .hasMessageContaining("sshd on the jump host does not allow TCP forwarding");
        assertThat(refusal.advice()).startsWith("allow forwarding on the jump host (AllowTcpForwarding");
        var argument = refusal.advice().split("`", -1)[1];
        assertConnects(argument.replace("=\"ssh ", "=\"ssh -F " + config + " ") + " cp1");
    }

    @Test
    void reportsLastPartOfLongErrorOutputFromProxyCommand() throws Exception {
        Files.writeString(
                config, hostConfigBlock("cp1", host) + "ProxyCommand sh -c 'seq 5000 >&2; echo no way >&2'\n");

        assertThat(captureConnectError("cp1")).endsWith("4999 5000 no way");
    }

    @ParameterizedTest
    @CsvSource({"none,", "SSH_AUTH_SOCK,/default", "$SSH_AUTH_SOCK,/default", "/other,/other"})
    void selectsSshAgentFromIdentityAgentOption(String value, Path expected) throws Exception {
        assertThat(resolveTarget("IdentityAgent " + value).agent()).isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void expandsHostKeyAliasToken() throws Exception {
        var paths = "IdentityFile /keys/%k\nUserKnownHostsFile /known/%k\n";

        var target = resolveTarget(paths + "HostKeyAlias alias");
        assertThat(target.identities()).containsExactly(Path.of("/keys/alias"));
        assertThat(target.knownHosts()).startsWith(Path.of("/known/alias"));
        assertThat(resolveTarget(paths).identities()).containsExactly(Path.of("/keys/cp1"));
    }

    @Test
    void usesDefaultKnownHostsFileInsteadOfDevNull() throws Exception {
        assertThat(resolveTarget("UserKnownHostsFile /dev/null").knownHosts())
                .startsWith(directory.resolve(".ssh/known_hosts"));
    }

    @Test
    void refusesMoreThanTenJumpHosts() throws Exception {
        var tenHops = "Host cp1\nProxyJump " + "jump,".repeat(9) + "jump";

        assertThat(resolveTarget(tenHops).host().address()).isEqualTo("cp1");
        assertThatThrownBy(() -> resolveTarget(tenHops + ",jump")).hasMessageContaining("limit of 10 hops");
    }

    private SshTarget resolveTarget(String configText) throws Exception {
        Files.writeString(config, configText + "\n");
        var settings = withOpenSshConfig(
                withAgent(SshSettings.defaults(directory), Path.of("/default")),
                new SshSettings.OpenSshConfigLocation(directory, Optional.of(config), true));
        var connection = new HostConnectionConfig.SshConnection(
                "cp1",
                22,
                "root",
                List.of(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation(),
                List.of("cp1"));
        return new JumpHostResolver(settings).resolveRoute(connection).getLast();
    }

    @Test
    void rejectsSettingsThatRequireSshBinaryWhenItIsMissing() throws Exception {
        Files.writeString(config, "Match exec true\nCompression yes\nPort 23\n");
        assertThat(resolveSettings("ssh", List.of("cp1"))).containsEntry("port", List.of("23"));
        assertThatThrownBy(() -> resolveSettings("no-such-ssh", List.of("cp1")))
                .hasMessageContaining(config + ":3: Port depends on a Match condition");

        Files.writeString(config, "CanonicalizeHostname yes\n");
        assertThatThrownBy(() -> resolveSettings("no-such-ssh", List.of("cp1")))
                .hasMessageContaining(config + ":1: CanonicalizeHostname is supported only by the ssh command");
        assertThatThrownBy(() -> resolveSettings("no-such-ssh", List.of("-F", "/missing", "cp1")))
                .hasMessageContaining("/missing does not exist");
    }

    @Test
    void reportsSshErrorForInvalidConfiguration() throws Exception {
        Files.writeString(config, "Host a\nPort nonsense\n");
        assertThat(captureConnectError("a")).contains("invalid SSH configuration for a", "line 2");
    }

    /** The configuration files are parsed directly if ssh is not installed. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "cp-a",
                "cp-b",
                "cp-c",
                "x.example",
                "root@gate",
                "-p 23 -l me -i /etc/hosts cp-a",
                "-J none cp-a",
                "-o HostName=%h.net -o 'Port 7' cp-c",
                "ssh://you@cp-a:99"
            })
    void resolvesSameSettingsWithoutSshBinary(String commandLine) throws Exception {
        Files.writeString(config, """
            IdentitiesOnly yes
            Host cp-* !cp-c
                HostName %h.example
                User ops
                Port=2222
                IdentityFile "~/.ssh/id cp"
                ProxyJump ops@gate.example:24
            Host gate cp-b
                Include more
                Port 5
            Match host x.example
                ProxyCommand nc %h %p
            Host *
                HostKeyAlias all
                IdentityFile /k/all
            """);
        Files.createDirectories(directory.resolve(".ssh"));
        Files.writeString(directory.resolve(".ssh/more"), "User included\nHost gate\nUserKnownHostsFile /kh\n");
        var arguments = CommandText.splitCommandLine(commandLine);
        Files.writeString(
                config, Files.readString(config).replace("Include more", "Include " + directory.resolve(".ssh/more")));
        var fromSsh = resolveSettings("ssh", arguments);
        var fromFiles = resolveSettings("no-such-ssh", arguments);
        for (var name : fromFiles.keySet()) {
            assertThat(fromFiles.get(name)).as(name).isEqualTo(fromSsh.get(name));
        }
        assertThat(fromSsh.get("port")).isEqualTo(fromFiles.getOrDefault("port", List.of("22")));
        assertThat(fromSsh.get("proxyjump")).isEqualTo(fromFiles.get("proxyjump"));
    }

    private Map<String, List<String>> resolveSettings(String program, List<String> arguments)
            throws NodeUnreachableException {
        var settings =
                new HashMap<>(new OpenSshSettings(directory, Optional.of(config), program, LocalEnvironment.INHERITED)
                        .resolve(arguments));
        settings.values().removeIf(values -> values.equals(List.of("none")));
        return settings;
    }
}
