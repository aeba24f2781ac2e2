package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;

/**
 * Checks the number of keys in an etcd member's in-memory index at a revision. This check complements HashKV, which
 * reads only the database file.
 */
@StoredName("probe.key-count")
public record KeyCountProbe(EtcdConnectionConfig access, long revision, long keys) implements MemberProbe {
    @Override
    public String describe() {
        return "the member at " + access.url() + " has " + CountFormatter.format(keys, "key") + " at revision "
                + revision;
    }

    @Override
    public String describeProgress() {
        return "counting the keys at " + access.url();
    }

    @Override
    public ProbeResult check(MemberConnector connector) throws NodeUnreachableException, MemberUnreachableException {
        try (var member = connector.open(access)) {
            long found = member.countKeys(revision);
            return found == keys
                    ? new ProbeResult.ProbeSuccess()
                    : new ProbeResult.ProbeFailure("the member has " + CountFormatter.format(found, "key"));
        }
    }
}
