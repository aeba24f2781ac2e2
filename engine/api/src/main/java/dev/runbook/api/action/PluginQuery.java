package dev.runbook.api.action;

import dev.runbook.api.model.HostQueryResult;
import java.util.List;

/** A query that a plugin defines. Queries are not stored. */
public non-sealed interface PluginQuery extends HostQuery {
    /** Returns the call of a shell function that prints the answer and changes nothing. */
    ShellCall call();

    /**
     * Converts the standard output of a successful call to a result.
     *
     * @throws IllegalArgumentException if the output is malformed
     */
    default HostQueryResult parse(String output) {
        return new HostQueryResult.TextResult(output);
    }

    /** Returns the files whose content the call prints. The query fails if sudo would record a confidential one. */
    default List<String> listPrintedFiles() {
        return List.of();
    }

    /** Answers the query for a simulated host. */
    HostQueryResult simulate(SimulatedHost host);
}
