package dev.runbook.engine.jinja;

import dev.runbook.api.model.SecretText;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** The values of a template other than String, Long, Double, Boolean, List and Map. JSON can also contain a BigInteger. */
public sealed interface JinjaValue {
    /** Python's {@code None}. */
    enum None implements JinjaValue {
        NONE
    }

    /** A missing value. It passes through attributes and filters, and fails in any other use. */
    record Undefined(JinjaException failure) implements JinjaValue {
        public static Undefined of(String subject) {
            return new Undefined(new JinjaException(JinjaException.Kind.UNDEFINED, subject + " is undefined"));
        }

        public static Undefined ofVariable(String name) {
            return new Undefined(JinjaException.forUndefinedVariable(name));
        }
    }

    /**
     * A value that must not appear in a plan.
     *
     * @param text the value with names in place of secrets. Each name is a Jinja expression that computes its secret.
     * @param value obtains the plain value
     */
    record Secret(SecretText text, Supplier<Object> value) implements JinjaValue {
        public static Secret named(String expression, Supplier<Object> value) {
            return new Secret(new SecretText(List.of(new SecretText.SecretTextPart(expression, true))), value);
        }
    }

    /** A Python tuple, which never equals a list. */
    record Tuple(List<Object> items) implements JinjaValue {
        static Object of(Object... items) {
            return new Tuple(List.of(items));
        }
    }

    /** The result of {@code range}, which can be iterated but not printed. */
    record Range(List<Object> items) implements JinjaValue {}

    /** Python's {@code datetime} without a time zone. */
    record DateTime(LocalDateTime time) implements JinjaValue {}

    /** Python's {@code datetime} in UTC. It cannot be compared with a {@link DateTime}. */
    record UtcDateTime(LocalDateTime time) implements JinjaValue {}

    /** The difference of two {@link DateTime} values. */
    record TimeDelta(Duration length) implements JinjaValue {}

    /** A macro, a built-in function or a bound method. */
    record Callable(Function<Arguments, Object> body) implements JinjaValue {
        /** Creates a function that receives its positional and its named arguments. */
        public static Callable of(BiFunction<List<Object>, Map<String, Object>, Object> function) {
            return new Callable(
                    arguments -> function.apply(arguments.takeAllPositional(), arguments.takeAllKeywords()));
        }
    }

    /** A namespace or the {@code loop} variable. */
    record Attributes(Map<Object, Object> values) implements JinjaValue {
        /** Creates a namespace whose attributes are computed. Unlike a mapping, it has no methods that hide a name. */
        public static Attributes of(Function<Object, Object> attributes) {
            return new Attributes(new LazyMap(List.of(), attributes, attributes.andThen(Values::copy)));
        }
    }
}
