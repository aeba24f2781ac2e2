package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.engine.language.InputDeclaration;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The text of a shipped runbook that a test can edit. The steps of included files are inlined, so the text can be
 * written to any directory. An edit fails the test unless it matches exactly one location.
 */
public record RunbookText(String text) {
    /** Matches an include step in a runbook, with its {@code with} entries and any other keys. */
    private static final Pattern INCLUDE =
            Pattern.compile("(?m)^  - include: (.+)\n(?:    with:\n((?:      .+\n)+))?((?:    .+\n)*)");

    /** Matches a step parameter whose value is an input. */
    private static final Pattern INPUT_PARAMETER = Pattern.compile("(?m)^(.*)'\\{\\{ inputs\\.(\\w+) }}'\n");

    public static RunbookText shipped(String name) {
        var file = CliRunner.shippedRunbook(name);
        var request = RunbookTargetOptions.buildRequest(CliRunner.createEnvironment(), file, List.of(), List.of());
        var inputs = new RunbookLoader(Catalog.installed())
                .validateRunbook(request).loaded().orElseThrow().runbook().inputs().stream()
                        .collect(Collectors.toMap(
                                InputDeclaration::name, input -> "'{{ inputs." + input.name() + " }}'"));
        return new RunbookText(inlineIncludes(read(file), file, inputs)
                .replace("inputs_from: ", "inputs_from: " + file.getParent() + "/"));
    }

    /** Returns the example of the textbook restore, in which each step has its type as its name. */
    public static RunbookText textbookRestore() {
        return new RunbookText(read(CliRunner.shippedRunbook("examples/textbook-restore.yml"))
                .replaceAll("(?m)^  - ([a-z-]+):", "  - name: $1\n    $1:"));
    }

    /**
     * Replaces each include step with the steps of the included file.
     *
     * @param inputs the text that replaces each input of the file
     */
    private static String inlineIncludes(String text, Path file, Map<String, String> inputs) {
        return INCLUDE.matcher(text).replaceAll(include -> {
            if (!include.group(3).isEmpty()) {
                // The keys apply to all steps of the file, so the include stays.
                return Matcher.quoteReplacement(
                        include.group().replace("include: ", "include: " + file.getParent() + "/"));
            }
            var arguments = new HashMap<>(inputs);
            Objects.requireNonNullElse(include.group(2), "")
                    .lines()
                    .map(line -> line.strip().split(": ", 2))
                    .forEach(entry -> arguments.put(entry[0], entry[1]));
            var included = file.resolveSibling(include.group(1));
            var steps = replaceInputs(read(included).split("\nsteps:\n", 2)[1], arguments);
            return Matcher.quoteReplacement(inlineIncludes(steps, included, arguments));
        });
    }

    /**
     * Replaces references to runbook inputs in step parameters with their values. Removes each parameter that refers to
     * an input without a value.
     */
    private static String replaceInputs(String steps, Map<String, String> inputs) {
        return INPUT_PARAMETER.matcher(steps).replaceAll(line -> {
            var value = inputs.get(line.group(2));
            return value == null ? "" : Matcher.quoteReplacement(line.group(1) + value + "\n");
        });
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    public RunbookText replace(String target, String replacement) {
        int at = text.indexOf(target);
        assertThat(at).as("position of '%s'", target).isNotNegative().isEqualTo(text.lastIndexOf(target));
        return new RunbookText(text.substring(0, at) + replacement + text.substring(at + target.length()));
    }

    /** Inserts a step before the step with the given name. */
    public RunbookText insertBefore(String step, String added) {
        return replace(heading(step), added.indent(2) + "\n" + heading(step));
    }

    /** Removes the step with the given name and all later steps. */
    public RunbookText truncateAt(String step) {
        assertThat(text).contains(heading(step));
        return new RunbookText(text.substring(0, text.indexOf(heading(step))));
    }

    public RunbookText withTimeout(String step, String limit) {
        int begin = text.indexOf(heading(step));
        assertThat(begin).as("position of step '%s'", step).isNotNegative();
        int end = text.indexOf("\n  - name: ", begin + 1);
        var stepText = text.substring(begin, end < 0 ? text.length() : end);
        var withoutTimeout = stepText.replaceAll("\n    timeout: .*", "");
        return replace(stepText, withoutTimeout.replace(heading(step), heading(step) + "    timeout: " + limit + "\n"));
    }

    private static String heading(String step) {
        return "  - name: " + step + "\n";
    }

    public Path writeTo(Path directory) {
        try {
            Files.createDirectories(directory);
            return Files.writeString(directory.resolve("runbook.yml"), text);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write a runbook", e);
        }
    }
}
