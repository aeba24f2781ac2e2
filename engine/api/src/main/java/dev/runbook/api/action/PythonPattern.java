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
 * A regular expression with the meaning that Python's module {@code re} gives to it. A construct that Java would match
 * differently is refused.
 */
public final class PythonPattern {
    private static final Pattern FLAGS = Pattern.compile("\\(\\?([aimsx]+)\\)");
    private static final Pattern COMMENT = Pattern.compile("\\(\\?#[^)\\\\]*\\)");
    private static final Pattern VERBOSE_SPACE = Pattern.compile("\\s+|#[^\n]*");
    private static final Pattern REPETITION = Pattern.compile("[*+?]|\\{(?:\\d+|\\d*,\\d*)}");
    private static final Pattern ANCHOR = Pattern.compile("[$^]|\\\\[AZbB]");
    private static final Pattern CATEGORY = Pattern.compile("\\\\[dDsSwW]");
    private static final Pattern CAPTURE = Pattern.compile("\\((?!\\?)|\\(\\?P<([A-Za-z_]\\w*)>");
    private static final Pattern PLAIN_GROUP = Pattern.compile("\\(\\?([imsx]*)(?:-([imsx]+))?:");
    private static final Pattern ATOMIC_GROUP = Pattern.compile("\\(\\?(?:<?[=!]|>)");
    private static final Pattern REFERENCE = Pattern.compile("\\\\(?![0-7]{3})([1-9]\\d?)|\\(\\?P=([A-Za-z_]\\w*)\\)");
    private static final Pattern HEXADECIMAL = Pattern.compile("x(\\p{XDigit}{2})");
    private static final Pattern UNICODE = Pattern.compile("u\\p{XDigit}{4}|U00(?:0\\p{XDigit}|10)\\p{XDigit}{4}");
    private static final Pattern OCTAL = Pattern.compile("(?![4-7][0-7]{2})[0-7]{1,3}");
    private static final Pattern RANGE = Pattern.compile("-(?!])");
    private static final Pattern TEMPLATE_ESCAPE = Pattern.compile(
            "(?s)\\\\(?:(?<octal>0[0-7]{0,2}|[1-3][0-7]{2})|(?<number>\\d\\d?)|g<(?<name>\\w+)>|(?<other>.?))");
    private static final String CONTROL_NAMES = "abfnrtv\\";
    private static final String CONTROLS = "\007\b\f\n\r\t\013\\";

    private final String original;
    private final String source;
    private final boolean isText;
    private final Map<String, Integer> closedGroups = new HashMap<>();

    /** The groups that keep the capture of an abandoned attempt in Java: those in lookarounds and atomic groups. */
    private final BitSet atomicGroups = new BitSet();

    /** The groups that a match may try and then abandon. */
    private final BitSet optionalGroups = new BitSet();

    /** The groups in a repetition that can match the empty string, which Java and Python end at different times. */
    private final BitSet emptyLoopGroups = new BitSet();

    private final BitSet referencedGroups = new BitSet();
    private final Pattern compiled;
    private String flags;
    private Matcher token;
    private int position;
    private int groups;

    /**
     * A translated part of the pattern, with the least and the greatest number of characters that it matches.
     *
     * @param character if the part is one character in any number of groups, its pattern without those groups
     */
    private record Part(String java, double shortest, double longest, Optional<String> character) {
        Part(String java, double shortest, double longest) {
            this(java, shortest, longest, Optional.empty());
        }

        static Part ofCharacter(String java) {
            return new Part(java, 1, 1, Optional.of(java));
        }
    }

    /**
     * Translates a pattern of bytes. All searched and returned strings have one character for each byte.
     *
     * @throws TextParseException which names the invalid or unsupported part
     */
    public PythonPattern(String pattern) {
        this(pattern, false, "a");
    }

    /**
     * Translates a pattern of Unicode text.
     *
     * @param flags the letters of the flags that apply to the whole pattern, such as {@code im}
     * @throws TextParseException which names the invalid or unsupported part, but does not quote the pattern
     */
    public static PythonPattern forText(String pattern, String flags) {
        return new PythonPattern(pattern, true, flags);
    }

    private PythonPattern(String pattern, boolean isText, String initialFlags) {
        this.isText = isText;
        original = pattern;
        source = isText ? pattern : new String(pattern.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        flags = initialFlags;
        token = FLAGS.matcher("");
        while (accept(FLAGS)) {
            flags += token.group(1);
        }
        var translated = readAlternatives().java();
        if (position < source.length()) {
            throw refuse("this parenthesis was never opened");
        }
        referencedGroups.stream().forEach(this::requireReliable);
        try {
            compiled = Pattern.compile(
                    "(?d" + (flags.contains("a") ? "" : "U") + (flags.contains("i") ? "i" : "") + ")" + translated);
        } catch (PatternSyntaxException e) {
            throw refuse(e.getDescription().toLowerCase(Locale.ROOT));
        }
    }

    /** Returns the equivalent Java pattern. Use {@link #findGroup} before reading one of its groups. */
    public Pattern toJava() {
        return compiled;
    }

    /**
     * Returns the number of a group, given its name or number.
     *
     * @throws IllegalArgumentException if there is no such group, or Java may capture something else with it
     */
    public int findGroup(String name) {
        int group = name.equals("0") ? 0 : closedGroups.getOrDefault(name, -1);
        if (group < 0) {
            throw new IllegalArgumentException(
                    "the regular expression has no group " + name + "; before a digit, write a reference as \\g<1>");
        }
        requireReliable(group);
        return group;
    }

    private void requireReliable(int group) {
        if (emptyLoopGroups.get(group)) {
            throw refuse("using group " + group
                    + " is not supported, because it is repeated and the repeated part can be empty");
        }
        if (atomicGroups.get(group) && optionalGroups.get(group)) {
            throw refuse("using group " + group
                    + " is not supported, because it is optional and in a lookaround or an atomic group");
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
                throw new IllegalArgumentException(
                        "the replacement has the invalid escape " + escape.group() + "; write a backslash as \\\\");
            }
            return escape.group();
        }
        var name = Objects.requireNonNullElse(escape.group("number"), escape.group("name"));
        return Objects.requireNonNullElse(captures.apply(findGroup(name)), "");
    }

    private Part readAlternatives() {
        int firstGroup = groups + 1;
        var result = readSequence();
        while (accept('|')) {
            var next = readSequence();
            if (groups < firstGroup
                    && result.character().isPresent()
                    && next.character().isPresent()) {
                // Java needs no stack to repeat a character class.
                result = Part.ofCharacter(
                        "[" + result.character().get() + next.character().get() + "]");
                continue;
            }
            result = new Part(
                    result.java() + "|" + next.java(),
                    Math.min(result.shortest(), next.shortest()),
                    Math.max(result.longest(), next.longest()));
            optionalGroups.set(firstGroup, groups + 1);
        }
        return result;
    }

    private Part readSequence() {
        var result = new Part("", 0, 0);
        for (skipComments(); position < source.length() && ")|".indexOf(source.charAt(position)) < 0; skipComments()) {
            var next = accept(ANCHOR) ? new Part(translateAnchor(token.group()), 0, 0) : readRepetition();
            result = result.java().isEmpty()
                    ? next
                    : new Part(
                            result.java() + next.java(),
                            result.shortest() + next.shortest(),
                            result.longest() + next.longest());
        }
        return result;
    }

    private String translateAnchor(String anchor) {
        return switch (anchor) {
            case "^" -> isMultiline() ? "(?<![^\\n])" : "^";
            case "$" -> isMultiline() ? "(?![^\\n])" : "$";
            case "\\Z" -> "\\z";
            default -> anchor;
        };
    }

    private Part readRepetition() {
        int firstGroup = groups + 1;
        var atom = readAtom();
        skipComments();
        if (!accept(REPETITION)) {
            return atom;
        }
        var repetition = switch (token.group()) {
            case "*" -> "{0,}";
            case "+" -> "{1,}";
            case "?" -> "{0,1}";
            case String counted -> counted.replace("{,", "{0,");
        };
        var counts = repetition.replaceAll("[{}]", "").split(",", -1);
        double most =
                counts[counts.length - 1].isEmpty() ? Double.MAX_VALUE : Double.parseDouble(counts[counts.length - 1]);
        optionalGroups.set(firstGroup, groups + 1);
        if (most > 1 && atom.shortest() == 0) {
            emptyLoopGroups.set(firstGroup, groups + 1);
        }
        var mode = accept('?') ? "?" : accept('+') ? "+" : "";
        if (mode.equals("+")) {
            atomicGroups.set(firstGroup, groups + 1);
        }
        // When Java backtracks in a repetition without alternatives, it does not restore the captures inside it.
        var java = (groups < firstGroup ? atom.java() : "(?:" + atom.java() + "|(?!))") + repetition + mode;
        if (atom.character().isPresent() && groups >= firstGroup && most == Double.MAX_VALUE && !mode.equals("+")) {
            // Only the last character is captured, so the others need no group, and therefore no stack.
            int least = (int) Double.parseDouble(counts[0]);
            java = atom.character().get() + "{" + Math.max(0, least - 1) + ",}" + mode + atom.java();
            java = least == 0 ? "(?:" + java + ")?" + mode : java;
        }
        return new Part(
                java,
                atom.shortest() * Double.parseDouble(counts[0]),
                Math.min(atom.longest() * most, Double.MAX_VALUE));
    }

    private Part readAtom() {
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
            return new Part("(?:\\" + group + ")", 0, Integer.MAX_VALUE);
        }
        if (source.charAt(position) == '(') {
            var group = readGroup();
            if (!accept(')')) {
                throw refuse("a closing parenthesis is missing");
            }
            return group;
        }
        if (accept('.')) {
            return Part.ofCharacter(flags.contains("s") ? "[\\s\\S]" : "[^\\n]");
        }
        return Part.ofCharacter(accept('[') ? readCharacterClass() : accept(CATEGORY) ? token.group() : readLiteral());
    }

    private Part readGroup() {
        int first = groups + 1;
        if (accept(CAPTURE)) {
            var name = token.group(1);
            groups++;
            var group = readGroupContent("(");
            closedGroups.put(Integer.toString(first), first);
            if (name != null && closedGroups.put(name, first) != null) {
                throw refuse("two groups have the name " + name);
            }
            return group;
        }
        if (accept(PLAIN_GROUP)) {
            var outer = flags;
            flags = (flags + token.group(1))
                    .replaceAll("[-" + Objects.requireNonNullElse(token.group(2), "") + "]", "");
            var group = readGroupContent(flags.contains("i") ? "(?i:" : "(?-i:");
            boolean keepsCase = flags.contains("i") == outer.contains("i");
            flags = outer;
            return keepsCase ? group : new Part(group.java(), group.shortest(), group.longest());
        }
        if (!accept(ATOMIC_GROUP)) {
            throw refuse("this kind of group is not supported, and flags such as (?i) must come first");
        }
        var opening = token.group();
        var group = readGroupContent(opening);
        if (opening.contains("<") && group.shortest() != group.longest()) {
            throw refuse("a lookbehind must have a fixed length");
        }
        atomicGroups.set(first, groups + 1);
        if (opening.contains("!")) {
            optionalGroups.set(first, groups + 1);
        }
        return opening.contains(">") ? group : new Part(group.java(), 0, 0);
    }

    private Part readGroupContent(String opening) {
        var content = readAlternatives();
        return new Part(opening + content.java() + ")", content.shortest(), content.longest(), content.character());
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
        int character = accept('\\') ? readEscape() : readCharacter();
        return character < 128 ? "\\x" + HexFormat.of().toHexDigits((byte) character) : Character.toString(character);
    }

    private int readEscape() {
        if (accept(HEXADECIMAL)) {
            return Integer.parseInt(token.group(1), 16);
        }
        if (isText && accept(UNICODE)) {
            return Integer.parseInt(token.group().substring(1), 16);
        }
        if (accept(OCTAL)) {
            return Integer.parseInt(token.group(), 8);
        }
        int name = readCharacter();
        if (CONTROL_NAMES.indexOf(name) >= 0) {
            return CONTROLS.charAt(CONTROL_NAMES.indexOf(name));
        }
        if (name < 128 && Character.isLetterOrDigit(name)) {
            position -= 2;
            throw refuse("\\" + Character.toString(name) + " is not a valid escape");
        }
        return name;
    }

    private int readCharacter() {
        if (position == source.length()) {
            throw refuse("a character class or an escape is incomplete");
        }
        int character = source.codePointAt(position);
        position += Character.charCount(character);
        return character;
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
                "cannot use the regular expression" + (isText ? "" : " " + original) + ": " + reason,
                "use the syntax of Python's module re, with a backslash before a special character that is meant"
                        + " literally");
    }
}
