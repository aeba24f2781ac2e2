package dev.runbook.engine.language.inventory.pattern;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Parses host patterns from a runbook or from the command line. */
public record HostPatternParser(Consumer<Problem> problems) {
    /** Matches an Ansible subscript, which is either a single index or an inclusive range. */
    private static final Pattern POSITIONS = Pattern.compile("(.+)\\[(?:(-?\\d+)|(\\d+):(\\d*))]");

    private static final Pattern SUBSCRIPT = Pattern.compile(".+\\[-?\\d*([:-]-?\\d*)?]");

    private interface SourcePositionResolver {
        HostPatternTerm.TermLocation locate(int offset, int length);
    }

    /** Parses a host pattern from a runbook. Returns empty if an error was reported. */
    public Optional<HostPattern> parse(Scalar scalar) {
        return parse(
                scalar.text(),
                (offset, length) -> new HostPatternTerm.TermLocation(
                        new Problem.ProblemLocation.FileLocation(scalar.positionOf(offset, length))));
    }

    public Optional<HostPattern> parseArgument(String text) {
        if (text.matches("(.*[,:])?\\s*@.*")) {
            problems.accept(Problem.onCommandLine(
                    "host-pattern",
                    "the host pattern \"" + text + "\" names a file with @, which is not supported",
                    "replace @FILE with the lines of the file, as in \"$(paste -s -d , FILE)\""));
            return Optional.empty();
        }
        return parse(
                text,
                (offset, length) ->
                        new HostPatternTerm.TermLocation(new Problem.ProblemLocation.CommandLineLocation()));
    }

    private Optional<HostPattern> parse(String text, SourcePositionResolver locations) {
        List<HostPatternTerm> terms = new ArrayList<>();
        var start = 0;
        var nested = 0;
        var failed = false;
        for (var i = 0; i <= text.length(); i++) {
            var character = i == text.length() ? ',' : text.charAt(i);
            nested += "[({".indexOf(character) >= 0 ? 1 : "])}".indexOf(character) >= 0 ? -1 : 0;
            // Do not split the host pattern at a colon inside a range such as [1:3] or a regular expression group.
            if (i == text.length() || (nested <= 0 && (character == ',' || character == ':'))) {
                var part = text.substring(start, i);
                if (!part.isBlank()) {
                    var offset = start + part.indexOf(part.strip());
                    var term = parseTerm(
                            part.strip(), locations.locate(offset, part.strip().length()));
                    term.ifPresent(terms::add);
                    failed |= term.isEmpty();
                }
                start = i + 1;
            }
        }
        if (terms.isEmpty() && !failed) {
            problems.accept(locations
                    .locate(0, Math.max(1, text.length()))
                    .createProblem("host-pattern", "the host pattern is empty", "specify a group, a host, or \"all\""));
        }
        return failed || terms.isEmpty() ? Optional.empty() : Optional.of(new HostPattern(text, terms));
    }

    private Optional<HostPatternTerm> parseTerm(String part, HostPatternTerm.TermLocation location) {
        var operator = switch (part.charAt(0)) {
            case '&' -> HostPatternTerm.SetOperator.AND;
            case '!' -> HostPatternTerm.SetOperator.NOT;
            default -> HostPatternTerm.SetOperator.ADD;
        };
        var name = operator == HostPatternTerm.SetOperator.ADD
                ? part
                : part.substring(1).strip();
        if (name.isEmpty()) {
            problems.accept(
                    location.createProblem("host-pattern", "expected a group or host name after \"" + part + "\"", ""));
            return Optional.empty();
        }
        return parseMatcher(name, location).map(matcher -> new HostPatternTerm(operator, matcher, location));
    }

    private Optional<HostPatternTerm.TermMatcher> parseMatcher(String name, HostPatternTerm.TermLocation location) {
        if (name.startsWith("~")) {
            // Ansible anchors a regular expression at the start of the name but not at the end.
            return compileRegex(name, "(?:" + name.substring(1) + ").*", location);
        }
        var positions = POSITIONS.matcher(name);
        if (positions.matches()) {
            return parseMatcher(positions.group(1), location)
                    .flatMap(of -> parseHostIndexRange(of, name, positions, location));
        }
        if (SUBSCRIPT.matcher(name).matches()) {
            problems.accept(location.createProblem(
                    "host-pattern",
                    "host pattern \"" + name + "\" has an invalid subscript",
                    "use [0] for the first host, [-1] for the last, [0:2] for the first three, or [1:] for all"
                            + " except the first"));
            return Optional.empty();
        }
        return name.matches("[^*?\\[]+")
                ? Optional.of(new HostPatternTerm.TermMatcher.NameMatcher(name))
                : compileRegex(name, convertGlobToRegex(name), location);
    }

    private Optional<HostPatternTerm.TermMatcher> parseHostIndexRange(
            HostPatternTerm.TermMatcher of, String name, Matcher positions, HostPatternTerm.TermLocation location) {
        try {
            var isSingle = positions.group(2) != null;
            var first = Integer.parseInt(positions.group(isSingle ? 2 : 3));
            var last = isSingle
                    ? first
                    : positions.group(4).isEmpty() ? Integer.MAX_VALUE : Integer.parseInt(positions.group(4));
            return Optional.of(new HostPatternTerm.TermMatcher.SubscriptMatcher(of, first, last));
        } catch (NumberFormatException large) {
            problems.accept(location.createProblem(
                    "host-pattern", "a number in host pattern \"" + name + "\" is too large", ""));
            return Optional.empty();
        }
    }

    private Optional<HostPatternTerm.TermMatcher> compileRegex(
            String name, String regex, HostPatternTerm.TermLocation location) {
        try {
            return Optional.of(
                    new HostPatternTerm.TermMatcher.RegexMatcher(Pattern.compile(regex), new EvaluationGuard()));
        } catch (PatternSyntaxException syntax) {
            problems.accept(location.createProblem(
                    "host-pattern", "\"" + name + "\" is not a valid host pattern: " + syntax.getDescription(), ""));
            return Optional.empty();
        }
    }

    /** Converts a glob to a regular expression. Dots and slashes have no special meaning. */
    private static String convertGlobToRegex(String glob) {
        var regex = new StringBuilder();
        for (var i = 0; i < glob.length(); i++) {
            var character = glob.charAt(i);
            var end = glob.indexOf(']', i + 2);
            if (character == '*') {
                regex.append(".*");
            } else if (character == '?') {
                regex.append('.');
            } else if (character == '[' && end > 0) {
                var content = glob.substring(i + 1, end);
                var negated = content.startsWith("!");
                regex.append(negated ? "[^" : "[")
                        .append((negated ? content.substring(1) : content).replaceAll("([\\\\\\[\\]&^])", "\\\\$1"))
                        .append(']');
                i = end;
            } else {
                regex.append(Pattern.quote(Character.toString(character)));
            }
        }
        return regex.toString();
    }
}
