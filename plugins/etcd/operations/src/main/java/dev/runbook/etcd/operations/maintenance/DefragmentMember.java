package dev.runbook.etcd.operations.maintenance;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;

import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.transport.shell.script.ScriptArguments;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.etcdctl.MaintenanceAction;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Rewrites a member's database without its free pages. The member serves no requests during defragmentation.
 *
 * @param longestPause the longest acceptable duration. If defragmentation took longer, the action fails so that no
 *     further member is paused.
 * @param databaseDirectory the directory on the host in which etcd replaces the database, if it is known
 */
@StoredName("etcd.defragment")
record DefragmentMember(
        EtcdctlConnection clusterAccess,
        Duration deadline,
        Optional<Duration> longestPause,
        Optional<String> databaseDirectory)
        implements MaintenanceAction {
    /** The time after which etcd fails a write: 5 s plus two election timeouts (ServerConfig.ReqTimeout). */
    static final Duration LONG_PAUSE = Duration.ofSeconds(7);

    @Override
    public String describe() {
        return "defragment the member at "
                + clusterAccess.members().getFirst().url()
                + longestPause
                        .map(pause -> " with a pause of at most " + pause.toSeconds() + " s")
                        .orElse("");
    }

    @Override
    public String describeProgress() {
        return "defragmenting";
    }

    @Override
    public boolean requiresFreeDiskSpace() {
        return true;
    }

    /** Returns no undo, because defragmentation does not change the data. */
    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.NONE;
    }

    @Override
    public ShellCall call() {
        return MaintenanceScript.SCRIPT.call(
                "rb_defragment",
                longestPause.map(ScriptArguments::formatSeconds).orElse(""),
                databaseDirectory.orElse(""));
    }

    /** Changes nothing, because a simulated store has no database pages to defragment. */
    @Override
    public ActionResult simulateRequest(SimulatedCluster cluster, String clusterId, List<String> alarms) {
        return createSuccessResult();
    }
}
