package dev.runbook.engine.runtime.facts;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.InspectedUnit;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.NodeSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Queries systemd about the units that steps name: the unit behind an alias, and the other units that stop with it. The
 * host repeats this search just before it acts (see services.sh), so a unit that cannot be queried is left out.
 */
public final class UnitFactCollector {
    /** The dependencies along which systemd propagates a stop or a restart. See org.freedesktop.systemd1(5). */
    private static final List<String> DEPENDENTS =
            List.of("RequiredBy", "RequisiteOf", "BoundBy", "ConsistsOf", "PropagatesStopTo");

    private static final List<String> STARTS = List.of("Requires", "Wants", "BindsTo", "Upholds");
    private static final List<String> CONFLICTS = List.of("Conflicts", "ConflictedBy");
    private static final List<String> STATE = List.of(
            "Id",
            "Names",
            "LoadState",
            "ActiveState",
            "Type",
            "RemainAfterExit",
            "CanReload",
            "UnitFileState",
            "NRestarts");
    private static final List<String> PROPERTIES = Stream.of(STATE, DEPENDENTS, STARTS, CONFLICTS)
            .flatMap(List::stream)
            .toList();

    private final Set<String> knownUnits;
    private final CachingHostQueryClient host;

    private UnitFactCollector(Set<String> knownUnits, CachingHostQueryClient host) {
        this.knownUnits = knownUnits;
        this.host = host;
    }

    /**
     * Returns the facts with the requested units added.
     *
     * @param requested the unit names, by host
     */
    public static Facts addUnitFacts(Facts facts, NodeSet fleet, Map<String, List<String>> requested) {
        return facts.withUnits(NodeSet.listInParallel(
                new TreeSet<>(requested.keySet()),
                host -> new UnitFactCollector(
                                facts.listKnownUnits(host).keySet(), new CachingHostQueryClient(fleet.node(host)))
                        .inspect(requested.getOrDefault(host, List.of()))));
    }

    private List<InspectedUnit> inspect(List<String> names) {
        var inspected = new ArrayList<InspectedUnit>();
        try {
            for (var unit : query(names)) {
                var started = follow(List.of(unit), STARTS, other -> !other.isActive());
                var conflicts = query(listRelated(started, CONFLICTS)).stream()
                        .filter(SystemdUnitFacts::isActive)
                        .toList();
                inspected.add(new InspectedUnit(
                        host.node().name(),
                        unit.unit(),
                        chooseName(unit),
                        unit.properties(),
                        listOtherRunningUnits(follow(List.of(unit), DEPENDENTS, _ -> true), unit),
                        listOtherRunningUnits(follow(conflicts, DEPENDENTS, _ -> true), unit)));
            }
        } catch (NodeUnreachableException e) {
            // The run reports the lost connection when it locks the host.
            return List.of();
        }
        return List.copyOf(inspected);
    }

    /** Returns the given units and the accepted units that the dependencies lead to, directly or indirectly. */
    private List<SystemdUnitFacts> follow(
            List<SystemdUnitFacts> units, List<String> dependencies, Predicate<SystemdUnitFacts> accepted)
            throws NodeUnreachableException {
        var found = new ArrayList<SystemdUnitFacts>();
        var seen = new HashSet<String>();
        for (var level = units; !level.isEmpty(); ) {
            found.addAll(level);
            level = query(listRelated(level, dependencies).stream()
                            .filter(seen::add)
                            .toList())
                    .stream()
                    .filter(accepted)
                    .toList();
        }
        return found;
    }

    private static List<String> listRelated(List<SystemdUnitFacts> units, List<String> dependencies) {
        return units.stream()
                .flatMap(unit -> dependencies.stream().map(unit::listUnitsIn))
                .flatMap(List::stream)
                .toList();
    }

    private List<String> listOtherRunningUnits(List<SystemdUnitFacts> units, SystemdUnitFacts except) {
        return units.stream()
                .filter(SystemdUnitFacts::isActive)
                .map(this::chooseName)
                .filter(name -> !name.equals(chooseName(except)))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the name under which a plugin knows the unit, which may be an alias, or else its primary name. */
    private String chooseName(SystemdUnitFacts unit) {
        return unit.listUnitsIn("Names").stream()
                .filter(knownUnits::contains)
                .findFirst()
                .orElse(unit.properties().getOrDefault("Id", unit.unit()));
    }

    private List<SystemdUnitFacts> query(Collection<String> names) throws NodeUnreachableException {
        host.query(names.stream().map(UnitFactCollector::buildQuery).toList());
        return names.stream()
                .flatMap(name -> host
                        .getResult(buildQuery(name), HostQueryResult.PropertyMap.class)
                        .map(result -> new SystemdUnitFacts(name, result.values(), false))
                        .stream())
                .toList();
    }

    private static HostQuery buildQuery(String unit) {
        return new HostQuery.SystemdUnitPropertiesQuery(unit, PROPERTIES);
    }
}
