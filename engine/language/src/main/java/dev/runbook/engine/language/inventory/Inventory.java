package dev.runbook.engine.language.inventory;

import dev.runbook.engine.formats.yaml.YamlValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A merged inventory: its hosts in order of first appearance, and its groups, starting with {@code all}. Empty groups
 * are included.
 */
public final class Inventory {
    private final List<InventoryHost> hosts;
    private final Map<String, InventoryGroup> groups;
    private final InventoryHost implicitLocalhost;
    private final Optional<Inventory> declared;

    /** The position of each host in {@link #hosts}, by name. */
    private final Map<String, Integer> positions = new LinkedHashMap<>();

    private final Map<Record, Set<String>> selections = new ConcurrentHashMap<>();

    public Inventory(List<InventoryHost> hosts, Map<String, InventoryGroup> groups) {
        this(hosts, groups, InventoryHost.IMPLICIT_LOCALHOST, Optional.empty());
    }

    Inventory(
            List<InventoryHost> hosts,
            Map<String, InventoryGroup> groups,
            InventoryHost implicitLocalhost,
            Optional<Inventory> declared) {
        this.hosts = List.copyOf(hosts);
        this.groups = Collections.unmodifiableMap(new LinkedHashMap<>(groups));
        this.implicitLocalhost = implicitLocalhost;
        this.declared = declared;
        for (int position = 0; position < hosts.size(); position++) {
            positions.put(hosts.get(position).name(), position);
        }
    }

    public List<InventoryHost> hosts() {
        return hosts;
    }

    /** Returns the names of the hosts in inventory order. */
    public Set<String> hostNames() {
        return Collections.unmodifiableSet(positions.keySet());
    }

    public Map<String, InventoryGroup> groups() {
        return groups;
    }

    /** Returns the inventory as its files declare it, if a runbook has added defaults or facts. */
    public Optional<Inventory> declared() {
        return declared;
    }

    /** Returns the host with the given name, which may be the implicit localhost. */
    public Optional<InventoryHost> findHost(String name) {
        var position = positions.get(name);
        return position == null ? findHosts(Set.of(name)).stream().findFirst() : Optional.of(hosts.get(position));
    }

    /** Returns the named hosts in inventory order. If Ansible's implicit localhost is requested, it comes last. */
    public List<InventoryHost> findHosts(Collection<String> names) {
        var selected = new BitSet();
        for (var name : names) {
            var position = positions.get(name);
            if (position != null) {
                selected.set(position);
            }
        }
        var found = new ArrayList<InventoryHost>();
        selected.stream().forEach(position -> found.add(hosts.get(position)));
        var localhost = implicitLocalhost.name();
        if (names.contains(localhost) && !positions.containsKey(localhost) && !groups.containsKey(localhost)) {
            found.add(implicitLocalhost);
        }
        return List.copyOf(found);
    }

    /** Returns the names of the hosts that a pattern selects. An inventory never changes, so it searches only once. */
    public Set<String> selectNamesOnce(Record pattern, Supplier<List<InventoryHost>> search) {
        return selections.computeIfAbsent(
                pattern, _ -> search.get().stream().map(InventoryHost::name).collect(Collectors.toUnmodifiableSet()));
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
        return new Inventory(changed.toList(), groups, implicitLocalhost, Optional.of(declared.orElse(this)));
    }

    /** Returns an inventory with other hosts and groups, and with the same implicit localhost. */
    public Inventory withHosts(List<InventoryHost> otherHosts, Map<String, InventoryGroup> otherGroups) {
        return new Inventory(otherHosts, otherGroups, implicitLocalhost, Optional.empty());
    }

    public InventoryHost implicitLocalhost() {
        return implicitLocalhost;
    }

    public Inventory withImplicitLocalhost(InventoryHost other) {
        return new Inventory(hosts, groups, other, declared);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Inventory that
                && hosts.equals(that.hosts)
                && groups.equals(that.groups)
                && implicitLocalhost.equals(that.implicitLocalhost)
                && declared.equals(that.declared);
    }

    @Override
    public int hashCode() {
        return Objects.hash(hosts, groups, implicitLocalhost, declared);
    }

    @Override
    public String toString() {
        return "Inventory[hosts=" + hosts + ", groups=" + groups + "]";
    }
}
