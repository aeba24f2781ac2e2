package dev.runbook.etcd.core.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObjectsTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
        /registry/configmaps/shop/cfg, configmaps, shop, cfg, ConfigMap
        /registry/minions/n1, nodes, '', n1, Node
        /registry/services/specs/shop/web, services, shop, web, Service
        /registry/services/endpoints/shop/web, endpoints, shop, web, Endpoints
        /registry/example.org/policies/shop/p, example.org/policies, shop, p, policies.example.org
        /registry/apiregistration.k8s.io/apiservices/v1., apiregistration.k8s.io/apiservices, '', v1., APIService
        /registry/ranges/serviceips, ranges, '', serviceips, ranges
        compact_rev_key, '', '', compact_rev_key, ''
        """)
    void parsesObjectIdentityFromKey(String key, String resource, String namespace, String name, String kind) {
        assertThat(RegistryKey.of(key)).isEqualTo(new RegistryKey(resource, namespace, name));
        assertThat(RegistryKey.of(key).isKind(kind)).isTrue();
        assertThat(RegistryKey.of(key).isKind("Nothing")).isFalse();
    }

    @Test
    void redactsSecretValuesUnlessUserRequestsThem() throws Exception {
        byte[] protobuf = encodeProtobufObject(
                "Secret",
                encodeField(
                        1,
                        encodeField(1, "token"),
                        encodeField(
                                12,
                                encodeField(1, "kubectl.kubernetes.io/last-applied-configuration"),
                                encodeField(2, "{hunter2}"))),
                encodeField(2, encodeField(1, "password"), encodeField(2, "hunter2")),
                encodeField(3, "Opaque"));
        byte[] json = """
            {"kind":"Secret","metadata":{"annotations":{"kubectl.kubernetes.io/last-applied-configuration":"hunter2"}},\
            "data":{"password":"hunter2"},"stringData":{"p":"hunter2"}}\
            """.getBytes(UTF_8);
        for (byte[] value : new byte[][] {protobuf, json}) {
            assertThat(ObjectYamlRenderer.toYaml(
                            StoredObject.of(value), value, ObjectYamlRenderer.SecretVisibility.HIDDEN))
                    .contains("password: (hidden)")
                    .doesNotContain("hunter2")
                    .doesNotContain("aHVudGVyMg");
        }
        assertThat(ObjectYamlRenderer.toYaml(
                        StoredObject.of(protobuf), protobuf, ObjectYamlRenderer.SecretVisibility.SHOWN))
                .contains("password: \"aHVudGVyMg==\"")
                .contains("type: Opaque");
    }

    @Test
    void keepsRawBytesOfUnknownProtobufKind() throws Exception {
        byte[] value = encodeProtobufObject(
                "Widget", encodeField(1, encodeField(1, "p"), encodeField(3, "shop")), encodeField(2, "x"));
        StoredObject object = StoredObject.of(value);

        assertThat(ObjectYamlRenderer.toYaml(object, value, ObjectYamlRenderer.SecretVisibility.HIDDEN))
                .isEqualTo("""
                    apiVersion: v1
                    kind: Widget
                    metadata:
                      name: p
                      namespace: shop
                    raw-protobuf: "CgkKAXAaBHNob3ASAXg="
                    """);
        assertThat(KubernetesObjectExtractor.extract(new RegistryKey("widgets", "shop", "p"), value)
                        .complete())
                .isFalse();
    }

    @Test
    void listsUndecodedFields() throws Exception {
        var key = new RegistryKey("configmaps", "", "cfg");
        byte[] newer = encodeProtobufObject("ConfigMap", encodeField(1, encodeField(1, "cfg")), encodeField(77, "new"));
        byte[] damaged = encodeProtobufObject("ConfigMap", encodeField(1, "x"));

        assertThat(KubernetesObjectExtractor.extract(key, newer))
                .isEqualTo(new KubernetesObjectExtractor.ExtractedFile(
                        false, """
                            # not decoded by this version of runbook: field number 77
                            apiVersion: v1
                            kind: ConfigMap
                            metadata:
                              name: cfg
                            """, RestoreStage.CONFIG_MAPS, List.of("unknown field: field number 77")));
        assertThat(KubernetesObjectExtractor.extract(key, damaged).complete()).isFalse();
        assertThat(KubernetesObjectExtractor.extract(key, damaged).yaml())
                .startsWith("# corrupt object: ")
                .contains("raw: ");
        assertThatThrownBy(() -> ObjectYamlRenderer.toYaml(
                        StoredObject.of(damaged), damaged, ObjectYamlRenderer.SecretVisibility.SHOWN))
                .isInstanceOf(IOException.class);
    }

    @Test
    void stripsServerManagedFieldsFromExtractedObjects() throws Exception {
        byte[] json = """
            {"apiVersion":"v1","kind":"Secret","metadata":{"name":"s","namespace":"shop","uid":"u","resourceVersion":"7",\
            "generation":1,"creationTimestamp":"2026-01-01T00:00:00Z","managedFields":[{}],"ownerReferences":[{}],\
            "labels":{"uid":"kept"}},"data":{"status":"eA=="},"status":{"uid":"u"}}\
            """.getBytes(UTF_8);
        byte[] protobuf = encodeProtobufObject(
                "ConfigMap",
                encodeField(
                        1,
                        encodeField(1, "cfg"),
                        encodeField(3, "shop"),
                        encodeField(5, "u"),
                        encodeField(8),
                        encodeField(13, encodeField(1, "Deployment"))),
                encodeField(2, encodeField(1, "uid"), encodeField(2, "kept")));

        assertThat(KubernetesObjectExtractor.extract(new RegistryKey("secrets", "shop", "s"), json)
                        .yaml())
                .isEqualTo("""
                    apiVersion: v1
                    kind: Secret
                    metadata:
                      name: s
                      namespace: shop
                      labels:
                        uid: kept
                    data:
                      status: "eA=="
                    """);
        assertThat(KubernetesObjectExtractor.extract(new RegistryKey("configmaps", "shop", "cfg"), protobuf)
                        .yaml())
                .isEqualTo("""
                    apiVersion: v1
                    kind: ConfigMap
                    metadata:
                      name: cfg
                      namespace: shop
                    data:
                      uid: kept
                    """);
    }

    @Test
    void doesNotExtractObjectThatKubectlWouldReadAsList() {
        var file = extractJson("example.org/carts", """
            {"apiVersion":"example.org/v1","kind":"Cart","metadata":{"name":"a","namespace":"shop"},"items":["apple"]}
            """);

        assertThat(file.complete()).isFalse();
        assertThat(file.notes()).singleElement().asString().contains("list of other objects", "runbook undelete");
    }

    @Test
    void doesNotExtractObjectWhoseNamespaceDiffersFromItsKey() {
        var file = extractJson("configmaps", """
            {"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","namespace":"other"}}
            """);

        assertThat(file.complete()).isFalse();
    }

    @Test
    void keepsStatusOfCustomResource() {
        var file = extractJson("example.org/ledgers", """
            {"apiVersion":"example.org/v1","kind":"Ledger","metadata":{"name":"a","namespace":"shop"},"status":{"last":7}}
            """);

        assertThat(file.yaml()).endsWith("status:\n  last: 7\n");
    }

    @Test
    void saysThatRecreatedSigningRequestLosesItsApproval() {
        var file = extractJson("certificatesigningrequests", """
                {"apiVersion": "certificates.k8s.io/v1", "kind": "CertificateSigningRequest",
                "metadata": {"name": "a", "namespace": "shop"}, "status": {"conditions": [{"type": "Approved"}]}}
                """);

        assertThat(file.notes()).singleElement().asString().contains("`kubectl certificate approve a`");
    }

    private static KubernetesObjectExtractor.ExtractedFile extractJson(String resource, String json) {
        return KubernetesObjectExtractor.extract(new RegistryKey(resource, "shop", "a"), json.getBytes(UTF_8));
    }

    @Test
    void redactsAnyValueStoredUnderSecretKey() throws Exception {
        byte[] value = "hunter2".getBytes(UTF_8);
        RegistryKey secret = RegistryKey.of("/registry/secrets/shop/s");
        RegistryKey other = RegistryKey.of("/registry/things/shop/s");

        assertThat(ObjectYamlRenderer.toYaml(
                        secret, StoredObject.of(value), value, ObjectYamlRenderer.SecretVisibility.HIDDEN))
                .isEqualTo("# value hidden (7 bytes) because it is stored under the key of a Secret\n");
        assertThat(ObjectYamlRenderer.toYaml(
                        secret, StoredObject.of(value), value, ObjectYamlRenderer.SecretVisibility.SHOWN))
                .isEqualTo(ObjectYamlRenderer.toYaml(
                        other, StoredObject.of(value), value, ObjectYamlRenderer.SecretVisibility.HIDDEN))
                .contains("aHVudGVyMg");
    }

    /** Secrets must also be redacted in clusters that share one etcd through {@code --etcd-prefix}. */
    @Test
    void recognizesObjectsUnderCustomPrefix() {
        assertThat(RegistryKey.of("/cluster1/secrets/shop/s")).isEqualTo(new RegistryKey("secrets", "shop", "s"));
        assertThat(RegistryKey.of("/tenants/blue/minions/w1")).isEqualTo(new RegistryKey("nodes", "", "w1"));
        assertThat(RegistryKey.of("/tenants/blue.org/secrets/shop/s").resource())
                .isEqualTo("secrets");
        assertThat(RegistryKey.of("/cluster1/ipaddresses/10.0.0.1").resource()).isEqualTo("ipaddresses");
        assertThat(RegistryKey.of("/cluster1/ranges/servicenodeports").resource())
                .isEqualTo("ranges");
        assertThat(RegistryKey.of("/cluster1/ipam.example.org/ipaddresses/shop/a")
                        .resource())
                .isEqualTo("ipam.example.org/ipaddresses");
        assertThat(RegistryKey.of("/shop/ranges/summer").resource()).isEmpty();
        assertThat(RegistryKey.of("/kubernetes.io/example.org/widgets/shop/w"))
                .isEqualTo(new RegistryKey("example.org/widgets", "shop", "w"));
        assertThat(RegistryKey.of("/calico/ipam/v2/host/w1").toString()).isEqualTo("/calico/ipam/v2/host/w1");
    }

    @Test
    void classifiesEncryptedAndCorruptValues() {
        assertThat(StoredObject.of("k8s:enc:aescbc:v1:key1:\1\2".getBytes(UTF_8)))
                .isEqualTo(new StoredObject.EncryptedValue("aescbc", "v1", "key1"));
        assertThat(StoredObject.of(new byte[] {(byte) 0xd9, (byte) 0xd9, (byte) 0xf7, (byte) 0xa0}))
                .isEqualTo(new StoredObject.CborValue());
        assertThat(StoredObject.of("k8s:enc:x".getBytes(UTF_8))).isEqualTo(new StoredObject.UnrecognizedValue());
        assertThat(StoredObject.of("k8s\0\377\377".getBytes(UTF_8))).isEqualTo(new StoredObject.UnrecognizedValue());
        assertThat(StoredObject.of("{".getBytes(UTF_8))).isEqualTo(new StoredObject.UnrecognizedValue());
        assertThat(StoredObject.of(new byte[0])).isEqualTo(new StoredObject.UnrecognizedValue());
    }

    private static byte[] encodeProtobufObject(String kind, ByteString... fields) throws IOException {
        return ByteString.copyFromUtf8("k8s\0")
                .concat(encodeField(1, encodeField(1, "v1"), encodeField(2, kind)))
                .concat(encodeField(2, fields))
                .toByteArray();
    }

    private static ByteString encodeField(int number, ByteString... parts) throws IOException {
        return encodeField(number, ByteString.copyFrom(java.util.List.of(parts)));
    }

    private static ByteString encodeField(int number, String text) throws IOException {
        return encodeField(number, ByteString.copyFromUtf8(text));
    }

    private static ByteString encodeField(int number, ByteString content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.writeBytes(number, content);
        out.flush();
        return ByteString.copyFrom(bytes.toByteArray());
    }
}
