package dev.runbook.api.model;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Text with embedded expressions that are evaluated during the run. */
public record RunTimeText(List<RunTimeTextPart> parts) {
    /** Literal text, optionally followed by a Jinja template. */
    public record RunTimeTextPart(String literal, Optional<RunTimeExpression> expression) {}

    public RunTimeText {
        parts = List.copyOf(parts);
    }

    /** Creates a text template that consists of a single literal and has no expressions. */
    public static RunTimeText of(String literal) {
        return new RunTimeText(List.of(new RunTimeTextPart(literal, Optional.empty())));
    }

    /** Renders the text template by replacing each expression with the formatter's result. */
    public String renderTemplate(Function<RunTimeExpression, String> formatter) {
        return parts.stream()
                .map(part -> part.literal() + part.expression().map(formatter).orElse(""))
                .collect(Collectors.joining());
    }

    /** Returns the text template with its expressions unevaluated, as written in the runbook. */
    @Override
    public String toString() {
        return renderTemplate(RunTimeExpression::source);
    }
}
