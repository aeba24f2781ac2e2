package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.EvaluationGuard.LimitExceededException;
import dev.runbook.engine.jinja.JinjaValue.Attributes;
import dev.runbook.engine.jinja.JinjaValue.Callable;
import dev.runbook.engine.jinja.JinjaValue.Range;
import dev.runbook.engine.jinja.JinjaValue.Secret;
import dev.runbook.engine.jinja.JinjaValue.Tuple;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Python's conversions and comparisons. */
public final class Values {
    static final JinjaValue.None NONE = JinjaValue.None.NONE;

    /** The maximum number of items in a loop, a range or a product. Jinja's sandbox has the same limit for a range. */
    public static final int MAX_ITEMS = 100_000;

    private Values() {}

    /** Checks the number of items before they are computed. {@code subject} starts a sentence, as "the loop" does. */
    public static void checkItemCount(String subject, double count) {
        if (count > MAX_ITEMS) {
            throw new JinjaException(
                    JinjaException.Kind.LIMIT, subject + " exceeds the limit of " + MAX_ITEMS + " items");
        }
    }

    /** Checks the number of items in the product of some lists. Returns false if there are none. */
    public static boolean checkProduct(List<List<Object>> lists) {
        double count = lists.stream().mapToDouble(List::size).reduce(1, (left, right) -> left * right);
        checkItemCount("the product of the lists", count);
        return count > 0;
    }

    static Object requireDefined(Object value) {
        EvaluationGuard.checkpoint();
        if (value instanceof Undefined(var failure)) {
            throw failure;
        }
        return value;
    }

    /** Checks the size of a string or list before it is allocated. A negative size counts as 0. */
    static int checkSize(long size) {
        try {
            EvaluationGuard.checkSize(size);
        } catch (LimitExceededException e) {
            throw JinjaException.limitExceeded(e);
        }
        return (int) Math.max(0, size);
    }

    /** Returns the number of characters and items that a result of {@link #toOutput} prints, if that is not too large. */
    static int checkOutputSize(Object value) {
        long size = 1;
        switch (value) {
            case String text -> size = text.length();
            case Secret secret -> size = secret.text().toString().length();
            case LazyMap _ -> {}
            case Map<?, ?> map -> size = (long) checkOutputSize(map.keySet()) + checkOutputSize(map.values());
            case Collection<?> items -> {
                for (var item : items) {
                    size = checkSize(size + checkOutputSize(item) + 1);
                }
            }
            default -> {}
        }
        return checkSize(size);
    }

    static JinjaException createTypeError(String expected, Object actual) {
        return switch (actual) {
            case Undefined(var failure) -> failure;
            case Secret _ -> SecretValues.createMisuseError();
            default -> createOperandError("expected " + expected + ", not " + typeName(actual), actual);
        };
    }

    /** Only the plain types have all their operations here, so Python may accept what fails for any other type. */
    static JinjaException createOperandError(String message, Object... operands) {
        for (var operand : operands) {
            if (operand instanceof JinjaValue && operand != NONE) {
                return unsupported("this operation on " + typeName(operand));
            }
        }
        return invalid(message);
    }

    static String typeName(Object value) {
        return switch (value) {
            case Tuple _ -> "a tuple";
            case Range _ -> "a range";
            case JinjaValue.UtcDateTime _ -> "a date with a time zone";
            case JinjaValue.DateTime _ -> "a date";
            case JinjaValue.TimeDelta _ -> "a difference of dates";
            case Callable _ -> "a function";
            case JinjaValue.None _ -> "none";
            default -> JinjaType.of(value).describe();
        };
    }

    public static boolean isTrue(Object value) {
        return switch (requireDefined(value)) {
            case Boolean flag -> flag;
            case JinjaValue.TimeDelta(var length) -> !length.isZero();
            case Number number -> number.doubleValue() != 0;
            case String text -> !text.isEmpty();
            case Map<?, ?> map -> !map.isEmpty();
            case List<?> _, Tuple _, Range _ -> !toList(value).isEmpty();
            case Secret secret -> isTrue(secret.value().get());

            default -> value != NONE;
        };
    }

    static boolean isNumber(Object value) {
        return value instanceof Number || value instanceof Boolean;
    }

    static boolean isSequence(Object value) {
        return value instanceof List || value instanceof Tuple || value instanceof Range;
    }

    /** Returns the result of Python's {@code str}. */
    public static String toText(Object value) {
        EvaluationGuard.checkpoint();
        if (value instanceof JinjaValue.UtcDateTime(var time)) {
            return Dates.formatUtc(time, " ");
        }
        if (value instanceof JinjaValue.DateTime(var time)) {
            return Dates.formatIso(time, " ");
        }
        return value instanceof String text ? text : PythonFormat.formatLiteral(value);
    }

    /** Returns a new list of the values that a loop over the given value visits. */
    public static List<Object> toList(Object value) {
        EvaluationGuard.checkpoint();
        return new ArrayList<>(
                switch (value) {
                    case List<?> list -> list;
                    case Tuple(var items) -> items;
                    case Range(var items) -> items;
                    case Map<?, ?> map -> map.keySet();
                    case String text ->
                        text.codePoints().mapToObj(Character::toString).toList();

                    default -> throw createTypeError("a list", value);
                });
    }

    static String asString(Object value) {
        EvaluationGuard.checkpoint();
        if (value instanceof String text) {
            return text;
        }
        throw createTypeError("a string", value);
    }

    static long asLong(Object value) {
        return switch (value) {
            case Long number -> number;
            case Boolean flag -> flag ? 1 : 0;
            case BigInteger number -> number.longValueExact();
            default -> throw createTypeError("an integer", value);
        };
    }

    static int asInt(Object value) {
        return Math.toIntExact(asLong(value));
    }

    static double asDouble(Object value) {
        if (!isNumber(value)) {
            throw createTypeError("a number", value);
        }
        return value instanceof Number number ? number.doubleValue() : (double) asLong(value);
    }

    @SuppressWarnings("unchecked") // The mappings of a template accept all values.
    static Map<Object, Object> asMap(Object value) {
        if (value instanceof Map) {
            return (Map<Object, Object>) value;
        }
        throw createTypeError("a mapping", value);
    }

    static Object asKey(Object value) {
        if (value instanceof String || value instanceof Long || value instanceof Boolean || value == NONE) {
            return value;
        }
        if (value instanceof Number) {
            throw unsupported("a decimal number or an integer of more than 64 bits as a key");
        }
        throw createTypeError("a string or an integer as a key", value);
    }

    static List<Object> mapItems(Object items, UnaryOperator<Object> conversion) {
        var converted = toList(items);
        converted.replaceAll(conversion);
        return converted;
    }

    /** Returns a deep copy without reading the entries of mappings. */
    static Object copy(Object value) {
        return switch (value) {
            case List<?> _ -> mapItems(value, Values::copy);
            case Map<?, ?> map -> LazyMap.transform(map, Values::copy);
            default -> value;
        };
    }

    /** Converts a value that leaves a template. Ansible requires all parts to be defined, and turns tuples into lists. The value of a variable may contain a mapping that cannot be listed, such as an entry of {@code hostvars}. */
    static Object toOutput(Object value, boolean isVariable) {
        return toOutput(value, isVariable, /* keepsUndefinedParts= */ false);
    }

    /** Like {@link #toOutput(Object, boolean)}. A variable that passes on a list or a mapping keeps its undefined and unevaluated parts. */
    static Object toOutput(Object value, boolean isVariable, boolean keepsUndefinedParts) {
        UnaryOperator<Object> convertPart = part -> keepsUndefinedParts && part instanceof Undefined
                ? part
                : toOutput(part, isVariable, keepsUndefinedParts);
        return switch (requireDefined(value)) {
            case Tuple(GroupingFilters.Group _)
            when !isVariable -> throw unsupported("printing a whole group of groupby");
            case List<?> _, Tuple _ -> mapItems(value, convertPart);
            case LazyMap lazy when isVariable && lazy.hasIncompleteKeys() -> lazy;
            case LazyMap lazy when keepsUndefinedParts -> LazyMap.transform(lazy, convertPart);
            case Map<?, ?> map -> new LinkedHashMap<>(LazyMap.transform(map, convertPart));
            case Range _, Callable _, Attributes _, JinjaValue.TimeDelta _, ControllerAccess _ ->
                throw unsupported("printing " + typeName(value));
            default -> value;
        };
    }

    /** Returns a value of a variable after checking that all its parts are defined and can be listed. */
    public static Object requireComplete(Object value) {
        return toOutput(value, false);
    }

    /** Parses JSON as the filter {@code from_json} does. */
    public static Object parseJson(String text) {
        return Filters.applyFilter("from_json", text, new Arguments(List.of(), Map.of()));
    }

    static boolean areEqual(Object left, Object right) {
        requireDefined(left);
        requireDefined(right);

        if (left instanceof Secret || right instanceof Secret) {
            return areEqual(SecretValues.reveal(left), SecretValues.reveal(right));
        }
        if (isNumber(left) && isNumber(right)) {
            return compare(left, right) == 0;
        }
        if (areSequencesOfSameType(left, right)) {
            var first = toList(left);
            var second = toList(right);
            return first.size() == second.size()
                    && IntStream.range(0, first.size()).allMatch(i -> areEqual(first.get(i), second.get(i)));
        }
        if (left instanceof Map<?, ?> first && right instanceof Map<?, ?> second) {
            return first.keySet().equals(second.keySet())
                    && first.keySet().stream()
                            .allMatch(key -> areEqual(LazyMap.lookUp(first, key), LazyMap.lookUp(second, key)));
        }
        if (left instanceof String first && right instanceof String second && !first.isEmpty() && !second.isEmpty()) {
            return OwnWording.requireMatch(second, OwnWording.requireMatch(first, first.equals(second)));
        }
        return left.equals(right);
    }

    static boolean areSequencesOfSameType(Object left, Object right) {
        return (left instanceof List && right instanceof List) || (left instanceof Tuple && right instanceof Tuple);
    }

    static int compare(Object left, Object right) {
        if (isNumber(left) && isNumber(right)) {
            double sum = asDouble(left) + asDouble(right);
            return Double.isInfinite(sum)
                    ? Double.compare(asDouble(left), asDouble(right))
                    : toDecimal(left).compareTo(toDecimal(right));
        }
        if (left instanceof JinjaValue.UtcDateTime(var first) && right instanceof JinjaValue.UtcDateTime(var second)) {
            return first.compareTo(second);
        }
        if (left instanceof JinjaValue.DateTime(var first) && right instanceof JinjaValue.DateTime(var second)) {
            return first.compareTo(second);
        }
        if (left instanceof JinjaValue.TimeDelta(var first) && right instanceof JinjaValue.TimeDelta(var second)) {
            return first.compareTo(second);
        }
        if (left instanceof Duration first && right instanceof Duration second) {
            return first.compareTo(second);
        }
        if (left instanceof String first && right instanceof String second) {
            return Arrays.compare(
                    first.codePoints().toArray(), second.codePoints().toArray());
        }
        if (areSequencesOfSameType(left, right)) {
            return Arrays.compare(
                    toList(left).toArray(),
                    toList(right).toArray(),
                    (first, second) -> areEqual(first, second) ? 0 : compare(first, second));
        }
        if (left instanceof Secret || right instanceof Secret) {
            throw SecretValues.createMisuseError();
        }
        throw createOperandError(
                "cannot compare " + typeName(requireDefined(left)) + " with " + typeName(requireDefined(right)),
                left,
                right);
    }

    static BigDecimal toDecimal(Object number) {
        if (!Double.isFinite(asDouble(number))) {
            throw unsupported("a number that is not finite");
        }
        return switch (number) {
            case Double decimal -> new BigDecimal(decimal);
            case BigInteger integer -> new BigDecimal(integer);
            default -> BigDecimal.valueOf(asLong(number));
        };
    }

    /** Returns the texts of a list, or the parts of any other value between its commas, as Ansible reads a list argument. */
    public static List<String> splitList(Object value) {
        return value instanceof List<?> items
                ? items.stream().map(Values::toText).toList()
                : List.of(toText(value).split(",", -1));
    }
}
