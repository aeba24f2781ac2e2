package dev.runbook.engine.interpreter.model;

import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the tasks of one play share. Reading a role adds to the variables, the roles and the handlers.
 *
 * @param directory the directory of the playbook
 * @param fileVariables the {@code vars_files} that depend on no host, which static imports can use
 * @param roles the roles whose variables the whole play sees
 * @param privateRoles the listed and imported roles that keep their variables to themselves
 */
public record Play(
        Mapping keys,
        Path directory,
        Map<String, Object> variables,
        Map<String, Object> fileVariables,
        List<Role> roles,
        List<Role> privateRoles,
        List<Task> roleHandlers,
        List<Task> ownHandlers,
        List<Task> includedHandlers) {
    public Play(Mapping keys, Path directory) {
        this(
                keys,
                directory,
                new HashMap<>(),
                new HashMap<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>());
    }

    /** Returns the handlers in the order in which they run. */
    public List<Task> listHandlers() {
        return Stream.of(roleHandlers, ownHandlers, includedHandlers)
                .flatMap(List::stream)
                .toList();
    }
}
