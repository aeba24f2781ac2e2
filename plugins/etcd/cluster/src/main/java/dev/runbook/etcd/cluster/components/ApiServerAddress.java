package dev.runbook.etcd.cluster.components;

import dev.runbook.api.action.Probe;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.probes.AuthenticatedApiRequestProbe;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The address of a host's own API server, as opposed to the load balancer in front of it.
 *
 * @param caFile the path on the host of the CA certificate that signed the serving certificate
 * @param identity the paths on the host of the API server's kubelet client certificate and key, to which kubeadm grants
 *     full permissions
 */
public record ApiServerAddress(
        String host, int port, String caFile, Optional<EtcdConnectionConfig.ClientCertificate> identity) {
    private static final String KUBEADM_CA_FILE = "/etc/kubernetes/pki/ca.crt";
    private static final int KUBEADM_PORT = 6443;

    /** Returns the address of the host's API server, or empty if there is none that runbook can stop and start. */
    public static Optional<ApiServerAddress> of(HostFacts facts) {
        return ApiServerFacts.of(facts)
                .filter(ApiServerFacts::canBeStoppedAutomatically)
                .map(server -> new ApiServerAddress(
                        server.resolveAddresses().size() == 1
                                ? server.resolveAddresses().getFirst()
                                : "127.0.0.1",
                        server.flag("secure-port")
                                .filter(port -> port.matches("[1-9]\\d{0,4}"))
                                .map(Integer::parseInt)
                                .orElse(KUBEADM_PORT),
                        server.flag("client-ca-file").orElse(KUBEADM_CA_FILE),
                        server.findClientCertificate("kubelet-client-certificate", "kubelet-client-key")));
    }

    public String url() {
        return "https://" + UrlHostFormatter.formatHostForUrl(host) + ":" + port;
    }

    public Probe.HttpsHealthProbe createReadinessProbe() {
        return new Probe.HttpsHealthProbe(host, port, "/readyz", Optional.of(caFile));
    }

    /**
     * Returns the probes that a starting API server must pass, in order. API downtime ends when the first probe
     * succeeds.
     */
    public List<Probe> createStartupProbes() {
        return Stream.<Probe>concat(
                        identity.stream().map(own -> new AuthenticatedApiRequestProbe(createReadinessProbe(), own)),
                        Stream.of(createReadinessProbe()))
                .toList();
    }
}
