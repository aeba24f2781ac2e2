package dev.runbook.engine.language;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs each directory under {@code load/cases} as one invocation. A case has runbook.yml, inventories, an {@code args}
 * file with one option per line, an optional home directory, and the result in expected.txt. Use
 * {@code -Dgolden.update=true} to regenerate the results, and review them before committing.
 */
public class LoadCasesTest {
    static final Path CASES = Path.of("src/test/resources/load/cases").toAbsolutePath();

    static Stream<String> cases() throws IOException {
        try (var directories = Files.list(CASES)) {
            return directories.map(directory -> String.valueOf(directory.getFileName())).sorted().toList().stream();
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void loadsEachSampleRunbookWithExpectedResult(String name) throws IOException {
        assertLoadsWithExpectedResult(CASES.resolve(name));
    }

    @ParameterizedTest
    @ValueSource(ints = {1000, 1001})
    void limitsNumberOfIncludes(int count, @TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("inventory.yml"), "all: {hosts: {a: {}}}");
        Files.writeString(directory.resolve("part.yml"), "steps: [say: {text: x}]");
        Files.writeString(
                directory.resolve("runbook.yml"), "hosts: all\nsteps:\n" + "- include: part.yml\n".repeat(count));

        var result = new RunbookLoader(SampleSteps.CATALOG).load(buildRequest(directory));

        if (count == 1000) {
            assertThat(result).isInstanceOf(RunbookLoadResult.LoadedRunbook.class);
        } else {
            assertThat(LoadResultFormatter.format(result))
                    .containsOnlyOnce("error[")
                    .contains("runbook.yml:1003:", "exceeds the limit of 1000");
        }
    }

    public static void assertLoadsWithExpectedResult(Path directory) throws IOException {
        var request = buildRequest(directory);
        var hasRunbook = Files.exists(directory.resolve("runbook.yml"))
                || !request.runbook().toString().equals("runbook.yml");
        var loaded = hasRunbook
                ? LoadResultFormatter.format(new RunbookLoader(SampleSteps.CATALOG).load(request))
                : LoadResultFormatter.format(RunbookLoader.loadInventory(request));
        var actual = loaded.replace(directory.toString(), "CASE");
        var expected = directory.resolve("expected.txt");
        if (Boolean.getBoolean("golden.update")) {
            Files.writeString(expected, actual);
        }
        assertThat(actual).isEqualTo(Files.readString(expected));
    }

    private static RunbookLoadRequest buildRequest(Path directory) throws IOException {
        List<Path> inventories = new ArrayList<>();
        for (var name : List.of("inventory.yml", "inventory/hosts.yaml", "more.yml")) {
            if (Files.exists(directory.resolve(name))) {
                inventories.add(Path.of(name));
            }
        }
        List<RunbookLoadRequest.InputArgument> values = new ArrayList<>();
        Optional<String> limit = Optional.empty();
        var tags = Set.<String>of();
        var sudoPassword = SudoPasswordAvailability.LATER;
        var runbook = "runbook.yml";
        var arguments = directory.resolve("args");
        for (var line : Files.exists(arguments) ? Files.readAllLines(arguments) : List.<String>of()) {
            var value = line.substring(line.indexOf(' ') + 1);
            switch (line.substring(0, line.indexOf(' '))) {
                case "-e" -> values.add(new RunbookLoadRequest.InputArgument(value, "-e"));
                case "apply" -> runbook = value;
                case "-i" -> inventories.add(Path.of(value));
                case "--limit" -> limit = Optional.of(value);
                case "--sudo-password" -> sudoPassword = SudoPasswordAvailability.valueOf(value);
                case "--tags" -> tags = Set.of(value.split(","));
                default -> throw new IllegalArgumentException(line);
            }
        }
        return new RunbookLoadRequest(
                Path.of(runbook),
                inventories,
                values,
                limit,
                RunOptions.ofTags(tags),
                Optional.empty(),
                new InvocationEnvironment(
                                directory,
                                Files.exists(directory.resolve("home"))
                                        ? directory.resolve("home")
                                        : Path.of("/home/me"),
                                "me")
                        .withShippedRunbooks(directory.resolve("shipped")),
                sudoPassword);
    }
}
