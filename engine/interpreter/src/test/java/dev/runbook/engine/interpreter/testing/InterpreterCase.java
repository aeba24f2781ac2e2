package dev.runbook.engine.interpreter.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.language.catalog.Catalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.DynamicTest;

/**
 * A case in a file of {@code src/test/resources/interpreter}. The files before the first case belong to all cases.
 * In a result, DIR stands for the directory of the case.
 *
 * <pre>
 * == the title of the case
 * the content of runbook.yml
 * -- another/file.yml
 * the content of that file
 * -- options
 * any of the lines "forecast", "limit PATTERN" and "inventory FILE"
 * -- result
 * the steps or the errors
 * </pre>
 *
 * @param files the content of each file, by its relative path
 */
public record InterpreterCase(String title, Map<String, String> files, String result) {
    public static final Path DIRECTORY = Path.of("src/test/resources/interpreter");
    public static final String RUNBOOK = "runbook.yml";

    private static final String RESULT = "result";

    /** Returns a test for each case of the current module. With {@code -Dgolden.update=true}, it first replaces the results. */
    public static List<DynamicTest> createTests(Catalog catalog, Path scratch) throws IOException {
        var tests = new ArrayList<DynamicTest>();
        try (var paths = Files.list(DIRECTORY)) {
            for (var file : paths.sorted().toList()) {
                if (Boolean.getBoolean("golden.update")) {
                    updateResults(file, catalog, scratch);
                }
                for (var each : readAll(file)) {
                    tests.add(DynamicTest.dynamicTest(
                            file.getFileName() + ": " + each.title(),
                            () -> assertThat(each.interpret(catalog, scratch))
                                    .as("%s in %s", each.title(), file)
                                    .isEqualTo(each.result())));
                }
            }
        }
        return tests;
    }

    public static List<InterpreterCase> readAll(Path file) throws IOException {
        var parts = Files.readString(file).split("(?m)^== ", -1);
        var cases = new ArrayList<InterpreterCase>();
        for (int index = 1; index < parts.length; index++) {
            var titleAndBody = parts[index].split("\n", 2);
            var files = readSections(parts[0]);
            files.putAll(readSections("-- " + RUNBOOK + "\n" + titleAndBody[1]));
            var result = files.getOrDefault(RESULT, "");
            files.remove(RESULT);
            cases.add(new InterpreterCase(titleAndBody[0], files, result));
        }
        return cases;
    }

    private static void updateResults(Path file, Catalog catalog, Path scratch) throws IOException {
        var cases = readAll(file);
        var parts = Files.readString(file).split("(?m)^(?=== )", -1);
        var text = new StringBuilder(parts[0].stripTrailing() + "\n");
        for (int index = 1; index < parts.length; index++) {
            var input = parts[index].split("(?m)^-- " + RESULT + "$", 2)[0];
            text.append("\n" + input.stripTrailing() + "\n-- " + RESULT + "\n"
                    + cases.get(index - 1).interpret(catalog, scratch));
        }
        Files.writeString(file, text);
    }

    /** Returns the actual result of the case. */
    public String interpret(Catalog catalog, Path scratch) throws IOException {
        var options = new HashMap<String, String>();
        for (var line : files.getOrDefault("options", "").lines().toList()) {
            var nameAndValue = (line + " ").split(" ", 2);
            options.put(nameAndValue[0], nameAndValue[1].strip());
        }
        assertThat(options.keySet()).isSubsetOf("forecast", "limit", "inventory");
        return InterpreterTranscript.create(catalog, writeFiles(scratch), options);
    }

    /** Writes the files into a new directory, and returns that directory. */
    public Path writeFiles(Path scratch) throws IOException {
        var directory = Files.createTempDirectory(scratch, "case");
        for (var file : files.entrySet()) {
            var path = directory.resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
        return directory;
    }

    private static Map<String, String> readSections(String text) {
        var sections = new TreeMap<String, String>();
        var parts = text.split("(?m)^-- ", -1);
        for (int index = 1; index < parts.length; index++) {
            var nameAndContent = parts[index].split("\n", 2);
            sections.put(nameAndContent[0], nameAndContent[1].stripTrailing() + "\n");
        }
        return sections;
    }
}
