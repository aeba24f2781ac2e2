package dev.runbook.etcd.cluster.model;

import java.util.List;

/**
 * The place where an API server stores its objects, as its own flags describe it.
 *
 * @param endpoints the members in {@code --etcd-servers}, with the API server's client certificate
 * @param prefix the value of {@code --etcd-prefix}, with a leading and a final slash
 */
public record ApiServerStorage(List<EtcdConnectionConfig> endpoints, String prefix) {
    public ApiServerStorage {
        endpoints = List.copyOf(endpoints);
    }
}
