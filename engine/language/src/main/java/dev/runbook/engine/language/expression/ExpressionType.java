package dev.runbook.engine.language.expression;

import dev.runbook.api.step.ValueType;
import dev.runbook.engine.jinja.JinjaType;
import java.util.Locale;

/** The static type of an expression. */
public sealed interface ExpressionType {
    /**
     * The declared type of a runbook input or step output. {@code mayBeMissing} is true for an optional input without a
     * default.
     */
    record StaticType(ValueType type, boolean mayBeMissing) implements ExpressionType {}

    /** A type that is known only after evaluation, such as the type of a host variable. */
    record DynamicType() implements ExpressionType {}

    /** The type of a mapping, which runbook inputs and step outputs cannot have. */
    record MappingType() implements ExpressionType {}

    static ExpressionType of(JinjaType type) {
        return switch (type) {
            case STRING -> new StaticType(ValueType.STRING, false);
            case INTEGER -> new StaticType(ValueType.INT, false);
            case BOOLEAN -> new StaticType(ValueType.BOOL, false);
            case LIST -> new StaticType(ValueType.STRING_LIST, false);
            case MAPPING -> new MappingType();
            case DECIMAL, DURATION, ANY -> new DynamicType();
        };
    }

    /** Returns the type of the value inside an expression, where durations and paths are strings. */
    default JinjaType toJinjaType() {
        return switch (this) {
            case StaticType known ->
                switch (known.type()) {
                    case STRING, DURATION, PATH, SECRET -> JinjaType.STRING;
                    case INT -> JinjaType.INTEGER;
                    case BOOL -> JinjaType.BOOLEAN;
                    case STRING_LIST -> JinjaType.LIST;
                };
            case MappingType() -> JinjaType.MAPPING;
            case DynamicType() -> JinjaType.ANY;
        };
    }

    default boolean isSecret() {
        return this instanceof StaticType known && known.type() == ValueType.SECRET;
    }

    /**
     * Returns whether the expression may have no value, because it refers to an optional runbook input without a
     * default.
     */
    default boolean mayBeMissing() {
        return false;
    }

    default String describe() {
        return switch (this) {
            case StaticType(var type, var mayBeMissing) -> describe(type);
            case DynamicType() -> "a value of any type";
            case MappingType() -> "a mapping";
        };
    }

    private static String describe(ValueType type) {
        return switch (type) {
            case STRING -> "a string";
            case INT -> "an integer";
            case BOOL -> "a boolean";
            case STRING_LIST -> "a list";
            case DURATION, PATH, SECRET -> "a " + type.name().toLowerCase(Locale.ROOT);
        };
    }
}
