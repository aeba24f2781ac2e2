package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.shell.MemberDataScript;

/** Lists the paths below a directory of etcd that etcd has not created, one per line. */
record ForeignPathsQuery(String directory) implements PluginQuery {
    @Override
    public ShellCall call() {
        return MemberDataScript.SCRIPT.call("rb_list_some_foreign_paths", directory);
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.TextResult("");
    }
}
