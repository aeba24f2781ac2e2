package dev.runbook.engine.controller.reports.markdown;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.engine.controller.reports.CliCommandResults;
import dev.runbook.engine.controller.reports.FailureFormatter;
import dev.runbook.engine.controller.reports.ReportExtension;
import dev.runbook.engine.controller.reports.StepResult;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.formats.text.ProblemFormatter;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.UnifiedDiff;
import dev.runbook.engine.runtime.simulator.prove.SimulationResults;
import dev.runbook.engine.runtime.text.ControlCharacterEscaper;
import dev.runbook.engine.runtime.text.PlanFormatter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Renders a Markdown page with the outcome, the problems, a table of steps and hosts, and all actions. */
public final class MarkdownSummary {
    /** The maximum length of the Markdown summary. GitHub rejects job summaries larger than 1 MiB. */
    private static final int MAX_LENGTH = 900_000;

    /** Matches CommonMark's inline syntax and entities, and what starts GitHub's formulas, emoji and automatic links. */
    private static final Pattern SYNTAX =
            Pattern.compile("[\\\\`*_\\[\\]<>|~#&$]|:(?=//)|(?<!\\w):(?=[\\w+-]+:)|(?<=www)\\.");

    private final CliCommandResults findings;
    private final StringBuilder text = new StringBuilder();

    private MarkdownSummary(CliCommandResults findings) {
        this.findings = findings;
    }

    public static String render(CliCommandResults findings) {
        return new MarkdownSummary(findings).renderPage();
    }

    private String renderPage() {
        appendLine("## runbook " + findings.command() + ": "
                + escapeMarkdown(findings.plan().map(Plan::runbook).orElse(findings.subject())));
        appendLine("");
        appendLine("**" + escapeMarkdown(describeResult()) + "** · " + Durations.describeInSeconds(findings.duration())
                + findings.plan()
                        .map(plan -> " · run `" + plan.run().id() + "` · "
                                + CountFormatter.format(plan.hosts().size(), "host"))
                        .orElse(""));
        findings.outcome().ifPresent(this::appendOutcome);
        appendProblems();
        if (findings.simulation().isPresent()) {
            appendSimulationResults(findings.simulation().get());
            return text.toString();
        }
        if (findings.outcome().isEmpty()) {
            findings.plan().ifPresent(this::appendPlanNotes);
        }
        appendSteps();
        findings.plan()
                .map(plan -> findings.events().isEmpty() ? plan.withForecastSteps() : plan)
                .ifPresent(this::appendActions);
        return text.toString();
    }

    private void appendPlanNotes(Plan plan) {
        var lines = new ArrayList<>(PlanFormatter.describeControllerLoss(plan));
        plan.forecast().ifPresent(forecast -> lines.addAll(forecast.explain()));
        if (!lines.isEmpty()) {
            appendLine("");
            appendCodeBlock("text", lines);
        }
    }

    private String describeResult() {
        return findings.outcome()
                .map(outcome -> FailureFormatter.describeOutcome(outcome, findings.events()))
                .orElseGet(this::describePlanOrSimulationResult);
    }

    private String describePlanOrSimulationResult() {
        if (findings.simulation().isPresent()) {
            return findings.simulation().get().formatSummary();
        }
        int errors = findings.errors().size();
        if (errors > 0) {
            return CountFormatter.format(errors, "problem blocks", "problems block") + " the run";
        }
        return findings.plan()
                .map(plan -> plan.hasChanges() ? "Changes are pending; no host was changed" : "Nothing to change")
                .orElse("No problems found");
    }

    private void appendOutcome(RunOutcome outcome) {

        var lines = outcome instanceof RunOutcome.SuccessOutcome
                ? ReportExtension.streamInstalled()
                        .flatMap(extension -> extension.summarizeVerification(findings.events()).stream())
                        .toList()
                : FailureFormatter.of(OutputStyle.PLAIN, findings.events())
                        .renderOutcomeWithFollowUps(outcome, findings.events());
        if (!lines.isEmpty()) {
            appendLine("");
            appendCodeBlock("text", lines);
        }
    }

    private void appendSimulationResults(SimulationResults proof) {
        proof.groupFailuresByCause().forEach((verdict, count) -> {
            appendLine("");
            appendLine("### Violation in " + CountFormatter.format(count, "scenario"));
            appendLine("");
            appendCodeBlock("text", verdict.trace());
        });
        appendCountTable("faults", proof.kinds());
        appendCountTable("final state", proof.finalStates());
    }

    private void appendCountTable(String title, Map<String, Integer> counts) {
        appendLine("");
        appendLine("| " + title + " | scenarios |");
        appendLine("|---|---:|");
        counts.forEach((name, count) -> appendLine("| " + escapeMarkdown(name) + " | " + count + " |"));
    }

    private void appendProblems() {
        if (findings.problems().isEmpty()) {
            return;
        }
        appendLine("");
        appendLine("### Problems");
        appendLine("");
        appendLine("| | location | problem | hint |");
        appendLine("|---|---|---|---|");
        ProblemFormatter.mergeHosts(findings.problems())
                .forEach(problem -> appendLine("| " + problem.severity().label() + " `" + problem.code() + "` | "
                        + escapeMarkdown(formatLocation(problem)) + " | " + escapeMarkdown(problem.summary()) + " | "
                        + escapeMarkdown(problem.next()) + " |"));
    }

    private static String formatLocation(Problem problem) {
        return switch (problem.where()) {
            case Problem.ProblemLocation.FileLocation(var position) -> position.toString();
            case Problem.ProblemLocation.HostLocation(var host, var step) ->
                host + step.map(name -> ", " + name).orElse("");
            case Problem.ProblemLocation.CommandLineLocation() -> "";
        };
    }

    private void appendSteps() {
        var steps = findings.buildStepResults();
        SequencedSet<String> hosts = new LinkedHashSet<>();
        findings.plan().ifPresent(plan -> hosts.addAll(plan.hosts()));
        steps.forEach(step -> hosts.addAll(step.hosts().keySet()));
        if (steps.isEmpty()) {
            return;
        }
        appendLine("");
        appendLine("### Steps");
        appendLine("");
        appendLine("| | step | "
                + hosts.stream().map(MarkdownSummary::escapeMarkdown).collect(Collectors.joining(" | ")) + " |");
        appendLine("|---|---|" + "---|".repeat(hosts.size()));
        for (var step : steps) {
            boolean skipped = step.hosts().isEmpty();
            var position =
                    step.location().map(MarkdownSummary::escapeMarkdown).orElse(String.valueOf(step.index() + 1));
            appendLine("| " + (skipped ? "skipped" : position) + " | " + escapeMarkdown(step.name()) + " `"
                    + step.type() + "` | "
                    + hosts.stream().map(host -> formatCell(step, host)).collect(Collectors.joining(" | ")) + " |");
        }
    }

    private String formatCell(StepResult step, String host) {
        var hostResult = step.hosts().get(host);
        if (hostResult == null) {
            return "";
        }
        if (findings.events().isEmpty()) {
            return hostResult.actions() == 0 ? "nothing to do" : CountFormatter.format(hostResult.actions(), "action");
        }
        var progress = switch (hostResult.progress()) {
            case NOT_REACHED -> "not reached";
            case PARTIAL -> "interrupted";
            case FAILED -> "**failed**";
            case HANDLED -> "failure handled";
            case DONE ->
                hostResult.actions() == 0
                        ? "nothing to do"
                        : "ok " + Durations.describeInSeconds(hostResult.duration());
        };
        var rollback = hostResult.failedUndo().isPresent()
                ? ", **not undone**"
                : hostResult.rolledBack() ? ", rolled back" : "";
        return progress + rollback;
    }

    private void appendActions(Plan plan) {
        appendLine("");
        appendLine("<details><summary>"
                + (plan.forecast().isPresent() ? "The actions of the first stage" : "All actions") + "</summary>");
        appendLine("");
        for (var step : plan.steps()) {
            if (text.length() > MAX_LENGTH) {
                appendLine("The remaining actions are omitted because of the GitHub summary size limit. Run `runbook"
                        + " plan` to see all actions.");
                break;
            }
            if (step.findSkipReason().isEmpty()) {
                appendActions(step);
            }
        }
        appendLine("</details>");
    }

    private void appendActions(PlannedStep step) {
        var heading = step.location()
                .map(location -> step.name() + " (" + location + ")")
                .orElse((step.index() + 1) + ". " + step.name());
        appendLine("**" + escapeMarkdown(heading) + "**" + (step.commits() ? ": " + PlanFormatter.COMMIT_NOTE : ""));
        appendLine("");
        PlanFormatter.groupHostsByLines(step, MarkdownSummary::describeHostPlan).forEach((lines, hosts) -> {
            if (!lines.isEmpty()) {
                appendLine(escapeMarkdown(String.join(", ", hosts)));
                appendCodeBlock("diff", lines);
                appendLine("");
            }
        });
    }

    private static List<String> describeHostPlan(HostPlan planned) {
        var lines = new ArrayList<String>();
        planned.actions().stream()
                .filter(action -> action.direction().appliesToNormalRun())
                .forEach(action -> lines.add("  " + action.describeInPlan()));
        planned.listAllNotes().forEach(note -> lines.add("  # " + note));
        planned.listShownDiffs().forEach(diff -> lines.addAll(UnifiedDiff.render(diff)));
        return lines;
    }

    private void appendLine(String line) {
        text.append(ControlCharacterEscaper.escapeLine(line, OutputStyle.PLAIN)).append('\n');
    }

    /** Appends a Markdown code block whose fence is longer than any fence in the content. */
    private void appendCodeBlock(String language, List<String> lines) {
        int longest = lines.stream()
                .mapToInt(line -> line.length() - line.replaceFirst("^ *`+", "").length())
                .max()
                .orElse(0);
        var fence = "`".repeat(Math.max(3, longest + 1));
        appendLine(fence + language);
        lines.forEach(line -> appendLine(OutputPolicy.current().mask(line)));
        appendLine(fence);
    }

    /** Escapes Markdown syntax in text for a table cell or a heading. */
    private static String escapeMarkdown(String text) {
        return SYNTAX.matcher(OutputPolicy.current().mask(text))
                .replaceAll("\\\\$0")
                .replaceAll("\\s+", " ")
                .strip();
    }
}
