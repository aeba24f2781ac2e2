package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.LazyMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Builds the values that {@code register} stores, with the fields of Ansible's TaskExecutor. */
final class TaskResults {
    static final Map<Object, Object> SKIPPED =
            new TreeMap<>(Map.of("changed", false, "skipped", true, "skip_reason", "Conditional result was False"));

    /** The fields that Ansible's result of a command has in addition. */
    static final List<String> UNAVAILABLE_COMMAND_FIELDS = List.of("start", "end", "delta");

    private static final List<String> OUTPUT_FIELDS = List.of("rc", "stdout", "stdout_lines", "stderr", "stderr_lines");

    private static final Map<String, List<String>> READ_FIELDS = Map.of(
            "stat",
            List.of("stat"),
            "slurp",
            List.of("content", "encoding", "source"),
            "find",
            List.of("files", "matched", "examined", "skipped_paths"),
            "wait_for",
            List.of("elapsed", "state", "port", "path", "search_regex", "match_groups", "match_groupdict"),
            "uri",
            List.of("status", "content"));

    /** The fields that the keywords and the outcome of a task can give to any result. */
    private static final Pattern COMMON_FIELD =
            Pattern.compile("(changed|failed)(_when_result)?|skipped|skip_reason|msg|attempts");

    private TaskResults() {}

    /** Returns the value of a field that the result cannot have, however the task ends. */
    private static Optional<JinjaValue.Undefined> findUndefinedField(Outcome outcome, String field, String subject) {
        String hint;
        if (outcome instanceof Outcome.Command command
                && command.purpose() == Outcome.Purpose.PROGRAM
                && !OUTPUT_FIELDS.contains(field)
                && !field.matches("cmd|warnings|started|finished")
                && !COMMON_FIELD.matcher(field).matches()) {
            hint = SpellingSuggester.buildHint(field, OUTPUT_FIELDS);
        } else if (outcome instanceof Outcome.Change change
                && change.type().name().equals("package")
                && OUTPUT_FIELDS.contains(field)) {
            hint = "the output of the package manager is not available. Use the fields `changed` and `failed`";
        } else {
            return Optional.empty();
        }
        var problem = Problem.onCommandLine("unknown-variable", subject + " has no field \"" + field + "\"", hint);
        return Optional.of(new JinjaValue.Undefined(JinjaException.of(JinjaException.Kind.UNDEFINED, problem)));
    }

    static boolean isMisspelledField(String field) {
        return !OUTPUT_FIELDS.contains(field)
                && SpellingSuggester.findMostSimilarName(field, OUTPUT_FIELDS).isPresent();
    }

    /** Returns false for the result of {@link #createUnknown}. */
    static boolean isKnown(Map<Object, Object> result) {
        return !(result instanceof LazyMap);
    }

    static boolean isSet(Map<Object, Object> result, String flag) {
        return Boolean.TRUE.equals(result.get(flag));
    }

    static Map<Object, Object> create(Map<String, Object> fields) {
        var result = new LinkedHashMap<Object, Object>();
        result.put("changed", false);
        result.put("failed", false);
        // A replay must see the fields in the same order.
        result.putAll(new TreeMap<>(fields));
        return result;
    }

    static Map<Object, Object> createFailure(Map<String, Object> fields) {
        var result = create(fields);
        result.put("failed", true);
        return result;
    }

    /** Creates the result of a module for which Ansible has further fields. Reading such a field is refused. */
    static Map<Object, Object> createPartial(Map<String, Object> fields) {
        var result = create(fields);
        result.putIfAbsent(LazyMap.UNAVAILABLE_KEYS, List.of("*"));
        return result;
    }

    /** Returns the exit status and the output of a command as fields. */
    static Map<String, Object> describeOutput(CommandResult output) {
        return Map.of(
                "rc",
                (long) output.code(),
                "stdout",
                output.stdout(),
                "stdout_lines",
                new OutputLines(output.stdout()),
                "stderr",
                output.stderr(),
                "stderr_lines",
                new OutputLines(output.stderr()));
    }

    static Map<Object, Object> ofStep(Outcome outcome, StepResult step) {
        if (step.status() == StepResult.Status.SKIPPED) {
            return new LinkedHashMap<>(SKIPPED);
        }
        var fields = new HashMap<>(step.outputs());
        boolean hasFailed = step.status() == StepResult.Status.FAILED;
        if (hasFailed) {
            fields.put("msg", step.message());
        }
        if (outcome instanceof Outcome.Command command) {
            fields.put("changed", command.purpose() == Outcome.Purpose.PROGRAM && !hasFailed);
            step.command().map(command.fields()).ifPresent(fields::putAll);
            // The status is then an error number, which a command could also exit with.
            if (step.message().contains("could not be executed")) {
                fields.putAll(Map.of("changed", false, "msg", "Error executing command."));
            } else if (step.message().startsWith("cannot enter the working directory")) {
                fields.put("msg", "Unable to change directory before execution: " + step.message());
            }
        } else {
            if (outcome instanceof Outcome.Change change && change.type() instanceof CheckModeStep && !hasFailed) {
                fields.put(LazyMap.UNAVAILABLE_KEYS, List.of("*", "msg"));
            } else {
                fields.put("changed", step.status() == StepResult.Status.CHANGED);
            }
            if (outcome instanceof Outcome.Change change && !hasFailed) {
                change.resultPaths().forEach((name, path) -> fields.put(name, path.get()));
                if (change.type().name().equals("fetch") && step.outputs().get("path") instanceof String path) {
                    fields.put("dest", path);
                }
            }
            boolean isRequest = outcome instanceof Outcome.Change change
                    && change.type().name().equals("uri");
            step.command()
                    .map(isRequest ? StepModules::describeResponse : TaskResults::describeOutput)
                    .ifPresent(fields::putAll);
        }
        return hasFailed ? createFailure(fields) : createPartial(fields);
    }

    /** Returns a result for a forecast. Its fields are unknown, but those that no run would supply are refused now. */
    static Map<Object, Object> createUnknown(String module, Outcome outcome, String subject) {
        var shape = new HashMap<Object, Object>();
        if (outcome instanceof Outcome.Command command && command.purpose() == Outcome.Purpose.PROGRAM) {
            shape.put(LazyMap.UNAVAILABLE_KEYS, UNAVAILABLE_COMMAND_FIELDS);
        } else if (outcome instanceof Outcome.Command && READ_FIELDS.containsKey(module)) {
            shape.putAll(createPartial(Map.of()));
            READ_FIELDS.getOrDefault(module, List.of()).forEach(name -> shape.put(name, ""));
        } else if (outcome instanceof Outcome.Change change
                && change.type().outputs().isEmpty()
                && !change.type().name().matches("command|uri")) {
            shape.putAll(createPartial(Map.of()));
            change.resultPaths().keySet().forEach(name -> shape.put(name, ""));
            if (change.type() instanceof CheckModeStep && module.equals("lineinfile")) {
                shape.put("found", "");
            }
            change.result().ifPresent(source -> {
                shape.putAll(source.constants());
                if (module.equals("copy")) {
                    shape.put("content", "");
                }
                source.observed().forEach(name -> shape.put(name, ""));
            });
        }
        Function<Object, Object> fields = key -> {
            var _ = LazyMap.lookUp(shape, key);
            return findUndefinedField(outcome, key.toString(), subject)
                    .orElseThrow(() -> MissingValueException.unknown(subject));
        };
        return new LazyMap(List.of("changed", "failed", "skipped"), fields, fields);
    }

    /** Combines the results of the items of a loop. */
    static Map<Object, Object> ofLoop(List<Map<Object, Object>> items) {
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
