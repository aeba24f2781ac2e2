package dev.runbook.etcd.core.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import dev.runbook.GoldenFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.stream.StreamSupport;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the bundled descriptors match those of {@code client-java-proto}, which only this test depends on. After
 * upgrading that library, run with {@code -Dgolden.update=true} to copy the descriptors again.
 */
class SchemasTest {
    private static final Path RESOURCE =
            Path.of("src/main/resources/dev/runbook/etcd/core/kinds").resolve(KubernetesSchemas.RESOURCE);

    @Test
    void bundlesSameDescriptorsAsOfficialKubernetesClient() throws Exception {
        var client = loadClientDescriptors();
        if (Boolean.getBoolean("golden.update")) {
            Files.write(RESOURCE, compress(client));
        }
        try (var decompressed = new GZIPInputStream(Files.newInputStream(RESOURCE))) {
            assertThat(FileDescriptorSet.parseFrom(decompressed).equals(client))
                    .as("regenerate with -Dgolden.update=true")
                    .isTrue();
        }
    }

    @Test
    void findsKindsByApiVersion() throws Exception {
        var kinds = new StringBuilder();
        for (FileDescriptor file : KubernetesSchemas.buildAllProtobufDescriptors()) {
            var names = new TreeSet<String>();
            file.getMessageTypes().forEach(message -> {
                if (message.findFieldByName("metadata") != null
                        && !message.getName().endsWith("List")) {
                    names.add(message.getName());
                }
            });
            if (!names.isEmpty()) {
                kinds.append(file.getPackage())
                        .append(": ")
                        .append(String.join(" ", names))
                        .append('\n');
            }
        }
        GoldenFiles.assertMatches("etcd/kinds/kinds.txt", kinds.toString());
        for (var known : List.of(
                "v1 Pod",
                "apps/v1 Deployment",
                "rbac.authorization.k8s.io/v1 Role",
                "networking.k8s.io/v1beta1 Ingress",
                "coordination.k8s.io/v1beta1 LeaseCandidate",
                "resource.k8s.io/v1beta2 DeviceTaintRule",
                "scheduling.k8s.io/v1beta1 Workload",
                "scheduling.k8s.io/v1beta1 PodGroup",
                "apiextensions.k8s.io/v1 CustomResourceDefinition",
                "internal.apiserver.k8s.io/v1alpha1 StorageVersion",
                "flowcontrol.apiserver.k8s.io/v1 FlowSchema")) {
            var words = known.split(" ", 2);
            assertThat(BuiltInKindDecoder.supportsKind(words[0], words[1]))
                    .as(known)
                    .isTrue();
        }
        assertThat(BuiltInKindDecoder.supportsKind("v1", "PodSpec")).isFalse();
        assertThat(BuiltInKindDecoder.supportsKind("v1", "Widget")).isFalse();
        assertThat(BuiltInKindDecoder.supportsKind("example.org/v1", "Pod")).isFalse();
        assertThat(BuiltInKindDecoder.supportsKind("", "")).isFalse();
    }

    /**
     * If a listed field name appears in no protobuf schema, either the name is misspelled or Kubernetes has removed the
     * field.
     */
    @Test
    void renamesAndInlinesOnlyFieldsThatExistInProtobufSchemas() {
        var names = allFields().stream()
                .map(ProtobufJsonFieldNames::getQualifiedName)
                .toList();
        assertThat(names)
                .containsAll(ProtobufJsonFieldNames.INLINED)
                .containsAll(ProtobufJsonFieldNames.RENAMED.keySet());
        assertThat(allFields().stream().filter(ProtobufJsonFieldNames::isInlined))
                .allMatch(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isRepeated());
    }

    /**
     * An embedded Go struct appears in the schema as a field named after its type. The golden file lists all such
     * fields and how they are decoded, so that new ones are noticed when the descriptors are updated.
     */
    @Test
    void decodesEmbeddedGoStructsAsListedInGoldenFile() throws Exception {
        Map<String, String> found = new TreeMap<>();
        allFields().forEach(field -> {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && !field.isRepeated()
                    && field.getMessageType()
                            .getName()
                            .toLowerCase(Locale.ROOT)
                            .equals(field.getName().toLowerCase(Locale.ROOT))) {
                found.put(
                        ProtobufJsonFieldNames.getQualifiedName(field),
                        ProtobufJsonFieldNames.isInlined(field) ? "inlined" : "nested");
            }
        });
        var text = new StringBuilder();
        found.forEach((name, encoding) ->
                text.append(encoding).append(' ').append(name).append('\n'));
        GoldenFiles.assertMatches("etcd/kinds/named-as-their-type.txt", text.toString());
    }

    private static List<FieldDescriptor> allFields() {
        return StreamSupport.stream(
                        KubernetesSchemas.buildAllProtobufDescriptors().spliterator(), false)
                .flatMap(file -> file.getMessageTypes().stream())
                .flatMap(message -> message.getFields().stream())
                .toList();
    }

    /**
     * Loads the protobuf descriptors of the official Kubernetes Java client. Only the generated outer classes are
     * loaded, because the nested message classes are outdated and trigger protobuf warnings.
     */
    private static FileDescriptorSet loadClientDescriptors() throws Exception {
        var anchor = Class.forName("io.kubernetes.client.proto.Meta");
        var files = new TreeMap<String, FileDescriptorProto>();
        try (var jar = new JarFile(Path.of(anchor.getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .toFile())) {
            for (var entry : jar.stream().toList()) {
                String name = entry.getName();
                if (name.startsWith("io/kubernetes/client/proto/") && name.endsWith(".class") && !name.contains("$")) {
                    var type =
                            Class.forName(name.substring(0, name.length() - 6).replace('/', '.'));
                    var file = (FileDescriptor) type.getMethod("getDescriptor").invoke(null);
                    files.put(file.getName(), file.toProto());
                }
            }
        }
        return FileDescriptorSet.newBuilder().addAllFile(files.values()).build();
    }

    private static byte[] compress(FileDescriptorSet descriptors) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(bytes)) {
            descriptors.writeTo(gzip);
        }
        return bytes.toByteArray();
    }
}
