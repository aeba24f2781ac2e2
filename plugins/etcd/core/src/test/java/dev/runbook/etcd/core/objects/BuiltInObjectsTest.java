package dev.runbook.etcd.core.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.etcd.core.kinds.TextProtoObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Checks the output of {@code get} and {@code extract} for built-in kinds. The inputs are in protobuf text format and
 * include the zero values that an API server stores.
 */
class BuiltInObjectsTest {
    private static final Path OBJECTS = Path.of("src/test/resources/etcd/kinds/objects");

    static List<String> names() throws IOException {
        try (var files = Files.list(OBJECTS)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".txtpb"))
                    .map(name -> name.substring(0, name.length() - ".txtpb".length()))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    void decodesObjectLikeKubernetes(String name) throws Exception {
        byte[] value = TextProtoObject.toStoredBytes(Files.readString(OBJECTS.resolve(name + ".txtpb")));
        StoredObject object = StoredObject.of(value);
        var tree = UnstructuredObject.decodeStoredObject(object).orElseThrow();
        var key = new RegistryKey(
                "objects",
                tree.metadata().path("namespace").asString(""),
                tree.metadata().path("name").asString(""));
        var file = KubernetesObjectExtractor.extract(key, value);

        GoldenFiles.assertMatches(
                "etcd/kinds/objects/" + name + ".get.yaml",
                ObjectYamlRenderer.toYaml(object, value, ObjectYamlRenderer.SecretVisibility.HIDDEN));
        GoldenFiles.assertMatches("etcd/kinds/objects/" + name + ".extract.yaml", file.yaml());
        assertThat(file.complete()).isTrue();

        // The extracted Kubernetes object must be the same whether etcd stores it as protobuf or as JSON.
        byte[] json = JsonMapper.shared().writeValueAsBytes(tree.fields());
        assertThat(KubernetesObjectExtractor.extract(key, json)).isEqualTo(file);
        assertThat(new YAMLMapper()
                        .readTree(ObjectYamlRenderer.toYaml(
                                StoredObject.of(json), json, ObjectYamlRenderer.SecretVisibility.SHOWN))
                        .path("spec"))
                .isEqualTo(JsonMapper.shared().readTree(json).path("spec"));
        assertThat(new String(value, UTF_8)).startsWith("k8s\0");
    }
}
