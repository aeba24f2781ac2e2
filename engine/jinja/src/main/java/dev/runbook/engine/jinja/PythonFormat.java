package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.asLong;
import static dev.runbook.engine.jinja.Values.asMap;
import static dev.runbook.engine.jinja.Values.requireDefined;
import static dev.runbook.engine.jinja.Values.toText;
import static dev.runbook.engine.jinja.Values.typeName;

import dev.runbook.engine.jinja.JinjaValue.Secret;
import dev.runbook.engine.jinja.JinjaValue.Tuple;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Formats values as Python does. */
public final class PythonFormat {
    private static final Pattern ESCAPED = Pattern.compile("[\\\\\\p{C}\\p{Z}&&[^ ]]");
    private static final Pattern PERCENT_FIELD =
            Pattern.compile("(?s)%(?:\\((\\w+)\\))?([-0]*)(\\d{0,4})(?:\\.(\\d{1,2}))?(.?)");
    private static final Pattern BRACE_FIELD = Pattern.compile("\\{\\{|}}|\\{(\\w*)}|[{}]");

    private PythonFormat() {}

    /** Returns the result of Python's {@code repr}, which is also a Jinja expression. */
    public static String formatLiteral(Object value) {
        return formatLiteral(value, _ -> {
            throw SecretValues.createMisuseError();
        });
    }

    static String formatLiteral(Object value, Function<Secret, String> secrets) {
        Function<Object, String> format = item -> formatLiteral(item, secrets);
        return switch (requireDefined(value)) {
            case String text -> quote(text);
            case Long _, BigInteger _ -> value.toString();
            case Double number -> formatDouble(number);
            case Boolean flag -> flag ? "True" : "False";
            case JinjaValue.None _ -> "None";
            case Secret secret -> secrets.apply(secret);
            case List<?> list -> list.stream().map(format).collect(Collectors.joining(", ", "[", "]"));
            case Tuple(var items) ->
                items.stream().map(format).collect(Collectors.joining(", ", "(", items.size() == 1 ? ",)" : ")"));
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .map(entry -> format.apply(entry.getKey()) + ": " + format.apply(entry.getValue()))
                        .collect(Collectors.joining(", ", "{", "}"));
            default -> throw unsupported("printing " + typeName(value));
        };
    }

    /** Returns the Jinja syntax that selects a key or an index, such as {@code .name} or {@code [0]}. */
    public static String formatSelector(Object key) {
        return key instanceof String name && name.matches("[A-Za-z]\\w*") && !Members.OF_MAPPING.contains(name)
                ? "." + name
                : "[" + formatLiteral(key) + "]";
    }

    private static String quote(String text) {
        var quote = text.contains("'") && !text.contains("\"") ? "\"" : "'";
        var escaped = ESCAPED.matcher(text).replaceAll(match -> {
            int code = match.group().codePointAt(0);
            int index = "\\\n\r\t".indexOf(code);
            return Matcher.quoteReplacement(index >= 0 ? "\\" + "\\nrt".charAt(index) : escape(code, HexFormat.of()));
        });
        return quote + escaped.replace(quote, "\\" + quote) + quote;
    }

    /** Returns the shortest hexadecimal escape sequence, which has the same form in Python and in YAML. */
    static String escape(int code, HexFormat hex) {
        if (code > 0xffff) {
            return "\\U" + hex.toHexDigits(code);
        }
        return code > 0xff ? "\\u" + hex.toHexDigits((short) code) : "\\x" + hex.toHexDigits((byte) code);
    }

    private static String formatDouble(double number) {
        if (Values.toDecimal(number).signum() == 0) {
            return Double.toString(number);
        }
        var decimal = BigDecimal.valueOf(number).stripTrailingZeros();
        int exponent = decimal.precision() - decimal.scale() - 1;
        if (exponent < -4 || exponent >= 16) {
            return decimal.scaleByPowerOfTen(-exponent).toPlainString()
                    + String.format(Locale.ROOT, "e%+03d", exponent);
        }
        return decimal.toPlainString() + (decimal.scale() > 0 ? "" : ".0");
    }

    /** Implements the operator {@code %} of strings. */
    public static String formatWithPercent(String format, Object operand) {
        var values = new ArrayDeque<>(operand instanceof Tuple(var items) ? items : List.of(operand));
        var result = PERCENT_FIELD.matcher(format).replaceAll(field -> {
            if (field.group().equals("%%")) {
                return "%";
            }
            var value = field.group(1) == null ? values.poll() : asMap(operand).get(field.group(1));
            if (value == null) {
                throw invalid("the format has no value for " + field.group());
            }
            return Matcher.quoteReplacement(formatField(field, value));
        });
        if (!values.isEmpty() && !(operand instanceof Map)) {
            throw invalid("the format has fewer fields than values");
        }
        return result;
    }

    private static String formatField(MatchResult field, Object value) {
        var precision = Optional.ofNullable(field.group(4)).map(Integer::valueOf);
        var text = switch ((precision.isPresent() ? "." : "") + field.group(5)) {
            case "s" -> toText(value);
            case "d", "i" -> Values.toDecimal(value).toBigInteger().toString();
            case "x" -> Long.toString(asLong(value), 16);
            case "X" -> Long.toString(asLong(value), 16).toUpperCase(Locale.ROOT);
            case "o" -> Long.toString(asLong(value), 8);
            case "f", ".f" ->
                (Math.copySign(1, Values.asDouble(value)) < 0 ? "-" : "")
                        + Values.toDecimal(Values.asDouble(value))
                                .abs()
                                .setScale(precision.orElse(6), RoundingMode.HALF_EVEN)
                                .toPlainString();
            default -> throw unsupported("the format " + field.group());
        };
        int width = Integer.parseInt("0" + field.group(3));
        if (field.group(2).contains("-")) {
            return text + StringMethods.createPadding(text, width, " ");
        }
        return field.group(2).isEmpty() || field.group(5).equals("s")
                ? StringMethods.createPadding(text, width, " ") + text
                : StringMethods.padWithZeros(text, width);
    }

    /** Implements the method {@code format} for fields without a format specification. */
    static String formatWithBraces(String format, Arguments arguments) {
        var values = arguments.takeAllKeywords();
        var positional = arguments.takeAllPositional();
        IntStream.range(0, positional.size()).forEach(i -> values.put(String.valueOf(i), positional.get(i)));
        var remaining = new ArrayDeque<>(positional);
        return BRACE_FIELD.matcher(format).replaceAll(field -> {
            if (field.group().length() == 1) {
                throw unsupported("a format field other than {}, {0} or {name}");
            }
            if (field.group(1) == null) {
                return field.group().substring(1);
            }
            var value = field.group(1).isEmpty() ? remaining.poll() : values.get(field.group(1));
            if (value == null) {
                throw invalid("the format has no value for " + field.group());
            }
            return Matcher.quoteReplacement(toText(value));
        });
    }
}
