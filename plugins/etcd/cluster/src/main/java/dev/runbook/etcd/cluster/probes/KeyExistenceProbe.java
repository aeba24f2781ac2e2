package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;

/** Checks that a key is present in, or absent from, a member's local data. */
@StoredName("probe.key-existence")
public record KeyExistenceProbe(EtcdConnectionConfig access, String key, boolean present) implements MemberProbe {
    @Override
    public String describe() {
        return key + (present ? " is present" : " is absent") + " at " + access.url();
    }

    @Override
    public ProbeResult check(MemberConnector connector) throws NodeUnreachableException, MemberUnreachableException {
        try (var member = connector.open(access)) {
            if (member.readValue(key).isPresent() == present) {
                return new ProbeResult.ProbeSuccess();
            }
            return new ProbeResult.ProbeFailure(present ? "the etcd key does not exist" : "the etcd key exists");
        }
    }
}
