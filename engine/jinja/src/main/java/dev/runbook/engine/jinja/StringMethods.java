package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.asInt;
import static dev.runbook.engine.jinja.Values.asString;
import static dev.runbook.engine.jinja.Values.toList;

import dev.runbook.engine.jinja.JinjaValue.Tuple;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The methods of Python's strings. Lengths and indexes count code points. */
final class StringMethods {
    private static final Pattern WHITESPACE = Pattern.compile("(?U)[\\s\\x1c-\\x1f]+");
    private static final Pattern LINE_BREAK = Pattern.compile("\\R|[\\x1c-\\x1e]");

    private StringMethods() {}

    static Object call(String text, String name, Arguments arguments) {
        return switch (name) {
            case "lower" -> text.toLowerCase(Locale.ROOT);
            case "upper" -> text.toUpperCase(Locale.ROOT);
            case "capitalize" -> capitalize(text);
            case "strip", "lstrip", "rstrip" ->
                strip(
                        text,
                        arguments.takeOptional("chars").map(Values::asString),
                        !name.equals("rstrip"),
                        !name.equals("lstrip"));
            case "startswith" -> listAlternatives(arguments.take("prefix")).anyMatch(text::startsWith);
            case "endswith" -> listAlternatives(arguments.take("suffix")).anyMatch(text::endsWith);
            case "removeprefix" -> text.replaceFirst("^" + Pattern.quote(asString(arguments.take("prefix"))), "");
            case "removesuffix" -> text.replaceFirst(Pattern.quote(asString(arguments.take("suffix"))) + "\\z", "");
            case "split" ->
                split(
                        text,
                        arguments.takeOptional("sep").map(Values::asString),
                        asInt(arguments.take("maxsplit", -1L)));
            case "rsplit" ->
                Values.mapItems(
                        split(
                                        reverse(text),
                                        arguments.takeOptional("sep").map(StringMethods::reverse),
                                        asInt(arguments.take("maxsplit", -1L)))
                                .reversed(),
                        StringMethods::reverse);
            case "splitlines" -> toList(splitLines(text));
            case "replace" ->
                replace(
                        text,
                        asString(arguments.take("old")),
                        asString(arguments.take("new")),
                        asInt(arguments.take("count", -1L)));
            case "join" -> join(toList(arguments.take("iterable")), text);
            case "format" -> PythonFormat.formatWithBraces(text, arguments);
            case "find", "rfind" -> {
                var part = asString(arguments.take("sub"));
                int index = name.equals("find") ? text.indexOf(part) : text.lastIndexOf(part);
                yield index < 0 ? -1L : (long) text.codePointCount(0, index);
            }
            case "count" ->
                split(text, Optional.of(asString(arguments.take("sub"))), -1).size() - 1L;
            case "isdigit" -> requireAscii(text, name).matches("\\d+");
            case "zfill" -> padWithZeros(text, asInt(arguments.take("width")));
            case "ljust", "rjust" -> {
                var padding =
                        createPadding(text, asInt(arguments.take("width")), asString(arguments.take("fillchar", " ")));
                yield name.equals("ljust") ? text + padding : padding + text;
            }
            default -> throw unsupported("the method \"" + name + "\" of a string");
        };
    }

    /** Guards an operation whose Unicode rules differ between Python and Java. */
    static String requireAscii(String text, String operation) {
        if (text.chars().anyMatch(code -> code > 0x7f)) {
            throw unsupported("\"" + operation + "\" for text that is not ASCII");
        }
        return text;
    }

    static String capitalize(String text) {
        return text.isEmpty()
                ? text
                : requireAscii(text.substring(0, 1), "capitalize").toUpperCase(Locale.ROOT)
                        + text.toLowerCase(Locale.ROOT).substring(1);
    }

    private static Stream<String> listAlternatives(Object value) {
        return (value instanceof Tuple(var items) ? items.stream() : Stream.of(value)).map(Values::asString);
    }

    static String reverse(Object text) {
        return new StringBuilder(asString(text)).reverse().toString();
    }

    static String strip(String text, Optional<String> characters, boolean atStart, boolean atEnd) {
        IntPredicate isRemoved = code -> characters
                .map(given -> given.indexOf(code) >= 0)
                .orElseGet(() -> WHITESPACE.matcher(Character.toString(code)).matches());
        int start = 0;
        int end = text.length();
        while (atStart && start < end && isRemoved.test(text.codePointAt(start))) {
            start = text.offsetByCodePoints(start, 1);
        }
        while (atEnd && start < end && isRemoved.test(text.codePointBefore(end))) {
            end = text.offsetByCodePoints(end, -1);
        }
        return text.substring(start, end);
    }

    private static List<Object> split(String text, Optional<String> separator, int maxSplits) {
        int limit = maxSplits < 0 ? -1 : maxSplits + 1;
        if (separator.isEmpty()) {
            return toList(Stream.of(WHITESPACE.split(strip(text, separator, true, false), limit))
                    .filter(part -> !part.isEmpty())
                    .toList());
        }
        if (separator.get().isEmpty()) {
            throw invalid("the separator is empty");
        }
        return toList(List.of(text.split(Pattern.quote(separator.get()), limit)));
    }

    static List<String> splitLines(String text) {
        var lines = List.of(LINE_BREAK.split(text, -1));
        return lines.getLast().isEmpty() ? lines.subList(0, lines.size() - 1) : lines;
    }

    static String replace(String text, String old, String replacement, int count) {
        if (old.isEmpty()) {
            throw unsupported("replacing an empty string");
        }
        return join(split(text, Optional.of(old), count), replacement);
    }

    private static String join(List<Object> parts, String separator) {
        var text = new StringJoiner(separator);
        parts.forEach(part -> Values.checkSize(text.add(asString(part)).length()));
        return text.toString();
    }

    static String createPadding(String text, long width, String fill) {
        if (fill.length() != 1) {
            throw invalid("the fill character must be one character");
        }
        return fill.repeat(Values.checkSize(width - text.codePointCount(0, text.length())));
    }

    static String padWithZeros(String text, int width) {
        int sign = text.startsWith("-") || text.startsWith("+") ? 1 : 0;
        return text.substring(0, sign) + createPadding(text, width, "0") + text.substring(sign);
    }
}
