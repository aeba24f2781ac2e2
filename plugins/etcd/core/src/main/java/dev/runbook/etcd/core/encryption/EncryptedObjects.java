package dev.runbook.etcd.core.encryption;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** The encrypted objects in a snapshot, grouped by encryption key, with one sample value for each key. */
public final class EncryptedObjects {
    /** No API server becomes ready unless it can list these resources. Their keys have the names that a configuration uses. */
    private static final List<String> ESSENTIAL_RESOURCES = List.of("secrets", "configmaps");

    /** One of the values that need the same key of a KMS plugin. All values of a KMS v1 provider count as one group. */
    public record KmsSample(String etcdKey, KmsEnvelope envelope, long count) {
        public boolean isDecryptedBy(byte[] dataKey) {
            return envelope.decrypt(dataKey, etcdKey.getBytes(StandardCharsets.UTF_8))
                    .isPresent();
        }
    }

    /**
     * A sample encrypted value and the number of objects that use its encryption key. This is a class rather than a
     * record, because it holds arrays.
     */
    private static final class EncryptedValueSample {
        private final byte[] path;
        private final byte[] value;
        /** The key prefixes, such as {@code /registry/secrets/}, of the essential resources that use the key. */
        private final Set<String> directories = new HashSet<>();

        private long count;

        EncryptedValueSample(MvccKeyValue key) {
            this.path = key.keyAsBytes();
            this.value = key.valueBytes();
        }
    }

    private record KmsKeyName(EncryptionPrefix prefix, String keyId) {}

    private final Map<EncryptionPrefix, EncryptedValueSample> samples = new LinkedHashMap<>();
    private final Map<KmsKeyName, KmsSample> kmsSamples = new LinkedHashMap<>();

    private final KeyspaceView snapshot;

    private EncryptedObjects(KeyspaceView snapshot) {
        this.snapshot = snapshot;
    }

    public static EncryptedObjects collectFromSnapshot(KeyspaceView snapshot) throws InvalidSnapshotException {
        var found = new EncryptedObjects(snapshot);
        snapshot.forEachEncryptedKey(found::recordEncryptedObject);
        return found;
    }

    private void recordEncryptedObject(MvccKeyValue key) {
        var start = key.value().asSlice(0, Math.min(key.value().byteSize(), EncryptionPrefix.MAX_LENGTH));
        EncryptionPrefix.parseFromValue(MappedMemoryReader.copyToByteArray(start))
                .ifPresent(prefix -> {
                    var sample = samples.computeIfAbsent(prefix, _ -> new EncryptedValueSample(key));
                    sample.count++;
                    var name = key.keyAsString();
                    for (var resource : ESSENTIAL_RESOURCES) {
                        int position = name.indexOf("/" + resource + "/");
                        if (position >= 0) {
                            sample.directories.add(name.substring(0, position) + "/" + resource + "/");
                        }
                    }
                    if (prefix.isKms()) {
                        KmsEnvelope.parse(key.valueBytes()).ifPresent(envelope -> recordKmsObject(key, envelope));
                    }
                });
    }

    private void recordKmsObject(MvccKeyValue key, KmsEnvelope envelope) {
        kmsSamples.merge(
                new KmsKeyName(envelope.key().prefix(), envelope.key().keyId()),
                new KmsSample(key.keyAsString(), envelope, 1),
                (first, _) -> new KmsSample(first.etcdKey(), first.envelope(), first.count() + 1));
    }

    /** Returns one value for each key ID of each {@code kms} provider. */
    public List<KmsSample> listKmsSamples() {
        return List.copyOf(kmsSamples.values());
    }

    /**
     * Describes each encryption key that the snapshot needs but the EncryptionConfiguration lacks, including the number
     * of affected objects. Descriptions contain no secrets. A KMS provider counts as present if the configuration names
     * it. Unencrypted objects need the provider {@code identity}. The snapshot must still be open.
     *
     * @param configuration the API server's EncryptionConfiguration, or empty if the API server has none
     * @param keyPrefix the value of {@code --etcd-prefix}, with a leading and a final slash
     */
    public List<String> findMissingKeys(Optional<EncryptionConfiguration> configuration, String keyPrefix)
            throws InvalidSnapshotException {
        var missing = new ArrayList<String>();
        samples.forEach((name, sample) -> {
            var description = name.keyName() + " (" + name.provider() + (name.isKms() ? " " + name.version() : "")
                    + ", " + sample.count + (sample.count == 1 ? " object" : " objects");
            if (configuration.isEmpty() || !configuration.get().hasKey(name)) {
                missing.add(description + ")");
            } else if (!configuration.get().canRead(sample.path, sample.value)) {
                missing.add(description + "; the configuration has a different key with the same name)");
            } else {
                ESSENTIAL_RESOURCES.stream()
                        .filter(resource -> sample.directories.contains(keyPrefix + resource + "/"))
                        .filter(resource -> !configuration.get().appliesTo(resource, Optional.of(name)))
                        .forEach(resource -> missing.add(
                                description + "; the configuration does not list this key for " + resource + ")"));
            }
        });
        for (var resource : ESSENTIAL_RESOURCES) {
            if (configuration.isPresent() && !configuration.get().appliesTo(resource, Optional.empty())) {
                var count = new AtomicLong();
                snapshot.forEachUnencryptedKeyIn(
                        directory -> directory.startsWith(keyPrefix + resource + "/"), _ -> count.incrementAndGet());
                if (count.get() > 0) {
                    missing.add("identity (the provider for unencrypted " + resource + ", " + count
                            + (count.get() == 1 ? " object)" : " objects)"));
                }
            }
        }
        return missing;
    }
}
