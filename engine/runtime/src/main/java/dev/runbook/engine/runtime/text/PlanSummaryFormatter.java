package dev.runbook.engine.runtime.text;

import dev.runbook.api.action.Action;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlanForecast;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.SerialOrigin;
import dev.runbook.engine.runtime.plan.UnifiedDiff;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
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
 * For a playbook, it names tasks instead of step numbers, shows a loop once for all its items, and keeps the unchanged lines around each edit.
 * A serial block is shown once for all its batches, and consecutive tasks that have nothing to do share one line.
 * {@link PlanFormatter} shows the full plan.
 */
public record PlanSummaryFormatter(OutputStyle style, List<StepCondenser> condensers) {
    /** The maximum length in lines of a new file that the plan summary shows. For longer files, it shows the path. */
    private static final int MAX_NEW_FILE_LINES = 20;

    /**
     * The internal separator between diff lines. A line feed is not used, because an untrusted name that contains one
     * could forge plan output.
     */
    private static final String DIFF_LINE_BREAK = "\0";

    /** Takes the place of a step number. */
    private static final String TASK_MARKER = "  - ";

    public List<String> renderSteps(Plan plan) {
        var lines = new ArrayList<String>();
        var all = plan.withForecastSteps().steps();
        // The description of a condensed step's outage refers to step numbers.
        boolean isNumbered = all.stream().anyMatch(this::isCondensed)
                || all.stream().allMatch(step -> step.task().isEmpty());
        var sections = listSections(plan.steps(), isNumbered);
        if (plan.isObservationOnly()) {
            lines.add(style.green("No changes.") + " This plan changes nothing on "
                    + CountFormatter.format(plan.hosts().size(), "host") + ".");
        } else {
            lines.addAll(renderSections(sections, plan, isNumbered));
            plan.forecast().ifPresent(forecast -> {
                var later = listSections(forecast.steps(), isNumbered);
                lines.addAll(PlanFormatter.renderForecastHeading(forecast, style));
                lines.add("");
                lines.addAll(renderSections(later, plan, isNumbered));
                sections.addAll(later);
            });
            sections.removeIf(this::isCondensed);
        }
        var omitted = countOmittedSteps(sections, plan.isObservationOnly(), isNumbered ? "step" : "task");
        if (!omitted.isEmpty()) {
            lines.add(style.dim(omitted + "Use -v to show them."));
        }
        return lines;
    }

    /** Renders sections. In a numbered plan, every step number appears, alone or in a range. */
    private List<String> renderSections(List<Section> sections, Plan plan, boolean isNumbered) {
        var lines = new ArrayList<String>();
        var idle = new ArrayList<PlannedStep>();
        Optional<TaskOrigin.Play> play = Optional.empty();
        // A condensed step is named even if it is idle, so a single line without a name would look like a mistake.
        boolean namesIdleSteps = sections.stream().anyMatch(this::isCondensed);
        for (var section : sections) {
            if (isCondensed(section) || section.listEntries().stream().anyMatch(Entry::isShown)) {
                lines.addAll(renderIdleSteps(idle, namesIdleSteps));
                idle.clear();
                var next = section.steps().getFirst().task().flatMap(TaskOrigin::play);
                if (next.isPresent() && !next.equals(play)) {
                    lines.add(style.bold("PLAY [" + next.get().name() + "]") + " ("
                            + next.get().location() + ")");
                    play = next;
                }
                lines.addAll(renderSection(section, plan, isNumbered));
            } else if (isNumbered) {
                idle.addAll(section.steps());
            }
        }
        lines.addAll(renderIdleSteps(idle, namesIdleSteps));
        return lines;
    }

    private List<String> renderIdleSteps(List<PlannedStep> steps, boolean namesIdleSteps) {
        if (steps.isEmpty()) {
            return List.of();
        }
        var numbers = PlanFormatter.formatStepNumbers(
                steps.getFirst().index(), steps.getLast().index());
        var name = namesIdleSteps && steps.size() == 1 ? steps.getFirst().name() + " " : "";
        return List.of(style.dim(numbers + ". " + name + PlanFormatter.IDLE_NOTE));
    }

    private boolean isCondensed(Section section) {
        return isCondensed(section.steps().getFirst());
    }

    private boolean isCondensed(PlannedStep step) {
        return step.serial().isEmpty() && findCondenser(step).isPresent();
    }

    private Optional<StepCondenser> findCondenser(PlannedStep step) {
        return condensers.stream()
                .filter(condenser -> condenser.canCondense(step.type()))
                .findFirst();
    }

    /** One step of a runbook, or one task of a playbook. It has at least one execution for each batch and item. */
    private record Entry(List<PlannedStep> executions) {
        /** Returns whether the executions are several steps of one task, such as the items of a loop. */
        boolean isFolded() {
            return executions.getFirst().serial().isEmpty()
                    ? executions.size() > 1
                    : executions.stream()
                                    .map(step -> step.serial().orElseThrow().position())
                                    .distinct()
                                    .count()
                            > 1;
        }

        /** Omits the items of a loop that have nothing to do. */
        List<PlannedStep> listShownExecutions() {
            return isFolded()
                    ? executions.stream()
                            .filter(step -> new Entry(List.of(step)).isShown())
                            .toList()
                    : executions;
        }

        String name() {
            var first = executions.getFirst();
            return isFolded()
                    ? first.task().orElseThrow().name()
                    : first.serial().map(SerialOrigin::name).orElse(first.name());
        }

        /** Returns whether a step of a serial block has been split, so that a batch executes it more than once. */
        boolean hasStepForEachHost() {
            return executions.stream()
                            .map(PlannedStep::serial)
                            .map(Optional::orElseThrow)
                            .map(origin -> List.of(origin.position(), origin.batch()))
                            .distinct()
                            .count()
                    < executions.size();
        }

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

    /** The planned steps of a serial block, or those of one entry outside such a block. */
    private record Section(List<PlannedStep> steps, boolean foldsTasks) {
        List<Entry> listEntries() {
            var byPosition = new TreeMap<Integer, List<PlannedStep>>();
            steps.forEach(step -> byPosition
                    .computeIfAbsent(step.serial().map(SerialOrigin::position).orElse(0), _ -> new ArrayList<>())
                    .add(step));
            var entries = new ArrayList<Entry>();
            for (var executions : byPosition.values()) {
                if (foldsTasks
                        && !entries.isEmpty()
                        && canFold(entries.getLast().executions().getLast(), executions.getFirst())) {
                    entries.getLast().executions().addAll(executions);
                } else {
                    entries.add(new Entry(executions));
                }
            }
            return entries;
        }
    }

    private static boolean canFold(PlannedStep previous, PlannedStep next) {
        // A checkpoint and a commit need their own headings.
        return previous.task().isPresent()
                && previous.task().equals(next.task())
                && Stream.of(previous, next).noneMatch(step -> step.commits() || step.isCheckpoint());
    }

    private static List<Section> listSections(List<PlannedStep> steps, boolean isNumbered) {
        var sections = new ArrayList<Section>();
        var previous = Optional.<Integer>empty();
        for (var step : steps) {
            var block = step.serial().map(SerialOrigin::block);
            boolean continuesSection = !sections.isEmpty()
                    && block.equals(previous)
                    && (block.isPresent()
                            || (!isNumbered
                                    && canFold(sections.getLast().steps().getLast(), step)));
            if (!continuesSection) {
                sections.add(new Section(new ArrayList<>(), !isNumbered));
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

    private static String countOmittedSteps(List<Section> sections, boolean omitsChecks, String noun) {
        var entries = sections.stream()
                .flatMap(section -> section.listEntries().stream())
                .toList();
        var counts = Stream.of(
                        Map.entry(
                                "unchanged " + noun,
                                entries.stream().filter(Entry::isUnchanged).count()),
                        Map.entry(
                                "skipped " + noun,
                                entries.stream().filter(Entry::isSkipped).count()),
                        Map.entry(
                                "read-only " + noun,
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

    private List<String> renderSection(Section section, Plan plan, boolean isNumbered) {
        var first = section.steps().getFirst();
        var batches = listBatches(section.steps());
        if (batches.isEmpty()) {
            return renderSingleEntry(new Entry(section.steps()), plan, isNumbered);
        }
        var shown = section.listEntries().stream().filter(Entry::isShown).toList();
        var lines = new ArrayList<String>();
        var marker = isNumbered
                ? "%2d-%d. "
                        .formatted(first.index() + 1, section.steps().getLast().index() + 1)
                : TASK_MARKER;
        lines.add(style.bold(
                        marker + "Serial block in " + CountFormatter.format(batches.size(), "batch", "batches") + ":")
                + batches.stream()
                        .map(batch -> " [" + String.join(", ", batch) + "]")
                        .collect(Collectors.joining(",")));
        var hosts = batches.stream().flatMap(List::stream).collect(Collectors.toSet());
        for (var entry : shown) {
            var steps = entry.executions();
            lines.add("    - "
                    + style.bold(entry.name())
                    + formatLocation(steps.getFirst())
                    + (entry.hasStepForEachHost() ? " (one host at a time)" : ""));
            renderEntry(entry, hosts, plan).forEach(line -> lines.add("        " + line));
        }
        return lines;
    }

    private List<String> renderSingleEntry(Entry entry, Plan plan, boolean isNumbered) {
        var step = entry.executions().getFirst();
        var heading = (isNumbered ? PlanFormatter.formatStepNumbers(step.index(), step.index()) + ". " : TASK_MARKER)
                + entry.name()
                + formatLocation(step);
        if (step.commits()) {
            return List.of(heading + ": " + style.yellow(PlanFormatter.COMMIT_NOTE));
        }
        var hosts = new LinkedHashSet<String>();
        entry.executions().forEach(execution -> hosts.addAll(execution.hosts().keySet()));
        var selected = String.join(", ", hosts);
        // The name of a step that runs on one host at a time already ends with its host.
        boolean namesHosts = !entry.name().endsWith(": " + selected + ")")
                && entry.hasActions()
                && hosts.size() < plan.hosts().size();
        var lines = new ArrayList<String>();
        if (entry.isShown()) {
            lines.add(heading + (namesHosts ? " (on " + style.cyan(selected) + ")" : ""));
        } else {
            lines.add(style.dim(heading + " " + PlanFormatter.IDLE_NOTE));
        }
        if (!entry.isSkipped()) {
            renderEntry(entry, hosts, plan).forEach(line -> lines.add("      " + line));
        }
        return List.copyOf(lines);
    }

    private static String formatLocation(PlannedStep step) {
        return step.location().map(location -> " (" + location + ")").orElse("");
    }

    /** Renders what a step does. A line names its hosts unless it applies to exactly {@code allHosts}. */
    private Stream<String> renderEntry(Entry entry, Set<String> allHosts, Plan plan) {
        if (entry.executions().stream().anyMatch(PlannedStep::commits)) {
            return Stream.of(style.yellow(PlanFormatter.COMMIT_NOTE));
        }
        var itemsByHost = new LinkedHashMap<String, List<List<String>>>();
        for (var step : entry.listShownExecutions()) {
            var condenser = findCondenser(step);
            step.hosts().forEach((host, planned) -> {
                if (entry.isFolded()
                        && planned.actions().isEmpty()
                        && !step.roles().contains(PlanForecast.UNKNOWN)) {
                    return;
                }
                var shown = condenser
                        .map(found -> found.condense(plan, step, planned))
                        .orElse(planned);
                itemsByHost
                        .computeIfAbsent(
                                step.serial()
                                        .flatMap(SerialOrigin::delegatedFor)
                                        .orElse(host),
                                _ -> new ArrayList<>())
                        .add(renderHostLines(shown, plan.run().id(), step.task().isPresent()));
            });
        }
        var byHost = new LinkedHashMap<String, List<String>>();
        itemsByHost.forEach((host, items) -> byHost.put(
                host,
                entry.isFolded()
                        ? joinItems(items)
                        : items.stream().flatMap(List::stream).toList()));
        return MultiHostOutputLine.mergeLinesAcrossHosts(byHost).stream()
                .map(line -> allHosts.equals(Set.copyOf(line.hosts()))
                        ? line.text()
                        : style.cyan(String.join(", ", line.hosts())) + ": " + line.text())
                .flatMap(text -> Stream.of(text.split(DIFF_LINE_BREAK)));
    }

    /** Joins the lines of the items of a loop, and only counts an item that reads like the previous item. */
    private static List<String> joinItems(List<List<String>> items) {
        var lines = new ArrayList<String>();
        int index = 0;
        while (index < items.size()) {
            int first = index++;
            while (index < items.size() && items.get(index).equals(items.get(first))) {
                index++;
            }
            lines.addAll(items.get(first));
            if (index - first > 1 && !items.get(first).isEmpty()) {
                lines.add("(and the same for " + CountFormatter.format(index - first - 1, "more item") + ")");
            }
        }
        return lines;
    }

    private static List<String> renderHostLines(HostPlan planned, String run, boolean showsContext) {
        var shown = new ArrayList<>(planned.actions());
        shown.removeIf(action -> !action.direction().appliesToNormalRun());
        if (!shown.stream().allMatch(Action::isAuxiliary)) {
            shown.removeIf(Action::isAuxiliary);
        }
        var lines = new ArrayList<String>();
        shown.forEach(action -> lines.add(action.describeInPlan()));
        // Omit the "edit" action of a file that has a diff, because the diff's heading says the same.
        planned.listShownDiffs().forEach(diff -> lines.removeIf(("edit " + diff.path())::equals));
        planned.listShownDiffs().forEach(diff -> lines.add(renderDiff(diff, run, showsContext)));
        lines.addAll(planned.listAllNotes());
        lines.replaceAll(line -> line.replace(run, "<run-id>"));
        return lines;
    }

    /** Renders a file's name and changed lines as one item, so that they stay together when hosts are merged. */
    private static String renderDiff(StepPlan.FileDiff diff, String run, boolean showsContext) {
        // A file in a working directory of the run is there only until a later step moves it into place.
        var name = diff.path().contains("/runbook-" + run + "/")
                ? diff.path().substring(diff.path().lastIndexOf('/') + 1)
                : diff.path();
        long length = diff.after().lines().count();
        if (diff.before().isEmpty() && length > MAX_NEW_FILE_LINES) {
            return "new file " + name + " (" + length + " lines, use -v to show them)";
        }
        var text = new StringBuilder(diff.before().isEmpty() ? "new file " : "edit ")
                .append(name)
                .append(':');
        // The two header lines repeat the file name.
        for (var line : UnifiedDiff.render(diff).stream().skip(2).toList()) {
            boolean isChange = line.startsWith("+") || line.startsWith("-");
            if (isChange || (showsContext && !diff.before().isEmpty())) {
                var shown = line.startsWith("@@") ? line : line.charAt(0) + " " + line.substring(1);
                text.append(DIFF_LINE_BREAK).append(("  " + shown).stripTrailing());
            }
        }
        return text.toString();
    }
}
