package dev.runbook.etcd.core.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.LocalBinaries;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration.DecryptionException;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests decryption of values that Go's libraries encrypted in the same way as the Kubernetes API server. */
class EncryptionConfigurationTest {
    private static final byte[] PATH = "/registry/secrets/shop/payment".getBytes(UTF_8);
    private static final String SECRET = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
    private static final Map<String, String> VALUES = Map.of(
            "aescbc",
            "azhzOmVuYzphZXNjYmM6djE6a2V5MTpzaXh0ZWVuIGJ5dGVzIGl2ar8dATFubZh+aAoKPKSslWaUt0JgOm11DSnF2VbBt2PyhfVB"
                    + "eQCEWYDfUfVmGnW7XCDoCbhk/I4f2p0SjJO6kRQH31xJiCsJxmpGhd8PMsZJpbLJTQLq0iPNBvC7qLi5MHn1eF8OME7EbLaE"
                    + "PKdTPlgYx+3CbEjdKGwHgTRSJYo=",
            "aesgcm",
            "azhzOmVuYzphZXNnY206djE6a2V5MTp0d2VsdmUgYnl0ZXM6m2kYsdzcG9bcnalvxMcJ/2SoRCkLHpW6I32BNaZwtjyAzOywy1jK"
                    + "uesS6Y2sN3Rhuz3/hPsPzBFMogHmiZ7phLy8uRJUHpTq1d0eDHYWm88iAwVr9Q8inF+erXRKuE6cYPImhuK3esmrNaw0wdHZ"
                    + "PAM506iqHAyUdkRJ6ydhueA1v78=",
            "secretbox",
            "azhzOmVuYzpzZWNyZXRib3g6djE6a2V5MTp0d2VudHktZm91ciBieXRlcyBub25jZSEMCIRvVbNDm5JyHCBmp+9d7cknNHVDksFU"
                    + "nRSzeE1ybiUw3bPCajScIn/snFMrd2MNAKTHaheL806w6mS7U7fA9IouHr6g3BSu8OT9LZM4ztiOoNqZ4BfGYSRkgkjrspw7"
                    + "3rrqbnzN2SBD+nAq+ShfkH01nMCt26wcndmNr7tNVTWVhBQ=");

    private static EncryptionConfiguration configurationWithKey(String provider, String name, String secret) {
        return EncryptionConfiguration.parse("""
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
            - resources: [secrets]
              providers:
              - identity: {}
              - %s:
                  keys:
                  - {name: %s, secret: %s}
            """.formatted(provider, name, secret));
    }

    private static byte[] storedValue(String provider) {
        return Base64.getDecoder().decode(VALUES.getOrDefault(provider, ""));
    }

    @Test
    void decryptsValuesOfEveryEncryptionProvider() throws DecryptionException {
        for (var provider : VALUES.keySet()) {
            assertThat(configurationWithKey(provider, "key1", SECRET).decrypt(PATH, storedValue(provider)))
                    .as(provider)
                    .asString(UTF_8)
                    .contains("\"name\":\"payment\"", "aHVudGVyMg==");
        }
    }

    @Test
    void reportsDecryptionFailuresWithoutRevealingSecrets() {
        var other = Base64.getEncoder().encodeToString(new byte[32]);
        for (var provider : VALUES.keySet()) {
            assertThatThrownBy(
                            () -> configurationWithKey(provider, "key2", SECRET).decrypt(PATH, storedValue(provider)))
                    .hasMessage("the value is encrypted by provider " + provider
                            + " with key key1, which is not in the configuration");
            assertThatThrownBy(
                            () -> configurationWithKey(provider, "key1", other).decrypt(PATH, storedValue(provider)))
                    .hasMessageContaining("a different key of the same name");
            var damaged = storedValue(provider);
            damaged[damaged.length - 20] ^= 1;
            if (!provider.equals("aescbc")) {
                assertThatThrownBy(() ->
                                configurationWithKey(provider, "key1", SECRET).decrypt(PATH, damaged))
                        .hasMessageContaining("the value is corrupt");
            }
        }
        assertThatThrownBy(() -> configurationWithKey("aesgcm", "key1", SECRET)
                        .decrypt("/another/key".getBytes(UTF_8), storedValue("aesgcm")))
                .isInstanceOf(DecryptionException.class);
        assertThatThrownBy(() -> configurationWithKey("aescbc", "key1", SECRET)
                        .decrypt(PATH, "k8s:enc:kms:v2:vault:x".getBytes(UTF_8)))
                .hasMessageContaining("only the KMS plugin");
    }

    @Test
    void findsRequiredEncryptionKeysMissingFromConfiguration(@TempDir Path directory) throws Exception {
        var file = directory.resolve("encrypted.db");
        try (var compressed = Objects.requireNonNull(getClass().getResourceAsStream("/etcd/atrest/encrypted.db.gz"));
                var decompressed = new GZIPInputStream(compressed)) {
            Files.copy(decompressed, file);
        }
        try (var opened = SnapshotFile.open(file)) {
            var view = KeyspaceView.openAtLatestRevision(opened);
            var objects = EncryptedObjects.collectFromSnapshot(view);
            var other = Base64.getEncoder().encodeToString(new byte[32]);
            assertThat(objects.findMissingKeys(Optional.empty(), "/registry/"))
                    .containsExactlyInAnyOrder(
                            "key1 (aescbc, 1 object)", "key1 (aesgcm, 1 object)", "key1 (secretbox, 1 object)");
            assertThat(objects.findMissingKeys(
                            Optional.of(configurationWithKey("aesgcm", "key1", SECRET)), "/registry/"))
                    .containsExactlyInAnyOrder("key1 (aescbc, 1 object)", "key1 (secretbox, 1 object)");
            assertThat(objects.findMissingKeys(
                            Optional.of(configurationWithKey("aesgcm", "key1", other)), "/registry/"))
                    .contains("key1 (aesgcm, 1 object; the configuration has a different key with the same name)");
            assertThat(objects.findMissingKeys(
                            Optional.of(EncryptionConfiguration.parse("""
                resources:
                - {resources: [pods], providers: [aesgcm: {keys: [{name: key1, secret: %s}]}]}
                - {resources: ['*.'], providers: [kms: {name: vault}]}
                """.formatted(SECRET))), "/registry/"))
                    .contains("key1 (aesgcm, 1 object; the configuration does not list this key for secrets)");
        }
    }

    @Test
    void requiresIdentityForSecretsFromBeforeTheEncryption(@TempDir Path directory) throws Exception {
        LocalBinaries.require("etcd", "etcdctl");
        try (var etcd = LocalEtcd.start(directory, "data", LocalEtcd.newPeerUrl(), "plain")
                .awaitReady()) {
            etcd.etcdctl("put", "/registry/secrets/shop/old", "{}");
            etcd.etcdctl("put", "/registry/secrets/shop/new", "k8s:enc:kms:v2:vault:x");
            etcd.etcdctl("put", "/registry/configmaps/shop/plain", "{}");
            etcd.etcdctl("snapshot", "save", "plain.db");
        }
        var configuration = "resources: [{resources: [secrets], providers: [kms: {name: vault, apiVersion: v2}%s]}]";
        try (var opened = SnapshotFile.open(directory.resolve("plain.db"))) {
            var objects = EncryptedObjects.collectFromSnapshot(KeyspaceView.openAtLatestRevision(opened));

            assertThat(objects.findMissingKeys(
                            Optional.of(EncryptionConfiguration.parse(configuration.formatted(""))), "/registry/"))
                    .containsExactly("identity (the provider for unencrypted secrets, 1 object)");
            assertThat(objects.findMissingKeys(
                            Optional.of(EncryptionConfiguration.parse(configuration.formatted(""))), "/other/"))
                    .isEmpty();
            assertThat(objects.findMissingKeys(
                            Optional.of(EncryptionConfiguration.parse(configuration.formatted(", identity: {}"))),
                            "/registry/"))
                    .isEmpty();
        }
    }

    @Test
    void returnsUnencryptedValuesUnchanged() throws DecryptionException {
        var plain = "{}".getBytes(UTF_8);
        assertThat(configurationWithKey("aescbc", "key1", SECRET).decrypt(PATH, plain))
                .isSameAs(plain);
    }

    @Test
    void rejectsInvalidConfigurationWithoutRevealingItsContent() {
        for (var text : new String[] {"hunter2", "resources: [hunter2", "kind: Pod\nmetadata: {name: hunter2}"}) {
            assertThatThrownBy(() -> EncryptionConfiguration.parse(text))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageNotContaining("hunter2");
        }
        assertThatThrownBy(() -> configurationWithKey("aescbc", "key1", "'*hunter2*'"))
                .hasMessage("the secret of encryption key key1 is not valid base64");
    }

    @Test
    void explainsWhyApiServerWouldRejectConfiguration() {
        String valid = """
            kind: EncryptionConfiguration
            resources:
            - resources: [secrets]
              providers:
              - aescbc: {keys: [{name: first, secret: MDEyMzQ1Njc4OWFiY2RlZg==}]}
              - identity: {}
            """;

        assertThat(EncryptionConfiguration.findStartupProblem(valid)).isEmpty();
        assertThat(EncryptionConfiguration.findStartupProblem(valid.replace("MDEy", "")))
                .contains("the secret of the aescbc key first has 13 bytes");
        assertThat(EncryptionConfiguration.findStartupProblem(valid.replace("aescbc", "aes-cbc")))
                .isPresent();
        assertThat(EncryptionConfiguration.findStartupProblem(valid.replace("kind", "type")))
                .isPresent();
    }
}
