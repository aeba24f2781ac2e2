package dev.runbook.engine.formats.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFileTest {
    @TempDir
    Path directory;

    /**
     * Simulate a file system without hard links, such as FAT, by linking across file systems, which fails with the same
     * exception. The kernel that runs the test may not support FAT.
     */
    @Test
    void publishesFileWhenHardLinksAreUnsupported() throws IOException {
        var part = Files.writeString(Files.createTempFile(Path.of("/dev/shm"), "fetched", ".part"), "new");
        var target = directory.resolve("fetched");
        try {
            assertThatThrownBy(() -> Files.createLink(target, part)).isExactlyInstanceOf(FileSystemException.class);

            DurableFile.publish(part, target);

            assertThat(target).hasContent("new");
            assertThat(part).doesNotExist();
        } finally {
            Files.deleteIfExists(part);
        }
    }

    @Test
    void neverOverwritesExistingFile() throws IOException {
        var part = Files.writeString(directory.resolve("fetched.part"), "new");
        var target = Files.writeString(directory.resolve("fetched"), "old");

        assertThatThrownBy(() -> DurableFile.publish(part, target)).isInstanceOf(FileAlreadyExistsException.class);
        assertThat(target).hasContent("old");
    }
}
