package dev.runbook.api.facts;

import dev.runbook.api.action.ComparisonQuery;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.model.HostQueryResult;
import java.util.stream.Stream;

/** The result of a query that a step requested, from before the first step of the run. */
public record AnsweredQuery(String host, PluginQuery query, HostQueryResult result) {
    /** Returns the names of the secrets that a comparison has found on the host. */
    public Stream<String> streamMatchedSecretNames() {
        return query instanceof ComparisonQuery comparison && result.equals(ComparisonQuery.MATCH)
                ? comparison.text().streamSecretNames()
                : Stream.empty();
    }
}
