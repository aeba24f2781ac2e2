package dev.runbook.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class StartupCacheTest {
    /** The JVM links every cached class at startup. If one needs a signed jar, each start takes twice as long. */
    @Test
    void startsFromTheCacheWithoutOpeningSignedJars(@TempDir Path directory) throws IOException {
        var log = directory.resolve("classes.log");

        new CliRunner(directory)
                .run(directory, Map.of("JDK_JAVA_OPTIONS", "-Xlog:class+load:file=" + log), List.of("--version"))
                .expect(ExitCode.DONE);

        var classes = Files.readAllLines(log);
        assertThat(classes.stream().filter(line -> line.contains(" dev.runbook.cli.Main ")))
                .singleElement()
                .asString()
                .contains("shared objects file");
        assertThat(classes.stream().filter(line -> line.contains(" org.bouncycastle.")))
                .isEmpty();
    }
}
