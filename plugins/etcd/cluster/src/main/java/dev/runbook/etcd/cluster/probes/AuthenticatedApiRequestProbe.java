package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.engine.transport.shell.HttpsProbe;
import dev.runbook.etcd.cluster.action.SshTunnelProbe;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.simulation.ControlPlaneServices;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.TimedProbe;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;

/**
 * Checks that an API server accepts authenticated requests by listing Nodes, which requires a read from etcd. The
 * request succeeds a few seconds before /readyz returns 200. If the client certificate lacks permission to list
 * Nodes, the probe waits for /readyz instead and reports a warning.
 */
@StoredName("probe.authenticated-api-request")
public record AuthenticatedApiRequestProbe(HttpsHealthProbe ready, EtcdConnectionConfig.ClientCertificate identity)
        implements SshTunnelProbe, TimedProbe {
    private static final String NOT_READY = "server returned HTTP/1\\.[01] 500( .*)?";

    private static final String FORBIDDEN = "server returned HTTP/1\\.[01] 403( .*)?";

    /**
     * The hint for a 403 response. If the API server's kubelet client certificate has no group, its permissions come
     * from a ClusterRoleBinding, which a restore can remove.
     */
    private static final String BINDING_HINT =
            ". If `kubectl logs` fails with a Forbidden error after the run, grant the API server access to the"
                    + " kubelets with `kubectl create clusterrolebinding "
                    + KubeadmFiles.KUBELET_CLIENT_BINDING
                    + " --clusterrole=system:kubelet-api-admin --user=kube-apiserver-kubelet-client`";

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    /** Returns the request that lists Nodes, which is sent with the client certificate. */
    public HttpsHealthProbe buildRequest() {
        return new HttpsHealthProbe(ready.host(), ready.port(), "/api/v1/nodes?limit=1", ready.caFile());
    }

    @Override
    public String describe() {
        return "https://" + UrlHostFormatter.formatHostForUrl(ready.host()) + ":" + ready.port()
                + " accepts authenticated requests";
    }

    /**
     * Checks that the API server accepts authenticated requests. A 403 response from /readyz means that the RBAC rules
     * are not loaded yet. A system:masters certificate bypasses those rules and would not reveal this state.
     */
    @Override
    public ProbeResult evaluate(TunnelledMemberConnector connector, Duration timeout) throws NodeUnreachableException {
        var https = new HttpsProbe(connector.node());
        var readiness = https.checkHttpsEndpoint(ready, timeout);
        if (readiness.isPresent() && !readiness.get().matches(NOT_READY)) {
            return new ProbeResult.ProbeFailure(readiness.get());
        }
        var request = sendAuthenticatedRequest(connector, https);
        if (request.isPresent() && readiness.isPresent()) {
            return new ProbeResult.ProbeFailure(request.get());
        }
        return new ProbeResult.ProbeSuccess(request.map(found ->
                "only /readyz was verified because a request with the API server's own client certificate failed: "
                        + found + (found.matches(FORBIDDEN) ? BINDING_HINT : "")));
    }

    /** Returns empty for status 200, and otherwise a description of the response or error. */
    private Optional<String> sendAuthenticatedRequest(TunnelledMemberConnector connector, HttpsProbe https)
            throws NodeUnreachableException {
        var request = buildRequest();
        try {
            var tls =
                    connector.readTlsFiles(new EtcdConnectionConfig.TlsFiles(request.caFile(), Optional.of(identity)));
            return https.checkHttpsEndpoint(
                    request,
                    tls.caCertificate(),
                    Optional.of(tls.identity().orElseThrow().createKeyManager()),
                    REQUEST_TIMEOUT);
        } catch (GeneralSecurityException e) {
            return Optional.of(e.getClass().getSimpleName() + ": " + e.getMessage());
        } catch (MemberUnreachableException unreadable) {
            return Optional.of(String.valueOf(unreadable.getMessage()));
        }
    }

    @Override
    public ProbeResult simulateOn(SimulatedControlPlane host) {
        return host.checkApiServer();
    }

    @Override
    public Duration computeEarliestSuccessTime(SimulatedControlPlane host) {
        return host.getEventTime(ControlPlaneServices.SERVES);
    }
}
