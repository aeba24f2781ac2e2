package dev.runbook.engine.interpreter.model;

import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the arguments of a module, which may be written as {@code name=value} in one string. */
public final class FreeForm {

    /** A word, in which white space is allowed inside quotes and Jinja tags. */
    private static final Pattern WORD = Pattern.compile(
            "(?s)(?:\\{\\{.*?}}|\\{%.*?%}|\\\\.|\"(?:\\{\\{.*?}}|\\\\.|[^\"\\\\])*+\"|'(?:\\{\\{.*?}}|[^'])*+'|\\S)++");

    private static final Pattern ASSIGNMENT = Pattern.compile("(?s)((?:[\\w.-]|\\{\\{.*?}})++)=(.*)");
    private static final Pattern CONTINUATION = Pattern.compile("^(?:\\\\[ \n])++");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([\\\\'\"abfnrtv]|[xuUN].)");
    private static final Set<String> COMMAND_OPTIONS = Set.of(
            "creates", "removes", "chdir", "executable", "warn", "stdin", "stdin_add_newline", "strip_empty_ends");

    private FreeForm() {}

    /** Returns the arguments of a call as YAML. In a command, only the module's own options are assignments. */
    public static Map<String, Object> parse(YamlValue value, boolean isCommand) {
        if (!(value instanceof Scalar scalar) || scalar.isNull()) {
            return Task.readVariables(Optional.of(value));
        }
        var arguments = new LinkedHashMap<String, Object>();
        var rest = WORD.matcher(scalar.text()).replaceAll(word -> {
            // Ansible drops a backslash that stands alone, even if YAML has folded the line break after it.
            var written = CONTINUATION.matcher(word.group()).replaceFirst("");
            var assignment = ASSIGNMENT.matcher(written);
            if (!assignment.matches() || (isCommand && !COMMAND_OPTIONS.contains(assignment.group(1)))) {
                return Matcher.quoteReplacement(written);
            }
            var text = assignment.group(2).replaceFirst("(?s)^([\"'])(.*)\\1$", "$2");
            arguments.put(assignment.group(1), createScalar(scalar, unescape(text)));
            return "";
        });
        if (!rest.isBlank()) {
            arguments.put(ModuleSyntax.FREE_FORM, createScalar(scalar, rest.strip()));
        }
        return arguments;
    }

    public static String findFirstWord(String text) {
        return WORD.matcher(text).results().map(MatchResult::group).findFirst().orElse("");
    }

    private static String unescape(String text) {
        return ESCAPE.matcher(text).replaceAll(escape -> {
            int index = "\\'\"abfnrtv".indexOf(escape.group(1));
            if (index < 0) {
                throw Refusals.unsupported(
                        "the escape " + escape.group() + " in NAME=VALUE", "write the arguments as a mapping");
            }
            return Matcher.quoteReplacement("\\'\"\u0007\b\f\n\r\t\u000b".substring(index, index + 1));
        });
    }

    /** Returns a part of a scalar, which is a template if it has Jinja tags. */
    public static Scalar createScalar(Scalar whole, String text) {
        return whole.withText(text).markIfTemplate();
    }
}
