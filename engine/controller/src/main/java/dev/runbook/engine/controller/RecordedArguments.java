package dev.runbook.engine.controller;

import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadRequest.InputArgument;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.inventory.InventoryLoader;
import dev.runbook.engine.language.playbooks.Playbooks;
import dev.runbook.engine.runtime.journal.RunEvent.RunInvocation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.json.JsonMapper;

/**
 * The arguments of a run in the form in which they are typed, so that a later run can repeat them.
 *
 * @param values the inputs by name, without secrets, and the options {@code --limit} and {@code --tags} if they were
 *     used
 */
record RecordedArguments(Map<String, String> values) {
    static RecordedArguments of(RunbookLoadRequest request, RunbookLoadResult.LoadedRunbook loaded) {
        var values = new LinkedHashMap<String, String>();
        loaded.inputs().forEach((name, value) -> {
            if (!(value instanceof SensitiveString)) {
                values.put(name, formatValue(value));
            }
        });
        if (request.values().contains(Playbooks.ESCALATION)) {
            values.put(RunInvocation.BECOME, "true");
        }
        request.limit().ifPresent(limit -> values.put(RunInvocation.LIMIT, limit));
        if (!request.tags().isEmpty()) {
            values.put(RunInvocation.TAGS, String.join(",", new TreeSet<>(request.tags())));
        }
        return new RecordedArguments(values);
    }

    /** Returns the value for {@link RunInvocation#overriddenInputs}. */
    static List<String> listOverriddenInputs(RunbookLoadResult.LoadedRunbook loaded) {
        var names = new ArrayList<String>();
        for (var input : loaded.runbook().inputs()) {
            var value = Optional.ofNullable(loaded.inputs().get(input.name()));
            if (!input.required() && !value.equals(input.defaultValue())) {
                names.add(input.name());
            }
        }
        return names;
    }

    /** Formats the value of an input so that {@code -e NAME=VALUE} yields the same value. */
    private static String formatValue(Object value) {
        if (value instanceof Duration duration) {
            return Durations.format(duration);
        }
        return value instanceof List<?> ? JsonMapper.shared().writeValueAsString(value) : value.toString();
    }

    List<InputArgument> listInputs() {
        return new TreeMap<>(values)
                .entrySet().stream()
                        .filter(entry ->
                                !Set.of(RunInvocation.LIMIT, RunInvocation.TAGS).contains(entry.getKey()))
                        .map(entry -> toArgument(entry.getKey(), entry.getValue()))
                        .toList();
    }

    private static InputArgument toArgument(String name, String value) {
        // The form NAME=VALUE would drop trailing white space, such as the last line break of a text.
        return new InputArgument(
                value.equals(value.stripTrailing())
                        ? name + "=" + value
                        : JsonMapper.shared().writeValueAsString(Map.of(name, value)),
                "recorded input");
    }

    /** Adds what the playbook of a run has contributed to its connections: its variables directory, and sudo. */
    static RunbookLoadRequest addConnectionSettings(RunbookLoadRequest request, RunInvocation call) {
        var inventories = new LinkedHashSet<>(request.inventories());
        call.inventories().stream()
                .map(Path::of)
                .filter(InventoryLoader::isVariablesDirectory)
                .forEach(inventories::add);
        var complete = request.withInventories(List.copyOf(inventories));
        return call.inputs().containsKey(RunInvocation.BECOME) ? complete.with(Playbooks.ESCALATION) : complete;
    }

    Optional<String> findLimit() {
        return Optional.ofNullable(values.get(RunInvocation.LIMIT));
    }

    Set<String> listTags() {
        return Optional.ofNullable(values.get(RunInvocation.TAGS))
                .map(tags -> Set.copyOf(List.of(tags.split(","))))
                .orElse(Set.of());
    }
}
