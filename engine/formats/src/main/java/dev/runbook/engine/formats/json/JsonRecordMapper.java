package dev.runbook.engine.formats.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.step.StepExecutionRole;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeIdResolver;

/**
 * Maps records to JSON objects. Absent components are omitted and times use ISO 8601. A subtype of a sealed interface
 * stores its {@link StoredName} in {@code kind}.
 */
public final class JsonRecordMapper {
    private JsonRecordMapper() {}

    /** Returns a mapper that also reads the actions and probes of plugins. */
    public static JsonMapper createMapper() {
        return JsonMapper.builder()
                .addHandler(new PluginTypeResolver())
                .annotationIntrospector(new StoredNameIntrospector())
                .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                .addMixIn(StepExecutionRole.class, StoredAsName.class)
                // Do not serialize methods such as isError(), which only repeat information from the record components.
                .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(JsonAutoDetect.Visibility.NONE))
                .changeDefaultPropertyInclusion(value -> value.withValueInclusion(JsonInclude.Include.NON_ABSENT))
                .build();
    }

    /** Returns a strict JSON mapper for files that the user may have edited. Unknown and missing fields are errors. */
    public static JsonMapper createStrictMapper() {
        return createMapper()
                .rebuild()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS, SerializationFeature.INDENT_OUTPUT)
                .enable(
                        DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                        DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .build();
    }

    /** Resolves the kinds that no sealed interface lists. */
    private static final class PluginTypeResolver extends DeserializationProblemHandler {
        @Override
        public @Nullable JavaType handleUnknownTypeId(
                DeserializationContext context,
                JavaType expected,
                String kind,
                TypeIdResolver resolver,
                String message) {
            return StoredNames.find(kind)
                    .filter(expected::isTypeOrSuperTypeOf)
                    .map(context::constructType)
                    .orElse(null);
        }
    }

    /** A Jackson mix-in that stores a record as a plain string, like an enum constant. */
    private abstract static class StoredAsName {
        @JsonValue
        abstract String name();
    }
}
