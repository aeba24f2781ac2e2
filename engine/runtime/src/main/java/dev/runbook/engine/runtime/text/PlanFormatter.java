package dev.runbook.engine.runtime.text;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan.FileDiff;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlanForecast;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.UnifiedDiff;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Renders a plan in full: every step, every host, and every action with its exact flags. */
public record PlanFormatter(OutputStyle style) {
    public static final String COMMIT_NOTE = "the run cannot be rolled back after this step";

    public static final String CHECKPOINT_NOTE = "a later failure rolls back only to this point";

    public static final String IDLE_NOTE = "(nothing to do)";

    /** Formats an inclusive range of zero-based step indexes as " 4" or " 4-7". */
    public static String formatStepNumbers(int first, int last) {
        return (first < 9 ? " " : "") + (first + 1) + (last > first ? "-" + (last + 1) : "");
    }

    /** Returns the title line of a plan, which names the run, the runbook and the hosts. */
    public String renderTitle(Plan plan) {
        return style.bold("Plan for run " + plan.run().id()) + ": " + plan.runbook() + " on "
                + String.join(", ", plan.hosts());
    }

    public List<String> renderSteps(Plan plan) {
        var lines = renderSteps(plan.steps());
        plan.forecast().ifPresent(forecast -> {
            lines.addAll(renderForecastHeading(forecast, style));
            lines.addAll(renderSteps(forecast.steps()));
        });
        return lines;
    }

    static List<String> renderForecastHeading(PlanForecast forecast, OutputStyle style) {
        var lines = new ArrayList<>(List.of("", style.bold("Forecast")));
        lines.addAll(forecast.explain());
        return lines;
    }

    private List<String> renderSteps(List<PlannedStep> steps) {
        var lines = new ArrayList<String>();
        for (var step : steps) {
            lines.add("");
            if (step.findSkipReason().isPresent()) {
                lines.add(renderHeading(step));
                continue;
            }
            lines.add(renderHeading(step) + "  " + style.dim("[" + step.type() + "]"));
            if (step.commits()) {
                lines.add("    " + style.yellow(COMMIT_NOTE));
                continue;
            }
            groupHostsByLines(step, this::renderHostLines).forEach((text, hosts) -> {
                lines.add("    " + style.cyan(String.join(", ", hosts)));
                lines.addAll(text);
            });
        }
        return lines;
    }

    /** Renders a step's heading, with the number that the step has in the journal. */
    private String renderHeading(PlannedStep step) {
        var heading = formatStepNumbers(step.index(), step.index()) + ". " + step.name()
                + step.location().map(location -> " (" + location + ")").orElse("");
        return step.findSkipReason()
                .map(reason -> style.dim(heading + " (skipped: " + reason + ")"))
                .orElseGet(() -> style.bold(heading));
    }

    /** Groups the hosts that have identical plan output for a step, so that the output is shown once. */
    public static SequencedMap<List<String>, List<String>> groupHostsByLines(
            PlannedStep step, Function<HostPlan, List<String>> render) {
        var groups = new LinkedHashMap<List<String>, List<String>>();
        step.hosts()
                .forEach((host, planned) -> groups.computeIfAbsent(render.apply(planned), _ -> new ArrayList<>())
                        .add(host));
        return groups;
    }

    private List<String> renderHostLines(HostPlan planned) {
        var lines = new ArrayList<String>();
        for (var action : planned.actions()) {
            lines.addAll(renderActionLines(action));
        }
        planned.listAllNotes().forEach(note -> lines.add("        " + style.dim(note)));
        planned.listShownDiffs().forEach(diff -> lines.addAll(renderDiffLines(diff)));
        return lines;
    }

    private List<String> renderActionLines(Action action) {
        var lines = new ArrayList<String>();
        if (action.direction().appliesToNormalRun()) {
            lines.add(renderActionMarker(action) + action.describeInPlan());
            // The description of the engine's own actions already contains their command.
            if (action instanceof PluginAction) {
                action.command().stream()
                        .map(word -> (word.startsWith("--") ? " \\\n    " : " ") + word)
                        .collect(Collectors.joining())
                        .strip()
                        .lines()
                        .forEach(line -> lines.add("            " + line));
            }
        }
        return lines;
    }

    private String renderActionMarker(Action action) {
        return "      " + (action.changesHostState() ? style.green("+") : style.dim("?")) + " ";
    }

    private List<String> renderDiffLines(FileDiff diff) {
        return UnifiedDiff.render(diff).stream()
                .map(line -> "          "
                        + switch (line.isEmpty() ? ' ' : line.charAt(0)) {
                            case '+' -> style.green(line);
                            case '-' -> style.red(line);
                            case '@' -> style.cyan(line);
                            default -> line;
                        })
                .toList();
    }

    /** Returns whether a step of the plan stops a service for all its clients. */
    public static boolean hasOutage(Plan plan) {
        return plan.withForecastSteps().steps().stream()
                .filter(step -> step.roles().contains(StepExecutionRole.DECLARES_OUTAGE))
                .flatMap(step -> step.hosts().values().stream())
                .anyMatch(host -> !host.actions().isEmpty());
    }

    /** Returns what happens if the controller is lost during the plan's outage, or no lines if there is no outage. */
    public static List<String> describeControllerLoss(Plan plan) {
        if (!hasOutage(plan)) {
            return List.of();
        }
        var run = plan.run().id();
        return List.of(
                "If the terminal closes, the run continues. To follow it, run "
                        + SuggestedCommand.of("runs", "watch", run).inBackticks() + ".",
                "If the runbook process or its machine dies during the outage, the hosts do not roll back by"
                        + " themselves.",
                "Stopped services stay stopped until you run "
                        + SuggestedCommand.of("resume", run).inBackticks() + ".",
                "On another machine, add `"
                        + SuggestedCommand.formatFromNodeOptions(plan.hosts().getFirst()) + "` to that command.");
    }
}
