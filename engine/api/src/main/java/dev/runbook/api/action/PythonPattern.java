package dev.runbook.api.action;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.EvaluationGuard.LimitExceededException;
import dev.runbook.api.model.TextParseException;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A regular expression with the meaning that Python's module {@code re} gives to a pattern of bytes. All searched and
 * returned strings have one character for each byte. A construct that Java would match differently is refused.
 */
public final class PythonPattern {
    private static final Pattern FLAGS = Pattern.compile("\\(\\?([aimsx]+)\\)");
    private static final Pattern COMMENT = Pattern.compile("\\(\\?#[^)\\\\]*\\)");
    private static final Pattern VERBOSE_SPACE = Pattern.compile("\\s+|#[^\n]*");
    private static final Pattern REPETITION = Pattern.compile("[*+?]|\\{(?:\\d+|\\d*,\\d*)}");
    private static final Pattern ANCHOR = Pattern.compile("[$^]|\\\\[AZbB]");
    private static final Pattern CATEGORY = Pattern.compile("\\\\[dDsSwW]");
    private static final Pattern CAPTURE = Pattern.compile("\\((?!\\?)|\\(\\?P<([A-Za-z_]\\w*)>");
    private static final Pattern PLAIN_GROUP = Pattern.compile("\\(\\?[is]*(?:-[is]+)?:");
    private static final Pattern LOOKAROUND = Pattern.compile("\\(\\?<?[=!]");
    private static final Pattern REFERENCE = Pattern.compile("\\\\(?![0-7]{3})([1-9]\\d?)|\\(\\?P=([A-Za-z_]\\w*)\\)");
    private static final Pattern HEXADECIMAL = Pattern.compile("x(\\p{XDigit}{2})");
    private static final Pattern OCTAL = Pattern.compile("(?![4-7][0-7]{2})[0-7]{1,3}");
    private static final Pattern RANGE = Pattern.compile("-(?!])");
    private static final Pattern TEMPLATE_ESCAPE = Pattern.compile(
            "(?s)\\\\(?:(?<octal>0[0-7]{0,2}|[1-3][0-7]{2})|(?<number>\\d\\d?)|g<(?<name>\\w+)>|(?<other>.?))");
    private static final String CONTROL_NAMES = "abfnrtv\\";
    private static final String CONTROLS = "\007\b\f\n\r\t\013\\";

    private final String original;
    private final String source;
    private final Map<String, Integer> closedGroups = new HashMap<>();

    /** The groups in a repetition or a lookaround, in which Java keeps the captures of attempts that it has abandoned. */
    private final BitSet unreliableGroups = new BitSet();

    private final BitSet referencedGroups = new BitSet();
    private final Pattern compiled;
    private String flags = "";
    private Matcher token;
    private int position;
    private int groups;

    /** Translates a pattern, or throws a {@link TextParseException} that names the invalid or unsupported part. */
    public PythonPattern(String pattern) {
        original = pattern;
        source = new String(pattern.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        token = FLAGS.matcher("");
        while (accept(FLAGS)) {
            flags += token.group(1);
        }
        var translated = readAlternatives(false);
        if (position < source.length()) {
            throw refuse("this parenthesis was never opened");
        }
        if (referencedGroups.intersects(unreliableGroups)) {
            throw refuse("a reference to a group in a repetition or a lookaround is not supported");
        }
        try {
            compiled = Pattern.compile("(?d" + flags.replaceAll("[amx]", "") + ")" + translated);
        } catch (PatternSyntaxException e) {
            throw refuse(e.getDescription().toLowerCase(Locale.ROOT));
        }
    }

    public boolean isMultiline() {
        return flags.contains("m");
    }

    /** Returns the first match, or throws an IllegalArgumentException if the search is too expensive. */
    public Optional<Matcher> search(String text) {
        return guard(() -> {
            try {
                return Optional.of(compiled.matcher(EvaluationGuard.addCheckpoints(text)))
                        .filter(Matcher::find);
            } catch (StackOverflowError e) {
                throw new IllegalArgumentException(
                        "a group of the regular expression " + original
                                + " repeats too often in this file; repeat a character class such as [\\s\\S] instead",
                        e);
            }
        });
    }

    /** Runs searches with this pattern within one limit for all of them. */
    public <T> T guard(Supplier<T> searches) {
        try {
            return new EvaluationGuard().run(searches);
        } catch (LimitExceededException e) {
            throw new IllegalArgumentException(
                    "the regular expression " + original + " " + e.getMessage()
                            + " on this file; start it with ^, or remove nested repetitions",
                    e);
        }
    }

    public boolean isFoundIn(String text) {
        return search(text).isPresent();
    }

    /** Replaces the escapes and group references in a template, like {@code Match.expand}. */
    public String expand(String template, IntFunction<String> captures) {
        return TEMPLATE_ESCAPE
                .matcher(template)
                .replaceAll(escape -> Matcher.quoteReplacement(expandEscape(escape, captures)));
    }

    private String expandEscape(MatchResult escape, IntFunction<String> captures) {
        if (escape.group("octal") != null) {
            return Character.toString(Integer.parseInt(escape.group("octal"), 8));
        }
        var other = escape.group("other");
        if (other != null) {
            if (!other.isEmpty() && CONTROL_NAMES.contains(other)) {
                return Character.toString(CONTROLS.charAt(CONTROL_NAMES.indexOf(other)));
            }
            if (other.matches("[A-Za-z]?")) {
                throw new IllegalArgumentException("`line` has the invalid escape " + escape.group()
                        + "; with `backrefs`, write a backslash as \\\\");
            }
            return escape.group();
        }
        var name = Objects.requireNonNullElse(escape.group("number"), escape.group("name"));
        int group = name.equals("0") ? 0 : closedGroups.getOrDefault(name, -1);
        if (group < 0) {
            throw new IllegalArgumentException("`line` refers to group " + name
                    + ", which `regexp` does not have; before a digit, write a reference as \\g<1>");
        }
        if (unreliableGroups.get(group)) {
            throw new IllegalArgumentException("`line` refers to group " + name
                    + ", but a group in a repetition or a lookaround is not supported; put the group around"
                    + " the repetition");
        }
        return Objects.requireNonNullElse(captures.apply(group), "");
    }

    private String readAlternatives(boolean isLookbehind) {
        var result = new StringBuilder();
        for (skipComments(); position < source.length() && source.charAt(position) != ')'; skipComments()) {
            if (accept('|')) {
                if (isLookbehind) {
                    throw refuse("alternatives in a lookbehind are not supported");
                }
                result.append('|');
            } else if (accept(ANCHOR)) {
                result.append(translateAnchor(token.group()));
            } else {
                int firstGroup = groups + 1;
                result.append(readAtom(isLookbehind)).append(readRepetition(firstGroup, isLookbehind));
            }
        }
        return result.toString();
    }

    private String translateAnchor(String anchor) {
        return switch (anchor) {
            case "^" -> isMultiline() ? "(?<![^\\n])" : "^";
            case "$" -> isMultiline() ? "(?![^\\n])" : "$";
            case "\\Z" -> "\\z";
            default -> anchor;
        };
    }

    private String readRepetition(int firstGroup, boolean isLookbehind) {
        skipComments();
        if (!accept(REPETITION)) {
            return "";
        }
        var repetition = token.group().replace("{,", "{0,");
        if (isLookbehind && !repetition.matches("\\{\\d+}")) {
            throw refuse("a lookbehind must have a fixed length");
        }
        if (!repetition.equals("?")) {
            unreliableGroups.set(firstGroup, groups + 1);
        }
        if (accept('+')) {
            throw refuse("possessive repetitions are not supported");
        }
        return accept('?') ? repetition + "?" : repetition;
    }

    private String readAtom(boolean isLookbehind) {
        if (accept(REPETITION)) {
            position = token.start();
            throw refuse("there is nothing to repeat before " + token.group());
        }
        if (accept(REFERENCE)) {
            var group = closedGroups.get(Objects.requireNonNullElse(token.group(1), token.group(2)));
            if (group == null) {
                throw refuse(token.group() + " does not refer to an earlier group");
            }
            referencedGroups.set(group);
            return "(?:\\" + group + ")";
        }
        if (source.charAt(position) == '(') {
            return readGroup(isLookbehind);
        }
        if (accept('[')) {
            return readCharacterClass();
        }
        if (accept('.')) {
            return ".";
        }
        return accept(CATEGORY) ? token.group() : readLiteral();
    }

    private String readGroup(boolean isLookbehind) {
        int first = groups + 1;
        String group;
        if (accept(CAPTURE)) {
            var name = token.group(1);
            groups++;
            group = "(" + readAlternatives(isLookbehind);
            closedGroups.put(Integer.toString(first), first);
            if (name != null && closedGroups.put(name, first) != null) {
                throw refuse("two groups have the name " + name);
            }
        } else if (accept(PLAIN_GROUP)) {
            group = token.group() + readAlternatives(isLookbehind);
        } else if (accept(LOOKAROUND)) {
            group = token.group() + readAlternatives(token.group().contains("<"));
            unreliableGroups.set(first, groups + 1);
        } else {
            throw refuse("this kind of group is not supported, and flags such as (?i) must come first");
        }
        if (!accept(')')) {
            throw refuse("a closing parenthesis is missing");
        }
        return group + ")";
    }

    private String readCharacterClass() {
        var result = new StringBuilder(accept('^') ? "[^" : "[");
        do {
            boolean isCategory = accept(CATEGORY);
            result.append(isCategory ? token.group() : readLiteral());
            if (accept(RANGE)) {
                if (isCategory || accept(CATEGORY)) {
                    throw refuse("a range must be between two characters");
                }
                result.append('-').append(readLiteral());
            }
        } while (!accept(']'));
        return result + "]";
    }

    /** Returns a character as an escape, because Java gives a meaning to some characters that Python takes literally. */
    private String readLiteral() {
        return "\\x" + HexFormat.of().toHexDigits((byte) (accept('\\') ? readEscape() : readCharacter()));
    }

    private int readEscape() {
        if (accept(HEXADECIMAL)) {
            return Integer.parseInt(token.group(1), 16);
        }
        if (accept(OCTAL)) {
            return Integer.parseInt(token.group(), 8);
        }
        char name = readCharacter();
        if (CONTROL_NAMES.indexOf(name) >= 0) {
            return CONTROLS.charAt(CONTROL_NAMES.indexOf(name));
        }
        if (name < 128 && Character.isLetterOrDigit(name)) {
            position -= 2;
            throw refuse("\\" + name + " is not a valid escape");
        }
        return name;
    }

    private char readCharacter() {
        if (position == source.length()) {
            throw refuse("a character class or an escape is incomplete");
        }
        return source.charAt(position++);
    }

    private void skipComments() {
        if (accept(COMMENT) || (flags.contains("x") && accept(VERBOSE_SPACE))) {
            skipComments();
        }
    }

    private boolean accept(char expected) {
        boolean isNext = position < source.length() && source.charAt(position) == expected;
        position += isNext ? 1 : 0;
        return isNext;
    }

    private boolean accept(Pattern expected) {
        token = expected.matcher(source).region(position, source.length());
        boolean isNext = token.lookingAt();
        position = isNext ? token.end() : position;
        return isNext;
    }

    private TextParseException refuse(String reason) {
        return new TextParseException(
                original,
                Math.min(position, original.length() - 1),
                1,
                "cannot use the regular expression " + original + ": " + reason,
                "use the syntax of Python's module re, with a backslash before a special character that is meant"
                        + " literally");
    }
}
