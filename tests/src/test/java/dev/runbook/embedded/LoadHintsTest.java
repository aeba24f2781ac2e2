package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.language.RunOptions;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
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

/**
 * Tests that following a hint fixes the problem without causing another error. In {@code load/followed.txt}, each case
 * starts with {@code == CODE | HINT}. Files marked {@code --} cause the problem, and files marked {@code >>} apply the
 * hint.
 */
class LoadHintsTest {
    private static final Path CASES = Path.of("src/test/resources/load/followed.txt");

    @TempDir
    Path directory;

    record HintCase(String code, String hint, String files) {
        @Override
        public String toString() {
            return code + ": " + hint;
        }
    }

    static Stream<HintCase> followed() throws IOException {
        return Stream.of(Files.readString(CASES).split("(?m)^== ", -1)).skip(1).map(text -> {
            var head = text.substring(0, text.indexOf('\n')).split(" \\| ", 2);
            return new HintCase(head[0], head[1], text.substring(text.indexOf('\n') + 1));
        });
    }

    @ParameterizedTest
    @MethodSource("followed")
    void loadsRunbookWithoutProblemsAfterSuggestedFixIsApplied(HintCase hintCase) throws IOException {
        Files.writeString(directory.resolve("runbook.yml"), "hosts: all\nsteps:\n  - preflight:\n");
        Files.writeString(directory.resolve("inventory.yml"), "all: {hosts: {h1: }}\n");
        write(hintCase.files(), "-- ");
        assertThat(loadProblems()).anySatisfy(problem -> {
            assertThat(problem.code()).isEqualTo(hintCase.code());
            assertThat(problem.next()).contains(hintCase.hint());
        });
        write(hintCase.files(), ">> ");
        assertThat(loadProblems())
                .noneMatch(problem -> problem.code().equals(hintCase.code()))
                .noneMatch(Problem::isError);
    }

    private void write(String files, String mark) throws IOException {
        for (var part : files.split("(?m)^(?=-- |>> )", -1)) {
            if (part.startsWith(mark)) {
                var file = directory.resolve(part.substring(3, part.indexOf('\n')));
                Files.createDirectories(file.getParent());
                Files.writeString(file, part.substring(part.indexOf('\n') + 1));
            }
        }
    }

    private List<Problem> loadProblems() throws IOException {
        List<Path> inventories = new ArrayList<>();
        List<RunbookLoadRequest.InputArgument> values = new ArrayList<>();
        Optional<String> limit = Optional.empty();
        var tags = Set.<String>of();
        var arguments = directory.resolve("args");
        for (var line : Files.exists(arguments) ? Files.readAllLines(arguments) : List.<String>of()) {
            var value = line.substring(line.indexOf(' ') + 1);
            switch (line.substring(0, line.indexOf(' '))) {
                case "-e" -> values.add(new RunbookLoadRequest.InputArgument(value, "-e"));
                case "-i" -> inventories.add(Path.of(value));
                case "--limit" -> limit = Optional.of(value);
                case "--tags" -> tags = Set.of(value.split(",", -1));
                default -> throw new IllegalArgumentException(line);
            }
        }
        if (inventories.isEmpty()) {
            inventories.add(Path.of("inventory.yml"));
        }
        var loaded = new RunbookLoader(Catalog.installed())
                .load(new RunbookLoadRequest(
                        Path.of("runbook.yml"),
                        inventories,
                        values,
                        limit,
                        RunOptions.ofTags(tags),
                        Optional.empty(),
                        new InvocationEnvironment(directory, Path.of("/home/me"), "me"),
                        SudoPasswordAvailability.LATER));
        return switch (loaded) {
            case RunbookLoadResult.LoadFailure(var problems, var _) -> problems;
            case RunbookLoadResult.LoadedRunbook ok -> ok.warnings();
        };
    }
}
