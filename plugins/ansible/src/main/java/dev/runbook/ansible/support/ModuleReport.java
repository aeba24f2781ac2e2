package dev.runbook.ansible.support;

import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.StepReport;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.Values;
import dev.runbook.system.BackupStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The result of a step, with fields that follow from the arguments and fields that describe the host. Reading from
 * the host ends a stage, so such a field is observed only if the playbook names it.
 */
public class ModuleReport implements StepReport {
    protected final ModuleContext context;
    protected final Map<String, Object> constants = new TreeMap<>();
    protected final Set<String> observed = new TreeSet<>();
    private boolean needsCurl;

    /** Creates a report that can observe the given fields, which are separated by spaces. */
    public ModuleReport(ModuleContext context, String observable) {
        this.context = context;
        if (!context.keywords().registersResult()) {
            return;
        }
        for (var field : observable.split(" ", -1)) {
            if (!field.isEmpty() && context.usesResultField(field)) {
                observed.add(field);
            }
        }
    }

    /** Adds a field that follows from the arguments. */
    public final ModuleReport with(String name, Object value) {
        constants.put(name, value);
        return this;
    }

    /** Notes that the step downloads with curl if one of the given arguments is a URL. */
    public final ModuleReport downloading(String... names) {
        needsCurl =
                Stream.of(names).anyMatch(name -> Tasks.has(name, "\\w+://.*").test(context));
        return this;
    }

    /** Reads the observed fields after the step. Further entries are ignored. Returns none if the host has not answered. */
    protected Map<String, Object> observe() {
        return Map.of();
    }

    @Override
    public Optional<Set<String>> listFields() {
        var names = new TreeSet<>(observed);
        names.addAll(constants.keySet());
        return Optional.of(names);
    }

    @Override
    public boolean readsHost() {
        return !observed.isEmpty();
    }

    @Override
    public void addFields(Ending ending, Map<Object, Object> result) {
        var backup = String.valueOf(Objects.requireNonNullElse(result.remove(BackupStep.OUTPUT), ""));
        if (ending.hasFailed()) {
            if (needsCurl) {
                Tasks.requireCurl(context);
            }
            return;
        }
        result.putAll(constants);
        if (!observed.isEmpty()) {
            var values = new TreeMap<>(observe());
            boolean hasBackup = !backup.isEmpty() && Tasks.testHost(context, "ls -d -- \"$1\"", backup);
            values.put("backup", hasBackup ? backup : "");
            if (hasBackup) {
                values.put("backup_file", backup);
            }
            values.keySet().retainAll(observed);
            result.putAll(values);
            // An observed field without a value is undefined in Ansible too.
            markUndefined(result, listKnownFields());
        }
    }

    /** Returns the observed fields of which it is now known whether Ansible has them. */
    protected Set<String> listKnownFields() {
        return observed;
    }

    /** Converts properties into fields. Those whose names match {@code numbers} are integers. */
    protected static Map<String, Object> toFields(Map<String, String> properties, String numbers) {
        var fields = new TreeMap<String, Object>();
        properties.forEach((name, text) -> fields.put(name, name.matches(numbers) ? Values.parseJson(text) : text));
        return fields;
    }

    /** Makes fields that the result lacks undefined. Reading any other missing field is refused. */
    protected static void markUndefined(Map<Object, Object> result, Set<String> names) {
        var unavailable = new ArrayList<>(Values.toList(result.getOrDefault(LazyMap.UNAVAILABLE_KEYS, List.of("*"))));
        names.forEach(name -> unavailable.add("!" + name));
        result.put(LazyMap.UNAVAILABLE_KEYS, unavailable);
    }
}
