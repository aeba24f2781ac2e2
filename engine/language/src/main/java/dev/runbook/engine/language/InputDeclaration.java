package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.language.expression.ExpressionType;
import dev.runbook.engine.language.expression.ScalarFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An input that a runbook declares.
 *
 * @param from the relative path or the shipped name of a runbook that produces the input's file if no value is provided
 * @param fromIf the name of a string input. If present, the runbook {@code from} runs exactly if that input is not
 *     empty, and derives a new file from the file that the user provided, if any.
 * @param choices the permitted values as text, or an empty list to permit any value
 */
public record InputDeclaration(
        String name,
        ValueType type,
        boolean required,
        Optional<Object> defaultValue,
        Optional<String> from,
        Optional<String> fromIf,
        String description,
        List<String> choices,
        SourcePosition position) {
    public InputDeclaration {
        choices = List.copyOf(choices);
        if (required && defaultValue.isPresent()) {
            throw new IllegalArgumentException("an input with a default value cannot be required");
        }
    }

    /** Returns an example of the command-line option that sets this input. */
    public String formatExampleOption() {
        return type == ValueType.SECRET
                ? "-e @FILE, where the file contains `" + name + ": VALUE`"
                : "-e " + formatPlaceholder();
    }

    /** Returns an argument for {@code -e} that sets this input, with a placeholder for the value. */
    public String formatPlaceholder() {
        return type == ValueType.SECRET ? "@FILE" : name + "=" + type.name().replace("STRING_LIST", "A,B");
    }

    /** Returns whether the user must set this input, because it has no default and no other runbook produces it. */
    public boolean mustBeProvided() {
        return required && (from.isEmpty() || fromIf.isPresent());
    }

    /** Returns whether the values of the inputs request a file that is derived from this input's file. */
    boolean needsDerivedFile(Map<String, ?> values) {
        return fromIf.filter(name -> values.containsKey(name) && !"".equals(values.get(name)))
                .isPresent();
    }

    /** Returns the type as it is written in a runbook, such as {@code list}. */
    public String typeName() {
        return RunbookKeywords.INPUT_TYPES.entrySet().stream()
                .filter(entry -> entry.getValue() == type)
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    /** Returns an error if the input has a list of allowed values and the given value is not in it. */
    Optional<Problem> findChoiceProblem(Object value) {
        return ScalarFormatter.of(value)
                .filter(text -> !choices.isEmpty() && !choices.contains(text))
                .map(text -> Problem.onCommandLine(
                        "wrong-value",
                        "input " + name + " must be one of " + String.join(", ", choices) + ", not \"" + text + "\"",
                        SpellingSuggester.buildSuggestionOrFallback(text, choices, "")));
    }

    ExpressionType expressionType() {
        return new ExpressionType.StaticType(type, !required && defaultValue.isEmpty());
    }
}
