package dev.runbook.etcd.cluster.simulation;

import dev.runbook.api.model.UrlHostFormatter;

/**
 * A host in a {@link SimulatedClusterSpec}. A member runs as a static pod on a control-plane host, and as a systemd
 * unit on any other host.
 *
 * @param address the address at which other hosts reach this host
 * @param controlPlane whether the host runs an API server, a controller manager and a scheduler
 */
public record SimulatedHostSpec(String name, String address, boolean member, boolean controlPlane) {
    boolean isStacked() {
        return member && controlPlane;
    }

    /** Returns {@code --listen-client-urls} with IP addresses, because etcd does not start with host names. */
    String listenClientUrls() {
        return isAddressAHostName() ? "https://0.0.0.0:2379" : "https://127.0.0.1:2379," + clientUrl();
    }

    String listenPeerUrls() {
        return isAddressAHostName() ? "https://0.0.0.0:2380" : peerUrl();
    }

    private boolean isAddressAHostName() {
        return !address.matches("[0-9.]+|.*:.*");
    }

    String peerUrl() {
        return "https://" + UrlHostFormatter.formatHostForUrl(address) + ":2380";
    }

    String clientUrl() {
        return "https://" + UrlHostFormatter.formatHostForUrl(address) + ":2379";
    }
}
