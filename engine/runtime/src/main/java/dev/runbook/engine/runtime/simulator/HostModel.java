package dev.runbook.engine.runtime.simulator;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A plugin's services on one simulated host. The plugin's actions and probes find the model with
 * {@link SimulatedHost#model}. The host calls these methods while it holds the monitor of the {@link Simulation}.
 */
public interface HostModel {
    /** The state of the services that a rollback must restore. States are compared with {@code equals}. */
    interface State {
        /** Describes how this state differs from another state of the same model. */
        List<String> describeDifferences(String host, State expected);
    }

    State captureState();

    /** Replaces the parts of a file's content that may differ between two successful runs of the same plan. */
    String maskGeneratedValues(String content);

    /** Is called before each action, with the action's sequence number. */
    void onActionStart(long number);

    /** Is called after each action, so that the services can react to changed files. */
    void onActionEnd();

    /** Is called when systemd starts a unit. Returns false if the unit's process exits immediately. */
    boolean onUnitStart(String unit);

    void onUnitStop(String unit);

    /** Is called when the host reboots, before systemd stops the remaining units. */
    void onShutdown();

    /** Updates the properties of a unit with the text of a drop-in that systemd loads. */
    void applyDropIn(Map<String, String> properties, String text);

    /** Describes the running service, such as "a running database", that moving or removing the path would harm. */
    Optional<String> findServiceUsing(String path);

    /** Writes a path whose content only this model can generate to the controller. Returns empty for other paths. */
    Optional<ActionResult> interceptFetch(TransferAction.FetchFile fetch);

    /** Evaluates a general probe whose result depends on the services. Returns empty for other probes. */
    Optional<ProbeResult> interceptProbe(Probe probe);

    /** Answers a general query whose result depends on the services. Returns empty for other queries. */
    Optional<HostQueryResult> interceptQuery(HostQuery query);

    /** Returns the virtual duration of one of the plugin's actions, or empty for other actions. */
    Optional<Duration> estimateDuration(Action action);

    /** Returns the virtual time at which a probe succeeds, assuming that the awaited change is already under way. */
    Duration computeEarliestSuccessTime(Probe probe);
}
