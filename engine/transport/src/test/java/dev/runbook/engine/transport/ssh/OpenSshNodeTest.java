package dev.runbook.engine.transport.ssh;

import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import org.junit.jupiter.api.Tag;

/** Runs the node contract tests with the system's {@code ssh}. */
@Tag("thorough")
class OpenSshNodeTest extends SshNodeTest {
    @Override
    protected HostConnectionConfig.SshConnection.SshClientType client() {
        return HostConnectionConfig.SshConnection.SshClientType.OPENSSH;
    }
}
