package dev.runbook.engine.transport.ssh;

import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class OpenSshTunnelTest extends SshTunnelTest {
    @Override
    protected HostConnectionConfig.SshConnection.SshClientType client() {
        return HostConnectionConfig.SshConnection.SshClientType.OPENSSH;
    }
}
