package dev.runbook.node.local;

import dev.runbook.etcd.client.LocalBinaries;
import dev.runbook.node.shell.PathPrependingTransport;
import dev.runbook.node.shell.ShellNodeContractTest;
import dev.runbook.node.shell.wire.Transport;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

/** Runs the node contract with the Rust coreutils, which Ubuntu 26.04 uses. */
@Tag("thorough")
class LocalNodeWithRustCoreutilsTest extends ShellNodeContractTest {
    @Override
    protected Transport.Opener opener() throws IOException {
        var coreutils = LocalBinaries.fromDebian("coreutils", "forky");
        return () -> new PathPrependingTransport(coreutils, new LocalTransport());
    }
}
