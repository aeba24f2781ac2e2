package dev.runbook.etcd.core.encryption;

import com.google.protobuf.ByteString;
import dev.runbook.etcd.core.config.KubernetesYaml;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import tools.jackson.databind.JsonNode;

/**
 * The keys of an API server's EncryptionConfiguration, by provider and name. The content of the file is secret. The
 * ciphertext formats are those of Kubernetes (apiserver/pkg/storage/value/encrypt).
 */
public final class EncryptionConfiguration {
    private static final int NONCE_BYTES = 24;
    private static final int TAG_BYTES = 16;
    private static final String IDENTITY = "identity";
    private static final List<String> PROVIDERS = List.of("aescbc", "aesgcm", "secretbox", "kms", IDENTITY);

    /** An encryption key. {@code toString} omits the secret. */
    private record EncryptionKey(String provider, String name, ByteString secret) {
        @Override
        public String toString() {
            return provider + " key " + name;
        }
    }

    private final List<EncryptionKey> keys;
    /** Decrypts the values of {@code kms} providers, whose keys are not in the configuration. */
    @FunctionalInterface
    public interface KmsDecryptor {
        /** Returns the plaintext of the value under the etcd key {@code path}, or empty if no plugin decrypts it. */
        Optional<byte[]> decrypt(KmsEnvelope value, byte[] path);
    }

    private final List<KmsProvider> plugins;
    private final KmsDecryptor kms;

    /** The names of the keys and KMS providers, and {@link #IDENTITY}, by the resource or wildcard that they apply to. */
    private final Map<String, Set<String>> providersByResource;

    private EncryptionConfiguration(
            List<EncryptionKey> keys,
            List<KmsProvider> plugins,
            KmsDecryptor kms,
            Map<String, Set<String>> providersByResource) {
        this.keys = List.copyOf(keys);
        this.plugins = List.copyOf(plugins);
        this.kms = kms;
        this.providersByResource = providersByResource;
    }

    /** Returns a copy that can also decrypt the values of {@code kms} providers. */
    public EncryptionConfiguration withKms(KmsDecryptor decryptor) {
        return new EncryptionConfiguration(keys, plugins, decryptor, providersByResource);
    }

    /** Lists the distinct {@code kms} providers of a configuration, or none if the text is not valid YAML. */
    public static List<KmsProvider> listKmsProviders(String text) {
        return listKmsProviders(KubernetesYaml.readTreeOrMissing(text));
    }

    private static List<KmsProvider> listKmsProviders(JsonNode tree) {
        var providers = new LinkedHashSet<KmsProvider>();
        for (var resource : tree.path("resources")) {
            for (var provider : resource.path("providers")) {
                JsonNode kms = provider.path("kms");
                if (kms.isObject()) {
                    // An abstract socket is written as unix:///@NAME.
                    String socket = kms.path("endpoint").asString("").replaceFirst("^unix:(//)?(/(?=@))?", "");
                    providers.add(new KmsProvider(
                            kms.path("name").asString(""),
                            kms.path("apiVersion").asString("v1"),
                            socket,
                            kms.path("timeout").asString("3s")));
                }
            }
        }
        return List.copyOf(providers);
    }

    /**
     * Parses the content of the file passed to {@code --encryption-provider-config}.
     *
     * @throws IllegalArgumentException if the text is not a valid EncryptionConfiguration. The message is a single line
     *     and does not quote the text.
     */
    public static EncryptionConfiguration parse(String text) {
        JsonNode tree;
        try {
            tree = KubernetesYaml.readTree(text);
        } catch (YamlEngineException e) {
            throw new IllegalArgumentException("the encryption configuration is not valid YAML"
                    + KubernetesYaml.findLine(e)
                            .map(line -> " (line " + line + ")")
                            .orElse(""));
        }
        if (!tree.path("resources").isArray()) {
            throw new IllegalArgumentException(
                    "the file is not an EncryptionConfiguration because it has no `resources` list");
        }
        var keys = new ArrayList<EncryptionKey>();
        var providersByResource = new HashMap<String, Set<String>>();
        for (var resource : tree.path("resources")) {
            var names = new HashSet<String>();
            for (var provider : resource.path("providers")) {
                for (var algorithm : List.of("aescbc", "aesgcm", "secretbox")) {
                    for (var key : provider.path(algorithm).path("keys")) {
                        keys.add(parseKey(algorithm, key));
                        names.add(algorithm + ":" + keys.getLast().name());
                    }
                }
                if (provider.hasNonNull("kms")) {
                    names.add("kms:" + provider.at("/kms/name").asString(""));
                }
                if (provider.hasNonNull(IDENTITY)) {
                    names.add(IDENTITY);
                }
            }
            for (var name : resource.path("resources")) {
                providersByResource
                        .computeIfAbsent(name.asString("").replaceFirst("\\.$", ""), _ -> new HashSet<>())
                        .addAll(names);
            }
        }
        return new EncryptionConfiguration(
                keys, listKmsProviders(tree), (_, _) -> Optional.empty(), providersByResource);
    }

    /** Returns why an API server rejects a configuration when it starts. The reason never contains a secret. */
    public static Optional<String> findStartupProblem(String text) {
        EncryptionConfiguration configuration;
        try {
            configuration = parse(text);
        } catch (IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
        for (EncryptionKey key : configuration.keys) {
            List<Integer> lengths = key.provider().equals("secretbox") ? List.of(32) : List.of(16, 24, 32);
            if (!lengths.contains(key.secret().size())) {
                return Optional.of(
                        "the secret of the " + key + " has " + key.secret().size() + " bytes");
            }
        }
        JsonNode tree = KubernetesYaml.readTree(text);
        if (!Set.of("EncryptionConfiguration", "EncryptionConfig")
                .contains(tree.path("kind").asString(""))) {
            return Optional.of("the kind is not EncryptionConfiguration");
        }
        for (JsonNode resource : tree.path("resources")) {
            if (resource.path("providers").isEmpty()) {
                return Optional.of("an entry of `resources` has no providers");
            }
            for (JsonNode provider : resource.path("providers")) {
                if (PROVIDERS.stream().filter(provider::hasNonNull).count() != 1) {
                    return Optional.of("each provider must be exactly one of " + String.join(", ", PROVIDERS));
                }
            }
        }
        return Optional.empty();
    }

    private static EncryptionKey parseKey(String algorithm, JsonNode key) {
        var name = key.path("name").asString("");
        try {
            return new EncryptionKey(
                    algorithm,
                    name,
                    ByteString.copyFrom(
                            Base64.getDecoder().decode(key.path("secret").asString(""))));
        } catch (IllegalArgumentException notBase64) {
            throw new IllegalArgumentException("the secret of encryption key " + name + " is not valid base64");
        }
    }

    /**
     * Returns whether the API server tries a provider for a resource of the core group. An entry for the resource takes
     * precedence over the wildcards (Kubernetes: encryptionconfig, {@code transformerFromOverrides}).
     *
     * @param prefix the provider and its key, or empty for unencrypted values
     */
    boolean appliesTo(String resource, Optional<EncryptionPrefix> prefix) {
        var name = prefix.map(found -> found.provider() + ":" + found.keyName()).orElse(IDENTITY);
        for (var entry : List.of(resource, "*", "*.*")) {
            var providers = providersByResource.get(entry);
            if (providers != null) {
                return providers.contains(name);
            }
        }
        return prefix.isEmpty();
    }

    /** Returns whether the EncryptionConfiguration has a key or a KMS provider for the given prefix. */
    boolean hasKey(EncryptionPrefix prefix) {
        return prefix.isKms()
                ? plugins.stream().anyMatch(plugin -> plugin.matches(prefix))
                : !findKeys(prefix.provider(), prefix.keyName()).isEmpty();
    }

    /**
     * Returns whether an API server with this configuration can read the value stored under the etcd key {@code path}.
     * A value that a KMS plugin encrypted counts as readable if the configuration names the plugin.
     */
    public boolean canRead(byte[] path, byte[] value) {
        var prefix = EncryptionPrefix.parseFromValue(value);
        if (prefix.isPresent() && prefix.get().isKms()) {
            return hasKey(prefix.get());
        }
        try {
            decrypt(path, value);
            return true;
        } catch (DecryptionException missingOrWrongKey) {
            return false;
        }
    }

    private List<EncryptionKey> findKeys(String provider, String name) {
        return keys.stream()
                .filter(key -> key.provider.equals(provider) && key.name.equals(name))
                .toList();
    }

    /** Decrypts the value stored under the etcd key {@code path}. An unencrypted value is returned unchanged. */
    public byte[] decrypt(byte[] path, byte[] value) throws DecryptionException {
        var envelope = EncryptionPrefix.parseFromValue(value);
        if (envelope.isEmpty()) {
            return value;
        }
        var head = envelope.get();
        var named = findKeys(head.provider(), head.keyName());
        var ciphertext = Arrays.copyOfRange(value, head.length(), value.length);
        var plaintext = head.isKms()
                ? KmsEnvelope.parse(value).flatMap(parsed -> kms.decrypt(parsed, path))
                : named.stream()
                        .flatMap(key ->
                                tryDecrypt(key.provider(), key.secret().toByteArray(), ciphertext, path).stream())
                        .findFirst();
        if (plaintext.isPresent()) {
            return plaintext.get();
        }
        throw new DecryptionException(
                named.isEmpty()
                        ? "the value is encrypted by provider " + head.provider() + " with key " + head.keyName()
                                + (head.isKms()
                                        ? ", which only the KMS plugin can decrypt"
                                        : ", which is not in the configuration")
                        : "the value cannot be decrypted with key " + head.keyName()
                                + " from the encryption configuration: either it was encrypted with a different key of"
                                + " the same name, or the value is corrupt");
    }

    /**
     * Returns the plaintext, or empty if the given encryption key cannot decrypt the value. Different Kubernetes
     * resources may use different keys with the same name.
     */
    static Optional<byte[]> tryDecrypt(String algorithm, byte[] key, byte[] ciphertext, byte[] path) {
        try {
            return Optional.of(
                    switch (algorithm) {
                        case "aescbc" -> decryptAesCbc(key, ciphertext);
                        case "aesgcm" -> decryptAesGcm(key, ciphertext, path);
                        default -> Secretbox.decrypt(key, ciphertext);
                    });
        } catch (GeneralSecurityException
                | IllegalArgumentException
                | IndexOutOfBoundsException wrongKeyOrCorruptValue) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return "EncryptionConfiguration with " + keys.size() + " keys";
    }

    private static byte[] decryptAesCbc(byte[] key, byte[] ciphertext) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/CBC/PKCS5Padding");
        cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, "AES"), new IvParameterSpec(ciphertext, 0, 16));
        return cipher.doFinal(ciphertext, 16, ciphertext.length - 16);
    }

    /** Decrypts an AES-GCM value. The etcd key is authenticated too, so a value cannot be copied to another key. */
    private static byte[] decryptAesGcm(byte[] key, byte[] ciphertext, byte[] path) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, ciphertext, 0, 12));
        cipher.updateAAD(path);
        return cipher.doFinal(ciphertext, 12, ciphertext.length - 12);
    }

    /** Keeps Bouncy Castle out of the enclosing class. Loading it verifies a signed jar, which would delay every start. */
    private static final class Secretbox {
        private Secretbox() {}

        /**
         * Decrypts a NaCl secretbox, which consists of the nonce, the tag and the ciphertext. The first 32 bytes of the key
         * stream are the Poly1305 key.
         */
        static byte[] decrypt(byte[] key, byte[] ciphertext) throws GeneralSecurityException {
            var stream = new XSalsa20Engine();
            stream.init(false, new ParametersWithIV(new KeyParameter(key), Arrays.copyOf(ciphertext, NONCE_BYTES)));
            var tagKey = new byte[32];
            stream.processBytes(tagKey, 0, tagKey.length, tagKey, 0);
            int length = ciphertext.length - NONCE_BYTES - TAG_BYTES;
            var mac = new Poly1305();
            mac.init(new KeyParameter(tagKey));
            mac.update(ciphertext, NONCE_BYTES + TAG_BYTES, length);
            var tag = new byte[TAG_BYTES];
            mac.doFinal(tag, 0);
            if (!MessageDigest.isEqual(tag, Arrays.copyOfRange(ciphertext, NONCE_BYTES, NONCE_BYTES + TAG_BYTES))) {
                throw new AEADBadTagException("secretbox");
            }
            var plain = new byte[length];
            stream.processBytes(ciphertext, NONCE_BYTES + TAG_BYTES, length, plain, 0);
            return plain;
        }
    }

    /**
     * Thrown when an EncryptionConfiguration cannot decrypt a value. The message gives the reason but does not name the
     * object.
     */
    public static final class DecryptionException extends Exception {
        DecryptionException(String message) {
            super(message);
        }
    }
}
