package dev.runbook.api.action;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.SecretText;

/**
 * A query that compares private data of a host with a text that may contain secrets. The controller compares them in
 * memory, and keeps only the verdict. A step sees {@link #MATCH}, or another result if they differ or cannot be compared.
 */
public interface ComparisonQuery extends PluginQuery {
    HostQueryResult MATCH = new HostQueryResult.TextResult("match");

    /** Returns the text to compare. It is not sent to the host. */
    SecretText text();

    /**
     * Returns whether the host is up to date.
     *
     * @param output the standard output of {@link #call}. Comparisons with equal calls share one call.
     * @param revealed the result of {@link #text}, with the values of its secrets
     * @throws IllegalArgumentException if the output cannot be compared
     */
    boolean matches(String output, String revealed);

    @Override
    default HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.NotFoundResult();
    }
}
