package dev.runbook.engine.transport.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.transport.shell.PathPrependingTransport;
import dev.runbook.engine.transport.shell.ShellNodeContractTest;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;

/**
 * Runs the shared {@code Node} contract tests with bash as {@code sh}, as on Red Hat distributions. The default shell
 * of the test machine is not used.
 */
@Tag("slow")
@Order(1) // a long class
class LocalNodeWithBashTest extends ShellNodeContractTest {
    @Override
    protected HostTransport.TransportFactory opener() throws Exception {
        var bash = Path.of("/bin/bash");
        assertThat(bash).exists();
        var directory = Files.createDirectories(temporary.resolve("bash"));
        if (!Files.exists(directory.resolve("sh"))) {
            Files.createSymbolicLink(directory.resolve("sh"), bash);
        }
        return () -> new PathPrependingTransport(directory, new LocalTransport());
    }
}
