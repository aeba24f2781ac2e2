package dev.runbook.api.facts;

import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedFileDetails;
import dev.runbook.api.model.PredictedHostState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The facts about all hosts of a run.
 *
 * @param hosts the reachable hosts, in inventory order
 * @param groups the host names by inventory group
 * @param unreachable the hosts that are declared to be down and therefore have no facts
 * @param paths the paths that steps requested, and their parent directories
 * @param units the systemd units that steps requested
 * @param queries the results of the queries that steps requested
 * @param pluginFacts the facts that plugins added, at most one of each class
 */
public record Facts(
        SequencedMap<String, LoginFacts> hosts,
        Map<String, List<String>> groups,
        Set<String> unreachable,
        List<InspectedPath> paths,
        List<InspectedUnit> units,
        List<AnsweredQuery> queries,
        List<PluginFacts> pluginFacts) {
    public Facts(SequencedMap<String, LoginFacts> hosts, Map<String, List<String>> groups) {
        this(hosts, groups, Set.of(), List.of(), List.of(), List.of(), List.of());
    }

    public Facts {
        hosts = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(hosts));
        groups = Map.copyOf(groups);
        unreachable = Collections.unmodifiableSet(new LinkedHashSet<>(unreachable));
        paths = List.copyOf(paths);
        units = List.copyOf(units);
        queries = List.copyOf(queries);
        pluginFacts = List.copyOf(pluginFacts);
    }

    public LoginFacts of(String host) {
        return Optional.ofNullable(hosts.get(host))
                .orElseThrow(() ->
                        new IllegalArgumentException("host " + host + " is not used by any step of this runbook"));
    }

    /** Returns a plugin's facts, or empty if no step required them. */
    public <T extends PluginFacts> Optional<T> find(Class<T> type) {
        return pluginFacts.stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    /** Returns a copy with the given facts, which replace any facts of the same class. */
    public Facts with(PluginFacts added) {
        var all = new ArrayList<>(pluginFacts);
        all.removeIf(added.getClass()::isInstance);
        all.add(added);
        return new Facts(hosts, groups, unreachable, paths, units, queries, all);
    }

    public Facts withUnreachableHosts(Set<String> down) {
        return new Facts(hosts, groups, down, paths, units, queries, pluginFacts);
    }

    public Facts withPaths(List<InspectedPath> other) {
        return new Facts(hosts, groups, unreachable, other, units, queries, pluginFacts);
    }

    public Facts withUnits(List<InspectedUnit> other) {
        return new Facts(hosts, groups, unreachable, paths, other, queries, pluginFacts);
    }

    public Facts withQueries(List<AnsweredQuery> other) {
        return new Facts(hosts, groups, unreachable, paths, units, other, pluginFacts);
    }

    /** Returns the systemd units that plugins found on a host, by name including the suffix. */
    public Map<String, SystemdUnitFacts> listKnownUnits(String host) {
        var known = new HashMap<String, SystemdUnitFacts>();
        pluginFacts.forEach(facts -> known.putAll(facts.listKnownUnits(host)));
        return known;
    }

    /** Returns the units that plugins need to keep running on a host. */
    public List<String> listCriticalUnits(String host) {
        return pluginFacts.stream()
                .flatMap(facts -> facts.listCriticalUnits(host).stream())
                .distinct()
                .toList();
    }

    /** Returns a unit that a step requested, by the name in the request. */
    public Optional<InspectedUnit> findUnit(String host, String name) {
        return units.stream()
                .filter(unit -> unit.host().equals(host) && unit.name().equals(name))
                .findFirst();
    }

    /** Returns the state of a host before the first step. */
    public PredictedHostState createInitialState(String host) {
        var states = new TreeMap<String, PathState>();
        var hardLinks = new HashMap<String, String>();
        var mounts = new HashMap<String, String>();
        for (var inspected : paths) {
            if (inspected.host().equals(host)) {
                states.put(inspected.path(), inspected.state());
                inspected.sharedInode().ifPresent(inode -> hardLinks.put(inspected.path(), inode));
                inspected.mount().ifPresent(mount -> mounts.put(inspected.path(), mount));
            }
        }
        var state = new PredictedHostState(
                states, new TreeMap<>(), false, new PredictedFileDetails(hardLinks, mounts, Set.of(), Set.of(), false));
        for (var facts : pluginFacts) {
            state = facts.addToInitialState(host, state);
        }
        return state;
    }
}
