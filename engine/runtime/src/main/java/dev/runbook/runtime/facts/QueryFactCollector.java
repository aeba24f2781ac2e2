package dev.runbook.runtime.facts;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.facts.AnsweredQuery;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.transport.Node;
import dev.runbook.transport.NodeSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Runs the queries that the steps of plugins request, in one round trip for each host. */
final class QueryFactCollector {
    private static final Duration TIME_PER_QUERY = Duration.ofMinutes(2);

    private QueryFactCollector() {}

    static Facts addResults(Facts facts, NodeSet fleet, Map<String, List<PluginQuery>> requested) {
        var byHost = NodeSet.runInParallel(
                new TreeSet<>(requested.keySet()),
                host -> runQueries(host, fleet.node(host), requested.getOrDefault(host, List.of())));
        return facts.withQueries(byHost.values().stream().flatMap(List::stream).toList());
    }

    private static List<AnsweredQuery> runQueries(String host, Node node, List<PluginQuery> queries) {
        try {
            var results = node.query(List.copyOf(queries), TIME_PER_QUERY.multipliedBy(queries.size()));
            return IntStream.range(0, queries.size())
                    .mapToObj(index -> new AnsweredQuery(host, queries.get(index), results.get(index)))
                    .toList();
        } catch (NodeUnreachableException e) {
            var failure = new HostQueryResult.QueryFailure(e.formatMessageWithoutHost(host));
            return queries.stream()
                    .map(query -> new AnsweredQuery(host, query, failure))
                    .toList();
        }
    }
}
