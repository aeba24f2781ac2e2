package dev.runbook.engine.interpreter.modules;

import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.Problem;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.StepReport;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.OwnWording;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.expression.MissingValueException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Builds the values that {@code register} stores, with the fields of Ansible's TaskExecutor. */
public final class TaskResults {
    /** What Ansible has in the field {@code exception} unless tracebacks are enabled. */
    public static final String NO_TRACEBACK = "(traceback unavailable)";

    /** The fields that Ansible adds to the failure of a module whose path exists. */
    private static final List<String> PATH_FIELDS =
            List.of("path", "state", "uid", "gid", "owner", "group", "mode", "size");

    private static final List<String> OUTPUT_FIELDS = List.of("rc", "stdout", "stdout_lines", "stderr", "stderr_lines");

    /** The fields that the keywords and the outcome of a task can give to any result. */
    private static final Pattern COMMON_FIELD = Pattern.compile(
            "(changed|failed)(_when_result)?|skipped|skip_reason|false_condition|msg|attempts|timedout|(failed_when_suppressed_)?exception");

    private TaskResults() {}

    /** Returns the hint for a field that the result cannot have, however the task ends. */
    private static Optional<String> explainMissingField(ModuleCall call, String field) {

        if (isProgram(call)
                && !OUTPUT_FIELDS.contains(field)
                && !field.matches("cmd|warnings|started|finished")
                && !COMMON_FIELD.matcher(field).matches()) {
            return Optional.of(SpellingSuggester.buildHint(field, OUTPUT_FIELDS));
        }
        return Optional.empty();
    }

    private static boolean isProgram(ModuleCall call) {
        return call instanceof ModuleCall.Command command && command.purpose() == ModuleCall.Purpose.PROGRAM;
    }

    /** Returns the names of all fields that a module supplies, or empty if a forecast must accept any name. */
    private static Optional<Set<String>> listFields(ModuleCall call) {
        if (call instanceof ModuleCall.Command command && !command.fieldNames().isEmpty()) {
            return Optional.of(command.fieldNames());
        }
        if (call instanceof ModuleCall.Prompt prompt) {
            return Optional.of(prompt.fields().apply("").keySet());
        }
        if (call instanceof ModuleCall.Step step && step.type().outputs().isEmpty()) {
            return step.report().listFields();
        }
        return Optional.empty();
    }

    static boolean isMisspelledField(String field) {
        return !OUTPUT_FIELDS.contains(field)
                && SpellingSuggester.findMostSimilarName(field, OUTPUT_FIELDS).isPresent();
    }

    /** Returns false for the result of {@link #createUnknown}. */
    public static boolean isKnown(Map<Object, Object> result) {
        return !(result instanceof LazyMap);
    }

    public static boolean isSet(Map<Object, Object> result, String flag) {
        return Boolean.TRUE.equals(isKnown(result) ? result.get(flag) : LazyMap.lookUp(result, flag));
    }

    /** Returns the result of an item that a condition has skipped, given that condition as it is written. */
    public static Map<Object, Object> createSkipped(Optional<Object> falseCondition) {
        var result = new LinkedHashMap<Object, Object>();
        result.put("changed", false);
        result.put("skipped", true);
        result.put("skip_reason", "Conditional result was False");
        falseCondition.ifPresent(condition -> result.put("false_condition", condition));
        return result;
    }

    public static Map<Object, Object> create(Map<String, Object> fields) {
        var result = new LinkedHashMap<Object, Object>();
        result.put("changed", false);
        result.put("failed", false);
        // A replay must see the fields in the same order.
        result.putAll(new TreeMap<>(fields));
        return result;
    }

    public static Map<Object, Object> createFailure(Map<String, Object> fields) {
        var result = create(fields);
        result.put("failed", true);
        result.put("exception", NO_TRACEBACK);
        return result;
    }

    /** Creates the result of a module for which Ansible has further fields. Reading such a field is refused. */
    public static Map<Object, Object> createPartial(Map<String, Object> fields) {
        var result = create(fields);
        result.putIfAbsent(LazyMap.UNAVAILABLE_KEYS, List.of("*"));
        return result;
    }

    /**
     * Returns the result of a command or a step. Throws a {@link MissingValueException} if the module needs a later
     * value.
     */
    public static Map<Object, Object> ofStep(ModuleCall call, StepResult step) {
        if (step.status() == StepResult.Status.SKIPPED) {
            return createSkipped(Optional.empty());
        }
        var fields = new HashMap<>(step.outputs());
        boolean hasFailed = step.status() == StepResult.Status.FAILED;
        if (hasFailed) {
            fields.put("msg", OwnWording.mark(step.message()));
        }
        if (call instanceof ModuleCall.Command command) {
            addCommandFields(command, step, fields);

        } else if (call instanceof ModuleCall.Step planned && planned.isPrediction() && !hasFailed) {
            fields.put(LazyMap.UNAVAILABLE_KEYS, List.of("*", "msg"));
        } else {
            fields.put("changed", step.status() == StepResult.Status.CHANGED);
        }
        var result = hasFailed ? createFailure(fields) : createPartial(fields);
        if (call instanceof ModuleCall.Step planned) {
            step.command()
                    .ifPresent(output ->
                            result.putAll(new TreeMap<>(planned.report().describeCommand(output))));
            planned.report()
                    .addFields(new StepReport.Ending(hasFailed, step.command().isPresent(), step.outputs()), result);
            var unavailable = new ArrayList<Object>(planned.report().listUnavailableFields());
            if (hasFailed && planned.destination().isPresent()) {
                unavailable.addAll(PATH_FIELDS);
            }
            addUnavailableFields(result, unavailable);
        }
        return result;
    }

    /** Adds the fields that the keywords {@code timeout} and {@code async} give to the result of a command. */
    public static void addTimeLimit(Map<Object, Object> result, StepResult step, Task task, Evaluation evaluated) {
        var limit = task.findInherited("timeout").flatMap(_ -> evaluated.timeout());
        if (limit.isPresent()
                && step.failure()
                        .filter(failure -> failure.hasKind(OperationFailure.Kind.TIMED_OUT))
                        .isPresent()) {
            long seconds = limit.get().toSeconds();
            result.put("msg", "Task failed: Timed out after " + seconds + " second(s).");
            result.put("timedout", Map.of("period", seconds));
        }
        if (task.findInherited("async").isPresent()) {
            addUnavailableFields(result, List.of("ansible_job_id", "results_file", "started", "finished"));
        }
    }

    /** Refuses further fields, unless the result has them. */
    public static void addUnavailableFields(Map<Object, Object> result, List<?> names) {
        if (!names.isEmpty()) {
            var all = Values.toList(result.getOrDefault(LazyMap.UNAVAILABLE_KEYS, List.of()));
            all.addAll(names);
            result.put(LazyMap.UNAVAILABLE_KEYS, all);
        }
    }

    private static void addCommandFields(ModuleCall.Command command, StepResult step, Map<String, Object> fields) {
        fields.put(
                "changed",
                command.purpose() == ModuleCall.Purpose.PROGRAM && step.status() != StepResult.Status.FAILED);
        step.command().map(command.fields()).ifPresent(fields::putAll);
        // A missing program has an error number as its status. A missing directory fails before there is any result.
        if (step.hasFailedToStart() && step.command().isPresent()) {
            fields.putAll(Map.of("changed", false, "msg", "Error executing command."));
        } else if (step.hasFailedToStart()) {
            fields.put("msg", OwnWording.mark("Unable to change directory before execution: " + step.message()));
        }
    }

    /** Returns a result for a forecast. Its fields are unknown, but those that no run would supply are refused now. */
    public static Map<Object, Object> createUnknown(ModuleCall call, String subject) {
        var shape = new HashMap<Object, Object>();
        if (isProgram(call)) {
            shape.put(LazyMap.UNAVAILABLE_KEYS, ModuleCall.Command.UNAVAILABLE_FIELDS);
        }
        listFields(call).ifPresent(names -> {
            shape.putAll(createPartial(Map.of()));
            names.forEach(name -> shape.put(name, ""));
        });
        if (call instanceof ModuleCall.Step step) {
            addUnavailableFields(shape, step.report().listUnavailableFields());
        }
        Function<Object, Object> fields = key -> {
            var _ = LazyMap.lookUp(shape, key);
            var hint =
                    explainMissingField(call, key.toString()).orElseThrow(() -> MissingValueException.unknown(subject));
            var problem = Problem.onCommandLine("unknown-variable", subject + " has no field \"" + key + "\"", hint);
            return new JinjaValue.Undefined(JinjaException.of(JinjaException.Kind.UNDEFINED, problem));
        };
        return new LazyMap(List.of("changed", "failed"), fields, fields);
    }

    /** Combines the results of the items of a loop. */
    public static Map<Object, Object> ofLoop(List<Map<Object, Object>> items) {
        var all = new LinkedHashMap<Object, Object>();
        boolean isSkipped = items.stream().allMatch(item -> isSet(item, "skipped"));
        all.put("results", items);
        all.put("skipped", isSkipped);
        all.put("changed", items.stream().anyMatch(item -> isSet(item, "changed")));
        if (items.isEmpty()) {
            all.put("skipped_reason", "No items in the list");
        } else if (items.stream().anyMatch(item -> isSet(item, "failed"))) {
            all.put("failed", true);
            all.put("msg", "One or more items failed");
        } else {
            all.put("msg", isSkipped ? "All items skipped" : "All items completed");
        }
        return all;
    }
}
