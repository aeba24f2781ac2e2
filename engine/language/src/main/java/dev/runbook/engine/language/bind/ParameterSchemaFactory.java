package dev.runbook.engine.language.bind;

import dev.runbook.api.model.EvaluatedCondition;
import dev.runbook.api.model.MessageText;
import dev.runbook.api.model.RenderedTemplate;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.SourcePath;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.OctalMode;
import dev.runbook.api.step.OneOrMany;
import dev.runbook.api.step.RelativeToRunbook;
import dev.runbook.api.step.ValueType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Pattern;

/** Derives parameter type descriptions from Java types. */
public final class ParameterSchemaFactory {
    private static final Pattern WORD_START = Pattern.compile("(?<=[a-z0-9])([A-Z])");

    private static final Map<Class<?>, ParameterSchema> SCALARS = Map.ofEntries(
            Map.entry(String.class, new ParameterSchema.StringSchema(false)),
            Map.entry(boolean.class, new ParameterSchema.BooleanSchema()),
            Map.entry(Boolean.class, new ParameterSchema.BooleanSchema()),
            Map.entry(int.class, new ParameterSchema.IntegerSchema(true)),
            Map.entry(long.class, new ParameterSchema.IntegerSchema(false)),
            Map.entry(Duration.class, new ParameterSchema.DurationSchema()),
            Map.entry(Path.class, new ParameterSchema.PathSchema(false)),
            Map.entry(SourcePath.class, new ParameterSchema.PathSchema(true)),
            Map.entry(SensitiveString.class, new ParameterSchema.SecretSchema()),
            Map.entry(SecretText.class, new ParameterSchema.SecretTextSchema()),
            Map.entry(RenderedTemplate.class, new ParameterSchema.SecretTextSchema()),
            Map.entry(Integer.class, new ParameterSchema.IntegerSchema(true)),
            Map.entry(MessageText.class, new ParameterSchema.MessageSchema()),
            Map.entry(EvaluatedCondition.class, new ParameterSchema.ConditionSchema()));

    private static final ClassValue<ParameterSchema.RecordSchema> RECORDS = new ClassValue<>() {
        @Override
        protected ParameterSchema.RecordSchema computeValue(Class<?> type) {
            var fields = Arrays.stream(type.getRecordComponents())
                    .map(ParameterSchemaFactory::toField)
                    .toList();
            return new ParameterSchema.RecordSchema(type.asSubclass(Record.class), fields);
        }
    };

    /** The accessors of each record by YAML name. A plugin need not have made its record public. */
    private static final ClassValue<Map<String, Method>> ACCESSORS = new ClassValue<>() {
        @Override
        protected Map<String, Method> computeValue(Class<?> type) {
            var accessors = new LinkedHashMap<String, Method>();
            for (var component : type.getRecordComponents()) {
                var accessor = component.getAccessor();
                accessor.setAccessible(true);
                accessors.put(toYamlName(component.getName()), accessor);
            }
            return accessors;
        }
    };

    private static final ClassValue<Constructor<?>> CONSTRUCTORS = new ClassValue<>() {
        @Override
        protected Constructor<?> computeValue(Class<?> type) {
            var types = Arrays.stream(type.getRecordComponents()).map(RecordComponent::getType);
            try {
                var constructor = type.getDeclaredConstructor(types.toArray(Class<?>[]::new));
                constructor.setAccessible(true);
                return constructor;
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(type + " has no canonical constructor", e);
            }
        }
    };

    private ParameterSchemaFactory() {}

    /** Returns the canonical constructor of a record, which a plugin need not have made public. */
    static Constructor<?> getConstructor(Class<? extends Record> type) {
        return CONSTRUCTORS.get(type);
    }

    public static ParameterSchema.RecordSchema ofRecord(Class<? extends Record> type) {
        return RECORDS.get(type);
    }

    public static ParameterSchema of(ValueType type) {
        return switch (type) {
            case STRING -> new ParameterSchema.StringSchema(false);
            case INT -> new ParameterSchema.IntegerSchema(false);
            case BOOL -> new ParameterSchema.BooleanSchema();
            case DURATION -> new ParameterSchema.DurationSchema();
            case PATH -> new ParameterSchema.PathSchema(false);
            case SECRET -> new ParameterSchema.SecretSchema();
            case STRING_LIST -> new ParameterSchema.ListSchema(new ParameterSchema.StringSchema(false), false);
        };
    }

    /**
     * Converts the name of a Java record component to snake case. For example, {@code skipHashCheck} becomes
     * {@code skip_hash_check}.
     */
    public static String toYamlName(String component) {
        return WORD_START.matcher(component).replaceAll("_$1").toLowerCase(Locale.ROOT);
    }

    /** Returns the components of a record by YAML name, in the order of their declaration. */
    public static SequencedMap<String, Object> readComponents(Record record) {
        var components = new LinkedHashMap<String, Object>();
        for (var accessor : ACCESSORS.get(record.getClass()).entrySet()) {
            try {
                components.put(accessor.getKey(), accessor.getValue().invoke(record));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + accessor.getKey() + " of " + record.getClass(), e);
            }
        }
        return components;
    }

    private static ParameterSchema.ParameterField toField(RecordComponent component) {
        var defaultValue =
                Optional.ofNullable(component.getAnnotation(Default.class)).map(Default::value);
        var doc = Optional.ofNullable(component.getAnnotation(Doc.class))
                .map(Doc::value)
                .orElse("");
        return new ParameterSchema.ParameterField(
                toYamlName(component.getName()),
                of(component.getGenericType(), component),
                defaultValue,
                doc,
                Optional.ofNullable(component.getAnnotation(RelativeToRunbook.class)));
    }

    private static ParameterSchema of(Type type, RecordComponent component) {
        if (type == String.class && component.isAnnotationPresent(OctalMode.class)) {
            return new ParameterSchema.StringSchema(true);
        }
        if (type instanceof ParameterizedType generic) {
            var arguments = List.of(generic.getActualTypeArguments());
            var last = of(arguments.getLast(), component);
            if (generic.getRawType() == Optional.class) {
                return new ParameterSchema.OptionalSchema(last);
            }
            if (generic.getRawType() == List.class) {
                return new ParameterSchema.ListSchema(last, component.isAnnotationPresent(OneOrMany.class));
            }
            if (generic.getRawType() == Map.class && arguments.getFirst() == String.class) {
                return new ParameterSchema.MapSchema(last);
            }
        }
        if (type instanceof Class<?> plain) {
            var scalar = SCALARS.get(plain);
            if (scalar != null) {
                return scalar;
            }
            if (plain.isRecord()) {
                return ofRecord(plain.asSubclass(Record.class));
            }
            if (plain.isEnum()) {
                return ParameterSchema.EnumSchema.of(plain);
            }
        }
        throw new IllegalArgumentException("unsupported parameter type " + type.getTypeName());
    }
}
