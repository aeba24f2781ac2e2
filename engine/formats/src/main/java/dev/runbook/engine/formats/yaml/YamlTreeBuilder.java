package dev.runbook.engine.formats.yaml;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.text.InvisibleCharacters;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarStyle;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;

/** Builds a tree of YAML values from parser events. Continues after any error other than a syntax error. */
final class YamlTreeBuilder {
    /** Ansible's tag for a value whose braces are text. */
    static final String UNSAFE_TAG = "!unsafe";

    private static final String CORE_TAG_PREFIX = "tag:yaml.org,2002:";

    /** The tags of the YAML core schema, which cannot execute code. */
    private static final Set<String> CORE_TAGS = Set.of("str", "int", "float", "bool", "null", "map", "seq");

    private static final int MAXIMUM_DEPTH = 64;

    /** Matches an invisible character in a place where a space would not have become a part of the scalar. */
    private static final Pattern FALSE_SPACE =
            Pattern.compile("^(?:-|\\S*:)?X|X(?:#|$)".replace("X", InvisibleCharacters.ANY));

    private final SourceText source;
    private final YamlDialect dialect;
    private final Consumer<Problem> problems;
    private final YamlAliasResolver aliases;

    YamlTreeBuilder(SourceText source, YamlDialect dialect, Consumer<Problem> problems) {
        this.source = source;
        this.dialect = dialect;
        this.problems = problems;
        aliases = new YamlAliasResolver(problems);
    }

    /** Refuses too many values in a fraction of the time that building them would take. */
    void checkValueCount(Iterator<Event> events) {
        int count = 0;
        // The parser slows down with the depth, which buildDocument reports.
        for (int depth = 0; depth <= MAXIMUM_DEPTH && events.hasNext(); ) {
            var event = events.next();
            depth += event instanceof CollectionStartEvent ? 1 : event instanceof CollectionEndEvent ? -1 : 0;
            if (event instanceof NodeEvent && ++count > YamlAliasResolver.MAXIMUM_VALUES) {
                aliases.countValues(count, getPosition(event));
            }
        }
    }

    Optional<YamlValue> buildDocument(Iterator<Event> events) {
        Optional<YamlValue> root = Optional.empty();
        while (events.hasNext()) {
            var event = events.next();
            switch (event.getEventId()) {
                case DocumentStart -> {
                    if (root.isPresent()) {
                        problems.accept(Problem.at(
                                getPosition(event),
                                "yaml-multiple-documents",
                                "the file contains more than one YAML document",
                                "use only one document per file"));
                        return root;
                    }
                }
                case StreamStart, StreamEnd, DocumentEnd, Comment -> {}
                case Alias, Scalar, SequenceStart, SequenceEnd, MappingStart, MappingEnd ->
                    root = Optional.of(buildValue(event, events, 0));
            }
        }
        return Optional.of(root.orElseGet(() -> createNullScalar(source.position(0, 0, 1))));
    }

    private YamlValue buildValue(Event event, Iterator<Event> events, int depth) {
        aliases.countValues(1, getPosition(event));
        if (event instanceof AliasEvent alias) {
            return aliases.resolve(alias.getAlias().getValue(), getPosition(event))
                    .orElseGet(() -> createNullScalar(getPosition(event)));
        }
        var anchor = ((NodeEvent) event).getAnchor().map(Object::toString);
        anchor.ifPresent(aliases::beginAnchor);
        var before = aliases.valueCount();
        var value = build(event, events, depth);
        anchor.ifPresent(name -> aliases.close(name, value, aliases.valueCount() - before));
        return value;
    }

    private YamlValue build(Event event, Iterator<Event> events, int depth) {
        if (depth == MAXIMUM_DEPTH) {
            throw new YamlAbortException(Problem.at(
                    getPosition(event),
                    "yaml-syntax",
                    "the nesting exceeds the limit of " + MAXIMUM_DEPTH + " levels",
                    "check the brackets, or move the inner values to a variable"));
        }
        if (event instanceof ScalarEvent scalar) {
            return buildScalar(scalar);
        }
        if (event instanceof SequenceStartEvent sequence) {
            var items = new ArrayList<YamlValue>();
            for (var next = events.next(); !(next instanceof CollectionEndEvent); next = events.next()) {
                items.add(buildValue(next, events, depth + 1));
            }
            return applyTag(new Sequence(getPosition(event), items), sequence.getTag());
        }
        var mapping = (MappingStartEvent) event;
        var pairs = new ArrayList<KeyValuePair>();
        for (var next = events.next(); !(next instanceof CollectionEndEvent); next = events.next()) {
            var key = buildValue(next, events, depth + 1);
            pairs.add(new KeyValuePair(key, buildValue(events.next(), events, depth + 1)));
        }
        var start = mapping.isFlow() || pairs.isEmpty()
                ? getPosition(event)
                : pairs.getFirst().key().position();
        return applyTag(new Mapping(start, buildEntries(pairs)), mapping.getTag());
    }

    private Scalar buildScalar(ScalarEvent event) {
        var style = switch (event.getScalarStyle()) {
            case PLAIN -> ScalarStyle.PLAIN;
            case SINGLE_QUOTED -> ScalarStyle.SINGLE_QUOTED;
            case DOUBLE_QUOTED, JSON_SCALAR_STYLE -> ScalarStyle.DOUBLE_QUOTED;
            case LITERAL, FOLDED -> ScalarStyle.BLOCK;
        };
        var start = getStartMark(event);
        if (event.isPlain() && FALSE_SPACE.matcher(event.getValue()).find()) {
            var numbers = IntStream.rangeClosed(
                    start.getLine(), event.getEndMark().orElseThrow().getLine());
            throw new YamlAbortException(source.findInvisibleCharacter("yaml-syntax", numbers.toArray())
                    .orElseThrow());
        }
        var lines = new YamlScalarSourceMap(
                source, start.getLine(), source.toUtf16Column(start.getLine(), start.getColumn()));
        return new Scalar(
                getPosition(event),
                event.getValue(),
                style,
                resolveKind(event),
                event.getTag().map(YamlTreeBuilder::formatTag),
                lines);
    }

    private ScalarKind resolveKind(ScalarEvent event) {
        var text = event.getValue();
        if (event.getTag().isPresent()) {
            var tag = event.getTag().get();
            if (!isCoreTag(tag) && !tag.equals(UNSAFE_TAG)) {
                rejectTag(tag, getPosition(event));
                return ScalarKind.OPAQUE;
            }
            return resolveTaggedKind(tag, text).orElseGet(() -> {
                problems.accept(Problem.at(
                        getPosition(event),
                        "yaml-tag",
                        "\"" + text + "\" is not a valid " + formatTag(tag) + " value",
                        ""));
                return ScalarKind.STRING;
            });
        }
        if (dialect == YamlDialect.INVENTORY && hasJinja(text)) {
            return ScalarKind.OPAQUE;
        }
        return event.isPlain() ? YamlScalarTypeResolver.resolvePlainScalarType(text) : ScalarKind.STRING;
    }

    static boolean hasJinja(String text) {
        int comment = text.indexOf("{#");
        return text.contains("{{") || text.contains("{%") || (comment >= 0 && text.indexOf("#}", comment + 2) >= 0);
    }

    private static Scalar markAsUnsafe(Scalar scalar) {
        if (!scalar.isTemplate()) {
            return scalar;
        }
        return new Scalar(
                scalar.position(),
                scalar.text(),
                scalar.style(),
                ScalarKind.STRING,
                Optional.of(UNSAFE_TAG),
                scalar.source());
    }

    /** Replaces a YAML list or mapping that has a custom tag, such as {@code !vault}, with an opaque value. */
    private YamlValue applyTag(YamlValue value, Optional<String> tag) {
        if (tag.isEmpty() || isCoreTag(tag.get())) {
            return value;
        }
        if (tag.get().equals(UNSAFE_TAG)) {
            return value.mapScalars(YamlTreeBuilder::markAsUnsafe);
        }
        rejectTag(tag.get(), value.position());
        return new Scalar(
                value.position(),
                "",
                ScalarStyle.PLAIN,
                ScalarKind.OPAQUE,
                tag.map(YamlTreeBuilder::formatTag),
                new YamlScalarSourceMap(
                        source, value.position().line() - 1, value.position().column() - 1));
    }

    private void rejectTag(String tag, SourcePosition position) {
        if (dialect == YamlDialect.RUNBOOK) {
            problems.accept(Problem.at(
                    position, "yaml-tag", "tag " + formatTag(tag) + " is not allowed here", "remove the tag"));
        }
    }

    private Scalar createNullScalar(SourcePosition position) {
        var lines = new YamlScalarSourceMap(source, position.line() - 1, position.column() - 1);
        return new Scalar(position, "", ScalarStyle.PLAIN, ScalarKind.NULL, Optional.empty(), lines);
    }

    private SourcePosition getPosition(Event event) {
        var end = event.getEndMark().orElseThrow();
        return event instanceof ScalarEvent scalar && (scalar.isLiteral() || scalar.isFolded())
                ? source.positionAt(getStartMark(event))
                : source.computeSpan(getStartMark(event), end);
    }

    private static Mark getStartMark(Event event) {
        return event.getStartMark().orElseThrow();
    }

    private static boolean isCoreTag(String tag) {
        // The non-specific YAML tag "!" only states that the value is not a number or boolean.
        return tag.equals("!")
                || (tag.startsWith(CORE_TAG_PREFIX) && CORE_TAGS.contains(tag.substring(CORE_TAG_PREFIX.length())));
    }

    private static String formatTag(String tag) {
        return tag.startsWith(CORE_TAG_PREFIX) ? "!!" + tag.substring(CORE_TAG_PREFIX.length()) : tag;
    }

    /** Returns the type of a scalar with a YAML core tag such as {@code !!int}, or empty if the text is invalid. */
    private static Optional<ScalarKind> resolveTaggedKind(String tag, String text) {
        var plain = YamlScalarTypeResolver.resolvePlainScalarType(text);
        return switch (formatTag(tag)) {
            case "!!int" -> Optional.of(ScalarKind.INT).filter(plain::equals);
            case "!!bool" -> Optional.of(ScalarKind.BOOL).filter(plain::equals);
            case "!!null" -> Optional.of(ScalarKind.NULL).filter(plain::equals);
            case "!!float" -> Optional.of(ScalarKind.FLOAT).filter(kind -> plain == kind || plain == ScalarKind.INT);
            default -> Optional.of(ScalarKind.STRING);
        };
    }

    private record KeyValuePair(YamlValue key, YamlValue value) {}

    /**
     * Builds the entries of a YAML mapping, whose keys must be unique scalars. As in Ansible, {@code <<} merges mappings.
     */
    private List<MappingEntry> buildEntries(List<KeyValuePair> pairs) {
        Map<String, MappingEntry> entries = new LinkedHashMap<>();
        List<Mapping> merged = new ArrayList<>();
        for (var pair : pairs) {
            switch (pair.key()) {
                case Scalar key when key.text().equals("<<") -> collectMergedMappings(pair, merged);
                case Scalar key -> addMappingEntry(new MappingEntry(key, pair.value()), entries);
                case Mapping key ->
                    problems.accept(Problem.at(
                            key.position(),
                            "yaml-key",
                            "a mapping cannot be used as a key",
                            "quote the value if it begins with {{, as in \"{{ name }}\""));
                case Sequence key ->
                    problems.accept(
                            Problem.at(key.position(), "yaml-key", "a list cannot be used as a key", "quote the key"));
            }
        }
        // A template can see the order of the keys, in which Ansible puts the merged keys first.
        Map<String, MappingEntry> all = new LinkedHashMap<>();
        merged.reversed().forEach(mapping -> mapping.entries().forEach(entry -> all.put(entry.name(), entry)));
        all.putAll(entries);
        return List.copyOf(all.values());
    }

    private void addMappingEntry(MappingEntry entry, Map<String, MappingEntry> entries) {
        var first = entries.putIfAbsent(entry.name(), entry);
        if (first != null) {
            problems.accept(Problem.at(
                    entry.key().position(),
                    "duplicate-key",
                    "duplicate key \"" + entry.name() + "\"; first defined at line "
                            + first.key().position().line() + ", column "
                            + first.key().position().column(),
                    "remove one of the duplicate keys"));
        }
    }

    private void collectMergedMappings(KeyValuePair pair, List<Mapping> merged) {
        switch (pair.value()) {
            case Mapping mapping -> merged.add(mapping);
            case Sequence sequence ->
                sequence.items().forEach(item -> collectMergedMappings(new KeyValuePair(pair.key(), item), merged));
            case Scalar scalar ->
                problems.accept(Problem.at(
                        scalar.position(),
                        "yaml-merge",
                        "the merge key << requires a mapping, but found " + scalar.describe(),
                        "specify an alias that refers to a mapping"));
        }
    }
}
