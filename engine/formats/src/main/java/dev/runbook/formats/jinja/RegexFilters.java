package dev.runbook.formats.jinja;

import static dev.runbook.formats.jinja.JinjaException.invalid;
import static dev.runbook.formats.jinja.JinjaException.unsupported;
import static dev.runbook.formats.jinja.Values.NONE;
import static dev.runbook.formats.jinja.Values.asLong;
import static dev.runbook.formats.jinja.Values.asString;
import static dev.runbook.formats.jinja.Values.toList;
import static dev.runbook.formats.jinja.Values.toText;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.formats.jinja.JinjaValue.Tuple;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;

/** Translates Python's regular expressions to Java's, and refuses the syntax that has no equal. */
final class RegexFilters {
    private static final Pattern SYNTAX = Pattern.compile(
            "(?s)\\\\.|\\[\\^?+]?+(?:[^\\]\\\\]|\\\\.)*+]|\\(\\?P<\\w+>|\\(\\?[a-zA-Z-]+|\\{\\d*,\\d*}|\\{\\d+}|[{^]");
    private static final Pattern CLASS_SYNTAX = Pattern.compile("(?s)\\\\.|[\\[\\]&]");
    private static final Pattern REFERENCE = Pattern.compile("(?s)\\\\(?:g<(\\w+)>|([1-9]\\d?+)(?!\\d)|(.?))");

    private RegexFilters() {}

    static Pattern compile(Object pattern, boolean ignoresCase, boolean isMultiline) {
        var python = asString(pattern);
        boolean hasLineAnchors = isMultiline || python.matches("(?s)\\(\\?[is]*m[is]*\\).*");
        var java = SYNTAX.matcher(python)
                .replaceAll(match -> Matcher.quoteReplacement(translate(match.group(), hasLineAnchors)));
        try {
            return Pattern.compile(
                    java,
                    Pattern.UNIX_LINES
                            | Pattern.UNICODE_CHARACTER_CLASS
                            | (ignoresCase ? Pattern.CASE_INSENSITIVE : 0)
                            | (isMultiline ? Pattern.MULTILINE : 0));
        } catch (PatternSyntaxException e) {
            throw unsupported("this regular expression (" + e.getDescription() + ")");
        }
    }

    private static String translate(String token, boolean hasLineAnchors) {
        if (token.matches("\\\\[0a-zA-Z&&[^AbBdDsSwWZafnrtxu]]|\\(\\?(?![ims]+$)[a-zA-Z-]+")) {
            throw unsupported(token + " in a regular expression");
        }
        if (token.startsWith("[") && token.length() > 1) {
            return "["
                    + CLASS_SYNTAX
                            .matcher(token.substring(1, token.length() - 1))
                            .replaceAll(match -> Matcher.quoteReplacement(translate(match.group(), false)))
                    + "]";
        }
        if (token.startsWith("(?P<")) {
            return "(?<" + encodeGroupName(token.substring(4, token.length() - 1)) + ">";
        }
        return switch (token) {
            case "\\Z" -> "\\z";
            case "[", "]", "&", "{" -> "\\" + token;
            // Java's ^ does not match after the last line break.
            case "^" -> hasLineAnchors ? "(?<![^\\n])" : token;
            default -> token.replace("{,", "{0,");
        };
    }

    /** Java does not allow underscores in the name of a group. */
    private static String encodeGroupName(String name) {
        return "g" + HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_8));
    }

    /** Lists all matches. After an empty match, Python looks for a longer match at the same position, and Java does not. */
    private static List<MatchResult> listMatches(Pattern pattern, String text) {
        var checked = EvaluationGuard.addCheckpoints(text);
        var any = pattern.matcher(checked);
        var advancing = Pattern.compile("(?:" + pattern.pattern() + ")(?!\\G)", pattern.flags())
                .matcher(checked);
        var matches = new ArrayList<MatchResult>();
        var matcher = any;
        int from = 0;
        while (matcher.find(from)) {
            from = matcher.end();
            if (from == text.length() || !Character.isLowSurrogate(text.charAt(from))) {
                matches.add(matcher.toMatchResult());
            }
            matcher = matcher.start() == from ? advancing : any;
        }
        return matches;
    }

    static Object replace(Object value, Arguments arguments) {
        var text = toText(value);
        var source = arguments.take("pattern", "");
        var replacement = asString(arguments.take("replacement", ""));
        var matches =
                listMatches(compile(source, arguments.takeFlag("ignorecase"), arguments.takeFlag("multiline")), text);
        long count = asLong(arguments.take("count", 0L));
        var result = new StringBuilder();
        int copied = 0;
        for (var match : count == 0 ? matches : matches.subList(0, Math.clamp(count, 0, matches.size()))) {
            result.append(text, copied, match.start())
                    .append(REFERENCE
                            .matcher(replacement)
                            .replaceAll(reference -> Matcher.quoteReplacement(
                                    expand(reference, match).orElse(""))));
            Values.checkSize(result.length());
            copied = match.end();
        }
        return result.append(text, copied, text.length()).toString();
    }

    /** Expands an escape sequence of a replacement. The result is empty for a group that did not take part. */
    private static Optional<String> expand(MatchResult reference, MatchResult match) {
        var escaped = reference.group(3);
        if (escaped != null) {
            if (escaped.matches("[\\p{Alnum}&&[^nrt]]?")) {
                throw unsupported(reference.group() + " in a replacement");
            }
            return Optional.of("nrt\\".contains(escaped) ? reference.group().translateEscapes() : reference.group());
        }
        var name = Objects.requireNonNullElse(reference.group(1), reference.group(2));
        int group = name.matches("\\d{1,3}")
                ? Integer.parseInt(name)
                : match.namedGroups().getOrDefault(encodeGroupName(name), Integer.MAX_VALUE);
        if (group > match.groupCount()) {
            throw invalid("the regular expression has no group " + name);
        }
        return Optional.ofNullable(match.group(group));
    }

    static Object search(Object value, Arguments arguments) {
        var source = arguments.take("regex");
        var references = arguments.takeAllPositional().stream()
                .map(group -> REFERENCE.matcher(asString(group)))
                .toList();
        if (!references.stream().allMatch(reference -> reference.matches() && reference.group(3) == null)) {
            throw invalid("the further arguments of regex_search must refer to groups");
        }
        var match = compile(source, arguments.takeFlag("ignorecase"), arguments.takeFlag("multiline"))
                .matcher(EvaluationGuard.addCheckpoints(toText(value)));
        if (!match.find()) {
            return NONE;
        }
        return references.isEmpty()
                ? match.group()
                : toList(references.stream()
                        .map(reference ->
                                expand(reference, match).map(Object.class::cast).orElse(NONE))
                        .toList());
    }

    static Object findAll(Object value, Arguments arguments) {
        var source = arguments.take("regex");
        boolean isMultiline = arguments.takeFlag("multiline");
        var found = new ArrayList<Object>();
        for (var match : listMatches(compile(source, arguments.takeFlag("ignorecase"), isMultiline), toText(value))) {
            var groups = IntStream.rangeClosed(Math.min(1, match.groupCount()), match.groupCount())
                    .<Object>mapToObj(group -> Objects.requireNonNullElse(match.group(group), ""))
                    .toList();
            found.add(groups.size() == 1 ? groups.getFirst() : new Tuple(groups));
        }
        return found;
    }
}
