package dev.runbook.etcd.core.kinds;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts a protobuf message to the JSON tree that Go's encoder produces for the same object. All stored fields are
 * kept, except the zero values that the API server also omits.
 */
record ProtobufJsonConverter(List<String> undecoded) {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    void writeFields(Message message, String path, ObjectNode target) {
        message.getUnknownFields()
                .asMap()
                .keySet()
                .forEach(number -> undecoded.add((path.isEmpty() ? "" : path + ": ") + "field number " + number));
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (isPresent(message, field)) {
                writeFields(message, field, path, target);
            }
        }
    }

    /** Returns whether a protobuf field is set. A map counts as a repeated field of entries. */
    private static boolean isPresent(Message message, FieldDescriptor field) {
        return field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field);
    }

    private void writeFields(Message message, FieldDescriptor field, String path, ObjectNode target) {
        if (ProtobufJsonFieldNames.isInlined(field)) {
            // In JSON, the fields of an embedded Go struct appear directly in the parent object.
            writeFields((Message) message.getField(field), path, target);
            return;
        }
        String name = ProtobufJsonFieldNames.getJsonName(field);
        String fieldPath = path.isEmpty() ? name : path + "." + name;
        if (field.isMapField()) {
            target.set(name, convertMap(message, field, fieldPath));
        } else if (field.isRepeated()) {
            ArrayNode list = NODES.arrayNode();
            for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
                list.add(convertValue(field, message.getRepeatedField(field, i), fieldPath + "[" + i + "]")
                        .orElseGet(NODES::nullNode));
            }
            target.set(name, list);
        } else if (!ProtobufJsonFieldNames.isOmitted(field, message.getField(field))) {
            convertValue(field, message.getField(field), fieldPath).ifPresent(node -> target.set(name, node));
        }
    }

    private ObjectNode convertMap(Message message, FieldDescriptor field, String path) {
        ObjectNode entries = NODES.objectNode();
        FieldDescriptor key = field.getMessageType().findFieldByNumber(1);
        FieldDescriptor value = field.getMessageType().findFieldByNumber(2);
        for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
            Message entry = (Message) message.getRepeatedField(field, i);
            String name = String.valueOf(entry.getField(key));
            entries.set(
                    name,
                    convertValue(value, entry.getField(value), path + "[" + name + "]")
                            .orElseGet(NODES::nullNode));
        }
        return entries;
    }

    /** Converts a field value to JSON. Returns empty if the JSON value is null. */
    private Optional<JsonNode> convertValue(FieldDescriptor field, Object value, String path) {
        return switch (field.getJavaType()) {
            case STRING -> Optional.of(NODES.stringNode((String) value));
            case BOOLEAN -> Optional.of(NODES.booleanNode((Boolean) value));
            case INT -> Optional.of(NODES.numberNode((Integer) value));
            case LONG -> Optional.of(NODES.numberNode((Long) value));
            case FLOAT -> Optional.of(NODES.numberNode((Float) value));
            case DOUBLE -> Optional.of(NODES.numberNode((Double) value));
            case BYTE_STRING ->
                Optional.of(NODES.stringNode(Base64.getEncoder().encodeToString(((ByteString) value).toByteArray())));
            // Kubernetes schemas contain no protobuf enums, because its Go enumerations are strings.
            case ENUM -> Optional.of(NODES.stringNode(String.valueOf(value)));
            case MESSAGE -> convertMessage((Message) value, path);
        };
    }

    private Optional<JsonNode> convertMessage(Message message, String path) {
        var encoding = CustomJsonMarshaler.findForMessageType(message.getDescriptorForType());
        if (encoding.isEmpty()) {
            ObjectNode node = NODES.objectNode();
            writeFields(message, path, node);
            return Optional.of(node);
        }
        return switch (encoding.get()) {
            case TIME -> convertTimestamp(message, path, false);
            case MICRO_TIME -> convertTimestamp(message, path, true);
            case DURATION -> toStringNode(GoDuration.format((Long) getFieldValue(message, "duration")));
            case FIELDS -> parseEmbeddedJson((ByteString) getFieldValue(message, "Raw"), path);
            case RAW_EXTENSION, JSON -> parseEmbeddedJson((ByteString) getFieldValue(message, "raw"), path);
            case QUANTITY -> toStringNode((String) getFieldValue(message, "string"));
            case INT_OR_STRING ->
                ((Number) getFieldValue(message, "type")).longValue() == 0
                        ? Optional.of(NODES.numberNode((Integer) getFieldValue(message, "intVal")))
                        : toStringNode((String) getFieldValue(message, "strVal"));
            case SCHEMA_OR_ARRAY ->
                convertField(message, "jSONSchemas", path).or(() -> convertField(message, "schema", path));
            case SCHEMA_OR_BOOL ->
                convertField(message, "schema", path)
                        .or(() -> Optional.of(NODES.booleanNode((Boolean) getFieldValue(message, "allows"))));
            case SCHEMA_OR_STRINGS ->
                convertField(message, "property", path).or(() -> convertField(message, "schema", path));
            case WRAPPED_LIST ->
                Optional.of(convertField(message, "items", path).orElseGet(NODES::arrayNode));
        };
    }

    /** Converts the named protobuf field to JSON. Returns empty if the field is absent. */
    private Optional<JsonNode> convertField(Message message, String name, String path) {
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
        ObjectNode node = NODES.objectNode();
        if (isPresent(message, field)) {
            writeFields(message, field, path, node);
        }
        return Optional.ofNullable(node.get(ProtobufJsonFieldNames.getJsonName(field)));
    }

    private static Object getFieldValue(Message message, String field) {
        return message.getField(message.getDescriptorForType().findFieldByName(field));
    }

    private static Optional<JsonNode> toStringNode(String text) {
        return Optional.of(NODES.stringNode(text));
    }

    /** Converts a timestamp to JSON. Go's zero time is stored as a message without fields. */
    private Optional<JsonNode> convertTimestamp(Message message, String path, boolean micros) {
        if (message.getAllFields().isEmpty()) {
            return Optional.empty();
        }
        long seconds = (Long) getFieldValue(message, "seconds");
        int nanos = (Integer) getFieldValue(message, "nanos");
        try {
            Instant instant = Instant.ofEpochSecond(seconds);
            String text = instant.toString();
            return toStringNode(
                    micros
                            ? text.substring(0, text.length() - 1)
                                    + ".%06dZ".formatted(Math.floorMod(nanos, 1_000_000_000) / 1000)
                            : text);
        } catch (DateTimeException outOfRange) {
            undecoded.add(path + ": timestamp out of range (" + seconds + " s since the Unix epoch)");
            return Optional.empty();
        }
    }

    private Optional<JsonNode> parseEmbeddedJson(ByteString raw, String path) {
        if (raw.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(JsonMapper.shared().readTree(raw.toByteArray()));
        } catch (JacksonException notJson) {
            undecoded.add(path + ": invalid JSON (" + raw.size() + " bytes)");
            return Optional.empty();
        }
    }
}
