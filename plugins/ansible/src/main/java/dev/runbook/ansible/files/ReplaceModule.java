package dev.runbook.ansible.files;

import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.api.action.PythonPattern;
import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.module.InvalidArgumentException;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.StepReport;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.Values;
import dev.runbook.system.ReplaceStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The module {@code replace}. */
public final class ReplaceModule extends EditModule<ReplaceStep.Parameters> {

    /** Matches a backslash before a letter that has no meaning in a replacement of Python. */
    private static final Pattern BAD_ESCAPE = Pattern.compile("(?<!\\\\)(?:\\\\\\\\)*+(\\\\[A-Za-z&&[^abfgnrtv]])");

    public ReplaceModule() {
        super(new ReplaceStep());
    }

    @Override
    void translate(ArgumentRules rules, ModuleContext context) {

        var arguments = context.arguments();
        if (arguments.values().get("replace") instanceof String replacement) {
            var escape = BAD_ESCAPE.matcher(replacement);
            if (escape.find() && context.handlesFailure()) {
                throw new InvalidArgumentException(
                        "Unable to process replace due to error: bad escape " + escape.group(1));
            }
        }
        arguments.ignoreIf("after", "").ignoreIf("before", "");
    }

    @Override
    StepReport createReport(FileArguments<ReplaceStep.Parameters> arguments, ModuleContext context) {
        return new Report(context, arguments);
    }

    /**
     * Returns the {@code msg} of a {@code replace} task that has succeeded, or empty if the file is not in UTF-8.
     *
     * @param text the content of the file before the task
     */
    private static Optional<String> describeReplacements(
            ReplaceStep.Parameters parameters, String text, boolean hasNewContent) {
        if (!parameters.encoding().matches("(?i)utf.?8")) {
            return Optional.empty();
        }
        var after = parameters.after().orElse("");
        var before = parameters.before().orElse("");
        var source = after + "(?P<subsection>.*" + (after.isEmpty() || before.isEmpty() ? ")" : "?)") + before;
        // The anchor keeps a search without a match from starting again at every character.
        var range = PythonPattern.forText((after.isEmpty() ? "^" : "") + source, "s");
        var found = range.search(text);
        if (found.isEmpty()) {
            return Optional.of("Pattern for before/after params did not match the given file: " + source);
        }
        if (!hasNewContent) {
            return Optional.of("");
        }
        var section = found.get().group(range.findGroup("subsection"));
        var pattern = PythonPattern.forText(parameters.regexp(), "m");
        long count = pattern.guard(() -> pattern.toJava()
                .matcher(EvaluationGuard.addCheckpoints(section))
                .results()
                .count());
        return Optional.of(count + " replacements made");
    }

    @Override
    public ModuleReference reference() {
        return REFERENCE
                .returns("backup_file", ModuleReference.ON_DEMAND)
                .returns("msg", "on demand, for up to 102 KiB of text in UTF-8");
    }

    private static final class Report extends EditReport {
        private final ReplaceStep.Parameters parameters;
        private boolean isMessageKnown;

        Report(ModuleContext context, FileArguments<ReplaceStep.Parameters> arguments) {
            super(context, arguments.request(), "backup_file");
            parameters = arguments.step();
        }

        @Override
        boolean needsEarlierText() {
            return observed.contains("msg");
        }

        @Override
        Optional<String> describeEdit(Map<String, String> after) {
            var message = snapshot.filter(_ -> needsEarlierText())
                    .flatMap(PathInspector.Snapshot::content)
                    .flatMap(text -> describeReplacements(parameters, text, hasNewContent(after)));
            isMessageKnown = message.isPresent();
            return message;
        }

        @Override
        void findDiff(PathInspector.Snapshot earlier) {
            compareContent(earlier)
                    .ifPresent(content ->
                            setDiff(differs(content) ? Optional.of(addHeaders(content, subject())) : Optional.empty()));
        }

        @Override
        public void addFields(Ending ending, Map<Object, Object> result) {
            super.addFields(ending, result);
            if (!ending.hasFailed() && needsEarlierText() && !isMessageKnown) {
                // Unlike the other missing fields, `msg` would count as undefined.
                var unavailable =
                        new ArrayList<>(Values.toList(result.getOrDefault(LazyMap.UNAVAILABLE_KEYS, List.of("*"))));
                unavailable.add("msg");
                result.put(LazyMap.UNAVAILABLE_KEYS, unavailable);
            }
        }
    }
}
