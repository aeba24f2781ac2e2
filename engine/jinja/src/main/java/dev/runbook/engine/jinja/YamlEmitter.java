package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.asInt;
import static dev.runbook.engine.jinja.Values.isTrue;
import static dev.runbook.engine.jinja.Values.toList;
import static dev.runbook.engine.jinja.Values.toText;

import dev.runbook.engine.formats.yaml.YamlScalarTypeResolver;
import dev.runbook.engine.jinja.JinjaValue.Tuple;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes YAML with the quoting and line folding of libyaml, which Ansible uses. */
final class YamlEmitter {
    private static final String PRINTABLE = "\\x20-\\x7e\\xa0-\\x{d7ff}\\x{e000}-\\x{fefe}\\x{ff00}-\\x{fffd}";
    private static final Pattern ESCAPED = Pattern.compile("[^" + PRINTABLE + "]|[\"\\\\]");
    private static final Pattern NEEDS_DOUBLE_QUOTES = Pattern.compile("[^\n" + PRINTABLE + "]| \n|\n ");
    private static final Pattern NEEDS_QUOTES =
            Pattern.compile("^(---|\\.\\.\\.|[ #,\\[\\]{}&*!|>'\"%@`]|[-?]( |$))|:( |$)| #| $|\n");
    private static final Pattern NEEDS_QUOTES_IN_FLOW = Pattern.compile("[,?\\[\\]{}:]");
    private static final Pattern UNICODE_BREAK = Pattern.compile("[\\x85\\x{2028}\\x{2029}]");
    private static final int MAX_KEY_BYTES = 128;
    private static final int DEFAULT_WIDTH = 80;

    private final StringBuilder output = new StringBuilder();
    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    private final int step;
    private final int width;
    private final Object flowStyle;
    private final boolean sortsKeys;
    private int column;

    private YamlEmitter(int indent, Object defaultFlowStyle, Arguments arguments) {
        step = indent > 1 && indent < 10 ? indent : 2;
        int requested = asInt(arguments.takeKeyword("width").orElse(0L));
        width = requested < 0 ? Integer.MAX_VALUE : requested > 2 * step ? requested : DEFAULT_WIDTH;
        flowStyle = arguments.takeKeyword("default_flow_style").orElse(defaultFlowStyle);
        sortsKeys = isTrue(arguments.takeKeyword("sort_keys").orElse(true));
    }

    static String toYaml(Object value, Arguments arguments) {
        return new YamlEmitter(asInt(arguments.takeKeyword("indent").orElse(2L)), NONE, arguments).emit(value);
    }

    static String toNiceYaml(Object value, Arguments arguments) {
        return new YamlEmitter(asInt(arguments.take("indent", 4L)), false, arguments).emit(value);
    }

    private String emit(Object value) {
        if (isBlock(value)) {
            writeBlock(value, 0);
        } else {
            writeInline(value, step, false);
        }
        return output.append('\n').toString();
    }

    private static boolean isCollection(Object value) {
        return value instanceof Map || value instanceof List || value instanceof Tuple;
    }

    private boolean isBlock(Object value) {
        if (!isCollection(value) || !isTrue(value)) {
            return false;
        }
        Collection<?> children = value instanceof Map<?, ?> map ? map.values() : toList(value);
        return flowStyle == NONE ? children.stream().anyMatch(YamlEmitter::isCollection) : !isTrue(flowStyle);
    }

    private List<Object> listKeysOrItems(Object collection) {
        if (!visited.add(collection)) {
            throw unsupported("YAML output that contains the same list or mapping twice");
        }
        var items = toList(collection);
        if (collection instanceof Map && sortsKeys) {
            items.sort(Values::compare);
        }
        return items;
    }

    private void writeBlock(Object collection, int indent) {
        for (var item : listKeysOrItems(collection)) {
            moveToIndent(indent);
            var value = item;
            if (collection instanceof Map<?, ?> map) {
                writeKey(item, false);
                value = LazyMap.lookUp(map, item);
            } else {
                write("-");
            }
            if (!isBlock(value)) {
                write(" ");
                writeInline(value, indent + step, false);
            } else if (collection instanceof Map) {
                write("\n");
                writeBlock(value, value instanceof Map ? indent + step : indent);
            } else {
                writeBlock(value, indent + step);
            }
        }
    }

    private void writeInline(Object value, int indent, boolean isInFlow) {
        if (!isCollection(value)) {
            writeScalar(value, indent, isInFlow, width);
            return;
        }
        write(value instanceof Map ? "{" : "[");
        var items = listKeysOrItems(value);
        for (int i = 0; i < items.size(); i++) {
            write(i > 0 ? "," : "");
            if (column > width) {
                startLine(indent);
            } else if (i > 0) {
                write(" ");
            }
            var item = items.get(i);
            if (value instanceof Map<?, ?> map) {
                writeKey(item, true);
                write(" ");
                item = LazyMap.lookUp(map, item);
            }
            writeInline(item, indent + step, true);
        }
        write(value instanceof Map ? "}" : "]");
    }

    private void writeKey(Object key, boolean isInFlow) {
        if (key instanceof String text
                && (text.contains("\n")
                        || text.contains("\r")
                        || text.getBytes(StandardCharsets.UTF_8).length > MAX_KEY_BYTES)) {
            throw unsupported("a YAML key with a line break or more than " + MAX_KEY_BYTES + " bytes");
        }
        writeScalar(key, 0, isInFlow, Integer.MAX_VALUE);
        write(":");
    }

    private void writeScalar(Object value, int indent, boolean isInFlow, int limit) {
        if (isInFlow && (value instanceof JinjaValue.DateTime || value instanceof JinjaValue.UtcDateTime)) {
            throw unsupported("a date in YAML output in flow style");
        }
        if (!(value instanceof String text)) {
            write(
                    value == NONE
                            ? "null"
                            : toText(value).toLowerCase(Locale.ROOT).replaceFirst("^(-?\\d)e", "$1.0e"));
        } else if (UNICODE_BREAK.matcher(text).find()) {
            throw unsupported("a Unicode line separator in YAML output");
        } else if (NEEDS_DOUBLE_QUOTES.matcher(text).find()) {
            writeFolded(ESCAPED.matcher(text).replaceAll(YamlEmitter::escape), "\"", indent, limit);
        } else if (NEEDS_QUOTES.matcher(text).find()
                || (isInFlow && NEEDS_QUOTES_IN_FLOW.matcher(text).find())
                || !YamlScalarTypeResolver.isStringWithoutQuotes(text)) {
            writeFolded(text.replace("'", "''"), "'", indent, limit);
        } else {
            writeFolded(text, "", indent, limit);
        }
    }

    private static String escape(MatchResult match) {
        int code = match.group().codePointAt(0);
        int index = "\0\007\b\t\n\013\f\r\033\"\\".indexOf(code);
        return Matcher.quoteReplacement(
                index >= 0
                        ? "\\" + "0abtnvfre\"\\".charAt(index)
                        : PythonFormat.escape(code, HexFormat.of().withUpperCase()));
    }

    private void writeFolded(String text, String quote, int indent, int limit) {
        write(quote);
        for (int i = 0; i < text.length(); i++) {
            char current = text.charAt(i);
            boolean isRepeated = i + 1 < text.length() && text.charAt(i + 1) == current;
            boolean canFold = current == ' ' && i > 0 && i + 1 < text.length() && text.charAt(i - 1) != ' ';
            if (canFold && column > limit && (!isRepeated || quote.equals("\""))) {
                startLine(indent);
                write(isRepeated ? "\\" : "");
            } else {
                write(String.valueOf(current));
                if (current == '\n' && !isRepeated) {
                    startLine(indent);
                }
            }
        }
        write(quote);
    }

    private void moveToIndent(int indent) {
        if (column > indent) {
            write("\n");
        }
        write(" ".repeat(indent - column));
    }

    private void startLine(int indent) {
        write("\n");
        moveToIndent(indent);
    }

    private void write(String text) {
        output.append(text);
        column = text.equals("\n") ? 0 : column + text.length();
    }
}
