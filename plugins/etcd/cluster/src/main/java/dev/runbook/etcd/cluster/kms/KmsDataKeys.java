package dev.runbook.etcd.cluster.kms;

import dev.runbook.api.action.HostConnection;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.encryption.KmsEnvelope;
import dev.runbook.etcd.core.encryption.KmsException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Decrypts values with the KMS plugin of any host that can. Each data key is requested once, and stays in memory. */
public final class KmsDataKeys implements EncryptionConfiguration.KmsDecryptor {
    private final List<KmsPlugin> plugins = new ArrayList<>();
    private final Function<String, HostConnection> nodes;
    private final Consumer<String> warnings;
    private final Set<String> reported = new HashSet<>();

    private record Request(KmsPlugin plugin, KmsEnvelope.EncryptedKey key) {}

    private final Map<Request, Optional<byte[]>> dataKeys = new HashMap<>();

    /** Creates a decryptor that passes each failure to {@code warnings} once, if no other host makes up for it. */
    public KmsDataKeys(Collection<HostFacts> hosts, Function<String, HostConnection> nodes, Consumer<String> warnings) {
        hosts.forEach(host -> plugins.addAll(KmsPlugin.listOn(host)));
        this.nodes = nodes;
        this.warnings = warnings;
    }

    @Override
    public synchronized Optional<byte[]> decrypt(KmsEnvelope value, byte[] path) {
        List<String> failures = new ArrayList<>();
        for (KmsPlugin plugin : List.copyOf(plugins)) {
            if (plugin.provider().matches(value.key().prefix())) {
                Optional<byte[]> plaintext = dataKeys.computeIfAbsent(
                                new Request(plugin, value.key()), request -> send(request, failures))
                        .flatMap(dataKey -> value.decrypt(dataKey, path));
                if (plaintext.isPresent()) {
                    return plaintext;
                }
            }
        }
        failures.stream().filter(reported::add).forEach(warnings);
        return Optional.empty();
    }

    private Optional<byte[]> send(Request request, List<String> failures) {
        KmsPlugin plugin = request.plugin();
        try {
            return Optional.of(plugin.connect(nodes.apply(plugin.host())).decryptKey(request.key()));
        } catch (KmsException e) {
            failures.add(plugin.host() + ": " + plugin.describe(e));
            if (e.kind() != KmsException.Kind.REJECTED) {
                // Every further request could wait for the timeout.
                plugins.remove(plugin);
            }
            return Optional.empty();
        }
    }
}
