package dev.runbook.etcd.core.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Decodes values that the API server of Kubernetes 1.36 stored, and compares them with the JSON that it served. */
class Kubernetes136ObjectsTest {
    private static final Path FILES = Path.of("src/test/resources/etcd/kubernetes-1.36");

    /** A line of {@code snapshot export}. */
    record StoredValue(JsonNode line) {
        String key() {
            return line.required("key").asString();
        }

        String revision() {
            return line.required("modRevision").asString();
        }

        UnstructuredObject decode() throws IOException {
            byte[] value = line.has("value")
                    ? line.required("value").asString().getBytes(UTF_8)
                    : Base64.getDecoder().decode(line.required("valueBase64").asString());
            return UnstructuredObject.decodeStoredObject(StoredObject.of(value)).orElseThrow();
        }

        @Override
        public String toString() {
            return key();
        }
    }

    static List<StoredValue> readStoredValues() throws IOException {
        return decompress("stored-values.jsonl.gz")
                .lines()
                .map(line -> new StoredValue(JsonMapper.shared().readTree(line)))
                .toList();
    }

    static List<Named<JsonNode>> readServedObjects() throws IOException {
        var objects = new ArrayList<Named<JsonNode>>();
        for (var item :
                JsonMapper.shared().readTree(decompress("api-objects.json.gz")).required("items")) {
            objects.add(Named.of(
                    item.path("kind").asString() + " "
                            + item.at("/metadata/name").asString(),
                    item));
        }
        return objects;
    }

    @ParameterizedTest
    @MethodSource("readStoredValues")
    void decodesEveryField(StoredValue stored) throws IOException {
        assertThat(stored.decode().undecoded()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("readServedObjects")
    void decodesObjectToJsonOfApiServer(ObjectNode served) throws IOException {
        var revision = served.requiredAt("/metadata/resourceVersion").asString();
        var stored = readStoredValues().stream()
                .filter(value -> value.revision().equals(revision))
                .findFirst()
                .orElseThrow();

        var decoded = stored.decode();

        // Jackson's int and long nodes are never equal, so both trees must come from text.
        assertThat(JsonMapper.shared().readTree(decoded.fields().toString())).isEqualTo(toStoredForm(served));
        assertThat(decoded.matchesRegistryKey(RegistryKey.of(stored.key()))).isTrue();
    }

    @ParameterizedTest
    @MethodSource("readServedObjects")
    void extractsObjectInServedVersion(ObjectNode served) {
        var file = extract(toStoredForm(served));

        assertThat(file.yaml())
                .contains("apiVersion: " + served.required("apiVersion").asString() + "\n");
    }

    @Test
    void keepsBetaVersionIfClientsUsedNoOther() {
        var version = "admissionregistration.k8s.io/v1beta1";
        var policy = JsonMapper.shared().createObjectNode().put("apiVersion", version);
        policy.put("kind", "MutatingAdmissionPolicy")
                .withArray("/metadata/managedFields")
                .addObject()
                .put("apiVersion", version);

        var file = extract(policy);

        assertThat(file.yaml()).contains("apiVersion: " + version);
        assertThat(file.notes()).singleElement().asString().endsWith("to admissionregistration.k8s.io/v1");
    }

    private static KubernetesObjectExtractor.ExtractedFile extract(JsonNode stored) {
        var key = new RegistryKey(
                "objects",
                stored.at("/metadata/namespace").asString(""),
                stored.at("/metadata/name").asString(""));
        return KubernetesObjectExtractor.extract(key, stored.toString().getBytes(UTF_8));
    }

    /** Reverses the changes that the API server makes when it reads an object from etcd. */
    private static JsonNode toStoredForm(ObjectNode served) {
        var object = served.deepCopy();
        // The resource version is the revision of the key.
        object.withObjectProperty("metadata").remove("resourceVersion");
        switch (object.required("kind").asString()) {
            case "MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding" ->
                object.put("apiVersion", "admissionregistration.k8s.io/v1beta1");
            // These two fields are defaults: the labels of the pod template, and the phase Pending.
            case "Job" -> object.withObjectProperty("metadata").remove("labels");
            case "PersistentVolumeClaim" -> object.withObjectProperty("status").remove("phase");
            default -> {}
        }
        removeNulls(object);
        return object;
    }

    /** The API server treats a null field like an absent field. */
    private static void removeNulls(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.removeNulls();
        }
        node.forEach(Kubernetes136ObjectsTest::removeNulls);
    }

    private static String decompress(String name) throws IOException {
        try (var content = new GZIPInputStream(Files.newInputStream(FILES.resolve(name)))) {
            return new String(content.readAllBytes(), UTF_8);
        }
    }
}
