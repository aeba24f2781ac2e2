package dev.runbook.engine.transport.local;

import dev.runbook.engine.transport.shell.ShellNodeContractTest;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import org.junit.jupiter.api.Tag;

/** Runs the shared {@code Node} contract tests with the local sh. SshNodeTest runs the same tests over SSH. */
@Tag("thorough")
class LocalNodeTest extends ShellNodeContractTest {
    @Override
    protected HostTransport.TransportFactory opener() {
        return LocalTransport::new;
    }
}
