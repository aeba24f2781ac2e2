package dev.runbook.etcd.history.archive;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import java.util.List;

/** Reads the limits and the extent of the continuous backup on one host, as text for {@link InstalledArchive#parse}. */
record InstalledArchiveQuery() implements PluginQuery {
    static final String SETTINGS = "/etc/runbook-etcd-archive/settings";

    private static final ShellScript SCRIPT = ShellScript.of(InstalledArchiveQuery.class, "installed-archive.sh");

    @Override
    public ShellCall call() {
        return SCRIPT.call(
                "rb_read_installed_etcd_archive", List.of(ClusterArchive.DIRECTORY, SETTINGS, ClusterArchive.TIMER));
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.TextResult(
                (host.readFile(ClusterArchive.TIMER).isPresent() ? "timer=1\n" : "")
                        + host.readFile(SETTINGS).orElse(""));
    }
}
