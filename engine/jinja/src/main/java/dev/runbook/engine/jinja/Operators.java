package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.areEqual;
import static dev.runbook.engine.jinja.Values.asLong;
import static dev.runbook.engine.jinja.Values.asString;
import static dev.runbook.engine.jinja.Values.compare;
import static dev.runbook.engine.jinja.Values.isTrue;
import static dev.runbook.engine.jinja.Values.requireDefined;
import static dev.runbook.engine.jinja.Values.toList;
import static dev.runbook.engine.jinja.Values.typeName;

import dev.runbook.engine.jinja.JinjaValue.Secret;
import dev.runbook.engine.jinja.JinjaValue.Tuple;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Python's operators. An integer that exceeds 64 bits causes an {@link ArithmeticException}. */
final class Operators {
    private Operators() {}

    static Object applyUnary(String operator, Object operand) {
        if (operator.equals("not")) {
            return !isTrue(operand);
        }
        return calculate("*", operator.equals("-") ? -1L : 1L, operand);
    }

    static Object apply(String operator, Object left, Object right) {
        requireDefined(left);
        requireDefined(right);
        if (operator.equals("~") || (operator.equals("+") && isString(left) && isString(right))) {
            var parts = List.of(left, right);
            return OwnWording.check("~", parts, SecretValues.concatenate(parts));
        }
        if (operator.equals("+") && Values.areSequencesOfSameType(left, right)) {
            var items = toList(left);
            items.addAll(toList(right));
            Values.checkSize(items.size());
            return left instanceof Tuple ? new Tuple(items) : items;
        }
        if (operator.equals("%") && left instanceof String format) {
            return PythonFormat.formatWithPercent(format, right);
        }
        if (operator.equals("*") && Values.isNumber(left) != Values.isNumber(right)) {
            return Values.isNumber(left) ? repeat(right, asLong(left)) : repeat(left, asLong(right));
        }
        if (operator.equals("-")
                && left instanceof JinjaValue.DateTime(var end)
                && right instanceof JinjaValue.DateTime(var start)) {
            return new JinjaValue.TimeDelta(Duration.between(start, end));
        }
        return calculate(operator, left, right);
    }

    private static boolean isString(Object value) {
        return (value instanceof Secret secret ? secret.value().get() : value) instanceof String;
    }

    private static Object repeat(Object value, long times) {
        int count = Values.checkSize(times);
        Values.checkSize((long) count * toList(value).size());
        if (value instanceof List<?> list) {
            return toList(Collections.nCopies(count, list).stream()
                    .flatMap(List::stream)
                    .toList());
        }
        return asString(value).repeat(count);
    }

    private static Object calculate(String operator, Object left, Object right) {
        if (requireDefined(right) instanceof Secret || left instanceof Secret) {
            throw SecretValues.createMisuseError();
        }
        if (!Values.isNumber(left) || !Values.isNumber(right)) {
            // The keys of a mapping are a list here, but a set in Python.
            if (operator.equals("-") && left instanceof List && right instanceof List) {
                throw unsupported("subtracting one list from another without the filter \"difference\"");
            }
            throw Values.createOperandError(
                    "cannot apply " + operator + " to " + typeName(left) + " and " + typeName(right), left, right);
        }
        if (Set.of("/", "//", "%").contains(operator) && !isTrue(right)) {
            throw invalid("division by zero");
        }
        if (left instanceof Double || right instanceof Double || operator.equals("/")) {
            return calculateDecimal(operator, Values.asDouble(left), Values.asDouble(right));
        }
        long first = asLong(left);
        long second = asLong(right);
        return switch (operator) {
            case "+" -> Math.addExact(first, second);
            case "-" -> Math.subtractExact(first, second);
            case "*" -> Math.multiplyExact(first, second);
            case "//" -> Math.floorDivExact(first, second);
            case "%" -> Math.floorMod(first, second);
            default -> {
                // Jinja compiles (-2) ** n to Python's -2 ** n, so the sign depends on how the base is written.
                if (first < 0 || second < 0) {
                    throw unsupported("the operator ** with a negative number");
                }
                yield Math.powExact(first, Math.toIntExact(second));
            }
        };
    }

    private static double calculateDecimal(String operator, double left, double right) {
        return switch (operator) {
            case "+" -> left + right;
            case "-" -> left - right;
            case "*" -> left * right;
            case "/" -> left / right;
            case "//" ->
                Math.copySign(
                        Values.toDecimal(left)
                                .divide(Values.toDecimal(right), 0, RoundingMode.FLOOR)
                                .doubleValue(),
                        left / right);
            case "%" -> {
                double remainder = left % right;
                yield Math.copySign(
                        remainder != 0 && (remainder < 0) != (right < 0) ? remainder + right : remainder, right);
            }
            default -> throw unsupported("the operator ** with a decimal number");
        };
    }

    static boolean holds(String operator, Object left, Object right) {
        return switch (operator) {
            case "==", "eq", "equalto" -> areEqual(left, right);
            case "!=", "ne" -> !areEqual(left, right);
            case "<", "lt", "lessthan" -> compare(left, right) < 0;
            case "<=", "le" -> compare(left, right) <= 0;
            case ">", "gt", "greaterthan" -> compare(left, right) > 0;
            case ">=", "ge" -> compare(left, right) >= 0;
            case "in" -> contains(right, left);
            case "not in" -> !contains(right, left);
            default -> throw invalid("unknown comparison \"" + operator + "\"");
        };
    }

    static boolean contains(Object container, Object item) {
        return switch (container) {
            case String text -> OwnWording.requireMatch(text, text.contains(asString(item)));
            case Map<?, ?> map ->
                map.containsKey(Values.asKey(item)) || !(LazyMap.lookUp(map, item) instanceof Undefined);
            default -> toList(container).stream().anyMatch(each -> areEqual(each, item));
        };
    }
}
