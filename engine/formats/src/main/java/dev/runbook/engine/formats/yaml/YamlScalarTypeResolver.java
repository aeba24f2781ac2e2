package dev.runbook.engine.formats.yaml;

import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * Infers the type of unquoted scalars as Ansible does. Its parser, PyYAML, follows YAML 1.1: {@code no} is false,
 * {@code 0644} is 420, {@code 1:30} is 90, and {@code 1e3} is a string.
 */
public final class YamlScalarTypeResolver {
    private static final Pattern NULL = Pattern.compile("~|null|Null|NULL|");
    private static final Pattern BOOL =
            Pattern.compile("true|True|TRUE|false|False|FALSE|yes|Yes|YES|no|No|NO|on|On|ON|off|Off|OFF");
    private static final Pattern INT =
            Pattern.compile("[-+]?(0b[01_]+|0x[\\p{XDigit}_]+|0[0-7_]*|[1-9][\\d_]*(:[0-5]?\\d)*+)");
    private static final Pattern FLOAT = Pattern.compile("([-+]?\\d[\\d_]*\\.[\\d_]*|\\.\\d[\\d_]*)([eE][-+]\\d+)?"
            + "|[-+]?\\d[\\d_]*(:[0-5]?\\d)++\\.[\\d_]*|[-+]?\\.(inf|Inf|INF)|\\.(nan|NaN|NAN)");
    private static final Pattern DATE_OR_INDICATOR = Pattern.compile("<<|=|\\d{4}-\\d\\d-\\d\\d|\\d{4}-\\d\\d?-\\d\\d?"
            + "([Tt]|[ \t]+)\\d\\d?:\\d\\d:\\d\\d(\\.\\d*)?([ \t]*(Z|[-+]\\d\\d?(:\\d\\d)?))?");
    /** The usual number, which needs none of the slow conversions. */
    private static final Pattern SHORT_DECIMAL = Pattern.compile("0|-?[1-9]\\d{0,17}");

    private static final int SEXAGESIMAL = 60;

    private YamlScalarTypeResolver() {}

    /** Returns the type of an unquoted scalar. A date, and a number that does not fit into a long, count as strings. */
    static ScalarKind resolvePlainScalarType(String text) {
        if (NULL.matcher(text).matches()) {
            return ScalarKind.NULL;
        }
        if (BOOL.matcher(text).matches()) {
            return ScalarKind.BOOL;
        }
        if (INT.matcher(text).matches()) {
            return parseLong(text).isPresent() ? ScalarKind.INT : ScalarKind.STRING;
        }
        return FLOAT.matcher(text).matches() ? ScalarKind.FLOAT : ScalarKind.STRING;
    }

    /** Returns whether Ansible reads a text as a string if the text has no quotes. */
    public static boolean isStringWithoutQuotes(String text) {
        return resolvePlainScalarType(text) == ScalarKind.STRING
                && !INT.matcher(text).matches()
                && !DATE_OR_INDICATOR.matcher(text).matches();
    }

    static boolean isTrue(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            default -> false;
        };
    }

    static OptionalLong parseLong(String text) {
        if (SHORT_DECIMAL.matcher(text).matches()) {
            return OptionalLong.of(Long.parseLong(text));
        }
        var digits = text.replaceAll("[-+_]", "");
        int radix = digits.startsWith("0x") ? 16 : digits.startsWith("0b") ? 2 : digits.matches("0[0-7]+") ? 8 : 10;
        try {
            long value = 0;
            for (var part : digits.replaceFirst("^0[xb]", "").split(":", -1)) {
                value = Math.addExact(Math.multiplyExact(value, SEXAGESIMAL), Long.parseLong(part, radix));
            }
            return OptionalLong.of(text.startsWith("-") ? -value : value);
        } catch (NumberFormatException | ArithmeticException _) {
            return text.equals(String.valueOf(Long.MIN_VALUE)) ? OptionalLong.of(Long.MIN_VALUE) : OptionalLong.empty();
        }
    }

    static double parseDouble(String text) {
        var parts = text.toLowerCase(Locale.ROOT)
                .replaceAll("^[-+]|_", "")
                .replace(".inf", "Infinity")
                .replace(".nan", "NaN")
                .split(":", -1);
        // The order of the additions is PyYAML's, so that the rounding is the same.
        double value = 0;
        for (int index = 0; index < parts.length; index++) {
            value += Double.parseDouble(parts[parts.length - 1 - index]) * Math.pow(SEXAGESIMAL, index);
        }
        return text.startsWith("-") ? -value : value;
    }
}
