package dev.runbook.etcd.cluster.action.execution;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.etcd.cluster.action.ControlPlaneProbe;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.model.ApiServerStorage;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.encryption.EncryptionPrefix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Evaluates the probes that guard the rotation of an encryption key. */
record EncryptionProbes(RemoteShellNode node) {
    ProbeResult evaluate(ControlPlaneProbe.EncryptionProbe probe)
            throws NodeUnreachableException, MemberUnreachableException {
        try {
            return switch (probe) {
                case ControlPlaneProbe.NoOtherApiServerProbe leases -> checkLeases(leases);
                case ControlPlaneProbe.ValuesDecryptableProbe values -> checkValues(values);
                case ControlPlaneProbe.RewritePermittedProbe(var api, var configuration) -> {
                    try (var client = TunnelledApiClient.open(node, api)) {
                        new ObjectRewriter(client, EncryptionConfigStager.readConfiguration(node, configuration))
                                .checkPermissions();
                    }
                    yield new ProbeResult.ProbeSuccess();
                }
            };
        } catch (EncryptionException | IllegalArgumentException e) {
            return new ProbeResult.ProbeFailure(String.valueOf(e.getMessage()), true);
        }
    }

    private ProbeResult checkLeases(ControlPlaneProbe.NoOtherApiServerProbe probe)
            throws NodeUnreachableException, MemberUnreachableException {
        var prefix = probe.storage().prefix() + "masterleases/";
        var known = new ApiServerFacts("", Map.of(), probe.addresses());
        var others = new ArrayList<String>();
        try (var member = openMember(probe.storage())) {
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

    private ProbeResult checkValues(ControlPlaneProbe.ValuesDecryptableProbe probe)
            throws NodeUnreachableException, MemberUnreachableException, EncryptionException {
        var file = EncryptionConfigStager.readConfiguration(node, probe.configuration());
        var keys = EncryptionConfiguration.parse(
                probe.onlyKey().map(file::withOnlyKey).orElse(file).revealText());
        var total = new AtomicInteger();
        var counts = new TreeMap<String, Integer>();
        var examples = new HashMap<String, String>();
        try (var member = openMember(probe.storage())) {
            member.visitValues(probe.storage().prefix(), entry -> {
                total.incrementAndGet();
                var value = entry.value().toByteArray();
                if (!keys.canRead(entry.key().toByteArray(), value)) {
                    var prefix = EncryptionPrefix.parseFromValue(value).orElseThrow();
                    var name = prefix.provider() + " key " + prefix.keyName();
                    counts.merge(name, 1, Integer::sum);
                    examples.putIfAbsent(name, entry.key().toStringUtf8());
                }
            });
        }
        // An API server always stores some objects. Finding none means that the wrong data was searched.
        if (total.get() == 0) {
            throw new EncryptionException(
                    "etcd has no keys under " + probe.storage().prefix());
        }
        if (counts.isEmpty()) {
            return new ProbeResult.ProbeSuccess();
        }
        throw new EncryptionException(counts.entrySet().stream()
                .map(key -> CountFormatter.format(key.getValue(), "value in etcd needs", "values in etcd need")
                        + " the " + key.getKey() + ", such as " + examples.get(key.getKey()))
                .collect(Collectors.joining("; ")));
    }

    /** Connects to the first member that responds, as an API server would. */
    private EtcdMemberClient openMember(ApiServerStorage storage)
            throws NodeUnreachableException, MemberUnreachableException {
        var failures = new ArrayList<String>();
        for (var endpoint : storage.endpoints()) {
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
