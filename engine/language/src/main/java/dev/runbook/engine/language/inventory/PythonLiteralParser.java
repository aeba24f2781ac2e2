package dev.runbook.engine.language.inventory;

import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses values in INI inventories, which Ansible passes to Python's {@code ast.literal_eval}. Supports numbers, quoted
 * strings, True, False, None, lists, tuples, sets and dictionaries. Anything else is treated as a plain string.
 */
final class PythonLiteralParser {
    private static final int MAXIMUM_DEPTH = 50;

    private static final Pattern STRING_START = Pattern.compile("(?i)(?<prefix>|u|r|b|br|rb)(?<quote>'''|\"\"\"|'|\")");
    private static final Pattern NUMERIC_ESCAPE =
            Pattern.compile("(?<octal>[0-7]{1,3})|x\\p{XDigit}{2}|u\\p{XDigit}{4}|U\\p{XDigit}{8}");
    private static final Pattern NUMBER = Pattern.compile("(?i)(?<hex>0x(?:_?[0-9a-f])++)"
            + "|(?<octal>0o(?:_?[0-7])++)"
            + "|(?<binary>0b(?:_?[01])++)"
            + "|(?<float>(?:\\d(?:_?\\d)*+)?\\.\\d(?:_?\\d)*+(?:e[+-]?\\d(?:_?\\d)*+)?"
            + "|\\d(?:_?\\d)*+\\.(?:e[+-]?\\d(?:_?\\d)*+)?"
            + "|\\d(?:_?\\d)*+e[+-]?\\d(?:_?\\d)*+)"
            + "|(?<int>0(?:_?0)*+|[1-9](?:_?\\d)*+)");

    /** An ellipsis or an imaginary integer, which Ansible turns back into a string. */
    private static final Pattern KEPT_AS_TEXT = Pattern.compile("\\.{3}|(?:0|[1-9]\\d{0,14})j");

    interface ValueFactory {
        Scalar scalar(String text, ScalarKind kind);
    }

    private static final class InvalidLiteralException extends Exception {
        InvalidLiteralException() {
            super("not a Python literal", null, false, false);
        }
    }

    private final String text;
    private final ValueFactory factory;
    private int offset;

    private PythonLiteralParser(String text, ValueFactory factory) {
        this.text = text;
        this.factory = factory;
    }

    /** Returns the parsed value, or the text itself as a string if it is not a Python literal. */
    static YamlValue parse(String text, ValueFactory factory) {
        try {
            return new PythonLiteralParser(text, factory).parseEntireText();
        } catch (InvalidLiteralException ordinary) {
            return createString(text, factory);
        }
    }

    /** Creates a string scalar. A Jinja2 template is marked, so that it is evaluated when it is used. */
    private static Scalar createString(String text, ValueFactory factory) {
        return factory.scalar(text, text.contains("{{") || text.contains("{%") ? ScalarKind.OPAQUE : ScalarKind.STRING);
    }

    private YamlValue parseEntireText() throws InvalidLiteralException {
        skipWhitespace();
        var first = parseValue(0);
        List<YamlValue> items = new ArrayList<>(List.of(first));
        var isTuple = false;
        while (tryConsume(',')) {
            isTuple = true;
            if (offset == text.length()) {
                break;
            }
            items.add(parseValue(0));
        }
        if (offset < text.length()) {
            throw new InvalidLiteralException();
        }
        return isTuple ? createSequence(items) : first;
    }

    private YamlValue parseValue(int depth) throws InvalidLiteralException {
        if (depth > MAXIMUM_DEPTH || offset == text.length()) {
            throw new InvalidLiteralException();
        }
        return switch (text.charAt(offset)) {
            case '[' -> createSequence(parseItems(']', depth));
            case '(' -> parseParentheses(depth);
            case '{' -> parseDictOrSet(depth);
            case 's' -> parseEmptySet();
            default ->
                STRING_START.matcher(text).region(offset, text.length()).lookingAt()
                        ? parseQuotedString()
                        : parseAtom();
        };
    }

    private Sequence parseEmptySet() throws InvalidLiteralException {
        for (var character : "set()".toCharArray()) {
            if (readCharacter() != character) {
                throw new InvalidLiteralException();
            }
        }
        skipWhitespace();
        return createSequence(List.of());
    }

    private Sequence createSequence(List<YamlValue> items) {
        return new Sequence(factory.scalar("", ScalarKind.STRING).position(), items);
    }

    private List<YamlValue> parseItems(char closing, int depth) throws InvalidLiteralException {
        List<YamlValue> items = new ArrayList<>();
        offset++;
        skipWhitespace();
        while (!tryConsume(closing)) {
            items.add(parseValue(depth + 1));
            if (!tryConsume(',')) {
                expectCharacter(closing);
                break;
            }
        }
        return items;
    }

    private YamlValue parseParentheses(int depth) throws InvalidLiteralException {
        var start = offset;
        var items = parseItems(')', depth);
        var isSingleValue = items.size() == 1
                && !text.substring(start, offset).replaceAll("[\\s)]+$", "").endsWith(",");
        return isSingleValue ? items.getFirst() : createSequence(items);
    }

    private YamlValue parseDictOrSet(int depth) throws InvalidLiteralException {
        offset++;
        skipWhitespace();
        Map<String, MappingEntry> entries = new LinkedHashMap<>();
        List<YamlValue> items = new ArrayList<>();
        while (!tryConsume('}')) {
            var key = parseValue(depth + 1);
            if (items.isEmpty() && tryConsume(':')) {
                if (!(key instanceof Scalar name)) {
                    throw new InvalidLiteralException();
                }
                entries.put(name.text(), new MappingEntry(name, parseValue(depth + 1)));
            } else if (entries.isEmpty()) {
                items.add(key);
            } else {
                throw new InvalidLiteralException();
            }
            if (!tryConsume(',')) {
                expectCharacter('}');
                break;
            }
        }
        return items.isEmpty()
                ? new Mapping(factory.scalar("", ScalarKind.STRING).position(), List.copyOf(entries.values()))
                : createSequence(items);
    }

    /** Parses a string or a bytes literal, which Ansible decodes as UTF-8. As in Python, adjacent literals are concatenated. */
    private Scalar parseQuotedString() throws InvalidLiteralException {
        var value = new StringBuilder();
        var areBytes = new HashSet<Boolean>();
        var start = STRING_START.matcher(text);
        while (start.region(offset, text.length()).lookingAt()) {
            var prefix = start.group("prefix").toLowerCase(Locale.ROOT);
            var quote = start.group("quote");
            boolean isBytes = prefix.contains("b");
            areBytes.add(isBytes);
            offset = start.end();
            while (!text.startsWith(quote, offset)) {
                var character = readCharacter();
                if (isBytes && character > 127) {
                    throw new InvalidLiteralException();
                }
                if (character != '\\') {
                    value.append(character);
                } else if (prefix.contains("r")
                        || (isBytes && Stream.of("u", "U", "N").anyMatch(name -> text.startsWith(name, offset)))) {
                    value.append(character).append(readCharacter());
                } else {
                    value.append(parseEscape());
                }
            }
            offset += quote.length();
            skipWhitespace();
        }
        if (areBytes.size() > 1) {
            throw new InvalidLiteralException();
        }
        return createString(
                areBytes.contains(true)
                        ? new String(value.toString().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
                        : value.toString(),
                factory);
    }

    private String parseEscape() throws InvalidLiteralException {
        var numeric = NUMERIC_ESCAPE.matcher(text).region(offset, text.length());
        if (numeric.lookingAt()) {
            offset = numeric.end();
            var code = numeric.group("octal") != null
                    ? Long.parseLong(numeric.group(), 8)
                    : Long.parseLong(numeric.group().substring(1), 16);
            if (code > Character.MAX_CODE_POINT) {
                throw new InvalidLiteralException();
            }
            return Character.toString((int) code);
        }
        var character = readCharacter();
        return switch (character) {
            case '\\', '\'', '"', 'n', 't', 'r', 'b', 'f' -> ("\\" + character).translateEscapes();
            case 'a' -> "\u0007";
            case 'v' -> "\u000B";
            // Reject malformed numeric escapes. Also reject named escapes, which would need Python's Unicode name
            // table.
            case 'x', 'u', 'U', 'N' -> throw new InvalidLiteralException();
            // Keep an unknown escape sequence unchanged, as Python does.
            default -> "\\" + character;
        };
    }

    private char readCharacter() throws InvalidLiteralException {
        if (offset == text.length()) {
            throw new InvalidLiteralException();
        }
        return text.charAt(offset++);
    }

    private Scalar parseAtom() throws InvalidLiteralException {
        var kept = KEPT_AS_TEXT.matcher(text).region(offset, text.length());
        if (kept.lookingAt()) {
            offset = kept.end();
            skipWhitespace();
            return createString(kept.group(), factory);
        }
        for (var word : List.of("True", "False", "None")) {
            if (text.startsWith(word, offset) && !isWordCharacterAt(offset + word.length())) {
                offset += word.length();
                skipWhitespace();
                return word.equals("None")
                        ? factory.scalar("", ScalarKind.NULL)
                        : factory.scalar(word, ScalarKind.BOOL);
            }
        }
        var sign = text.charAt(offset) == '-' || text.charAt(offset) == '+' ? text.substring(offset, offset + 1) : "";
        offset += sign.length();
        skipWhitespace();
        var number = NUMBER.matcher(text).region(offset, text.length());
        if (!number.lookingAt() || isWordCharacterAt(number.end())) {
            throw new InvalidLiteralException();
        }
        offset = number.end();
        skipWhitespace();
        var digits = number.group().replace("_", "");
        var minus = sign.equals("-") ? "-" : "";
        if (number.group("float") != null) {
            return factory.scalar(minus + digits, ScalarKind.FLOAT);
        }
        var radix = number.group("hex") != null ? 16 : number.group("octal") != null ? 8 : 2;
        var integer = number.group("int") != null ? new BigInteger(digits) : new BigInteger(digits.substring(2), radix);
        var formatted = (minus.isEmpty() ? integer : integer.negate()).toString();
        // A number that does not fit in a long, such as an account ID or a hash, remains a string.
        return factory.scalar(formatted, integer.bitLength() < Long.SIZE ? ScalarKind.INT : ScalarKind.STRING);
    }

    private boolean isWordCharacterAt(int index) {
        return index < text.length()
                && (Character.isLetterOrDigit(text.charAt(index)) || "_.".indexOf(text.charAt(index)) >= 0);
    }

    private boolean tryConsume(char expected) {
        if (offset < text.length() && text.charAt(offset) == expected) {
            offset++;
            skipWhitespace();
            return true;
        }
        return false;
    }

    private void expectCharacter(char expected) throws InvalidLiteralException {
        if (!tryConsume(expected)) {
            throw new InvalidLiteralException();
        }
    }

    /** Skips whitespace and a trailing comment. */
    private void skipWhitespace() {
        while (offset < text.length() && Character.isWhitespace(text.charAt(offset))) {
            offset++;
        }
        if (offset < text.length() && text.charAt(offset) == '#') {
            offset = text.length();
        }
    }
}
