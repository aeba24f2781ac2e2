package dev.runbook.etcd.core.kinds;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/** Reads {@code beta-kinds.txt}, which lists the fields of stored kinds that the official descriptors lack. */
final class BetaKindTable {
    private static final String META = "meta.";

    private BetaKindTable() {}

    static List<FileDescriptorProto> read() throws IOException {
        var files = new ArrayList<FileDescriptorProto.Builder>();
        try (var table = Objects.requireNonNull(BetaKindTable.class.getResourceAsStream("beta-kinds.txt"))) {
            for (var line : new String(table.readAllBytes(), UTF_8).lines().toList()) {
                var words = line.strip().split(" ", -1);
                if (line.startsWith(" ")) {
                    var message = files.getLast().addMessageTypeBuilder().setName(words[0]);
                    Stream.of(words).skip(1).forEach(field -> message.addField(parseField(field)));
                } else if (!line.startsWith("#")) {
                    files.add(FileDescriptorProto.newBuilder()
                            .setName(words[0] + ".proto")
                            .setPackage(words[0])
                            .addDependency("k8s.io/apimachinery/pkg/apis/meta/v1/generated.proto"));
                }
            }
        }
        return files.stream().map(FileDescriptorProto.Builder::build).toList();
    }

    private static FieldDescriptorProto parseField(String text) {
        var parts = text.split(":", 3);
        var type = parts[2].replace("[]", "");
        var field = FieldDescriptorProto.newBuilder()
                .setNumber(Integer.parseInt(parts[0]))
                .setName(parts[1])
                .setLabel(
                        parts[2].startsWith("[]")
                                ? FieldDescriptorProto.Label.LABEL_REPEATED
                                : FieldDescriptorProto.Label.LABEL_OPTIONAL);
        if (type.matches("[a-z0-9]+")) {
            return field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
                    .build();
        }
        return field.setType(FieldDescriptorProto.Type.TYPE_MESSAGE)
                .setTypeName(type.replace(META, ".k8s.io.apimachinery.pkg.apis.meta.v1."))
                .build();
    }
}
