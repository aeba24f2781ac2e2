package dev.runbook.etcd.cluster.etcdctl;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.shell.EtcdToolScriptRenderer;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.TimedAction;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes and deletes keys in the data that this run restored, in one idempotent etcdctl transaction. */
@StoredName("data.put-and-delete-keys")
public record PutAndDeleteKeys(
        EtcdTool.EtcdBinary etcdctl, EtcdConnectionConfig access, Map<String, String> written, List<String> removed)
        implements ControlPlaneAction, TimedAction {
    public PutAndDeleteKeys {
        written = Collections.unmodifiableMap(new TreeMap<>(written));
        removed = List.copyOf(removed);
    }

    @Override
    public String describe() {
        if (written.isEmpty()) {
            return "delete " + CountFormatter.format(removed.size(), "key") + " in the etcd cluster at " + access.url();
        }
        return "write " + CountFormatter.format(written.size(), "key") + " and delete "
                + CountFormatter.format(removed.size(), "key") + " in the etcd cluster at "
                + access.url();
    }

    @Override
    public String describeProgress() {
        return "changing etcd keys on the member at " + access.url();
    }

    @Override
    public Duration deadline() {
        return Duration.ofMinutes(1);
    }

    /** Returns no undo, because a rollback discards the restored data. */
    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.NONE;
    }

    @Override
    public boolean requiresFreeDiskSpace() {
        return true;
    }

    /**
     * Renders an etcdctl transaction. The input consists of the comparisons, the success requests and the failure
     * requests, each terminated by an empty line.
     */
    @Override
    public ShellCall execution(ActionId id) {
        var container = EtcdToolScriptRenderer.formatContainerName(id);
        var requests = new StringBuilder("\n");
        written.forEach(
                (key, value) -> requests.append("put " + quoteAsGoString(key) + " " + quoteAsGoString(value) + "\n"));
        removed.forEach(key -> requests.append("del " + quoteAsGoString(key) + "\n"));
        var arguments = new ArrayList<>(
                List.of(EtcdToolScriptRenderer.runsInContainer(etcdctl) ? container : "", requests + "\n\n"));
        arguments.addAll(EtcdToolScriptRenderer.buildEtcdctlCommand(
                etcdctl, container, List.of(access), /* readsInput= */ true));

        return EtcdctlScript.SCRIPT.call("rb_change_keys", arguments);
    }

    /** Quotes the text as a Go string literal. */
    private static String quoteAsGoString(String text) {
        var quoted = new StringBuilder("\"");
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            quoted.append(
                    each < ' ' || each == '"' || each == '\\' ? "\\x%02x".formatted(each) : Character.toString(each));
        }
        return quoted + "\"";
    }

    @Override
    public ActionResult simulateOn(SimulatedControlPlane host) {
        // A simulated member stores no keys, so there is nothing to delete.
        return written.isEmpty()
                ? createSuccessResult()
                : createFailedResult("a simulated member does not accept writes");
    }
}
