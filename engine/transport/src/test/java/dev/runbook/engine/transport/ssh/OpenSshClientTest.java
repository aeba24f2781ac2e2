package dev.runbook.engine.transport.ssh;

import static dev.runbook.engine.transport.ssh.ChangedSshSettings.withAcceptNewHostKeys;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests routing, authentication and host key verification with the system's {@code ssh} against three real sshd
 * servers, a host and two jump hosts.
 */
@Tag("slow")
@Order(1) // a long class
class OpenSshClientTest extends SshConfigTestBase {
    OpenSshClientTest() {
        super(HostConnectionConfig.SshConnection.SshClientType.OPENSSH);
    }

    @BeforeEach
    void writeSshConfig() throws IOException {
        trustHostKey("cp1", host);
        trustHostKey("one", first);
        trustHostKey("two", second);
        // Each alias has its own known_hosts file. Host keys must be checked even though this configuration disables
        // the check.
        Files.writeString(
                config,
                hostConfigBlock("cp1", host) + hostConfigBlock("one", first) + hostConfigBlock("two", second)
                        + "Host *\nStrictHostKeyChecking no\n");
    }

    @Test
    void appliesOpenSshConfiguration() throws Exception {
        assertConnects("cp1");
        assertConnects("-S /nowhere -o ControlPath=/nowhere -o ControlMaster=auto -o ControlPersist=60s cp1");
        assertThat(captureConnectError("-l daemon cp1")).contains("Permission denied");
        assertThat(captureConnectError("-p 1 cp1")).contains("127.0.0.1 port 1", "refused");
    }

    @Test
    void verifiesHostKeyOfEveryHop() throws Exception {
        assertConnects("-J one,two cp1");
        for (var changed : List.of(first, second, host)) {
            var name = changed == host ? "cp1" : changed == first ? "one" : "two";
            changed.replaceHostKey("ed25519");
            assertThat(captureConnectError("-J one,two cp1"))
                    .contains("presented a host key (SHA256:", "that does not match " + changed.knownHosts() + ":1");
            changed.write(changed.knownHosts(), "");
            assertThat(captureConnectError("-J one,two cp1")).contains("Host key verification failed");
            changed.write(changed.knownHosts(), changed.knownHostsLine(name));
        }
        assertConnects("-J one,two cp1");
    }

    @Test
    void usesOnlyInventorySettingsWhenThereIsNoOpenSshConfiguration() throws Exception {
        host.write(host.knownHosts(), host.knownHostsLine(host.name()));
        assertRunsCommand(host.settings(), host.connection());
        assertRunsCommand(host.settings(), host.connectionThrough(host.connection()));
        host.write(host.knownHosts(), "");
        assertRunsCommand(withAcceptNewHostKeys(host.settings()), host.connection());
        assertThat(host.knownHosts()).content().startsWith(host.name());
    }
}
