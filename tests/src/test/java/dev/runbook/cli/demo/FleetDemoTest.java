package dev.runbook.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.Main;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs the demo as a separate process, from the jars that {@code ./runbook} uses. */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
class FleetDemoTest {
    private static final Path HOME = CliRunner.home();

    @Test
    void removesKeyWrittenAfterBackupFromEveryMember(@TempDir Path directory) throws Exception {
        assertThat(runDemo(directory, "--install").lines())
                .noneMatch(line -> line.contains("warning["))
                .filteredOn(line -> line.endsWith("before the backup is present, and the key written after it is gone"))
                .hasSize(3);
    }

    /** Runs the first command of the README on the last commit. */
    @Test
    @Tag("thorough")
    void buildsFreshCloneOnceAndRunsQuickStart(@TempDir Path directory) throws Exception {
        var script = """
            git clone -q "$RUNBOOK_HOME" "$0"
            cd "$0"
            ./runbook demo --install
            flock src/target/lock true
            ./runbook --version
            """;

        assertThat(run(
                        directory,
                        List.of("sh", "-euc", script, directory.resolve("clone").toString())))
                .containsOnlyOnce("runbook: building;")
                .contains("the key written after it is gone")
                .doesNotContain("warning[");
    }

    @Test
    @Tag("kubernetes")
    @Tag("thorough")
    @ResourceLock(ControlPlanes.STACKED_FLEET)
    void restoresTheDeletedNamespace(@TempDir Path directory) throws Exception {
        assertThat(runDemo(directory, "--kubernetes"))
                .containsSubsequence(
                        "2 ConfigMaps deleted in 2 namespaces",
                        "$ runbook history undo",
                        "the API server on",
                        "2 restored",
                        "namespace \"shop\" deleted",
                        "namespace shop deleted",
                        "5. Check the result",
                        "shop",
                        "prices",
                        "checkout",
                        "newer-than-backup");
    }

    private static String runDemo(Path directory, String... options) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + HOME.resolve("src/dist/java.options"),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                HOME.resolve("src/target/runbook.jar") + ":" + HOME.resolve("demo/target/runbook-demo.jar"),
                Main.class.getName(),
                "demo"));
        command.addAll(List.of(options));
        return run(directory, command);
    }

    private static String run(Path directory, List<String> command) throws IOException, InterruptedException {
        var log = directory.resolve("output");
        var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("RUNBOOK_HOME", HOME.toString());
        var process = builder.start();
        try {
            boolean exited = process.waitFor(15, TimeUnit.MINUTES);
            var output = Files.readString(log);
            assertThat(exited).as("the demo exits in time:%n%s", output).isTrue();
            assertThat(process.exitValue()).as(output).isZero();
            return output;
        } finally {
            process.destroy();
        }
    }
}
