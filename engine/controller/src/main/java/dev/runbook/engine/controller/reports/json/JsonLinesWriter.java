package dev.runbook.engine.controller.reports.json;

import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.engine.formats.json.JsonRecordMapper;
import dev.runbook.engine.formats.text.EnumNames;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;
import tools.jackson.databind.ser.std.StdSerializer;

/**
 * Serializes the records of the {@code --json} output. The type and version come first, followed by the record's
 * fields. Absent fields are omitted.
 */
public final class JsonLinesWriter {
    /** The version of the JSON output format, which is shared by all record types. */
    public static final int VERSION = 2;

    private static final JsonMapper MAPPER = JsonRecordMapper.createMapper()
            .rebuild()
            .addModule(new SimpleModule().addSerializer(new KebabCaseEnumSerializer()))
            .build();

    /** The fields that programs compare, and that contain no text of a user. */
    private static final Set<String> IDENTIFIERS = Set.of("type", "kind", "code", "run", "$schema", "ruleId");

    private JsonLinesWriter() {}

    /** Serializes an output record as one line of JSON, without a trailing newline. */
    public static String write(JsonOutputRecord line) {
        ObjectNode object = MAPPER.createObjectNode();
        object.put("type", toTypeName(line.getClass()));
        object.put("version", VERSION);
        object.setAll(MAPPER.<ObjectNode>valueToTree(line));
        return MAPPER.writeValueAsString(maskSecrets(object));
    }

    /** Masks the secrets in the strings of a document. Masking the serialized document could break its syntax. */
    public static JsonNode maskSecrets(JsonNode node) {
        if (node instanceof ObjectNode object) {
            for (var name : List.copyOf(object.propertyNames())) {
                if (!IDENTIFIERS.contains(name)) {
                    object.set(name, maskSecrets(object.get(name)));
                }
            }
        } else if (node instanceof ArrayNode array) {
            // A secret with spaces can be several arguments of a command, or several words of any list.
            var joined = array.valueStream()
                    .filter(JsonNode::isString)
                    .map(JsonNode::asString)
                    .collect(Collectors.joining(" "));
            var words = OutputPolicy.current().listSecretsIn(joined).stream()
                    .flatMap(secret -> CommandText.splitCommandLine(secret).stream())
                    .toList();
            for (int index = 0; index < array.size(); index++) {
                var item = maskSecrets(array.get(index));
                boolean isPart = words.size() > 1
                        && item.isString()
                        && item.equals(array.get(index))
                        && words.stream().anyMatch(item.asString()::contains);
                array.set(index, isPart ? StringNode.valueOf(SecretMasker.MASK) : item);
            }
        }
        return node.isString() ? StringNode.valueOf(OutputPolicy.current().mask(node.asString())) : node;
    }

    /** Returns the JSON type of a record, which is the record's name in kebab case. */
    public static String toTypeName(Class<?> line) {
        return line.getSimpleName().replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    }

    @SuppressWarnings("rawtypes") // serializers are found by the raw class
    private static final class KebabCaseEnumSerializer extends StdSerializer<Enum> {
        KebabCaseEnumSerializer() {
            super(Enum.class);
        }

        @Override
        public void serialize(Enum value, JsonGenerator generator, SerializationContext context) {
            generator.writeString(EnumNames.toKebabCase(value));
        }
    }
}
