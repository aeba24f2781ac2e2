package dev.runbook.engine.controller.reports.json;

import dev.runbook.engine.formats.json.JsonRecordMapper;
import dev.runbook.engine.formats.text.EnumNames;
import java.util.Locale;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.ObjectNode;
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

    private JsonLinesWriter() {}

    /** Serializes an output record as one line of JSON, without a trailing newline. */
    public static String write(JsonOutputRecord line) {
        ObjectNode object = MAPPER.createObjectNode();
        object.put("type", toTypeName(line.getClass()));
        object.put("version", VERSION);
        object.setAll(MAPPER.<ObjectNode>valueToTree(line));
        return MAPPER.writeValueAsString(object);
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
