package dev.runbook.etcd.operations.encryption;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;

import dev.runbook.api.action.Execution;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import dev.runbook.etcd.cluster.action.ControllerAction;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;

/**
 * Sends an empty patch for every object that the configuration encrypts. An API server then stores the object
 * again if it was not encrypted with the current key (Kubernetes: apiserver/pkg/storage/etcd3/store.go,
 * {@code GuaranteedUpdate}). Unlike a replacement, an empty patch cannot overwrite a concurrent change.
 */
@StoredName("encryption.rewrite-objects")
record RewriteEncryptedObjects(ApiServerAccess api, String configuration, Duration deadline)
        implements ControllerAction {
    @Override
    public String describe() {
        return "store every object that " + configuration + " encrypts again, with its content unchanged";
    }

    @Override
    public String describeProgress() {
        return "rewriting the encrypted objects";
    }

    @Override
    public ActionResult run(Execution.Context context) {
        var watch = Stopwatch.createStarted();
        var node = TunnelledMemberConnector.of(context.host()).node();
        try (var client = TunnelledApiClient.open(node, api)) {
            new ObjectRewriter(client, EncryptionConfigStager.readConfiguration(node, configuration))
                    .rewriteAll(Deadline.after(deadline), context::isCancelled, context::reportStatus);
            return new ActionResult.SuccessResult(watch.elapsed());
        } catch (EncryptionException | NodeUnreachableException e) {
            return ActionResultParser.createFailedResult(String.valueOf(e.getMessage()), watch);
        }
    }

    @Override
    public ActionResult simulateOn(SimulatedControlPlane host) {
        return host.cluster().isApiAvailable()
                ? createSuccessResult()
                : createFailedResult("no API server is responding");
    }
}
