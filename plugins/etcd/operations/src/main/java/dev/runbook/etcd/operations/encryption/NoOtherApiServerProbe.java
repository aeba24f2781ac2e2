package dev.runbook.etcd.operations.encryption;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Checks that no API server other than those at the given IP addresses holds a lease in etcd. */
@StoredName("probe.no-other-api-server")
record NoOtherApiServerProbe(ApiServerStorage storage, List<String> addresses) implements EncryptionProbe {
    NoOtherApiServerProbe {
        addresses = List.copyOf(addresses);
    }

    @Override
    public String describe() {
        return "every API server that holds a lease in etcd takes part in this run";
    }

    @Override
    public ProbeResult check(RemoteShellNode node) throws NodeUnreachableException, MemberUnreachableException {
        var prefix = storage.prefix() + "masterleases/";
        var known = new ApiServerFacts("", Map.of(), addresses);
        var others = new ArrayList<String>();
        try (var member = storage.openMember(node)) {
            member.visitValues(
                    prefix, lease -> others.add(lease.key().toStringUtf8().substring(prefix.length())));
        }
        others.removeIf(known::hasAddress);
        return others.isEmpty()
                ? new ProbeResult.ProbeSuccess()
                : new ProbeResult.ProbeFailure(
                        "an API server at " + String.join(", ", others)
                                + " uses the same etcd, but does not take part in this run and would not get the new"
                                + " key",
                        true);
    }
}
