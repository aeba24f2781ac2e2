package dev.runbook.engine.transport.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownHostsTest {
    @Test
    void findsFirstEntryAfterByteOrderMark(@TempDir Path directory) throws IOException {
        var file = Files.writeString(directory.resolve("known_hosts"), "\uFEFFcp1 ssh-ed25519 AAAA\r\n");

        assertThat(new KnownHosts(List.of(file)).findEntries("cp1"))
                .map(KnownHosts.KnownHostEntry::format)
                .containsExactly("cp1 ssh-ed25519 AAAA");
    }
}
