package dev.runbook.etcd.operations.encryption;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.encryption.EncryptionPrefix;
import java.util.HashMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Reads every value from etcd itself, and checks that an EncryptionConfiguration can decrypt it. A request to an
 * API server cannot show this, because the watch cache returns objects whose key is gone.
 *
 * @param onlyKey if present, only the key with this name may be used
 */
@StoredName("probe.values-decryptable")
record ValuesDecryptableProbe(ApiServerStorage storage, String configuration, Optional<String> onlyKey)
        implements EncryptionProbe {
    @Override
    public String describe() {
        return onlyKey.map(key -> "no value in etcd needs a key other than " + key)
                .orElse(configuration + " can decrypt every value in etcd");
    }

    @Override
    public ProbeResult check(RemoteShellNode node)
            throws NodeUnreachableException, MemberUnreachableException, EncryptionException {
        var file = EncryptionConfigStager.readConfiguration(node, configuration);
        var keys = EncryptionConfiguration.parse(
                onlyKey.map(file::withOnlyKey).orElse(file).revealText());
        var total = new AtomicInteger();
        var counts = new TreeMap<String, Integer>();
        var examples = new HashMap<String, String>();
        try (var member = storage.openMember(node)) {
            member.visitValues(storage.prefix(), entry -> {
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
            throw new EncryptionException("etcd has no keys under " + storage.prefix());
        }
        if (counts.isEmpty()) {
            return new ProbeResult.ProbeSuccess();
        }
        throw new EncryptionException(counts.entrySet().stream()
                .map(key -> CountFormatter.format(key.getValue(), "value in etcd needs", "values in etcd need")
                        + " the " + key.getKey() + ", such as " + examples.get(key.getKey()))
                .collect(Collectors.joining("; ")));
    }
}
