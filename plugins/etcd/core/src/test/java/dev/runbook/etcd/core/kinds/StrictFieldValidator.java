package dev.runbook.etcd.core.kinds;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Validates an object like the API server's strict field validation, which treats unknown fields as errors. */
public final class StrictFieldValidator {
    private final List<String> problems = new ArrayList<>();

    private StrictFieldValidator() {}

    /** Returns a message, including the field path, for each unknown field and each value of the wrong type. */
    public static List<String> validate(JsonNode object) {
        var apiVersion = object.path("apiVersion").asString("");
        var kind = object.path("kind").asString("");
        var strict = new StrictFieldValidator();
        var type = KubernetesSchemas.find(apiVersion, kind)
                .orElseThrow(() -> new AssertionError("no schema of " + apiVersion + " " + kind));
        object.forEachEntry((name, value) -> {
            if (!name.equals("apiVersion") && !name.equals("kind")) {
                strict.validateField(type, name, value, kind);
            }
        });
        return strict.problems;
    }

    private void validateField(Descriptor type, String name, JsonNode value, String path) {
        var fieldPath = path + "." + name;
        var field = findField(type, name);
        if (field.isEmpty()) {
            problems.add(fieldPath + " is unknown");
        } else if (field.get().isMapField()) {
            var values = field.get().getMessageType().findFieldByName("value");
            value.forEachEntry((key, each) -> validateValue(values, each, fieldPath + "." + key));
        } else if (field.get().isRepeated()) {
            if (!value.isArray()) {
                problems.add(fieldPath + " is no list");
            }
            value.forEach(each -> validateValue(field.get(), each, fieldPath + "[]"));
        } else {
            validateValue(field.get(), value, fieldPath);
        }
    }

    private static Optional<FieldDescriptor> findField(Descriptor type, String name) {
        for (var field : type.getFields()) {
            if (ProtobufJsonFieldNames.isInlined(field)) {
                var inner = findField(field.getMessageType(), name);
                if (inner.isPresent()) {
                    return inner;
                }
            } else if (ProtobufJsonFieldNames.getJsonName(field).equals(name)) {
                return Optional.of(field);
            }
        }
        return Optional.empty();
    }

    private void validateValue(FieldDescriptor field, JsonNode value, String path) {
        boolean hasExpectedType = switch (field.getJavaType()) {
            case STRING -> value.isString();
            case BOOLEAN -> value.isBoolean();
            case INT, LONG -> value.isIntegralNumber();
            case MESSAGE ->
                value.isObject()
                        || CustomJsonMarshaler.findForMessageType(field.getMessageType())
                                .isPresent();
            case FLOAT, DOUBLE, BYTE_STRING, ENUM -> false;
        };
        if (!hasExpectedType) {
            problems.add(path + " has a value of another type: " + value);
        } else if (value.isObject()) {
            value.forEachEntry((name, each) -> validateField(field.getMessageType(), name, each, path));
        }
    }
}
