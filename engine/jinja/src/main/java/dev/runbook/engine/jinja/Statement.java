package dev.runbook.engine.jinja;

import java.util.List;
import java.util.Map;

/** A tag or a piece of text in a template. */
sealed interface Statement {
    /** Reports the failures of a statement at a token. */
    record Located(Lexer.Token token, Statement statement) implements Statement {}

    record Output(Term value) implements Statement {}

    record If(Term condition, List<Statement> then, List<Statement> otherwise) implements Statement {}

    record For(Term target, Term items, Term condition, List<Statement> body, List<Statement> otherwise)
            implements Statement {}

    /** Prints the first template of {@code names} that exists. */
    record Include(Term names, boolean mayBeMissing) implements Statement {}

    record Assignment(Term target, Term value) implements Statement {}

    record With(List<Assignment> assignments, List<Statement> body) implements Statement {}

    /** A macro. {@code parameters} maps each name to its default, in order. */
    record Macro(String name, Map<String, Term> parameters, List<Statement> body) implements Statement {}
}
