package dev.runbook.engine.transport.local;

import dev.runbook.LocalBinaries;
import dev.runbook.engine.transport.shell.PathPrependingTransport;
import dev.runbook.engine.transport.shell.ShellNodeContractTest;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

/** Runs the shared {@code Node} contract tests with the Rust coreutils, which Ubuntu 26.04 uses. */
@Tag("thorough")
class LocalNodeWithRustCoreutilsTest extends ShellNodeContractTest {
    @Override
    protected HostTransport.TransportFactory opener() throws IOException {
        var coreutils = LocalBinaries.fromDebian("coreutils", "forky");
        return () -> new PathPrependingTransport(coreutils, new LocalTransport());
    }
}
