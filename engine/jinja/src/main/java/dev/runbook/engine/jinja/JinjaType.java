package dev.runbook.engine.jinja;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** What is known about the value of an expression before the expression is evaluated. */
public enum JinjaType {
    STRING("a string"),
    INTEGER("an integer"),
    DECIMAL("a decimal number"),
    BOOLEAN("a boolean"),
    LIST("a list"),
    MAPPING("a mapping"),
    /** Exists only in a {@link JinjaCondition}. */
    DURATION("a duration"),
    ANY("an object");

    private final String description;

    JinjaType(String description) {
        this.description = description;
    }

    /** Returns the type of a value, or {@link #ANY} if no other constant fits. */
    public static JinjaType of(Object value) {
        return switch (value) {
            case String _ -> STRING;
            case Double _ -> DECIMAL;
            case Number _ -> INTEGER;
            case Boolean _ -> BOOLEAN;
            case List<?> _ -> LIST;
            case Map<?, ?> _ -> MAPPING;
            case Duration _ -> DURATION;
            default -> ANY;
        };
    }

    public String describe() {
        return description;
    }

    boolean isNumber() {
        return this == INTEGER || this == DECIMAL || this == BOOLEAN;
    }
}
