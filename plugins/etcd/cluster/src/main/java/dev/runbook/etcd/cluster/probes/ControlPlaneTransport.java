package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ShellCall;
import dev.runbook.engine.transport.factory.TransportExtension;
import dev.runbook.engine.transport.shell.HostService;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.containers.ContainerScript;
import java.util.List;
import java.util.Optional;

/** Gives every real host an etcd client, and explains why an API server did not become ready. */
public final class ControlPlaneTransport implements TransportExtension {
    @Override
    public List<HostService.Factory> createServiceFactories(Controller controller) {
        return List.of(new JetcdMemberDialer(), _ -> new ApiServerLogDiagnosis());
    }

    private static final class ApiServerLogDiagnosis implements HostService {
        @Override
        public Optional<ShellCall> findTimeoutDiagnosis(Probe probe) {
            return isApiServerProbe(probe)
                    ? Optional.of(ContainerScript.SCRIPT.call("rb_print_log_diagnosis", "kube-apiserver"))
                    : Optional.empty();
        }

        /** Returns whether the probe waits for an API server, which reports a failed start only in its log. */
        private static boolean isApiServerProbe(Probe probe) {
            return probe instanceof AuthenticatedApiRequestProbe
                    || (probe instanceof Probe.HttpsHealthProbe request
                            && request.path().equals("/readyz"));
        }
    }
}
