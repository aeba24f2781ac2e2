package dev.runbook.etcd.core.kinds;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.Arrays;
import java.util.Optional;

/**
 * The Kubernetes types that implement {@code MarshalJSON} in Go, and whose JSON form is therefore not a plain object of
 * their fields.
 */
enum CustomJsonMarshaler {
    TIME("k8s.io.apimachinery.pkg.apis.meta.v1.Time"),
    MICRO_TIME("k8s.io.apimachinery.pkg.apis.meta.v1.MicroTime"),
    DURATION("k8s.io.apimachinery.pkg.apis.meta.v1.Duration"),
    FIELDS("k8s.io.apimachinery.pkg.apis.meta.v1.FieldsV1"),
    QUANTITY("k8s.io.apimachinery.pkg.api.resource.Quantity"),
    INT_OR_STRING("k8s.io.apimachinery.pkg.util.intstr.IntOrString"),
    RAW_EXTENSION("k8s.io.apimachinery.pkg.runtime.RawExtension"),
    /** The {@code JSON} and {@code JSONSchemaPropsOr*} types exist in every version of the apiextensions API group. */
    JSON(".apiextensions.*.JSON"),
    SCHEMA_OR_ARRAY(".apiextensions.*.JSONSchemaPropsOrArray"),
    SCHEMA_OR_BOOL(".apiextensions.*.JSONSchemaPropsOrBool"),
    SCHEMA_OR_STRINGS(".apiextensions.*.JSONSchemaPropsOrStringArray"),
    /**
     * A Go type that is defined as a slice of strings, such as Verbs or ExtraValue. Protobuf wraps such a type in a
     * message.
     */
    WRAPPED_LIST("");

    private final String type;

    CustomJsonMarshaler(String type) {
        this.type = type;
    }

    /** Returns the custom JSON encoding of a protobuf message type, or empty if it is encoded as a plain object. */
    static Optional<CustomJsonMarshaler> findForMessageType(Descriptor message) {
        if (message.getFields().size() == 1) {
            FieldDescriptor only = message.getFields().getFirst();
            if (only.getName().equals("items") && only.isRepeated() && only.getType() == FieldDescriptor.Type.STRING) {
                return Optional.of(WRAPPED_LIST);
            }
        }
        return Arrays.stream(values())
                .filter(encoding -> encoding.appliesToMessageType(message))
                .findFirst();
    }

    private boolean appliesToMessageType(Descriptor message) {
        int star = type.indexOf('*');
        return star < 0
                ? message.getFullName().equals(type)
                : message.getFile().getPackage().contains(type.substring(0, star))
                        && message.getName().equals(type.substring(star + 2));
    }
}
