package dev.runbook.formats.jinja;

import static dev.runbook.formats.jinja.JinjaException.unsupported;
import static dev.runbook.formats.jinja.Values.NONE;

import dev.runbook.formats.yaml.YamlValue.Scalar;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Types YAML scalars as Ansible does. Its parser follows YAML 1.1, in which 1_000 is a number and 1e3 is a string. */
public final class YamlScalars {
    private static final Pattern KEYWORD = Pattern.compile(
            "yes|Yes|YES|no|No|NO|true|True|TRUE|false|False|FALSE|on|On|ON|off|Off|OFF|~|null|Null|NULL|<<|=|");
    private static final Pattern INTEGER = Pattern.compile("[-+]?(0+[0-7]?|[1-9][0-9_]*|0x\\p{XDigit}[\\p{XDigit}_]*)");
    private static final Pattern DECIMAL = Pattern.compile("([-+]?\\d[\\d_]*\\.[\\d_]*|\\.\\d[\\d_]*)([eE][-+]\\d+)?");

    /** Octal, binary and base 60 numbers, numbers that are not finite, and dates. */
    private static final Pattern AMBIGUOUS = Pattern.compile(
            "[-+]?(0[0-7_]+|0b[01_]+|[1-9][\\d_]*(:[0-5]?\\d)+|\\d[\\d_]*(:[0-5]?\\d)+\\.[\\d_]*|\\.(inf|Inf|INF))"
                    + "|\\.(nan|NaN|NAN)|\\d{4}-\\d\\d-\\d\\d|\\d{4}-\\d\\d?-\\d\\d?([Tt]|[ "
                    + "\t]+)\\d\\d?:\\d\\d:\\d\\d(\\.\\d*)?([ \t]*(Z|[-+]\\d\\d?(:\\d\\d)?))?");

    private YamlScalars() {}

    /** Returns the value that a template sees for a scalar that is neither encrypted nor templated. */
    public static Object toValue(Scalar scalar) {
        var text = scalar.text();
        if (!scalar.isUnquotedYaml() || KEYWORD.matcher(text).matches()) {
            return Objects.requireNonNullElse(scalar.toJavaValue(), NONE);
        }
        if (INTEGER.matcher(text).matches()) {
            try {
                return Long.decode(text.replace("_", ""));
            } catch (NumberFormatException _) {
                throw unsupported("an unquoted number of more than 64 bits").at(scalar.position());
            }
        }
        if (AMBIGUOUS.matcher(text).matches()) {
            throw new JinjaException(
                            JinjaException.Kind.UNSUPPORTED,
                            "Ansible converts this value to a date or to another number, so the value needs quotes")
                    .at(scalar.position());
        }
        return DECIMAL.matcher(text).matches() ? Double.valueOf(text.replace("_", "")) : text;
    }

    static boolean isStringWithoutQuotes(String text) {
        return Stream.of(KEYWORD, INTEGER, DECIMAL, AMBIGUOUS)
                .noneMatch(pattern -> pattern.matcher(text).matches());
    }
}
