package dev.runbook.engine.jinja;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A tag or a piece of text in a template. */
sealed interface Statement {
    /** Reports the failures of a statement at a token. */
    record Located(Lexer.Token token, Statement statement) implements Statement {}

    record Output(Term value) implements Statement {}

    record If(Term condition, List<Statement> then, List<Statement> otherwise) implements Statement {}

    record For(Term target, Term items, Term condition, List<Statement> body, List<Statement> otherwise)
            implements Statement {}

    /** Prints the first template of {@code names} that exists. */
    record Include(Term names, boolean mayBeMissing, boolean hasContext) implements Statement {}

    /**
     * Evaluates another template for its macros and variables.
     *
     * @param members maps each new name to the member that it stands for, or to empty for the whole template
     * @param hasContext whether the other template sees the variables
     */
    record Import(Term name, Map<String, Optional<String>> members, boolean hasContext) implements Statement {}

    record Assignment(Term target, Term value) implements Statement {}

    record With(List<Assignment> assignments, List<Statement> body) implements Statement {}

    /** A macro. {@code parameters} maps each name to its default, in order. */
    record Macro(String name, Map<String, Term> parameters, List<Statement> body) implements Statement {}
}
