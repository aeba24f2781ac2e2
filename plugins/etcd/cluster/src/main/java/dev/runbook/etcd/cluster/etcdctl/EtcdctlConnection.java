package dev.runbook.etcd.cluster.etcdctl;

import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import java.util.List;

/**
 * The etcdctl binary and the endpoints that a host uses to reach the cluster.
 *
 * @param etcdctl the etcdctl binary on the host or in the host's etcd image
 * @param members the endpoints of healthy members as seen from the host, all of which use the same certificates
 */
public record EtcdctlConnection(EtcdTool.EtcdBinary etcdctl, List<EtcdConnectionConfig> members) {
    public EtcdctlConnection {
        members = List.copyOf(members);
        if (members.isEmpty()) {
            throw new IllegalArgumentException("a membership change requires at least one healthy member");
        }
    }
}
