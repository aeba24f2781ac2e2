package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.yaml.YamlValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The hosts and groups as declared, before variable precedence and group nesting are resolved. Several inventories are
 * merged by parsing them all into one instance of this class.
 */
final class UnresolvedInventory {
    private static final int MAX_HOSTS = 100_000;

    /** A host counts once for each line that names it. */
    private static final int MAX_MENTIONS = 1_000_000;

    static final class UnresolvedGroup {
        final Map<String, YamlValue> vars = new LinkedHashMap<>();
        /** The child groups, each with its source position in the inventory file. */
        final Map<String, SourcePosition> children = new LinkedHashMap<>();

        final Set<String> hosts = new LinkedHashSet<>();
        /** Whether an inventory defines the group's content. A group that is only referenced may be a misspelling. */
        boolean defined;
    }

    final Map<String, UnresolvedGroup> groups = new LinkedHashMap<>();
    final Map<String, Map<String, YamlValue>> hosts = new LinkedHashMap<>();

    /** The file in which each host first appears. Hosts from the command line have no entry. */
    final Map<String, Path> sources = new HashMap<>();

    Optional<Path> currentFile = Optional.empty();

    /** The files and host lists that have been read, including the current one. */
    final List<Path> readSources = new ArrayList<>();

    final String exportHint;

    private final boolean replacesCharacters;
    private int mentions;
    private boolean isTooLarge;

    UnresolvedInventory(String exportHint, boolean replacesCharacters) {
        this.exportHint = exportHint;
        this.replacesCharacters = replacesCharacters;
        getOrCreateGroup(InventoryGroup.ALL).defined = true;
        getOrCreateGroup(InventoryGroup.UNGROUPED).defined = true;
    }

    UnresolvedGroup getOrCreateGroup(String name) {
        return groups.computeIfAbsent(toGroupName(name), ignored -> new UnresolvedGroup());
    }

    String toGroupName(String written) {
        return replacesCharacters ? written.replaceAll("(?U)^\\d|\\W", "_") : written;
    }

    /** Adds the hosts of an entry such as {@code cp[1:3]:2222}. {@code errors} receives a summary and a hint. */
    HostRange.HostEntry addHosts(String group, String written, BiConsumer<String, String> errors) {
        if (isTooLarge) {
            return HostRange.HostEntry.NONE;
        }
        HostRange.HostEntry entry;
        try {
            entry = HostRange.parseEntry(written);
        } catch (IllegalArgumentException range) {
            errors.accept(String.valueOf(range.getMessage()), "specify a range as [1:3] or [a:c]");
            return HostRange.HostEntry.NONE;
        }
        for (var host : entry.names()) {
            if (hosts.putIfAbsent(host, new LinkedHashMap<>()) == null) {
                currentFile.ifPresent(file -> sources.put(host, file));
            }
            getOrCreateGroup(group).hosts.add(host);
        }
        mentions += entry.names().size();
        isTooLarge = hosts.size() > MAX_HOSTS || mentions > MAX_MENTIONS;
        if (!isTooLarge) {
            return entry;
        }
        errors.accept(
                "the inventory exceeds the limit of "
                        + (mentions > MAX_MENTIONS
                                ? MAX_MENTIONS + " hosts in all groups together"
                                : MAX_HOSTS + " hosts"),
                "check the host ranges, or use an inventory with only the hosts of this run");
        // Resolving the hosts would only delay the error.
        hosts.clear();
        groups.values().forEach(each -> each.hosts.clear());
        return HostRange.HostEntry.NONE;
    }

    Map<String, YamlValue> getOrCreateHostVars(String host) {
        return hosts.computeIfAbsent(host, ignored -> new LinkedHashMap<>());
    }

    /** Returns a copy with further members. */
    UnresolvedInventory withMembers(List<GroupMembership> memberships) {
        var copy = new UnresolvedInventory(exportHint, replacesCharacters);
        copy.hosts.putAll(hosts);
        copy.sources.putAll(sources);
        groups.forEach((name, group) -> {
            var target = copy.defineGroup(name);
            target.vars.putAll(group.vars);
            target.children.putAll(group.children);
            target.hosts.addAll(group.hosts);
        });
        for (var member : memberships) {
            if (member.declaresHost()) {
                copy.hosts.putIfAbsent(member.host(), Map.of());
            }
            for (var group : member.groups()) {
                copy.defineGroup(group).hosts.add(member.host());
                member.parents()
                        .forEach(
                                parent -> copy.defineGroup(parent).children.put(toGroupName(group), member.position()));
            }
        }
        return copy;
    }

    private UnresolvedGroup defineGroup(String name) {
        var group = getOrCreateGroup(name);
        group.defined = true;
        return group;
    }
}
