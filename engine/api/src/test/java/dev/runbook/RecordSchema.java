package dev.runbook;

import dev.runbook.api.step.Doc;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Function;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Derives a JSON Schema (2020-12) from record types. The schema describes the JSON that the engine writes. */
public final class RecordSchema {
    private static final JsonMapper MAPPER = new JsonMapper();

    private final Function<Enum<?>, String> enumName;
    private final SequencedMap<String, ObjectNode> definitions = new TreeMap<>();

    /** Creates a generator for one schema document. {@code enumName} maps an enum constant to its JSON name. */
    public RecordSchema(Function<Enum<?>, String> enumName) {
        this.enumName = enumName;
    }

    /** Returns the definitions of all types referenced so far, by name. */
    public SequencedMap<String, ObjectNode> definitions() {
        return definitions;
    }

    /** Returns the object schema of a record, with one property for each component. */
    public ObjectNode objectSchema(Class<?> type) {
        var schema = MAPPER.createObjectNode().put("type", "object");
        Optional.ofNullable(type.getAnnotation(Doc.class)).ifPresent(doc -> schema.put("description", doc.value()));
        var properties = schema.putObject("properties");
        var required = schema.putArray("required");
        for (var component : type.getRecordComponents()) {
            properties.set(component.getName(), componentSchema(component));
            if (!isOptional(component.getGenericType())) {
                required.add(component.getName());
            }
        }
        return schema;
    }

    private ObjectNode componentSchema(RecordComponent component) {
        var schema = schemaForType(component.getGenericType());
        Optional.ofNullable(component.getAnnotation(Doc.class))
                .ifPresent(doc -> schema.put("description", doc.value()));
        return schema;
    }

    private static boolean isOptional(Type type) {
        var raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
        return ((Class<?>) raw).getSimpleName().startsWith("Optional");
    }

    private ObjectNode schemaForType(Type type) {
        if (type instanceof ParameterizedType generic) {
            var arguments = generic.getActualTypeArguments();
            return switch (((Class<?>) generic.getRawType()).getSimpleName()) {
                case "Optional" -> schemaForType(arguments[0]);
                case "List" -> MAPPER.createObjectNode().put("type", "array").set("items", schemaForType(arguments[0]));
                case "Map" ->
                    MAPPER.createObjectNode()
                            .put("type", "object")
                            .set("additionalProperties", schemaForType(arguments[1]));
                default -> throw new IllegalArgumentException("nothing is known of " + type);
            };
        }
        return schemaForClass((Class<?>) type);
    }

    private ObjectNode schemaForClass(Class<?> type) {
        var schema = MAPPER.createObjectNode();
        if (type.isEnum()) {
            var enumValues = schema.putArray("enum");
            Arrays.stream(type.getEnumConstants())
                    .forEach(constant -> enumValues.add(enumName.apply((Enum<?>) constant)));
            return schema;
        }
        return switch (type.getSimpleName()) {
            case "String", "Path" -> schema.put("type", "string");
            case "int", "long", "Integer", "Long", "OptionalInt", "OptionalLong" -> schema.put("type", "integer");
            case "double", "Double" -> schema.put("type", "number");
            case "boolean" -> schema.put("type", "boolean");
            case "Instant" -> schema.put("type", "string").put("format", "date-time");
            case "Duration" -> schema.put("type", "string").put("format", "duration");
            default -> referenceSchema(type);
        };
    }

    private ObjectNode referenceSchema(Class<?> type) {
        var name = (type.getEnclosingClass() == null
                        ? ""
                        : type.getEnclosingClass().getSimpleName() + ".")
                + type.getSimpleName();
        if (!definitions.containsKey(name)) {
            definitions.put(name, MAPPER.createObjectNode());
            definitions.put(name, type.isSealed() ? sealedTypeSchema(type) : objectSchema(type));
        }
        return MAPPER.createObjectNode().put("$ref", "#/$defs/" + name);
    }

    private ObjectNode sealedTypeSchema(Class<?> type) {
        var schema = MAPPER.createObjectNode();
        var members = schema.putArray("oneOf");
        for (var member : List.of(type.getPermittedSubclasses())) {
            var object = objectSchema(member);
            ((ObjectNode) object.get("properties")).putObject("kind").put("const", member.getSimpleName());
            object.withArray("required").add("kind");
            members.add(object);
        }
        return schema;
    }
}
