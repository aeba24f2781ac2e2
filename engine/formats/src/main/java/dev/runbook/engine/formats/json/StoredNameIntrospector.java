package dev.runbook.engine.formats.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.TextEdit;
import dev.runbook.api.model.StoredName;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.jsontype.NamedType;

/** Makes Jackson use the {@link StoredName} of a record, a record component or an enum constant. */
final class StoredNameIntrospector extends JacksonAnnotationIntrospector {
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    private interface KindProperty {}

    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated member) {
        return member instanceof AnnotatedClass && hasKind(member.getRawType())
                ? JsonTypeInfo.Value.from(KindProperty.class.getAnnotation(JsonTypeInfo.class))
                : super.findPolymorphicTypeInfo(config, member);
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(MapperConfig<?> config, Annotated member) {
        return member instanceof AnnotatedClass && member.getRawType().isSealed() && hasKind(member.getRawType())
                ? StoredNames.listImplementations(member.getRawType()).stream()
                        .map(type -> new NamedType(type, StoredNames.of(type)))
                        .toList()
                : super.findSubtypes(config, member);
    }

    @Override
    public @Nullable String findTypeName(MapperConfig<?> config, AnnotatedClass type) {
        return !type.getRawType().isInterface() && hasKind(type.getRawType())
                ? StoredNames.of(type.getRawType())
                : super.findTypeName(config, type);
    }

    /** Another version of a plugin may have renamed a field, which must not be read as null or zero. */
    @Override
    public @Nullable Boolean hasRequiredMarker(MapperConfig<?> config, AnnotatedMember member) {
        boolean isOfPlugin = Stream.of(PluginAction.class, PluginProbe.class, TextEdit.class)
                .anyMatch(type -> type.isAssignableFrom(member.getDeclaringClass()));
        return (isOfPlugin && !member.getRawType().getName().startsWith(Optional.class.getName()))
                ? Boolean.TRUE
                : super.hasRequiredMarker(config, member);
    }

    /** Returns whether a type belongs to a hierarchy whose records have stored names. */
    private static boolean hasKind(Class<?> type) {
        return type.isAnnotationPresent(StoredName.class)
                || StoredNames.listImplementations(type).stream()
                        .anyMatch(each -> each.isAnnotationPresent(StoredName.class))
                || Arrays.stream(type.getInterfaces()).anyMatch(StoredNameIntrospector::hasKind);
    }

    @Override
    public @Nullable PropertyName findNameForSerialization(MapperConfig<?> config, Annotated member) {
        return findStoredName(member)
                .map(PropertyName::construct)
                .orElseGet(() -> super.findNameForSerialization(config, member));
    }

    @Override
    public @Nullable PropertyName findNameForDeserialization(MapperConfig<?> config, Annotated member) {
        return findStoredName(member)
                .map(PropertyName::construct)
                .orElseGet(() -> super.findNameForDeserialization(config, member));
    }

    @Override
    public String[] findEnumValues(MapperConfig<?> config, AnnotatedClass type, Enum<?>[] constants, String[] names) {
        var javaNames = Arrays.stream(constants).map(Enum::name).toList();
        for (var field : type.fields()) {
            findStoredName(field).ifPresent(name -> names[javaNames.indexOf(field.getName())] = name);
        }
        return names;
    }

    private static Optional<String> findStoredName(Annotated member) {
        return Optional.ofNullable(member.getAnnotation(StoredName.class)).map(StoredName::value);
    }
}
