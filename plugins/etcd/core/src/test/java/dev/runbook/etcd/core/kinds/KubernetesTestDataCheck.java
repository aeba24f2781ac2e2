package dev.runbook.etcd.core.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Checks that each NAME.pb in the Kubernetes test data decodes to NAME.json. The data, in
 * {@code staging/src/k8s.io/api/testdata/VERSION}, populates every field of every kind. Because the data is not in this
 * repository, this class is named so that the test suite skips it. Run it with {@code -Dtest=KubernetesTestDataCheck
 * -Dkubernetes.testdata=DIR}.
 */
class KubernetesTestDataCheck {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private static final String ABSENT = "nothing";

    @Test
    void decodesEveryKindToExpectedJson() throws Exception {
        List<String> equal = new ArrayList<>();
        List<String> noSchema = new ArrayList<>();
        Map<String, String> undecoded = new TreeMap<>();
        Map<String, String> different = new TreeMap<>();
        String directory = System.getProperty("kubernetes.testdata");
        assertThat(directory).as("-Dkubernetes.testdata=DIR").isNotBlank();
        Path testDataDirectory = Path.of(directory);
        try (var files = Files.newDirectoryStream(testDataDirectory, "*.pb")) {
            for (Path file : files) {
                String name = file.getFileName().toString().replace(".pb", "");
                // Skip the .after_roundtrip files. Each is a variant of another test file, re-encoded by a different
                // Kubernetes version.
                if (name.endsWith(".after_roundtrip")) {
                    continue;
                }
                JsonNode expected = JSON.readTree(Files.readAllBytes(testDataDirectory.resolve(name + ".json")));
                String apiVersion = expected.path("apiVersion").asString("");
                String kind = expected.path("kind").asString("");
                var decoded = BuiltInKindDecoder.decode(apiVersion, kind, unwrapEnvelope(Files.readAllBytes(file)));
                if (decoded.isEmpty()) {
                    noSchema.add(apiVersion + " " + kind);
                    continue;
                }
                List<String> differences = new ArrayList<>();
                compare("", expected, decoded.get().tree(), differences);
                if (!decoded.get().undecoded().isEmpty()) {
                    undecoded.put(name, String.join(", ", decoded.get().undecoded()));
                    // Every field that was decoded must have the expected value. All other fields must be reported as
                    // undecoded.
                    assertThat(differences).as(name).allMatch(difference -> difference.endsWith(ABSENT));
                } else if (differences.isEmpty()) {
                    equal.add(name);
                } else {
                    different.put(name, differences.toString());
                }
            }
        }
        System.out.println(testDataDirectory + ": equal " + equal.size() + ", fields not in the schema "
                + undecoded.size() + " " + undecoded + ", no schema " + noSchema.size() + " " + noSchema
                + ", different " + different.size());
        assertThat(equal).isNotEmpty();
        assertThat(different).isEmpty();
    }

    /** Compares two JSON trees. Like the API server, this method treats null and absent fields as equal. */
    private static void compare(String path, JsonNode expected, JsonNode actual, List<String> differences) {
        switch (expected) {
            case ObjectNode object
            when actual instanceof ObjectNode other -> {
                object.forEachEntry((name, value) -> {
                    if (!value.isNull() || other.has(name)) {
                        compare(path + "." + name, value, other.path(name), differences);
                    }
                });
                other.forEachEntry((name, value) -> {
                    if (!object.has(name)) {
                        differences.add(path + "." + name + " is not in JSON: " + value);
                    }
                });
            }
            case JsonNode list
            when list.isArray() && actual.isArray() && list.size() == actual.size() -> {
                for (int i = 0; i < list.size(); i++) {
                    compare(path + "[" + i + "]", list.get(i), actual.get(i), differences);
                }
            }
            case JsonNode number
            when number.isNumber() && actual.isNumber() -> {
                if (number.decimalValue().compareTo(actual.decimalValue()) != 0) {
                    differences.add(path + ": " + number + " and " + actual);
                }
            }
            default -> {
                if (!expected.equals(actual)) {
                    differences.add(path + ": " + expected + " and " + (actual.isMissingNode() ? ABSENT : actual));
                }
            }
        }
    }

    private static ByteString unwrapEnvelope(byte[] stored) throws IOException {
        var unknown = CodedInputStream.newInstance(stored, 4, stored.length - 4);
        var raw = ByteString.EMPTY;
        for (int tag = unknown.readTag(); tag != 0; tag = unknown.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == 2) {
                raw = unknown.readBytes();
            } else {
                unknown.skipField(tag);
            }
        }
        return raw;
    }
}
