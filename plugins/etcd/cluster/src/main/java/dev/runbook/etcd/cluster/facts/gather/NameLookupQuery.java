package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.engine.transport.Node;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Resolves names on a host, whose resolver may differ from the controller's. */
public record NameLookupQuery(List<String> names) implements PluginQuery {
    private static final ShellScript SCRIPT = ShellScript.of(NameLookupQuery.class, "names.sh");
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    /**
     * Returns the addresses of each name, or an empty list for a name that does not resolve. IP addresses are omitted,
     * and so are all names if the host has no {@code getent}.
     */
    public static Map<String, List<String>> resolve(Node node, Collection<String> hosts)
            throws NodeUnreachableException {
        var names = hosts.stream()
                .filter(host -> UrlHostFormatter.parseAddress(host).isEmpty())
                .distinct()
                .toList();
        var addresses = new TreeMap<String, List<String>>();
        if (!names.isEmpty()
                && node.query(List.of(new NameLookupQuery(names)), DEADLINE).getFirst()
                        instanceof HostQueryResult.TextResult result) {
            for (var line : result.text().lines().toList()) {
                var words = List.of(line.strip().split(" ", -1));
                addresses.put(words.getFirst(), words.subList(1, words.size()));
            }
            addresses.keySet().retainAll(names);
        }
        return addresses;
    }

    @Override
    public ShellCall call() {
        return SCRIPT.call("rb_resolve_names", names);
    }

    /** Reports no names, because a simulated host has no resolver. */
    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.TextResult("");
    }
}
