package dev.runbook.engine.formats.yaml;

import dev.runbook.api.model.SourcePosition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A value in a YAML text, together with its position. */
public sealed interface YamlValue {
    SourcePosition position();

    /** Describes the YAML value for an error message, such as "a mapping" or "the number 3". */
    String describe();

    /**
     * Converts the YAML value to a Map, List, String, Long, Double, Boolean or null. Encrypted, tagged and templated
     * values become strings.
     */
    @Nullable
    Object toJavaValue();

    /** A YAML mapping with unique keys, in source order. */
    record Mapping(SourcePosition position, List<MappingEntry> entries) implements YamlValue {
        public Mapping {
            entries = List.copyOf(entries);
        }

        public Optional<MappingEntry> findMappingEntry(String key) {
            for (var entry : entries) {
                if (entry.name().equals(key)) {
                    return Optional.of(entry);
                }
            }
            return Optional.empty();
        }

        public List<String> keys() {
            return entries.stream().map(MappingEntry::name).toList();
        }

        /** Returns a mapping without entries. */
        public static Mapping empty(SourcePosition position) {
            return new Mapping(position, List.of());
        }

        /** Returns the mapping with only the entries whose key passes a test. */
        public Mapping filter(Predicate<String> keeps) {
            return new Mapping(
                    position,
                    entries.stream().filter(entry -> keeps.test(entry.name())).toList());
        }

        @Override
        public String describe() {
            return "a mapping";
        }

        @Override
        public Object toJavaValue() {
            Map<String, @Nullable Object> plain = new LinkedHashMap<>();
            for (var entry : entries) {
                plain.put(entry.name(), entry.value().toJavaValue());
            }
            return plain;
        }
    }

    record MappingEntry(Scalar key, YamlValue value) {
        public String name() {
            return key.text();
        }
    }

    record Sequence(SourcePosition position, List<YamlValue> items) implements YamlValue {
        public Sequence {
            items = List.copyOf(items);
        }

        @Override
        public String describe() {
            return "a list";
        }

        @Override
        public Object toJavaValue() {
            List<@Nullable Object> plain = new ArrayList<>();
            for (var item : items) {
                plain.add(item.toJavaValue());
            }
            return plain;
        }
    }

    /**
     * A string, number, boolean or null.
     *
     * @param text the value with quotes, escapes and folding resolved
     * @param kind the type according to the schema
     * @param tag the tag as written, such as {@code !vault}
     * @param source the positions in the file of the characters of {@code text}
     */
    record Scalar(
            SourcePosition position,
            String text,
            ScalarStyle style,
            ScalarKind kind,
            Optional<String> tag,
            YamlScalarSourceMap source)
            implements YamlValue {
        /** Hashes only the text and the line, because scalars are the keys of caches that every evaluation uses. */
        @Override
        public int hashCode() {
            return 31 * text.hashCode() + position.line();
        }

        public boolean isNull() {
            return kind == ScalarKind.NULL;
        }

        /** Returns whether the type was inferred by the rules of YAML, and not by those of another format. */
        public boolean isUnquotedYaml() {
            return style == ScalarStyle.PLAIN && tag.isEmpty() && !source.isReplaced();
        }

        /** Returns whether the text contains Jinja, and is not marked as {@code !unsafe}. */
        public boolean isTemplate() {
            return !tag.equals(Optional.of(YamlTreeBuilder.UNSAFE_TAG)) && YamlTreeBuilder.hasJinja(text);
        }

        public boolean isEncryptedOrTemplated() {
            return kind == ScalarKind.OPAQUE;
        }

        /** Returns a copy of the YAML scalar with different text, such as the result of evaluating its expressions. */
        public Scalar withText(String other) {
            return new Scalar(position, other, style, ScalarKind.STRING, tag, source.forReplacement());
        }

        public Scalar withKind(ScalarKind other) {
            return new Scalar(position, text, style, other, tag, source);
        }

        /** Returns the scalar as {@link YamlDialect#INVENTORY} reads it, in which a template has the kind OPAQUE. */
        public Scalar markIfTemplate() {
            return isTemplate() ? withKind(ScalarKind.OPAQUE) : this;
        }

        /** Returns the source position of a substring of the scalar, truncated at the end of its line. */
        public SourcePosition positionOf(int offset, int length) {
            return source.findPosition(this, offset, length);
        }

        @Override
        public String describe() {
            return switch (kind) {
                case NULL -> "nothing";
                case BOOL -> "the boolean " + text;
                case INT, FLOAT -> "the number " + text;
                case STRING -> "the string \"" + (text.length() > 40 ? text.substring(0, 37) + "..." : text) + "\"";
                case OPAQUE -> tag.map(name -> "a " + name + " value").orElse("a template");
            };
        }

        @Override
        public @Nullable Object toJavaValue() {
            return switch (kind) {
                case NULL -> null;
                case BOOL -> YamlScalarTypeResolver.isTrue(text);
                case INT -> YamlScalarTypeResolver.parseLong(text).orElseThrow();
                case FLOAT -> YamlScalarTypeResolver.parseDouble(text);
                case STRING, OPAQUE -> text;
            };
        }
    }

    enum ScalarStyle {
        PLAIN,
        SINGLE_QUOTED,
        DOUBLE_QUOTED,
        /** A literal ({@code |}) or folded ({@code >}) block scalar. */
        BLOCK
    }

    enum ScalarKind {
        NULL,
        BOOL,
        INT,
        FLOAT,
        STRING,
        /** An encrypted, tagged or templated value, whose text is not its value. */
        OPAQUE
    }

    /** Returns all scalars in this value, including the keys of mappings, in document order. */
    default Stream<Scalar> streamScalars() {
        return switch (this) {
            case Scalar scalar -> Stream.of(scalar);
            case Sequence sequence -> sequence.items().stream().flatMap(YamlValue::streamScalars);
            case Mapping mapping ->
                mapping.entries().stream()
                        .flatMap(entry -> Stream.concat(
                                Stream.of(entry.key()), entry.value().streamScalars()));
        };
    }

    /** Returns the same structure with each scalar replaced. The keys of mappings stay as they are. */
    default YamlValue mapScalars(UnaryOperator<Scalar> replacement) {
        return switch (this) {
            case Scalar scalar -> replacement.apply(scalar);
            case Sequence(var position, var items) ->
                new Sequence(
                        position,
                        items.stream().map(item -> item.mapScalars(replacement)).toList());
            case Mapping(var position, var entries) ->
                new Mapping(
                        position,
                        entries.stream()
                                .map(entry -> new MappingEntry(
                                        entry.key(), entry.value().mapScalars(replacement)))
                                .toList());
        };
    }
}
