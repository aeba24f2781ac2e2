package dev.runbook.api.step;

import dev.runbook.api.action.PluginQuery;
import java.util.Optional;

/** A request for facts that are gathered only if a step needs them. See {@link StepType#listFactRequests}. */
public sealed interface FactRequest {

    /**
     * Requests the state of a path on the step's host, of its parent directories, and of the paths to which
     * symbolic links among them lead.
     *
     * @param includesContent whether the state of a file includes its text or hash
     * @param linkTarget the target of the symbolic link that the step creates at the path, if it creates one
     */
    record PathRequest(String path, boolean includesContent, Optional<String> linkTarget) implements FactRequest {
        public PathRequest(String path, boolean includesContent) {
            this(path, includesContent, Optional.empty());
        }
    }

    /** Requests the state and the dependencies of a systemd unit on the step's host. The name includes its suffix. */
    record UnitRequest(String unit) implements FactRequest {}

    /**
     * Requests the result of a plugin's query on the step's host, which the step reads with {@link
     * StepContext#findResult}. Equal queries run once. A query may take two minutes, and cannot send secrets.
     * A {@link dev.runbook.api.action.ComparisonQuery} compares them on the controller.
     */
    record QueryRequest(PluginQuery query) implements FactRequest {}

    /**
     * Requests facts of another host of the inventory, which then becomes part of the run. The step type must declare
     * such requests with {@link StepType#readsOtherHosts}.
     */
    record OtherHostRequest(String host, FactRequest request) implements FactRequest {}

    /** A request that is answered by the provider of one of the step's {@link StepType#requiredFacts}. */
    non-sealed interface PluginRequest extends FactRequest {}
}
