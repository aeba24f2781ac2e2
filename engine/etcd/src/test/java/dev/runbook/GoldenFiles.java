package dev.runbook;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Compares test output with golden files. Run with {@code -Dgolden.update=true} to regenerate the files, and then
 * review the changes.
 */
public final class GoldenFiles {
    private GoldenFiles() {}

    /** Asserts that the text equals a golden file under src/test/resources of the module being tested. */
    public static void assertMatches(String file, String actual) throws IOException {
        var path = Path.of("src/test/resources").resolve(file);
        if (Boolean.getBoolean("golden.update")) {
            Files.createDirectories(path.getParent());
            Files.writeString(path, actual);
        }
        assertThat(actual).as("regenerate with -Dgolden.update=true").isEqualTo(Files.readString(path));
    }
}
