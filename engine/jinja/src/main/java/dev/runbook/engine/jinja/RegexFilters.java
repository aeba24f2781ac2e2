package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.asLong;
import static dev.runbook.engine.jinja.Values.asString;
import static dev.runbook.engine.jinja.Values.toList;
import static dev.runbook.engine.jinja.Values.toText;

import dev.runbook.api.action.PythonPattern;
import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.TextParseException;
import dev.runbook.engine.jinja.JinjaValue.Tuple;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The filters that use Python's regular expressions. */
final class RegexFilters {
    private static final Pattern REFERENCE = Pattern.compile("\\\\(?:g<(\\w+)>|(\\d+))");

    private RegexFilters() {}

    static PythonPattern compile(Object pattern, boolean ignoresCase, boolean isMultiline) {
        return translateErrors(
                () -> PythonPattern.forText(asString(pattern), (ignoresCase ? "i" : "") + (isMultiline ? "m" : "")));
    }

    private static <T> T translateErrors(Supplier<T> operation) {
        try {
            return operation.get();
        } catch (IllegalArgumentException e) {
            throw new JinjaException(
                    e instanceof TextParseException ? JinjaException.Kind.UNSUPPORTED : JinjaException.Kind.INVALID,
                    String.valueOf(e.getMessage()));
        }
    }

    private static @Nullable String getGroup(PythonPattern pattern, MatchResult match, String name) {
        return match.group(translateErrors(() -> pattern.findGroup(name)));
    }

    /** Lists all matches. After an empty match, Python looks for a longer match at the same position, and Java does not. */
    private static List<MatchResult> listMatches(Pattern pattern, String text) {
        var checked = EvaluationGuard.addCheckpoints(text);
        var any = pattern.matcher(checked);
        var advancing = Pattern.compile("(?:" + pattern.pattern() + ")(?!\\G)").matcher(checked);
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
        var pattern = compile(source, arguments.takeFlag("ignorecase"), arguments.takeFlag("multiline"));
        var matches = listMatches(pattern.toJava(), text);
        long count = asLong(arguments.take("count", 0L));
        var replaced = count == 0 ? matches : matches.subList(0, Math.clamp(count, 0, matches.size()));
        long required = asLong(arguments.take("mandatory_count", 0L));
        if (required != 0 && required != replaced.size()) {
            throw invalid("the pattern must match " + required + " times, but matches " + replaced.size() + " times");
        }
        var result = new StringBuilder();
        int copied = 0;
        for (var match : replaced) {
            result.append(text, copied, match.start())
                    .append(translateErrors(() -> pattern.expand(replacement, match::group)));
            Values.checkSize(result.length());
            copied = match.end();
        }
        return result.append(text, copied, text.length()).toString();
    }

    static Object search(Object value, Arguments arguments) {
        var source = arguments.take("regex");
        var references = arguments.takeAllPositional().stream()
                .map(group -> REFERENCE.matcher(asString(group)))
                .toList();
        if (!references.stream().allMatch(Matcher::matches)) {
            throw invalid("the further arguments of regex_search must refer to groups");
        }
        var pattern = compile(source, arguments.takeFlag("ignorecase"), arguments.takeFlag("multiline"));
        var match = pattern.toJava().matcher(EvaluationGuard.addCheckpoints(toText(value)));
        if (!match.find()) {
            return NONE;
        }
        return references.isEmpty()
                ? match.group()
                : toList(references.stream()
                        .map(reference -> Objects.requireNonNullElse(reference.group(1), reference.group(2)))
                        .map(name -> Objects.<Object>requireNonNullElse(getGroup(pattern, match, name), NONE))
                        .toList());
    }

    static Object findAll(Object value, Arguments arguments) {
        var source = arguments.take("regex");
        boolean isMultiline = arguments.takeFlag("multiline");
        var found = new ArrayList<Object>();
        var pattern = compile(source, arguments.takeFlag("ignorecase"), isMultiline);
        for (var match : listMatches(pattern.toJava(), toText(value))) {
            var groups = IntStream.rangeClosed(Math.min(1, match.groupCount()), match.groupCount())
                    .<Object>mapToObj(
                            group -> Objects.requireNonNullElse(getGroup(pattern, match, Integer.toString(group)), ""))
                    .toList();
            found.add(groups.size() == 1 ? groups.getFirst() : new Tuple(groups));
        }
        return found;
    }
}
