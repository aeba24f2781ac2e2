package dev.runbook.engine.interpreter.model;

import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.language.PlayControl;
import dev.runbook.engine.language.RunbookPlay;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.language.TaskSyntax;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A task, a block or a role at its place in a play.
 *
 * @param own the keys as written
 * @param parents the keys of the play, roles, blocks and imports around it, outermost first
 * @param roles the chain of roles that leads to it, outermost first
 * @param parameters the variables of the dynamic includes around it, as YAML or as evaluated values
 * @param source the step of a runbook that this task is, or that has included this task
 */
public record Task(
        Mapping own,
        List<Mapping> parents,
        List<Role> roles,
        Map<String, Object> parameters,
        Optional<RunbookPlay.Single> source) {

    public static Task ofPlay(Mapping play) {
        return new Task(without(play, "vars"), List.of(), List.of(), Map.of(), Optional.empty());
    }

    public static Optional<YamlValue> find(Mapping owner, String key) {
        var entry = owner.findMappingEntry(key).orElse(null);
        if (entry == null || (entry.value() instanceof Scalar scalar && scalar.isNull())) {
            return Optional.empty();
        }
        return Optional.of(entry.value());
    }

    /** Returns the items of a list, or any other value as the only item. */
    public static List<YamlValue> listItems(Optional<YamlValue> value) {
        return value.map(found -> found instanceof Sequence list ? list.items() : List.of(found))
                .orElse(List.of());
    }

    public static Mapping asMapping(YamlValue value, String noun) {
        return switch (value) {
            case Mapping mapping -> mapping;
            case Scalar scalar when scalar.isNull() -> Mapping.empty(value.position());
            case Scalar _, Sequence _ -> throw Refusals.invalid(value, noun + " must be a mapping");
        };
    }

    /** Returns the entries under a key such as {@code vars}. */
    public static Map<String, Object> readVariables(Optional<YamlValue> value) {
        var variables = new LinkedHashMap<String, Object>();
        value.ifPresent(found -> asMapping(found, "a list of variables")
                .entries()
                .forEach(entry -> variables.put(entry.name(), entry.value())));
        return variables;
    }

    public static Mapping without(Mapping mapping, String key) {
        return mapping.filter(name -> !name.equals(key));
    }

    public Optional<YamlValue> find(String key) {
        return find(own, key);
    }

    /** Returns the values of a keyword from the play down to this task. */
    public List<YamlValue> listInherited(String key) {
        var values = new ArrayList<YamlValue>();
        for (int depth = 0; depth <= parents.size(); depth++) {
            var value = find(depth < parents.size() ? parents.get(depth) : own, key);
            if (value.isPresent()) {
                values.add(value.get());
            }
        }
        return values;
    }

    public Optional<YamlValue> findInherited(String key) {
        var value = find(own, key);
        for (int index = parents.size() - 1; index >= 0 && value.isEmpty(); index--) {
            value = find(parents.get(index), key);
        }
        return value;
    }

    public Task createChild(Mapping child) {
        return new Task(child, Stream.concat(parents.stream(), Stream.of(own)).toList(), roles, parameters, source);
    }

    public Task withSource(RunbookPlay.Single step) {
        return new Task(own, parents, roles, parameters, Optional.of(step));
    }

    /** Returns the step of a runbook that this task is. Returns empty for a task of a playbook or an included file. */
    public Optional<RunbookPlay.Single> findOwnSource() {
        return source.filter(step -> step.keys().position().equals(own.position()));
    }

    /** Returns one of the task's conditions with the names of the place in a runbook where it is written. */
    public Optional<StepWhenCondition> findRunbookCondition(YamlValue written) {
        for (var part : source.flatMap(step -> step.step().when())
                .map(StepWhenCondition::listParts)
                .orElse(List.of())) {
            if (part instanceof StepWhenCondition.ExpressionCondition condition
                    && condition.expression().position().equals(written.position())) {
                return Optional.of(part);
            }
        }
        return Optional.empty();
    }

    private static boolean isKeyword(String key) {
        return TaskSyntax.KEYWORDS.contains(key) || TaskSyntax.TYPED_STEP_KEYS.contains(key) || key.startsWith("with_");
    }

    public Task withKeys(Mapping keys) {
        return new Task(keys, parents, roles, parameters, source);
    }

    public Task withRole(Role role) {
        return new Task(
                own, parents, Stream.concat(roles.stream(), Stream.of(role)).toList(), parameters, source);
    }

    public Task withParameters(Map<String, Object> added) {
        var all = new HashMap<>(parameters);
        all.putAll(added);
        return new Task(own, parents, roles, all, source);
    }

    public Optional<Role> findRole() {
        return roles.isEmpty() ? Optional.empty() : Optional.of(roles.getLast());
    }

    /** Returns the entry that names the module. */
    public MappingEntry getCall() {
        var calls = new ArrayList<MappingEntry>(1);
        for (var entry : own.entries()) {
            if (!isKeyword(entry.name())) {
                calls.add(entry);
            }
        }
        if (calls.size() != 1) {
            throw Refusals.create(
                            "multiple-step-types",
                            "a task must name exactly one module, but this one has "
                                    + calls.stream().map(MappingEntry::name).toList(),
                            "check the indentation and the spelling of the keywords")
                    .at(own.position());
        }
        return calls.getFirst();
    }

    /** Returns the module without its collection, if that is one of those into which Ansible's own modules have moved. */
    public String getModule() {
        return TaskSyntax.removeCollection(getCall().name());
    }

    /** Returns whether the task includes the given kind of content, a pattern such as {@code role}. */
    public boolean includes(String kinds) {
        for (var entry : own.entries()) {
            var key = entry.name();
            if (key.contains("include_") && key.matches("(ansible\\.\\w+\\.)?include_(" + kinds + ")")) {
                return true;
            }
        }
        return false;
    }

    /** Returns the name as written, with that of its role. */
    public String describe() {
        return findRole().map(role -> role.name() + " : ").orElse("")
                + (find("name").orElse(null) instanceof Scalar name
                        ? name.text().strip()
                        : describeModule());
    }

    /** Returns the position as {@code FILE:LINE}. */
    public String formatLocation() {
        return own.position().file() + ":" + own.position().line();
    }

    private String describeModule() {
        for (var entry : own.entries()) {
            var key = entry.name();
            if (!isKeyword(key)) {
                return key.substring(key.lastIndexOf('.') + 1);
            }
        }
        return "task";
    }

    /** Returns the conditions under {@code when}, from the play down to this task. */
    public List<YamlValue> listConditions() {
        var conditions = new ArrayList<YamlValue>();
        for (var value : listInherited("when")) {
            conditions.addAll(listItems(Optional.of(value)));
        }
        return conditions;
    }

    /** Returns the value of a keyword such as {@code changed_when}, if it is written as true or false. */
    public Optional<Boolean> findConstantCondition(String keyword) {
        var conditions = listItems(find(keyword));
        if (conditions.size() != 1 || !(conditions.getFirst() instanceof Scalar scalar)) {
            return Optional.empty();
        }
        return switch (String.valueOf(scalar.toJavaValue())) {
            case "true", "True" -> Optional.of(true);
            case "false", "False" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    public String quoteCondition(String keyword) {
        return find(keyword).stream()
                .flatMap(YamlValue::streamScalars)
                .map(scalar -> scalar.text().strip().replaceAll("\\s+", " "))
                .collect(Collectors.joining(" and ", "`", "`"));
    }

    /** Returns the module if it is one of those that control a play. */
    public Optional<PlayControl> findControl() {
        return PlayControl.find(getModule());
    }

    public boolean is(PlayControl control) {
        return getModule().equals(control.moduleName());
    }

    /** Returns the name of the variable for the result. */
    public Optional<String> findRegister() {
        return find("register").map(value -> String.valueOf(value.toJavaValue()));
    }

    /** Returns one of the task's own variables as written. */
    public Optional<YamlValue> findOwnVariable(String name) {
        return find("vars").flatMap(variables -> find(asMapping(variables, "vars"), name));
    }
}
