package dev.runbook.engine.formats.text;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Severity;
import dev.runbook.api.model.SourcePosition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/** Renders errors and warnings as text, with the file location, the highlighted source line and the hint. */
public final class ProblemFormatter {
    private static final int MAX_LINE_WIDTH = 110;

    private final OutputStyle style;

    private ProblemFormatter(boolean colour) {
        this.style = colour ? OutputStyle.COLOUR : OutputStyle.PLAIN;
    }

    /** Renders the problems, separated by blank lines. A non-empty result ends with a line break. */
    public static String formatProblems(List<Problem> problems, boolean colour) {
        var text = new ProblemFormatter(colour);
        return mergeHosts(problems).stream().map(text::renderProblem).collect(Collectors.joining("\n"));
    }

    /** Merges the problems that differ only in their host into one problem, whose location lists all those hosts. */
    public static List<Problem> mergeHosts(List<Problem> problems) {
        var groups = new LinkedHashMap<Problem, List<String>>();
        for (var problem : problems) {
            groups.computeIfAbsent(withHost(problem, ""), _ -> new ArrayList<>())
                    .add(problem.where() instanceof Problem.ProblemLocation.HostLocation at ? at.host() : "");
        }
        return groups.entrySet().stream()
                .map(group -> withHost(
                        group.getKey(), group.getValue().stream().distinct().collect(Collectors.joining(", "))))
                .toList();
    }

    private static Problem withHost(Problem problem, String host) {
        return problem.where() instanceof Problem.ProblemLocation.HostLocation(var _, var step)
                ? new Problem(
                        problem.severity(),
                        problem.code(),
                        new Problem.ProblemLocation.HostLocation(host, step),
                        problem.summary(),
                        problem.next())
                : problem;
    }

    private String renderProblem(Problem problem) {
        var where = switch (problem.where()) {
            case Problem.ProblemLocation.FileLocation(var position) -> sanitizeText(position.toString()) + ": ";
            case Problem.ProblemLocation.HostLocation(var host, var step) ->
                sanitizeText(host + step.map(name -> ", step \"" + name + "\"").orElse("")) + ": ";
            case Problem.ProblemLocation.CommandLineLocation() -> "";
        };
        var label = colorBySeverity(problem.severity(), problem.severity().label() + "[" + problem.code() + "]");
        var text = new StringBuilder(
                (where.isEmpty() ? "" : style.bold(where)) + label + ": " + sanitizeText(problem.summary()) + "\n");
        if (problem.where() instanceof Problem.ProblemLocation.FileLocation(var position)) {
            text.append(renderExcerpt(position, problem.severity()));
        }
        if (!problem.next().isEmpty()) {
            text.append("  = ").append(sanitizeText(problem.next())).append("\n");
        }
        return text.toString();
    }

    private String renderExcerpt(SourcePosition position, Severity severity) {
        if (position.lineText().isBlank()) {
            return "";
        }
        var number = Integer.toString(position.line());
        var start = computeExcerptStart(position);
        var shown = position.lineText().substring(start);
        var cut = shown.length() > MAX_LINE_WIDTH ? shown.substring(0, MAX_LINE_WIDTH) + "..." : shown;
        var left = start > 0 ? "..." : "";
        var before = sanitizeText(left + shown.substring(0, Math.min(position.column() - 1 - start, shown.length())));
        var marks = Math.min(position.length(), Math.max(1, cut.length() + left.length() - before.length()));
        return style.dim(" " + number + " | ") + sanitizeText(left + cut) + "\n"
                + style.dim(" " + " ".repeat(number.length()) + " | ") + buildPadding(before)
                + colorBySeverity(severity, "^".repeat(marks)) + "\n";
    }

    /** Returns the column at which a source excerpt starts. A long line is cut shortly before the error position. */
    private static int computeExcerptStart(SourcePosition position) {
        return position.column() + position.length() <= MAX_LINE_WIDTH
                ? 0
                : Math.max(
                        0, Math.min(position.column() - 1, position.lineText().length()) - 40);
    }

    /** Returns whitespace that is as wide on a terminal as the given text. */
    private static String buildPadding(String before) {
        return before.codePoints()
                .mapToObj(character -> character == '\t' ? "\t" : " ")
                .collect(Collectors.joining());
    }

    /** Replaces control characters, so that the content of a file cannot control the terminal. */
    private static String sanitizeText(String text) {
        return text.codePoints()
                .map(character -> character != '\t' && Character.isISOControl(character) ? '\uFFFD' : character)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
    }

    private String colorBySeverity(Severity severity, String text) {
        return style.applyAnsiCode(
                switch (severity) {
                    case ERROR -> "1;31";
                    case WARNING -> "1;33";
                    case NOTE -> "1";
                },
                text);
    }
}
