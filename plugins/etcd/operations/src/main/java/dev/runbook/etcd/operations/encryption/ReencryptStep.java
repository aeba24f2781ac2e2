package dev.runbook.etcd.operations.encryption;

import dev.runbook.api.model.PathResolution;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Stores every encrypted object again, so that it is encrypted with the API servers' current key. */
public final class ReencryptStep extends ControlPlaneStep<ReencryptStep.Parameters> {
    /** The default time limit. It allows for half a million objects at 20 objects per second. */
    private static final Duration TIMEOUT = Duration.ofHours(8);

    public record Parameters(
            @Doc("Path of a kubeconfig on the step's first host. Its user needs a client certificate or a token, and"
                    + " permission to list and patch the encrypted resources.")
            @Default("/etc/kubernetes/admin.conf")
            String kubeconfig) {
        public Parameters {
            kubeconfig = PathResolution.normalizeAbsolutePath("kubeconfig", kubeconfig);
        }
    }

    public ReencryptStep() {
        super(
                "reencrypt",
                Parameters.class,
                "Stores every object that the EncryptionConfiguration encrypts again, with the current key. The content"
                        + " of the objects does not change, and clients can keep writing.");
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        return createPermissionProbe(parameters, host).stream()
                .<FactRequest>map(ClusterFactRequest.ProbeRequest::new)
                .toList();
    }

    private static Optional<RewritePermittedProbe> createPermissionProbe(Parameters parameters, HostFacts host) {
        return host.encryption()
                .flatMap(file -> ApiServerAddress.of(host)
                        .map(api -> new RewritePermittedProbe(
                                new ApiServerAccess(api.host(), api.port(), api.caFile(), parameters.kubeconfig()),
                                file.path())));
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        return EncryptingApiServer.plan(context, server -> {
            if (!context.isFirstHost()) {
                return StepPlan.PlannedActions.of(List.of(server.checkProcess()));
            }
            var permission = createPermissionProbe(parameters, context.facts()).orElseThrow();
            return server.findFailureAtPlanning(permission)
                    .map(reason -> context.createPlanningFailure(
                            "cannot-reencrypt",
                            "cannot rewrite the encrypted objects with " + parameters.kubeconfig() + ": " + reason,
                            "check that the API server is ready, and name an administrator's kubeconfig on this host"
                                    + " with -e kubeconfig=PATH (or kubeconfig: on this step)"))
                    .orElseGet(() -> StepPlan.PlannedActions.of(List.of(
                            server.checkProcess(),
                            new RewriteEncryptedObjects(
                                    permission.api(), server.path(), context.timeoutOrDefault(TIMEOUT)))));
        });
    }
}
