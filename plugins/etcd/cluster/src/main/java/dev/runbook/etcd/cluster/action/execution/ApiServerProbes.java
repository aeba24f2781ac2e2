package dev.runbook.etcd.cluster.action.execution;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.engine.transport.shell.HttpsProbe;
import dev.runbook.etcd.cluster.action.ControlPlaneProbe;
import dev.runbook.etcd.cluster.client.MemberDialer;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.core.client.EtcdClientException;
import dev.runbook.etcd.core.client.TlsMaterial;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import javax.net.ssl.KeyManager;

/** Checks API servers with HTTPS requests through an SSH tunnel. */
record ApiServerProbes(HttpsProbe https, TunnelledMemberConnector members) {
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

    private static final Duration READINESS_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Checks that the API server accepts authenticated requests. A 403 response from /readyz means that the RBAC rules
     * are not loaded yet. A system:masters certificate bypasses those rules and would not reveal this state.
     */
    ProbeResult checkApiServerAcceptsRequests(ControlPlaneProbe.AuthenticatedApiRequestProbe probe, Duration deadline)
            throws NodeUnreachableException {
        var ready = https.checkHttpsEndpoint(probe.ready(), deadline);
        if (ready.isPresent() && !ready.get().matches(NOT_READY)) {
            return new ProbeResult.ProbeFailure(ready.get());
        }
        var request = sendAuthenticatedRequest(probe.buildRequest(), probe.identity());
        if (request.isPresent() && ready.isPresent()) {
            return new ProbeResult.ProbeFailure(request.get());
        }
        return new ProbeResult.ProbeSuccess(request.map(found ->
                "only /readyz was verified because a request with the API server's own client certificate failed: "
                        + found + (found.matches(FORBIDDEN) ? BINDING_HINT : "")));
    }

    /** Checks that the Kubernetes API would stay available if this host's API server were stopped now. */
    ProbeResult checkApiServerCanStop(ControlPlaneProbe.ApiServerRedundancyProbe probe)
            throws NodeUnreachableException {
        var failures = new ArrayList<String>();
        for (var other : probe.others()) {
            var failure = https.checkHttpsEndpoint(other, READINESS_TIMEOUT);
            if (failure.isEmpty()) {
                return new ProbeResult.ProbeSuccess();
            }
            failures.add(UrlHostFormatter.formatHostForUrl(other.host()) + ":" + other.port() + ": " + failure.get());
        }
        return failures.isEmpty()
                        || https.checkHttpsEndpoint(probe.server(), READINESS_TIMEOUT)
                                .isPresent()
                ? new ProbeResult.ProbeSuccess()
                : new ProbeResult.ProbeFailure("no other API server is ready: " + String.join("; ", failures));
    }

    static KeyManager createKeyManager(MemberDialer.ClientIdentity identity) throws GeneralSecurityException {
        try {
            return TlsMaterial.createKeyManager(
                    identity.certificate().getBytes(StandardCharsets.US_ASCII),
                    identity.key().reveal().getBytes(StandardCharsets.US_ASCII));
        } catch (EtcdClientException unusable) {
            throw new GeneralSecurityException(unusable.getMessage(), unusable);
        }
    }

    /** Returns empty for status 200, and otherwise a description of the response or error. */
    private Optional<String> sendAuthenticatedRequest(
            Probe.HttpsHealthProbe request, EtcdConnectionConfig.ClientCertificate identity)
            throws NodeUnreachableException {
        try {
            var tls = members.readTlsFiles(new EtcdConnectionConfig.TlsFiles(request.caFile(), Optional.of(identity)));
            return https.checkHttpsEndpoint(
                    request,
                    tls.caCertificate(),
                    Optional.of(createKeyManager(tls.identity().orElseThrow())),
                    REQUEST_TIMEOUT);
        } catch (GeneralSecurityException e) {
            return Optional.of(e.getClass().getSimpleName() + ": " + e.getMessage());
        } catch (MemberUnreachableException unreadable) {
            return Optional.of(String.valueOf(unreadable.getMessage()));
        }
    }
}
