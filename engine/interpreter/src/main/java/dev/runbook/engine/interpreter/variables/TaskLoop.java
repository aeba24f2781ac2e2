package dev.runbook.engine.interpreter.variables;

import dev.runbook.api.module.ModuleArguments;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.interpreter.model.LoopSyntax;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.Concealment;
import dev.runbook.engine.language.expression.ScalarFormatter;
import dev.runbook.engine.language.expression.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the {@code loop} or {@code with_NAME} of a task. */
public record TaskLoop(TaskScope scope) {
    private static final int MAX_LABEL_LENGTH = 60;

    /** The fields that can identify an item, in the order of preference. */
    private static final List<String> LABEL_FIELDS = List.of("name", "path", "dest", "key");

    public static boolean hasLoop(Task task) {
        return LoopSyntax.findEntry(task).isPresent();
    }

    private Optional<YamlValue> findControl(String key) {
        return findControl(scope.task(), key);
    }

    public static Optional<YamlValue> findControl(Task task, String key) {
        return task.find("loop_control").flatMap(value -> Task.find(Task.asMapping(value, "loop_control"), key));
    }

    /** Returns the variables of each iteration. */
    public List<Map<String, Object>> listIterations() {
        var entry = LoopSyntax.findEntry(scope.task()).orElseThrow();
        List<Object> items;
        try {
            items = listItems(entry);
            Values.checkItemCount("the loop", items.size());
        } catch (JinjaException e) {
            throw e.at(entry.key().position());
        }
        var variable = findControl("loop_var").map(scope::evaluateText).orElse("item");
        var indexVariable = findControl("index_var").map(scope::evaluateText);
        boolean isExtended = findFlag("extended").orElse(false);
        boolean listsAllItems = findFlag("extended_allitems").orElse(true);
        var iterations = new ArrayList<Map<String, Object>>();
        for (int index = 0; index < items.size(); index++) {
            var locals = new HashMap<>(Map.of(variable, items.get(index), "ansible_loop_var", variable));
            if (indexVariable.isPresent()) {
                locals.put(indexVariable.get(), (long) index);
                locals.put("ansible_index_var", indexVariable.get());
            }
            if (isExtended) {
                locals.put("ansible_loop", describePosition(items, index, listsAllItems));
            }
            iterations.add(locals);
        }
        return List.copyOf(iterations);
    }

    private Optional<Boolean> findFlag(String key) {
        return findControl(key)
                .flatMap(written -> scope.evaluateNow(written).map(value -> TaskScope.toFlag(value, written, key)));
    }

    private static Map<String, Object> describePosition(List<Object> items, int index, boolean listsAllItems) {
        long count = items.size();
        var loop = new LinkedHashMap<String, Object>();
        loop.put("index", index + 1L);
        loop.put("index0", (long) index);
        loop.put("first", index == 0);
        loop.put("last", index == count - 1);
        loop.put("length", count);
        loop.put("revindex", count - index);
        loop.put("revindex0", count - index - 1);
        if (listsAllItems) {
            loop.put("allitems", items);
        }
        if (index + 1 < count) {
            loop.put("nextitem", items.get(index + 1));
        }
        if (index > 0) {
            loop.put("previtem", items.get(index - 1));
        }
        return loop;
    }

    public Duration getPause() {
        return findControl("pause")
                .flatMap(value -> scope.keywords().evaluateSeconds(value, "pause"))
                .orElse(Duration.ZERO);
    }

    /** Returns the variables of the one iteration that stands for a list that a forecast does not know. */
    public Map<String, Object> createUnknownIteration(String subject) {
        var unknown = Variable.unknown(subject, false);
        var variable = findControl("loop_var").map(scope::evaluateText).orElse("item");
        var locals = new HashMap<String, Object>(
                Map.of(variable, unknown, "ansible_loop", unknown, "ansible_loop_var", variable));
        findControl("index_var").ifPresent(value -> locals.put(scope.evaluateText(value), unknown));
        return locals;
    }

    /** Returns whether the conditions are false for any item. As in Ansible, such a task may have an undefined list. */
    public boolean isSkippedWithoutItem() {
        try {
            return !scope.holds(scope.task().listInherited("when"));
        } catch (JinjaException needsItem) {
            return false;
        }
    }

    private List<Object> listItems(MappingEntry entry) {
        var plugin = entry.name().replaceFirst("^with_", "");
        var written = entry.value();
        var results = plugin.matches("loop|items") ? findResultsOfLoop(written) : Optional.<List<Object>>empty();
        if (results.isPresent()) {
            return results.get();
        }
        var value = plugin.equals("first_found")
                ? scope.evaluateDefinedParts(written).orElse(List.of())
                : scope.evaluate(written);

        if (plugin.equals("loop")) {
            if (!(value instanceof List<?>)) {
                throw Refusals.create(
                        "wrong-type",
                        "the value of `loop` is not a list",
                        "use a filter such as `list` or `dict2items`");
            }
            return Values.toList(value);
        }
        var terms = value instanceof List<?> ? Values.toList(value) : List.of(value);
        return new Lookups(scope, /* isLoop= */ true)
                .run(plugin, terms, new ModuleArguments(new HashMap<>(), Set.of()));
    }

    /** Returns the items of {@code NAME.results} in a forecast. Evaluating that template would read their unknown fields. */
    private Optional<List<Object>> findResultsOfLoop(YamlValue written) {
        if (scope.sources.stages().isUpToDate() || !(written instanceof Scalar text) || !text.isTemplate()) {
            return Optional.empty();
        }
        var path = JinjaTemplate.parseVariable(text).findSoleName().orElse("").split("\\.", 2);
        if (path.length == 2
                && path[1].equals("results")
                && scope.lookUp(path[0]) instanceof LazyMap loop
                && loop.get("results") instanceof List<?> items
                && items.stream().allMatch(Map.class::isInstance)) {
            return Optional.of(List.copyOf(items));
        }
        return Optional.empty();
    }

    /** Returns the value of {@code name}, or its source if that cannot be evaluated. */
    public Optional<String> findName() {
        return scope.task()
                .find("name")
                .map(value -> findPlainText(value).orElse(value instanceof Scalar source ? source.text() : ""));
    }

    /** Refuses an undefined label. Skips a label that depends on a task that has not run yet. */
    public void requireDefinedLabel() {
        var label = findControl("label").orElseThrow();
        if (scope.sources.privacy().track(() -> scope.withoutRunTimeLookups().evaluate(label))
                        instanceof Value.Failed<Object> failed
                && failed.cause().kind() == JinjaException.Kind.UNDEFINED) {
            throw Refusals.create(
                            "ansible-construct",
                            "the label uses an undefined value, for which Ansible fails the item after its work",
                            "correct the label, or add the filter `default`")
                    .at(label.position());
        }
    }

    /** The name of a task, and the label of an item if that is short and plain. */
    public record Description(String name, Optional<String> label) {
        public String format() {
            return name + label.map(text -> " (" + text + ")").orElse("");
        }
    }

    /** Describes the task and its item for the output. */
    public Description describe(Map<String, Object> locals, Concealment concealment) {
        if (!locals.isEmpty()
                && (concealment == Concealment.ALL_VALUES
                        || (findControl("label").isEmpty() && mayWriteItem(locals)))) {
            return new Description(scope.task().describe(), Optional.empty());
        }
        var name = describeTask();
        var label = locals.isEmpty()
                ? Optional.<String>empty()
                : findControl("label")
                        .map(this::findPlainText)
                        .orElseGet(() -> findDefaultLabel(
                                locals.getOrDefault(String.valueOf(locals.get("ansible_loop_var")), "")));
        return new Description(name, label.filter(text -> text.length() <= MAX_LABEL_LENGTH));
    }

    /** Labels a mapping with the field that identifies it, because its other fields may be long or confidential. */
    private static Optional<String> findDefaultLabel(Object item) {
        // Reading a field of a lazy mapping could evaluate a template.
        if (item instanceof Map<?, ?> fields && !(item instanceof LazyMap)) {
            for (var name : LABEL_FIELDS) {
                var value = fields.get(name);
                // Only the entry of a dictionary has a `key` that is certain to be a name.
                if (value != null && (!name.equals("key") || fields.containsKey("value"))) {
                    return toPlainText(value);
                }
            }
        }
        return toPlainText(item);
    }

    /** Returns the name with that of the role. A name that is private or cannot be evaluated stays as it is written. */
    public String describeTask() {
        var task = scope.task();
        return task.find("name")
                .filter(value -> value instanceof Scalar scalar && scalar.isTemplate())
                .flatMap(this::findPlainText)
                .map(text -> task.findRole().map(role -> role.name() + " : ").orElse("") + text)
                .orElseGet(task::describe);
    }

    /**
     * Returns whether the item may be the content of a file, and so must not be in the name of a step. The name is needed
     * before the mode of the file is known.
     */
    private boolean mayWriteItem(Map<String, Object> locals) {
        var contents = scope.sources.modules().getSyntax(scope.task()).contents();
        if (contents.isEmpty()) {
            return false;
        }
        // The arguments under `args` are already evaluated, so they no longer show where the item goes.
        if (scope.task().find("args").isPresent()) {
            return true;
        }
        var arguments = scope.readArguments();
        boolean hasComputedContent =
                contents.stream().anyMatch(name -> arguments.get(name) instanceof Scalar text && text.isTemplate());
        return hasComputedContent && !isPartOfPath(locals, arguments);
    }

    /** Returns whether the plan shows the item anyway, as a part of the evaluated path. */
    private boolean isPartOfPath(Map<String, Object> locals, Map<String, ?> arguments) {
        var item = toPlainText(locals.getOrDefault(String.valueOf(locals.get("ansible_loop_var")), ""));
        for (var name : List.of("path", "dest")) {
            if (item.isPresent()
                    && arguments.get(name) instanceof Scalar path
                    && findPlainText(path).orElse("").contains(item.get())) {
                return true;
            }
        }
        return false;
    }

    private Optional<String> findPlainText(YamlValue value) {
        var text = scope.sources
                .privacy()
                .track(() -> toPlainText(scope.withoutRunTimeLookups().evaluate(value)));
        // A name is worth neither a failure nor a stage.
        return text instanceof Value.Known<Optional<String>> known && !known.isPrivate()
                ? known.value()
                : Optional.empty();
    }

    private static Optional<String> toPlainText(Object value) {
        return ScalarFormatter.of(value)
                .map(String::strip)
                .filter(text -> text.lines().count() == 1);
    }
}
