package dev.runbook.etcd.cluster.etcdctl;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ShellCall;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.shell.EtcdToolScriptRenderer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * An operation on a running cluster. The operation runs etcdctl on a host, so it requires that host's lock and is
 * recorded in that host's journal.
 */
public interface EtcdctlAction extends ControlPlaneAction {
    EtcdctlConnection clusterAccess();

    /**
     * Returns the shell function with the arguments that are specific to this action. Before these arguments, the
     * function receives the name of etcdctl's container, which may be empty, and the timeout in seconds. After them, it
     * receives the etcdctl command with its connection flags.
     */
    ShellCall call();

    /**
     * Returns a timeout that allows for retries. etcd rejects a membership change until all voting members have been
     * connected for 5 s, and the leader may have just changed.
     */
    @Override
    default Duration deadline() {
        return Duration.ofMinutes(1);
    }

    @Override
    default ShellCall execution(ActionId id) {
        var call = call();
        var connection = clusterAccess();
        var container = EtcdToolScriptRenderer.formatContainerName(id);
        var arguments = new ArrayList<>(List.of(
                EtcdToolScriptRenderer.runsInContainer(connection.etcdctl()) ? container : "",
                formatSeconds(deadline())));
        arguments.addAll(call.arguments());
        arguments.addAll(
                EtcdToolScriptRenderer.buildEtcdctlCommand(connection.etcdctl(), container, connection.members()));
        return call.script().call(call.function(), arguments);
    }
}
