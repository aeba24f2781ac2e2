package dev.runbook.engine.language.playbooks;

import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What the tasks of one play share. Reading a role adds to it. */
final class Play {
    final Mapping keys;
    final Path directory;
    final Map<String, Object> variables = new HashMap<>();
    final List<Role> roles = new ArrayList<>();
    final List<Task> roleHandlers = new ArrayList<>();
    final List<Task> ownHandlers = new ArrayList<>();
    final List<Task> includedHandlers = new ArrayList<>();
    List<HostState> hosts = List.of();
    List<HostState> batch = List.of();

    /** Creates a play of the playbook in the given directory. */
    Play(Mapping keys, Path directory) {
        this.keys = keys;
        this.directory = directory;
    }

    /** Returns the handlers in the order in which they run. */
    List<Task> listHandlers() {
        return Stream.of(roleHandlers, ownHandlers, includedHandlers)
                .flatMap(List::stream)
                .toList();
    }
}
