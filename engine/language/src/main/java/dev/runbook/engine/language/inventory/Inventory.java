package dev.runbook.engine.language.inventory;

import dev.runbook.engine.formats.yaml.YamlValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * A merged inventory: its hosts in order of first appearance, and its groups, starting with {@code all}. Empty groups
 * are included.
 *
 * @param declared the inventory as its files declare it, if a runbook has added defaults or facts
 */
public record Inventory(List<InventoryHost> hosts, Map<String, InventoryGroup> groups, Optional<Inventory> declared) {
    public Inventory(List<InventoryHost> hosts, Map<String, InventoryGroup> groups) {
        this(hosts, groups, Optional.empty());
    }

    public Inventory {
        hosts = List.copyOf(hosts);
        SequencedMap<String, InventoryGroup> ordered = new LinkedHashMap<>(groups);
        groups = Collections.unmodifiableMap(ordered);
    }

    /** Returns the host with the given name, which may be the implicit localhost. */
    public Optional<InventoryHost> findHost(String name) {
        return findHosts(Set.of(name)).stream().findFirst();
    }

    /** Returns the named hosts in inventory order. If Ansible's implicit localhost is requested, it comes last. */
    public List<InventoryHost> findHosts(Collection<String> names) {
        var found = hosts.stream().filter(host -> names.contains(host.name()));
        var localhost = InventoryHost.IMPLICIT_LOCALHOST;
        return names.contains(localhost.name()) && !listGroupAndHostNames().contains(localhost.name())
                ? Stream.concat(found, Stream.of(localhost)).toList()
                : found.toList();
    }

    /** Returns the hosts of a group and its descendants, or an empty list if the group does not exist. */
    public List<InventoryHost> listHostsInGroup(String name) {
        var group = groups.get(name);
        return group == null
                ? List.of()
                : hosts.stream()
                        .filter(host -> group.hosts().contains(host.name()))
                        .toList();
    }

    public List<String> listGroupAndHostNames() {
        List<String> names = new ArrayList<>(groups.keySet());
        hosts.forEach(host -> names.add(host.name()));
        return names;
    }

    public Map<String, List<String>> listHostsByGroup() {
        var names = new LinkedHashMap<String, List<String>>();
        groups().forEach((name, group) -> names.put(name, List.copyOf(group.hosts())));
        return names;
    }

    /** Returns a copy in which {@code edit} has changed the variables of each host, given the host's name. */
    public Inventory withVariables(BiConsumer<String, Map<String, YamlValue>> edit) {
        var changed = hosts.stream().map(host -> {
            var variables = new LinkedHashMap<>(host.vars());
            edit.accept(host.name(), variables);
            return host.withVars(variables);
        });
        return new Inventory(changed.toList(), groups, Optional.of(declared.orElse(this)));
    }
}
