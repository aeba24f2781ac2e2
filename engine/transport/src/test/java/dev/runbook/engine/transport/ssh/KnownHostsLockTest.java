package dev.runbook.engine.transport.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownHostsLockTest {
    @Test
    void locksKnownHostsFileUntilNewEntryIsWritten(@TempDir Path directory) throws IOException {
        var file = Files.writeString(directory.resolve("known_hosts"), "# no line break");
        var inode = ":" + Files.getAttribute(file, "unix:ino") + " ";

        new KnownHosts(List.of(file)).appendLine(() -> {
            assertThat(readKernelLocks()).contains(inode);
            return "# added\n";
        });

        assertThat(file).hasContent("# no line break\n# added\n");
        assertThat(readKernelLocks()).doesNotContain(inode);
    }

    private static String readKernelLocks() {
        try {
            return Files.readString(Path.of("/proc/locks"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
