package dev.runbook.cli.catalog;

import static java.util.stream.Collectors.joining;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.ValueType;
import dev.runbook.cli.terminal.LineWrapper;
import dev.runbook.engine.controller.reports.json.CliJsonOutput;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.language.InputDeclaration;
import dev.runbook.engine.language.RunbookOutline;
import dev.runbook.engine.language.expression.ScalarFormatter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The output of {@code runbook show}.
 *
 * @param argument the name or path of the runbook, as provided on the command line
 * @param useWhen the runbook's line in the catalog, or empty if the runbook is not shipped
 */
record RunbookHelpPage(
        String argument, Path file, RunbookOutline outline, RunbookHeaderComment comment, Optional<String> useWhen) {
    private static final int WIDTH = 80;

    List<String> render(OutputStyle style) {
        var lines = new ArrayList<String>();
        lines.add(style.bold(outline.name().isEmpty() ? argument : argument + ": " + outline.name()));
        useWhen.ifPresent(text -> lines.add("When to use: " + text));
        for (var paragraph : listParagraphs()) {
            lines.add("");
            for (var item : paragraph) {
                lines.addAll(
                        item.startsWith(RunbookHeaderComment.BULLET)
                                ? wrapText(item, "  ", "    ")
                                : wrapText(item, "", ""));
            }
        }
        lines.add("");
        lines.add(style.bold(outline.inputs().isEmpty() ? "Inputs: none" : "Inputs (set with -e NAME=VALUE):"));
        for (var input : outline.inputs()) {
            lines.addAll(wrapText(input.name() + " (" + describeConstraints(input) + ")", "  ", "    "));
            lines.addAll(wrapText(input.description(), "      ", "      "));
        }
        lines.add("");
        lines.add(style.bold("Examples:"));
        listExamples().forEach(example -> lines.add("  " + example));
        lines.add("");
        lines.add("File: " + file);
        return lines;
    }

    CliJsonOutput.RunbookShown toJson() {
        return new CliJsonOutput.RunbookShown(
                file.toString(),
                outline.name(),
                listParagraphs().stream().map(items -> String.join("\n", items)).collect(joining("\n\n")),
                outline.inputs().stream()
                        .map(input -> new CliJsonOutput.RunbookInput(
                                input.name(),
                                input.typeName(),
                                input.mustBeProvided(),
                                input.defaultValue().map(RunbookHelpPage::formatValue),
                                input.choices(),
                                input.description()))
                        .toList(),
                listExamples());
    }

    private List<List<String>> listParagraphs() {
        return outline.description().isBlank() ? comment.paragraphs() : List.of(List.of(outline.description()));
    }

    /** Returns the examples in the header comment, or a command with placeholders if the comment has no example. */
    private List<String> listExamples() {
        if (comment.examples().stream().anyMatch(line -> line.startsWith("runbook "))) {
            return comment.examples();
        }
        var inputs = outline.inputs().stream()
                .filter(InputDeclaration::mustBeProvided)
                .map(InputDeclaration::formatPlaceholder)
                .distinct()
                .toList();
        return List.of(SuggestedCommand.apply(argument).withInputs(inputs).toString());
    }

    private static String describeConstraints(InputDeclaration input) {
        var parts = new ArrayList<>(List.of(input.typeName()));
        parts.add(
                input.mustBeProvided()
                        ? "required"
                        : input.defaultValue()
                                .map(RunbookHelpPage::formatValue)
                                .filter(text -> !text.isEmpty())
                                .map(text -> "default: " + text)
                                .orElse("optional"));
        if (!input.choices().isEmpty()) {
            parts.add("one of: " + String.join(", ", input.choices()));
        }
        if (input.type() == ValueType.SECRET) {
            parts.add("set with -e @FILE");
        }
        return String.join(", ", parts);
    }

    /** Formats a value as it is written after {@code -e NAME=}. A secret is masked. */
    private static String formatValue(Object value) {
        return value instanceof List<?> items
                ? items.stream().map(RunbookHelpPage::formatValue).collect(joining(","))
                : ScalarFormatter.of(value).orElse("***");
    }

    /** Wraps text at spaces, but never inside a code span, so that a command can be copied. */
    private static List<String> wrapText(String text, String firstIndent, String otherIndent) {
        return text.isBlank()
                ? List.of()
                : LineWrapper.wrap(firstIndent + text.strip().replaceAll("\\s+", " "), WIDTH, otherIndent);
    }
}
