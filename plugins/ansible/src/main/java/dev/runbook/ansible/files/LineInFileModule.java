package dev.runbook.ansible.files;

import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.StepReport;
import dev.runbook.api.step.StepPlan;
import dev.runbook.system.LineInFileStep;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The module {@code lineinfile}. */
public final class LineInFileModule extends EditModule<LineInFileStep.Parameters> {

    public LineInFileModule() {
        super(new LineInFileStep());
    }

    @Override
    void translate(ArgumentRules rules, ModuleContext context) {
        rules.forbidBoth("regexp", "search_string").forbidBoth("insertbefore", "insertafter");
        var arguments = context.arguments();
        var empty = findEmptySelector(arguments.values());
        // With `state: absent`, the step's refusal stays, because the task would remove every line.
        if (empty.isPresent() && !"absent".equals(arguments.values().get("state"))) {
            arguments.ignore(empty.get()).put("regexp", "^");
            context.warn(
                    "invalid-value",
                    "`" + empty.get()
                            + "` is empty and matches every line, so the task replaces a line instead of adding one",
                    "check whether a variable is empty, or use regexp: '^'");
        }
        arguments.alias("regexp", "regex").alias("line", "value");
    }

    private static Optional<String> findEmptySelector(Map<String, Object> arguments) {
        var given = Stream.of("regexp", "regex", "search_string")
                .filter(arguments::containsKey)
                .toList();
        return given.size() == 1 && "".equals(arguments.get(given.getFirst()))
                ? Optional.of(given.getFirst())
                : Optional.empty();
    }

    @Override
    StepReport createReport(FileArguments<LineInFileStep.Parameters> arguments, ModuleContext context) {
        var report = new Report(context, arguments.request());
        findEmptySelector(context.givenArguments())
                .ifPresent(name -> report.with("warnings", List.of(describeEmptySelector(name))));
        return report;
    }

    private static String describeEmptySelector(String name) {
        var consequence =
                " is an empty string, which will match every line in the file. This may have unintended consequences,"
                        + " such as replacing the last line in the file rather than appending.";
        return name.equals("search_string")
                ? "The search string" + consequence
                : "The regular expression" + consequence
                        + " If this is desired, use '^' to match every line in the file and avoid this warning.";
    }

    @Override
    public Map<String, Object> describePrediction(StepPlan.PlannedActions plan, boolean wouldChange) {
        if (wouldChange && plan.diffs().isEmpty()) {
            // A private file has no diff, so the number of removed lines is unknown.
            return Map.of();
        }
        long removed = 0;
        for (var diff : plan.diffs()) {
            removed += diff.before().lines().count() - diff.after().lines().count();
        }
        return Map.of("found", Math.max(0, removed));
    }

    @Override
    public ModuleReference reference() {
        return REFERENCE
                .limits(
                        "regexp search_string",
                        "an empty value is refused with `state: absent`, where it would remove every line")
                .returns("msg backup found", ModuleReference.ON_DEMAND);
    }

    private static final class Report extends EditReport {
        Report(ModuleContext context, FileRequest request) {
            super(context, request, "backup found");
        }

        @Override
        public Optional<Set<String>> listFields() {
            var names = new TreeSet<>(super.listFields().orElseThrow());
            if (context.keywords().checkMode().orElse(false)) {
                names.add("found");
            }
            return Optional.of(names);
        }

        @Override
        String nameOfPath() {
            return "Destination";
        }

        @Override
        void describe(Map<String, String> after, Map<String, Object> fields) {
            super.describe(after, fields);
            fields.put("found", countLines(before) - countLines(after));
        }

        @Override
        Optional<String> describeEdit(Map<String, String> after) {
            long growth = countLines(after) - countLines(before);
            if (request.removes() && !existed()) {
                return Optional.of("file not present");
            }
            if (!hasNewContent(after)) {
                return Optional.of("");
            }
            if (request.removes()) {
                return Optional.of(-growth + " line(s) removed");
            }
            var given = context.givenArguments();
            long added = Math.max(
                    1,
                    String.valueOf(given.getOrDefault("value", given.get("line")))
                            .lines()
                            .count());
            return Optional.of(growth >= added ? "line added" : "line replaced");
        }
    }
}
