package dev.runbook.engine.controller.stages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.transport.LocalFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkDigestTest {
    @Test
    void detectsEditInDirectoryWhoseLinksCannotBeFollowed(@TempDir Path directory) throws IOException {
        Files.createSymbolicLink(directory.resolve("masked.service"), Path.of("/dev/null"));
        var unit = Files.writeString(directory.resolve("app.service"), "old");
        var before = WorkDigest.hashSource(directory, new LocalFileReader());

        assertThat(WorkDigest.hashSource(directory, new LocalFileReader())).isEqualTo(before);
        Files.writeString(unit, "new");
        assertThat(WorkDigest.hashSource(directory, new LocalFileReader())).isNotEqualTo(before);
    }
}
