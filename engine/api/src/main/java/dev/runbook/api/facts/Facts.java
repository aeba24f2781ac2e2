package dev.runbook.api.facts;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.model.HostQueryResult;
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
        paths = paths instanceof PathList ? paths : new PathList(paths);
        units = units instanceof UnitList ? units : new UnitList(units);
        queries = queries instanceof QueryList ? queries : new QueryList(queries);
        pluginFacts = List.copyOf(pluginFacts);
    }

    public LoginFacts of(String host) {
        return Optional.ofNullable(hosts.get(host))
                .orElseThrow(() ->
                        new IllegalArgumentException("host " + host + " is not used by any step of this runbook"));
    }

    /** Returns a plugin's facts, or empty if no step required them. */
    public <T extends PluginFacts> Optional<T> find(Class<T> type) {
        for (var facts : pluginFacts) {
            if (type.isInstance(facts)) {
                return Optional.of(type.cast(facts));
            }
        }
        return Optional.empty();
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
        return listUnits(host).stream().filter(unit -> unit.name().equals(name)).findFirst();
    }

    /** Returns the units that steps requested on a host. */
    public List<InspectedUnit> listUnits(String host) {
        return ((UnitList) units).getIndex(host);
    }

    /** Returns the inspected paths of a host that have a {@link InspectedPath#readOnlyReason}. */
    public List<InspectedPath> listReadOnlyPaths(String host) {
        return ((PathList) paths).getIndex(host).readOnly();
    }

    /** Returns the state of a path before the run, or empty if the path was not inspected. */
    public Optional<PathState> findPathState(String host, String path) {
        return ((PathList) paths).getIndex(host).state().findPathState(path);
    }

    /** Returns the result of a query that a step requested on a host, or empty if the query did not run. */
    public Optional<HostQueryResult> findResult(String host, PluginQuery query) {
        return Optional.ofNullable(((QueryList) queries).getIndex(host).get(query));
    }

    /** Returns the state of a host before the first step. */
    public PredictedHostState createInitialState(String host) {
        var state = ((PathList) paths).getIndex(host).state();
        for (var facts : pluginFacts) {
            state = facts.addToInitialState(host, state);
        }
        return state;
    }

    private record HostPaths(PredictedHostState state, List<InspectedPath> readOnly) {}

    private static final class PathList extends HostIndexedList<InspectedPath, HostPaths> {
        PathList(List<InspectedPath> paths) {
            super(paths, InspectedPath::host, PathList::buildIndex);
        }

        private static HostPaths buildIndex(List<InspectedPath> paths) {
            var states = new TreeMap<String, PathState>();
            var hardLinks = new HashMap<String, String>();
            var mounts = new HashMap<String, String>();
            var readOnly = new ArrayList<InspectedPath>();
            for (var inspected : paths) {
                states.put(inspected.path(), inspected.state());
                inspected.sharedInode().ifPresent(inode -> hardLinks.put(inspected.path(), inode));
                inspected.mount().ifPresent(mount -> mounts.put(inspected.path(), mount));
                if (inspected.readOnlyReason().isPresent()) {
                    readOnly.add(inspected);
                }
            }
            var details = new PredictedFileDetails(hardLinks, mounts, Set.of(), Set.of(), false);
            return new HostPaths(
                    new PredictedHostState(states, new TreeMap<>(), false, details), List.copyOf(readOnly));
        }
    }

    private static final class UnitList extends HostIndexedList<InspectedUnit, List<InspectedUnit>> {
        UnitList(List<InspectedUnit> units) {
            super(units, InspectedUnit::host, List::copyOf);
        }
    }

    private static final class QueryList extends HostIndexedList<AnsweredQuery, Map<PluginQuery, HostQueryResult>> {
        QueryList(List<AnsweredQuery> queries) {
            super(queries, AnsweredQuery::host, QueryList::buildIndex);
        }

        private static Map<PluginQuery, HostQueryResult> buildIndex(List<AnsweredQuery> queries) {
            var results = new HashMap<PluginQuery, HostQueryResult>();
            queries.forEach(answered -> results.putIfAbsent(answered.query(), answered.result()));
            return results;
        }
    }
}
