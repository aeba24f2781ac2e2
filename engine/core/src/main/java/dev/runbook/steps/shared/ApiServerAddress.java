package dev.runbook.steps.shared;

import dev.runbook.facts.ApiServerFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.model.EtcdAccess;
import dev.runbook.model.Probe;
import dev.runbook.model.UrlHost;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Address of a host's own API server, not of the load balancer in front of it.
 *
 * @param authorityFile on the host: the certificate authority of its serving certificate
 * @param identity on the host: the API server's own certificate for kubelets, to which kubeadm gives every right
 */
public record ApiServerAddress(String host, int port, String authorityFile, Optional<EtcdAccess.Identity> identity) {
    private static final String KUBEADM_AUTHORITY = "/etc/kubernetes/pki/ca.crt";
    private static final int KUBEADM_PORT = 6443;

    /** That of the API server that runs start here. */
    public static Optional<ApiServerAddress> of(HostFacts facts) {
        return ApiServerFacts.of(facts)
                .filter(ApiServerFacts::isStoppedByRuns)
                .map(server -> new ApiServerAddress(
                        server.addresses().size() == 1 ? server.addresses().getFirst() : "127.0.0.1",
                        server.flag("secure-port").map(Integer::parseInt).orElse(KUBEADM_PORT),
                        server.flag("client-ca-file").orElse(KUBEADM_AUTHORITY),
                        server.flag("kubelet-client-certificate")
                                .flatMap(certificate -> server.flag("kubelet-client-key")
                                        .map(key -> new EtcdAccess.Identity(certificate, key)))));
    }

    public String url() {
        return "https://" + UrlHost.of(host) + ":" + port;
    }

    public Probe.HttpsOk ready() {
        return new Probe.HttpsOk(host, port, "/readyz", Optional.of(authorityFile));
    }

    /** What an API server does after its start, in order; its outage ends with the first. */
    public List<Probe> recovery() {
        return Stream.<Probe>concat(identity.stream().map(own -> new Probe.ApiServes(ready(), own)), Stream.of(ready()))
                .toList();
    }
}
