package dev.runbook.engine.runtime.facts;

import dev.runbook.api.action.ComparisonQuery;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.facts.AnsweredQuery;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/** Runs the queries that the steps of plugins request, in one round trip for each host. */
final class QueryFactCollector {
    private static final Duration TIME_PER_QUERY = Duration.ofMinutes(2);

    private QueryFactCollector() {}

    static Facts addResults(
            Facts facts, NodeSet fleet, Map<String, List<PluginQuery>> requested, SecretResolver resolver) {
        var names = requested.values().stream()
                .flatMap(List::stream)
                .filter(ComparisonQuery.class::isInstance)
                .flatMap(query -> ((ComparisonQuery) query).text().streamSecretNames())
                .distinct()
                .toList();
        // A step whose secret cannot be computed keeps its action, and the problem is reported for that action.
        var secrets = resolver.resolve(names, _ -> {});
        return facts.withQueries(NodeSet.listInParallel(
                new TreeSet<>(requested.keySet()),
                host -> runQueries(host, fleet.node(host), requested.getOrDefault(host, List.of()), secrets)));
    }

    private static List<AnsweredQuery> runQueries(String host, Node node, List<PluginQuery> queries, Secrets secrets) {
        try {
            var sent = new ArrayList<HostQuery>();
            var positions = new HashMap<Object, Integer>();
            for (var query : queries) {
                if (positions.putIfAbsent(toCallKey(query), sent.size()) == null) {
                    sent.add(query);
                }
            }
            var results = node.query(sent, TIME_PER_QUERY);
            return queries.stream()
                    .map(query -> {
                        var result = results.get(Objects.requireNonNull(positions.get(toCallKey(query))));
                        return new AnsweredQuery(
                                host,
                                query,
                                query instanceof ComparisonQuery comparison
                                        ? compare(comparison, result, secrets)
                                        : result);
                    })
                    .toList();
        } catch (NodeUnreachableException e) {
            var failure = new HostQueryResult.QueryFailure(e.formatMessageWithoutHost(host));
            return queries.stream()
                    .map(query -> new AnsweredQuery(host, query, failure))
                    .toList();
        }
    }

    /** Returns a key that is equal for queries that share a call, such as many edits of one file. */
    private static Object toCallKey(PluginQuery query) {
        return query instanceof ComparisonQuery ? query.call() : query;
    }

    private static HostQueryResult compare(ComparisonQuery query, HostQueryResult result, Secrets secrets) {
        try {
            return result instanceof HostQueryResult.TextResult(var output)
                            && query.matches(output, secrets.substituteSecretValues(query.text()))
                    ? ComparisonQuery.MATCH
                    : new HostQueryResult.NotFoundResult();
        } catch (IllegalArgumentException e) {
            // The message may quote private data. The step keeps its action, which reports the cause.
            return new HostQueryResult.QueryFailure("the comparison failed");
        }
    }
}
