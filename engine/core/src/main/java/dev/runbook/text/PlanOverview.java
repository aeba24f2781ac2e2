package dev.runbook.text;

import dev.runbook.model.action.Action;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.FileAction;
import dev.runbook.model.action.RunProgram;
import dev.runbook.model.action.ServiceAction;
import dev.runbook.plan.HostPlan;
import dev.runbook.plan.Plan;
import dev.runbook.plan.PlannedStep;
import dev.runbook.plan.UnifiedDiff;
import dev.runbook.step.StepPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A plan on one screen, for a tired person: what changes, said once for all hosts. Left out are folders that the run makes for itself, waits
 * beside changes, flags of a restore and the unchanged lines of edited files; {@link PlanText} has them all.
 */
public final class PlanOverview {
    /** In lines. The overview only names a longer new file. */
    private static final int LONGEST_NEW_FILE = 20;

    private final Style style;

    public PlanOverview(Style style) {
        this.style = style;
    }

    public List<String> steps(Plan plan) {
        var lines = new ArrayList<>(List.of(""));
        for (var step : plan.steps()) {
            lines.add(style.bold("%2d. %s".formatted(step.index() + 1, step.name())));
            if (step.commits()) {
                lines.add("      " + style.yellow("after this step the run only continues forward"));
            } else if (step.hosts().isEmpty()) {
                lines.add("      " + style.dim("runs on no host"));
            } else {
                lines.addAll(said(step, plan.run().id()));
            }
        }
        lines.add("");
        lines.add(style.dim(
                "A … differs from host to host, or is this run's ID. --details shows every action and flag."));
        return lines;
    }

    private List<String> said(PlannedStep step, String run) {
        var said = new ArrayList<SharedLine>();
        step.hosts().forEach((host, planned) -> {
            for (var line : lines(planned)) {
                var shown = line.replace(run, SharedLine.DIFFERENT);
                said.stream()
                        .filter(other -> other.isSaidBy(shown, host))
                        .findFirst()
                        .or(() -> said.stream()
                                .filter(other -> other.isLike(shown, host))
                                .findFirst())
                        .ifPresentOrElse(other -> other.add(shown, host), () -> said.add(new SharedLine(shown, host)));
            }
        });
        return said.stream()
                .map(line -> "      "
                        + (line.hosts().size() == step.hosts().size()
                                ? ""
                                : style.cyan(String.join(", ", line.hosts())) + ": ")
                        + line.text())
                .toList();
    }

    private List<String> lines(HostPlan planned) {
        var forward = planned.actions().stream()
                .filter(action -> action.direction().forward())
                .toList();
        var changes = forward.stream().filter(action -> !isBeside(action)).toList();
        return Stream.of(
                        (changes.isEmpty() ? forward : changes).stream().map(PlanOverview::line),
                        planned.diffs().stream().flatMap(PlanOverview::changedLines),
                        planned.notes().stream())
                .flatMap(lines -> lines)
                .toList();
    }

    private static Stream<String> changedLines(StepPlan.FileDiff diff) {
        long length = diff.after().lines().count();
        if (diff.before().isEmpty() && length > LONGEST_NEW_FILE) {
            return Stream.of("  + " + diff.path() + " (" + length + " lines, shown with --details)");
        }
        return UnifiedDiff.of(diff).stream()
                .filter(line -> line.startsWith("+") || line.startsWith("-"))
                .filter(line -> !line.startsWith("+++") && !line.startsWith("---"))
                .map(line -> "  " + line.charAt(0) + " " + line.substring(1).strip());
    }

    private static String line(Action action) {
        return switch (action) {
            case RunProgram program -> action.describe() + PlanText.undoNote(program.effect());
            case Action _ -> action.describe();
        };
    }

    /** Whether it only serves the changes beside it. */
    private static boolean isBeside(Action action) {
        return switch (action) {
            case Await _,
                    FileAction.MakeFolder _,
                    FileAction.CopyReplacing _,
                    FileAction.MatchAttributes _,
                    ServiceAction.ReloadUnits _ -> true;
            case Action _ -> false;
        };
    }
}
