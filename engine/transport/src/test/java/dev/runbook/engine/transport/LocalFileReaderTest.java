package dev.runbook.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalFileReaderTest {
    @Test
    void refusesTreeWithTooManyPaths(@TempDir Path directory) throws IOException {
        var files = Files.createDirectory(directory.resolve("files"));
        var links = Files.createDirectory(directory.resolve("links"));
        for (int i = 0; i < 250; i++) {
            Files.createFile(files.resolve("f" + i));
            Files.createSymbolicLink(links.resolve("l" + i), files);
        }

        assertThat(new LocalFileReader().listTree(links, /* followsLinks= */ false))
                .hasSize(251);
        assertThatIOException()
                .isThrownBy(() -> new LocalFileReader().listTree(links, /* followsLinks= */ true))
                .withMessageContaining("limit of 50000 paths");
    }

    @Test
    void readsRefusedTreeOnlyOnce(@TempDir Path directory) throws IOException {
        var link = Files.createSymbolicLink(directory.resolve("device"), Path.of("/dev/null"));
        var reader = new LocalFileReader();
        assertThatIOException().isThrownBy(() -> reader.listTree(directory, /* followsLinks= */ true));

        Files.delete(link);

        assertThatIOException()
                .isThrownBy(() -> reader.listTree(directory, /* followsLinks= */ true))
                .withMessageContaining("special file");
    }
}
