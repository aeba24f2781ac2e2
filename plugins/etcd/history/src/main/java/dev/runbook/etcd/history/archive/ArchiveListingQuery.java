package dev.runbook.etcd.history.archive;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import java.util.List;

/** Lists the archive on one host, as text for {@link ArchiveListing}. The text is empty if there is no archive. */
record ArchiveListingQuery(String directory) implements PluginQuery {
    private static final ShellScript SCRIPT = ShellScript.of(ArchiveListingQuery.class, "archive.sh");

    /** Half of the time that a query may take. */
    private static final String SECONDS_FOR_CHECKS = "15";

    @Override
    public ShellCall call() {
        return SCRIPT.call("rb_list_etcd_archive", List.of(directory, ClusterArchive.TIMER, SECONDS_FOR_CHECKS));
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        // A simulated host runs no timers.
        return new HostQueryResult.TextResult("");
    }
}
