package dev.runbook.engine.jinja;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An expression in a template. */
sealed interface Term {
    record Literal(Object value) implements Term {}

    /** A string literal that is itself evaluated as a template. */
    record Embedded(String text) implements Term {}

    record Name(String name) implements Term {}

    /** Reports the failures of a term at a token. */
    record Located(Lexer.Token token, Term term) implements Term {}

    record Items(List<Term> items, boolean isTuple) implements Term {}

    record Dictionary(List<Map.Entry<Term, Term>> entries) implements Term {}

    record Unary(String operator, Term operand) implements Term {}

    record Binary(String operator, Term left, Term right) implements Term {}

    /** A chain such as {@code a < b <= c}. */
    record Comparison(Term first, List<Map.Entry<Lexer.Token, Term>> rest) implements Term {}

    record Conditional(Term condition, Term then, Optional<Term> otherwise) implements Term {}

    record Attribute(Term owner, String name) implements Term {}

    record Index(Term owner, Term key) implements Term {}

    record Slice(Term owner, Term start, Term stop, Term step) implements Term {}

    record Call(Term callee, ArgumentList arguments) implements Term {}

    /** An argument of the form {@code *items}. */
    record Unpacked(Term items) implements Term {}

    record Filter(Term input, String name, ArgumentList arguments) implements Term {}

    record Test(Term input, String name, ArgumentList arguments) implements Term {}

    /** The output of the body of a {@code set} or {@code filter} block. */
    record Capture(List<Statement> body) implements Term {}

    record ArgumentList(List<Term> positional, Map<String, Term> named) {
        static final ArgumentList EMPTY = new ArgumentList(List.of(), Map.of());
    }
}
