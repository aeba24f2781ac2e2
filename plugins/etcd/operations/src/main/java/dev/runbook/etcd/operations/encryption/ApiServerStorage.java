package dev.runbook.etcd.operations.encryption;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import java.util.ArrayList;
import java.util.List;

/**
 * The place where an API server stores its objects, as its own flags describe it.
 *
 * @param endpoints the members in {@code --etcd-servers}, with the API server's client certificate
 * @param prefix the value of {@code --etcd-prefix}, with a leading and a final slash
 */
record ApiServerStorage(List<EtcdConnectionConfig> endpoints, String prefix) {
    ApiServerStorage {
        endpoints = List.copyOf(endpoints);
    }

    /** Connects to the first member that responds, as an API server would. */
    EtcdMemberClient openMember(RemoteShellNode node) throws NodeUnreachableException, MemberUnreachableException {
        var failures = new ArrayList<String>();
        for (var endpoint : endpoints) {
            var member = EtcdMemberClient.open(node, endpoint);
            try {
                if (member.readStatus().leaderId().isPresent()) {
                    return member;
                }
                failures.add(endpoint.url() + " has no leader");
            } catch (MemberUnreachableException e) {
                failures.add(e.getMessage());
            }
            member.close();
        }
        throw new MemberUnreachableException(String.join("; ", failures));
    }
}
