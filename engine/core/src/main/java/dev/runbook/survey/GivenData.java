package dev.runbook.survey;

import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.SurvivingData;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** Copies of members' data that a runbook names, such as a mounted snapshot of a volume. */
public final class GivenData {
    private GivenData() {}

    /**
     * The facts with those of the copies.
     *
     * @param places as {@code host:/folder}; those of hosts without facts are left out
     */
    public static ClusterFacts addTo(ClusterFacts facts, NodeSet fleet, List<String> places) {
        if (places.isEmpty()) {
            return facts;
        }
        var hosts = new LinkedHashMap<>(facts.hosts());
        for (var place : places) {
            int colon = place.indexOf(':');
            var folder = place.substring(colon + 1);
            hosts.computeIfPresent(place.substring(0, colon), (_, host) -> with(host, read(fleet, host, folder)));
        }
        return new ClusterFacts(hosts, facts.groups(), facts.unreachable(), facts.forSteps());
    }

    private static HostFacts with(HostFacts host, SurvivingData data) {
        var all = new ArrayList<>(host.surviving().orElse(List.of()));
        all.add(data);
        return host.withSurviving(all);
    }

    static SurvivingData read(NodeSet fleet, HostFacts host, String folder) {
        return read(fleet, host, folder, Optional.empty());
    }

    static SurvivingData read(NodeSet fleet, HostFacts host, String folder, Optional<String> walFolder) {
        try {
            return new SurvivorSurvey(new QueryingNode(fleet.node(host.host())), folder, walFolder).survey();
        } catch (NodeUnreachable e) {
            return new SurvivingData.Unusable(folder, String.valueOf(e.getMessage()));
        }
    }
}
