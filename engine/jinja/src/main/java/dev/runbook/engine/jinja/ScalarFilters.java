package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.JinjaType.DECIMAL;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.areEqual;
import static dev.runbook.engine.jinja.Values.asInt;
import static dev.runbook.engine.jinja.Values.asLong;
import static dev.runbook.engine.jinja.Values.asString;
import static dev.runbook.engine.jinja.Values.isTrue;
import static dev.runbook.engine.jinja.Values.toText;

import dev.runbook.engine.jinja.JinjaValue.Secret;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The filters for defaults, booleans and numbers. */
final class ScalarFilters {
    private static final Pattern DECIMAL = Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");
    private static final int MAX_PRECISION = 15;
    private static final Pattern SIZE = Pattern.compile("(\\d*\\.?\\d+)\\s*([A-Za-z]+)?\\s*");
    private static final String SIZE_UNITS = "BKMGTPEZY";
    private static final List<String> SIZE_PREFIXES =
            List.of("", "kilo", "mega", "giga", "tera", "peta", "exa", "zeta", "yotta");

    private ScalarFilters() {}

    static Optional<Filters.Operation> find(String name) {
        Filters.Operation filter = switch (name) {
            case "default", "d" ->
                (value, arguments) -> {
                    var fallback = arguments.take("default_value", "");
                    boolean replacesFalse = arguments.takeFlag("boolean");
                    return value instanceof Undefined || (replacesFalse && !isTrue(value)) ? fallback : value;
                };
            case "type_debug" ->
                (value, _) -> switch (value) {
                    case String _ -> "str";
                    case Long _, BigInteger _ -> "int";
                    case Double _ -> "float";
                    case Boolean _ -> "bool";
                    case List<?> _ -> "list";
                    case Map<?, ?> _ -> "dict";
                    case JinjaValue.None _ -> "NoneType";
                    case JinjaValue.Tuple _ -> "tuple";
                    default -> throw Values.createTypeError("a plain value", value);
                };
            case "mandatory" ->
                (value, arguments) -> {
                    var message = arguments.takeOptional("msg");
                    if (value instanceof Undefined(var failure)) {
                        throw invalid(toText(message.orElse(failure.reason())));
                    }
                    return value;
                };
            case "ternary" ->
                (value, arguments) -> {
                    var ifTrue = arguments.take("true_val");
                    var ifFalse = arguments.take("false_val");
                    var ifNone = arguments.takeOptional("none_val");
                    if (value == NONE && ifNone.isPresent()) {
                        return ifNone.get();
                    }
                    return isTrue(value) ? ifTrue : ifFalse;
                };
            case "bool" ->
                (value, _) -> SecretValues.reveal(value) instanceof String text
                        ? Set.of("yes", "on", "true", "1").contains(text.toLowerCase(Locale.ROOT))
                        : areEqual(value, 1L);
            case "int" ->
                (value, arguments) -> parseNumber(value)
                        .<Object>map(number ->
                                Values.toDecimal(number).toBigInteger().longValueExact())
                        .orElse(arguments.take("default", 0L));
            case "float" ->
                (value, arguments) ->
                        parseNumber(value).<Object>map(Values::asDouble).orElse(arguments.take("default", 0.0));
            case "abs" ->
                (value, _) -> value instanceof Double number
                        ? (Object) Math.abs(number)
                        : (Object) Math.absExact(asLong(value));
            case "pow" ->
                (value, arguments) ->
                        requireFinite(Math.pow(Values.asDouble(value), Values.asDouble(arguments.take("y"))));
            case "root" ->
                (value, arguments) -> requireFinite(Math.pow(
                        Values.asDouble(value), requireFinite(1 / Values.asDouble(arguments.take("base", 2L)))));
            case "log" ->
                (value, arguments) -> {
                    double base = Values.asDouble(arguments.take("base", Math.E));
                    double number = Values.asDouble(value);
                    return requireFinite(
                            base == 10 ? Math.log10(number) : Math.log(number) / requireFinite(Math.log(base)));
                };
            case "human_readable" -> ScalarFilters::formatSize;
            case "human_to_bytes" -> ScalarFilters::parseSize;
            case "to_datetime" -> Dates::parse;
            case "strftime" -> Dates::formatEpoch;
            case "round" -> ScalarFilters::round;
            default -> null;
        };
        return Optional.ofNullable(filter);
    }

    private static Optional<Object> parseNumber(Object value) {
        if (!(value instanceof String || value instanceof Secret)) {
            return Optional.of(value).filter(Values::isNumber);
        }
        var text = StringMethods.requireAscii(asString(value), "int").strip().replaceAll("(?<=\\d)_(?=\\d)", "");
        if (text.matches("(?i)[-+]?(inf|infinity|nan)")) {
            throw unsupported("a number that is not finite");
        }
        if (text.matches("[-+]?\\d+")) {
            return Optional.of(new BigInteger(text).longValueExact());
        }
        return DECIMAL.matcher(text).matches() ? Optional.of(Double.valueOf(text)) : Optional.empty();
    }

    private static Object round(Object value, Arguments arguments) {
        int precision = asInt(arguments.take("precision", 0L));
        if (precision < 0 || precision > MAX_PRECISION) {
            throw unsupported("rounding to " + precision + " digits");
        }
        double number = Values.asDouble(value);
        double scale = Math.pow(10, precision);
        // Adding 0.0 removes the sign of -0.0, because Python's ceil and floor return integers.
        return switch (asString(arguments.take("method", "common"))) {
            case "common" ->
                value instanceof Double
                        ? (Object) Math.copySign(
                                Values.toDecimal(value)
                                        .setScale(precision, RoundingMode.HALF_EVEN)
                                        .doubleValue(),
                                number)
                        : (Object) asLong(value);
            case "ceil" -> Math.ceil(number * scale) / scale + 0.0;
            case "floor" -> Math.floor(number * scale) / scale + 0.0;
            default -> throw invalid("the rounding method must be common, ceil or floor");
        };
    }

    private static double requireFinite(double number) {
        if (!Double.isFinite(number)) {
            throw invalid("the result is not a finite number");
        }
        return number;
    }

    private static Object formatSize(Object value, Arguments arguments) {
        double size = Values.asDouble(value);
        var noun = arguments.takeFlag("isbits") ? "bits" : "Bytes";
        var unit = arguments.takeOptional("unit").map(Values::asString);
        int power = SIZE_UNITS.length() - 1;
        while (power > 0
                && (unit.isPresent()
                        ? !unit.get().equalsIgnoreCase(SIZE_UNITS.substring(power, power + 1))
                        : size < Math.pow(1024, power))) {
            power--;
        }
        return PythonFormat.formatWithPercent(
                "%.2f %s",
                JinjaValue.Tuple.of(
                        size / Math.pow(1024, power),
                        power == 0 ? noun : SIZE_UNITS.charAt(power) + noun.substring(0, 1)));
    }

    private static Object parseSize(Object value, Arguments arguments) {
        var defaultUnit = asString(arguments.takeOptional("default_unit").orElse("B"));
        boolean isBits = arguments.takeFlag("isbits");
        var size = SIZE.matcher(toText(value));
        if (size.matches()) {
            var unit = Objects.requireNonNullElse(size.group(2), defaultUnit);
            for (int power = 0; power < SIZE_UNITS.length(); power++) {
                var letter = SIZE_UNITS.substring(power, power + 1);
                if (unit.equalsIgnoreCase(letter)
                        || (power > 0 && unit.equals(letter + (isBits ? "b" : "B")))
                        || unit.equalsIgnoreCase(SIZE_PREFIXES.get(power) + (isBits ? "bit" : "byte"))) {
                    return Values.toDecimal(Math.rint(Double.parseDouble(size.group(1)) * Math.pow(1024, power)))
                            .longValueExact();
                }
            }
        }
        throw invalid("human_to_bytes needs a size such as 512M or 2 GB");
    }
}
