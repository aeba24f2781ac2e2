package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.StartupTraining;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;

/**
 * Packages the test class path into jars with an ahead-of-time cache, like {@code ./runbook}. This halves the time of
 * each of the hundreds of processes that tests start. Packaging happens once, when the first test starts the CLI.
 */
final class PackagedCli {
    /** The JVM options: those in {@code java.options}, followed by options for tests. */
    private static final List<String> OPTIONS = List.of(
            "@" + CliRunner.home().resolve("src/dist/java.options"),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseTransparentHugePages",
            "-Xlog:pagesize=off");

    /** The option for a process that runs long enough for the optimizing compiler to pay off. */
    static final String OPTIMIZING_COMPILER = "-XX:TieredStopAtLevel=4";

    /** Matches the libraries that only tests use. */
    private static final Pattern TEST_LIBRARIES =
            Pattern.compile("(junit|archunit|assertj|byte-buddy|opentest4j|apiguardian|json-schema-validator|itu)-.*");

    private static final class Holder {
        static final PackagedCli INSTANCE = buildPackage();
    }

    private final List<String> command;

    private PackagedCli(List<String> command) {
        this.command = command;
    }

    /** Returns the java command line, up to but excluding the main class. */
    static List<String> command() {
        return Holder.INSTANCE.command;
    }

    private static PackagedCli buildPackage() {
        try {
            // Each test JVM uses its own directory.
            var directory = Files.createTempDirectory(Files.createDirectories(Path.of("target")), "program-");
            var classPath = buildClassPath(directory);
            var cache = directory.resolve("classes.aot").toAbsolutePath();
            createAotCache(directory, classPath, cache);
            // Most processes end within a second. Relocating the cache and compiling every method of the training in
            // advance would take a fifth of their CPU time.
            return new PackagedCli(command(
                    classPath,
                    "-XX:AOTCache=" + cache,
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:ArchiveRelocationMode=0",
                    "-XX:-AOTReplayTraining"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot package the CLI", e);
        }
    }

    private static String buildClassPath(Path directory) throws IOException {
        var libraries = new ArrayList<String>();
        var testJars = new ArrayList<String>();
        for (var element : Optional.ofNullable(System.getProperty("surefire.test.class.path"))
                .orElse(System.getProperty("java.class.path"))
                .split(File.pathSeparator, -1)) {
            if (element.isEmpty() || !Files.exists(Path.of(element))) {
                continue;
            }
            var path = Path.of(element);
            if (path.endsWith("test-classes")) {
                testJars.add(createJar(directory, element, "tests-" + testJars.size() + ".jar"));
            } else if (Files.isDirectory(path)) {
                libraries.add(createJar(directory, element, "runbook-" + libraries.size() + ".jar"));
            } else if (!TEST_LIBRARIES.matcher(path.getFileName().toString()).matches()) {
                libraries.add(element);
            }
        }
        testJars.addAll(libraries);
        return String.join(File.pathSeparator, testJars);
    }

    private static String createJar(Path directory, String classes, String name) {
        var jar = directory.resolve(name).toAbsolutePath().toString();
        int status = ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "--create", "--no-compress", "--file", jar, "-C", classes, ".");
        assertThat(status).as("status of jar for %s", classes).isZero();
        return jar;
    }

    private static void createAotCache(Path directory, String classPath, Path cache) throws IOException {
        var training = command(classPath, "-XX:AOTCacheOutput=" + cache);
        training.add(StartupTraining.class.getName());
        run(directory, training);
        assertThat(cache).exists();
    }

    private static void run(Path directory, List<String> command) throws IOException {
        var log = directory.resolve("packaging.log");
        var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("RUNBOOK_STATE", directory.resolve("state").toString());
        builder.environment().put("RUNBOOK_HOME", CliRunner.home().toString());
        var process = builder.start();
        try {
            assertThat(process.waitFor(CliRunner.TIMEOUT))
                    .as("%s exits in time", command)
                    .isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
        assertThat(process.exitValue()).as(Files.readString(log)).isZero();
    }

    private static List<String> command(String classPath, String... extraOptions) {
        var command = new ArrayList<>(List.of(javaBinary()));
        command.addAll(OPTIONS);
        command.addAll(List.of(extraOptions));
        command.addAll(List.of("-cp", classPath));
        return command;
    }

    private static String javaBinary() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }
}
