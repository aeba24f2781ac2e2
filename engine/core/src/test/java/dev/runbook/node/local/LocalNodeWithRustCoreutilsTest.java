package dev.runbook.node.local;

import dev.runbook.etcd.client.LocalPrograms;
import dev.runbook.node.shell.FirstInPath;
import dev.runbook.node.shell.ShellNodeContractTest;
import dev.runbook.node.shell.wire.Transport;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

/** Runs the node contract with the Rust coreutils, which Ubuntu 26.04 uses. */
@Tag("thorough")
class LocalNodeWithRustCoreutilsTest extends ShellNodeContractTest {
    @Override
    protected Transport.Opener opener() throws IOException {
        var coreutils = LocalPrograms.fromDebian("coreutils", "forky");
        return () -> new FirstInPath(coreutils, new LocalTransport());
    }
}
