package dev.runbook.node.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.node.shell.FirstInPath;
import dev.runbook.node.shell.ShellNodeContractTest;
import dev.runbook.node.shell.wire.Transport;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** With the sh of Red Hat's family, which is bash, whatever this machine's is. */
@Tag("slow")
class LocalNodeWithBashTest extends ShellNodeContractTest {
    @Override
    protected Transport.Opener opener() throws Exception {
        var bash = Path.of("/bin/bash");
        assertThat(bash).exists();
        var folder = Files.createDirectories(temporary.resolve("bash"));
        if (!Files.exists(folder.resolve("sh"))) {
            Files.createSymbolicLink(folder.resolve("sh"), bash);
        }
        return () -> new FirstInPath(folder, new LocalTransport());
    }
}
