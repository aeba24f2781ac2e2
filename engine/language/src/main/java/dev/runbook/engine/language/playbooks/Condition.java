package dev.runbook.engine.language.playbooks;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A condition that only the run can decide: Jinja expressions that must all be true, and are evaluated in order. */
record Condition(List<Literal> literals) {
    static final Condition ALWAYS = new Condition(List.of());

    /** An expression with the truth value that it must have. */
    record Literal(String expression, boolean value) {
        Literal negate() {
            return new Literal(expression, !value);
        }
    }

    static Condition of(String expression) {
        return new Condition(List.of(new Literal(expression, true)));
    }

    /** Returns the condition that one of the given conditions holds, or empty if there are none. */
    static Optional<Condition> anyOf(Collection<Condition> alternatives) {
        var distinct = alternatives.stream().distinct().toList();
        if (distinct.size() < 2) {
            return distinct.stream().findFirst();
        }
        var common = distinct.getFirst().literals;
        for (var other : distinct) {
            int length = Arrays.mismatch(common.toArray(), other.literals.toArray());
            common = length < 0 ? common : common.subList(0, length);
        }
        int length = common.size();
        var rests = distinct.stream()
                .map(each -> new Condition(each.literals.subList(length, each.literals.size())))
                .toList();
        boolean isComplete = rests.contains(ALWAYS)
                || rests.stream().anyMatch(rest -> rests.contains(rest.negate().orElseThrow()));
        var any = rests.stream().map(Condition::toJinja).collect(Collectors.joining(" or ", "(", ")"));
        return Optional.of(isComplete ? new Condition(common) : new Condition(common).and(of(any)));
    }

    boolean isAlways() {
        return literals.isEmpty();
    }

    Condition and(Condition other) {
        return new Condition(Stream.concat(literals.stream(), other.literals.stream())
                .distinct()
                .toList());
    }

    /** Returns the opposite condition, or empty if that never holds. */
    Optional<Condition> negate() {
        return isAlways()
                ? Optional.empty()
                : Optional.of(new Condition(List.of(
                        literals.size() == 1
                                ? literals.getFirst().negate()
                                : new Literal("(" + toJinja() + ")", false))));
    }

    String toJinja() {
        return isAlways()
                ? "true"
                : literals.stream()
                        .map(literal -> (literal.value() ? "" : "not ") + literal.expression())
                        .collect(Collectors.joining(" and "));
    }
}
