package dev.runbook.engine.runtime.text;

import dev.runbook.api.action.Action;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlanForecast;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.SerialOrigin;
import dev.runbook.engine.runtime.plan.UnifiedDiff;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renders a one-screen summary of a plan, in which each change is shown once for all hosts. The summary omits the run's
 * working directories, waits that follow changes, the details of actions, and unchanged lines of edited files.
 * A serial block is shown once for all its batches, and steps that have nothing to do are only counted.
 * {@link PlanFormatter} shows the full plan.
 */
public record PlanSummaryFormatter(OutputStyle style) {
    /** The maximum length in lines of a new file that the plan summary shows. For longer files, it shows the path. */
    private static final int MAX_NEW_FILE_LINES = 20;

    /**
     * The internal separator between diff lines. A line feed is not used, because an untrusted name that contains one
     * could forge plan output.
     */
    private static final String DIFF_LINE_BREAK = "\0";

    public List<String> renderSteps(Plan plan) {
        var lines = new ArrayList<>(List.of(""));
        var sections = listSections(plan.steps());
        if (plan.isObservationOnly()) {
            lines.add(style.green("No changes.") + " This plan changes nothing on "
                    + CountFormatter.format(plan.hosts().size(), "host") + ".");
        } else {
            sections.forEach(section -> lines.addAll(renderSection(section, plan)));
            plan.forecast().ifPresent(forecast -> {
                lines.addAll(PlanFormatter.renderForecastHeading(forecast, style));
                lines.add("");
                for (var section : listSections(forecast.steps())) {
                    lines.addAll(renderSection(section, plan));
                    sections.add(section);
                }
            });
            lines.add("");
        }
        lines.add(style.dim(
                countOmittedSteps(sections, plan.isObservationOnly()) + "Use -v to show every step, action and flag."));
        return lines;
    }

    /** One step of the runbook. In a serial block, the step has at least one execution for each batch. */
    private record Entry(List<PlannedStep> executions) {
        boolean isSkipped() {
            return executions.stream().allMatch(step -> step.findSkipReason().isPresent());
        }

        boolean hasActions() {
            return executions.stream()
                    .flatMap(PlannedStep::streamForwardActions)
                    .findAny()
                    .isPresent();
        }

        /** Returns whether the step could change a host, but has nothing to do. */
        boolean isUnchanged() {
            return !isSkipped()
                    && !hasActions()
                    && executions.stream()
                            .noneMatch(step -> step.commits()
                                    || step.isCheckpoint()
                                    || step.roles().contains(PlanForecast.UNKNOWN)
                                    || step.question().isPresent()
                                    || step.roles().contains(StepExecutionRole.READ_ONLY));
        }

        boolean isShown() {
            return !isSkipped() && !isUnchanged();
        }
    }

    /** The planned steps of a serial block, or a single step outside such a block. */
    private record Section(List<PlannedStep> steps) {
        List<Entry> listEntries() {
            var byPosition = new TreeMap<Integer, List<PlannedStep>>();
            steps.forEach(step -> byPosition
                    .computeIfAbsent(step.serial().map(SerialOrigin::position).orElse(0), _ -> new ArrayList<>())
                    .add(step));
            return byPosition.values().stream().map(Entry::new).toList();
        }
    }

    private static List<Section> listSections(List<PlannedStep> steps) {
        var sections = new ArrayList<Section>();
        var previous = Optional.<Integer>empty();
        for (var step : steps) {
            var block = step.serial().map(SerialOrigin::block);
            if (block.isEmpty() || !block.equals(previous)) {
                sections.add(new Section(new ArrayList<>()));
            }
            sections.getLast().steps().add(step);
            previous = block;
        }
        return sections;
    }

    private static List<List<String>> listBatches(List<PlannedStep> steps) {
        return steps.stream()
                .flatMap(step -> step.serial().stream())
                .map(SerialOrigin::batch)
                .distinct()
                .toList();
    }

    private static String countOmittedSteps(List<Section> sections, boolean omitsChecks) {
        var entries = sections.stream()
                .flatMap(section -> section.listEntries().stream())
                .toList();
        var counts = Stream.of(
                        Map.entry(
                                "unchanged step",
                                entries.stream().filter(Entry::isUnchanged).count()),
                        Map.entry(
                                "skipped step",
                                entries.stream().filter(Entry::isSkipped).count()),
                        Map.entry(
                                "read-only step",
                                omitsChecks
                                        ? entries.stream()
                                                .filter(Entry::hasActions)
                                                .count()
                                        : 0))
                .filter(count -> count.getValue() > 0)
                .map(count -> CountFormatter.format(count.getValue(), count.getKey()))
                .toList();
        return counts.isEmpty() ? "" : "Not shown: " + String.join(", ", counts) + ". ";
    }

    private List<String> renderSection(Section section, Plan plan) {
        var run = plan.run().id();
        var shown = section.listEntries().stream().filter(Entry::isShown).toList();
        if (shown.isEmpty()) {
            return List.of();
        }
        var lines = new ArrayList<String>();
        var first = section.steps().getFirst();
        var batches = listBatches(section.steps());
        if (batches.isEmpty()) {
            var selected = String.join(", ", first.hosts().keySet());
            // The name of a step that runs on one host at a time already ends with its host.
            boolean namesHosts = !first.name().endsWith(": " + selected + ")")
                    && !first.commits()
                    && shown.getFirst().hasActions()
                    && first.hosts().size() < plan.hosts().size();
            lines.add(PlanFormatter.renderHeading(first, style)
                    + (namesHosts ? " (on " + style.cyan(selected) + ")" : ""));
            renderEntry(shown.getFirst(), first.hosts().keySet(), run).forEach(line -> lines.add("      " + line));
            return lines;
        }
        lines.add(style.bold("%2d-%d. Serial block in %s:"
                        .formatted(
                                first.index() + 1,
                                section.steps().getLast().index() + 1,
                                CountFormatter.format(batches.size(), "batch", "batches")))
                + batches.stream()
                        .map(batch -> " [" + String.join(", ", batch) + "]")
                        .collect(Collectors.joining(",")));
        var hosts = batches.stream().flatMap(List::stream).collect(Collectors.toSet());
        for (var entry : shown) {
            var steps = entry.executions();
            lines.add("    - "
                    + style.bold(steps.getFirst().serial().orElseThrow().name())
                    + (steps.size() > listBatches(steps).size() ? " (one host at a time)" : ""));
            renderEntry(entry, hosts, run).forEach(line -> lines.add("        " + line));
        }
        return lines;
    }

    /** Renders what a step does. A line names its hosts unless it applies to exactly {@code allHosts}. */
    private Stream<String> renderEntry(Entry entry, Set<String> allHosts, String run) {
        if (entry.executions().stream().anyMatch(PlannedStep::commits)) {
            return Stream.of(style.yellow(PlanFormatter.COMMIT_NOTE));
        }
        var byHost = new LinkedHashMap<String, List<String>>();
        for (var step : entry.executions()) {
            step.hosts()
                    .forEach((host, planned) -> byHost.computeIfAbsent(
                                    step.serial()
                                            .flatMap(SerialOrigin::delegatedFor)
                                            .orElse(host),
                                    _ -> new ArrayList<>())
                            .addAll(renderHostLines(planned, run)));
        }
        return MultiHostOutputLine.mergeLinesAcrossHosts(byHost).stream()
                .map(line -> allHosts.equals(Set.copyOf(line.hosts()))
                        ? line.text()
                        : style.cyan(String.join(", ", line.hosts())) + ": " + line.text())
                .flatMap(text -> Stream.of(text.split(DIFF_LINE_BREAK)));
    }

    private static List<String> renderHostLines(HostPlan planned, String run) {
        var shown = new ArrayList<>(planned.actions());
        shown.removeIf(action -> !action.direction().appliesToNormalRun());
        if (!shown.stream().allMatch(Action::isAuxiliary)) {
            shown.removeIf(Action::isAuxiliary);
        }
        var lines = new ArrayList<String>();
        shown.forEach(action -> lines.add(action.describeInPlan()));
        // Omit the "edit" action of a file that has a diff, because the diff's heading says the same.
        planned.diffs().forEach(diff -> lines.removeIf(("edit " + diff.path())::equals));
        planned.diffs().forEach(diff -> lines.add(renderDiff(diff)));
        lines.addAll(planned.notes());
        lines.replaceAll(line -> line.replace(run, "<run-id>"));
        return lines;
    }

    /** Renders a file's name and changed lines as one item, so that they stay together when hosts are merged. */
    private static String renderDiff(StepPlan.FileDiff diff) {
        long length = diff.after().lines().count();
        if (diff.before().isEmpty() && length > MAX_NEW_FILE_LINES) {
            return "new file " + diff.path() + " (" + length + " lines, use -v to show them)";
        }
        return (diff.before().isEmpty() ? "new file " : "edit ") + diff.path() + ":"
                + UnifiedDiff.render(diff).stream()
                        .skip(2) // The two header lines repeat the file name.
                        .filter(line -> line.startsWith("+") || line.startsWith("-"))
                        .map(line ->
                                DIFF_LINE_BREAK + ("  " + line.charAt(0) + " " + line.substring(1)).stripTrailing())
                        .collect(Collectors.joining());
    }
}
