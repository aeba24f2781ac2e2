package dev.runbook.etcd.cluster.kms;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.runbook.api.action.HostConnection;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.etcd.cluster.facts.EncryptionConfigFile;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.core.encryption.EncryptedObjects.KmsSample;
import dev.runbook.etcd.core.encryption.EncryptionPrefix;
import dev.runbook.etcd.core.encryption.KmsEnvelope;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what is concluded from curl's output. {@code KeyRotationTest} uses real plugins and API servers. */
class KmsPluginTest {
    private static final String PATH = "/registry/secrets/shop/db";
    private static final String DATA_KEY = "a data key of just 32 characters";
    private static final String HEAD = "HTTP/2 200\r\n";
    private static final String HEALTHY = respond("\22\2ok");

    private final List<String> calls = new ArrayList<>();

    private static String respond(String message) {
        return HEAD + "\r\n\0\0\0\0" + (char) message.length() + message + "grpc-status: 0\r\n\n0";
    }

    private static String respondWithKey(String key) {
        return respond("\n" + (char) key.length() + key);
    }

    private static HostFacts hostWithPluginAt(String name, String socket) {
        var file = new EncryptionConfigFile("/config", Optional.of(new SensitiveString("""
            resources: [{providers: [kms: {apiVersion: v2, name: vault, endpoint: "unix://%s", timeout: 5s}]}]
            """.formatted(socket))));
        HostFacts host = SampleFacts.stacked().of(name);
        return FactEdits.copy(host, Map.of("encryption", Optional.of(file)));
    }

    /** Returns a host on which curl prints the given output for each method. */
    private HostConnection connect(String name, UnaryOperator<String> outputByMethod) {
        return new HostConnection() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public List<HostQueryResult> query(List<HostQuery> queries, Duration deadline) {
                String method = ((KmsCallQuery) queries.getFirst()).method().replaceFirst(".*/", "");
                calls.add(name + " " + method);
                byte[] output = outputByMethod.apply(method).getBytes(ISO_8859_1);
                return List.of(
                        new HostQueryResult.TextResult(Base64.getMimeEncoder().encodeToString(output)));
            }

            @Override
            public <T> T service(Class<T> type) {
                throw new IllegalStateException("the host has no services");
            }
        };
    }

    private static KmsEnvelope encrypt(String keyId) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        var key = new SecretKeySpec(DATA_KEY.getBytes(ISO_8859_1), "AES");
        cipher.init(Cipher.ENCRYPT_MODE, key, new GCMParameterSpec(128, new byte[12]));
        cipher.updateAAD(PATH.getBytes(ISO_8859_1));
        var data = ByteString.copyFrom(new byte[12]).concat(ByteString.copyFrom(cipher.doFinal(new byte[] {42})));
        var prefix = new EncryptionPrefix("kms", "v2", "vault", 21);
        return new KmsEnvelope(
                new KmsEnvelope.EncryptedKey(prefix, keyId, ByteString.copyFromUtf8("x"), List.of()), data, false);
    }

    private List<Problem> checkKeys(String socket, UnaryOperator<String> outputByMethod)
            throws GeneralSecurityException {
        return new KmsKeyCheck(connect("cp1", outputByMethod), hostWithPluginAt("cp1", socket))
                .check(List.of(new KmsSample(PATH, encrypt("k1"), 3), new KmsSample(PATH, encrypt("k2"), 1)));
    }

    @ParameterizedTest
    @CsvSource({
        "missing, the socket does not exist",
        "7, the connection is refused",
        "28, the request timed out after 6 s",
        "56, the connection is closed without a response"
    })
    void reportsPluginThatDoesNotAnswer(String status, String reason) {
        assertThat(KmsPlugin.checkAll(connect("cp1", _ -> status), hostWithPluginAt("cp1", "/@kms")))
                .singleElement()
                .satisfies(found ->
                        assertThat(found.unmetReason()).contains("the KMS plugin does not answer at @kms: " + reason));
    }

    @Test
    void reportsPluginThatIsUnhealthyOrCannotEncrypt() {
        HostFacts host = hostWithPluginAt("cp1", "/@kms");
        assertThat(KmsPlugin.checkAll(connect("cp1", _ -> respond("\22\6sealed")), host)
                        .getFirst()
                        .unmetReason())
                .contains("the KMS plugin reports an error at @kms: its status is \"sealed\"");

        String denied = HEAD + "grpc-status: 7\r\ngrpc-message: 100%25 denied%1B\r\n\r\n\n0";
        var node = connect("cp1", method -> method.equals("Status") ? HEALTHY : denied);
        assertThat(KmsPlugin.checkAll(node, host).getFirst().unmetReason())
                .contains("the KMS plugin reports an error at @kms: 100% denied%1B");
    }

    @ParameterizedTest
    @CsvSource({"/@kms, 127, curl is not installed", "/@kms, 2, HTTP/2", "/unmounted/socket, 7, no hostPath volume"})
    void onlyWarnsIfPluginCannotBeAsked(String socket, String status, String reason) throws GeneralSecurityException {
        assertThat(KmsPlugin.checkAll(connect("cp1", _ -> status), hostWithPluginAt("cp1", socket)))
                .isEmpty();
        assertThat(checkKeys(socket, _ -> status))
                .singleElement()
                .matches(problem -> !problem.isError() && problem.code().equals("kms-not-checked"))
                .satisfies(problem -> assertThat(problem.summary()).contains(reason));
    }

    @Test
    void translatesSocketPathOfContainer() {
        var file = hostWithPluginAt("cp1", "/kms/socket").encryption().orElseThrow();
        var manifest = """
            spec:
              containers: [{name: sidecar}, {name: kube-apiserver, volumeMounts: [{name: a, mountPath: /kms}]}]
              volumes: [{name: a, hostPath: {path: /run/vault}}]
            """;
        assertThat(KmsPlugin.list("cp1", file, Optional.of(manifest)).getFirst().socket())
                .contains("/run/vault/socket");
    }

    @Test
    void rejectsKeyThatDoesNotDecryptTheValue() throws GeneralSecurityException {
        assertThat(checkKeys("/@kms", method -> method.equals("Decrypt") ? respondWithKey(DATA_KEY) : HEALTHY))
                .isEmpty();

        String otherKey = DATA_KEY.replace('a', 'b');
        assertThat(checkKeys("/@kms", method -> method.equals("Decrypt") ? respondWithKey(otherKey) : HEALTHY))
                .hasSize(2)
                .allMatch(problem -> problem.isError() && problem.code().equals("encryption-key-missing"))
                .first()
                .satisfies(problem -> assertThat(problem.summary())
                        .contains("the key k1", "3 objects, such as " + PATH, "a different key with the same ID")
                        .doesNotContain(otherKey));
    }

    @Test
    void waitsOnlyOnceForPluginThatHangsWhileDecrypting() throws GeneralSecurityException {
        assertThat(checkKeys("/@kms", method -> method.equals("Decrypt") ? "28" : HEALTHY))
                .singleElement()
                .matches(Problem::isError);
        assertThat(calls).containsOnlyOnce("cp1 Decrypt");
    }

    @Test
    void requestsEachDataKeyOnceFromAHostThatAnswers() throws GeneralSecurityException {
        List<String> warnings = new ArrayList<>();
        var keys = new KmsDataKeys(
                List.of(hostWithPluginAt("cp1", "/@kms"), hostWithPluginAt("cp2", "/@kms")),
                name -> connect(name, _ -> name.equals("cp1") ? "28" : respondWithKey(DATA_KEY)),
                warnings::add);

        for (String keyId : List.of("k1", "k2", "k1")) {
            assertThat(keys.decrypt(encrypt(keyId), PATH.getBytes(ISO_8859_1))).contains(new byte[] {42});
        }

        assertThat(calls).containsExactly("cp1 Decrypt", "cp2 Decrypt", "cp2 Decrypt");
        assertThat(warnings).isEmpty();
        assertThat(keys.decrypt(encrypt("k1"), "/another/key".getBytes(ISO_8859_1)))
                .isEmpty();
    }
}
