package dev.runbook.etcd.cluster.wal;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import java.util.List;

/**
 * Lists the WAL files that etcd processes hold open, as a {@link HostQueryResult.NameList}. The path of a deleted
 * file ends in {@code " (deleted)"}. The list is empty if the user may not inspect the processes.
 */
public record OpenWalFilesQuery() implements PluginQuery {
    private static final ShellScript SCRIPT = ShellScript.of(OpenWalFilesQuery.class, "wal.sh");

    @Override
    public ShellCall call() {
        return SCRIPT.call("rb_list_open_wal_files");
    }

    @Override
    public HostQueryResult parse(String output) {
        return new HostQueryResult.NameList(output.lines().toList());
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        // A simulated member holds no files open.
        return new HostQueryResult.NameList(List.of());
    }
}
