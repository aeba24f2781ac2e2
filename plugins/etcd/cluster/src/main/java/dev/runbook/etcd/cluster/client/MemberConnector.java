package dev.runbook.etcd.cluster.client;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;

/** Connects to etcd members through one host. Real and simulated hosts provide it as a service. */
@FunctionalInterface
public interface MemberConnector {
    /**
     * Opens a client for the etcd member at the given address, connecting through this host. The caller must close the
     * client.
     *
     * @throws MemberUnreachableException if the certificates for the member cannot be used
     */
    EtcdMemberClient open(EtcdConnectionConfig access) throws NodeUnreachableException, MemberUnreachableException;
}
