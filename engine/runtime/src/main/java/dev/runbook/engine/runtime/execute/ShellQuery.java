package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;

/** A query whose result is the text that a shell function prints. A simulated host has no answer. */
record ShellQuery(ShellCall call) implements PluginQuery {
    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.NotFoundResult();
    }
}
