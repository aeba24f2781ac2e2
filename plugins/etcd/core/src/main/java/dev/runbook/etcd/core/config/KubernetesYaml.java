package dev.runbook.etcd.core.config;

import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Reads the YAML and JSON files of Kubernetes and etcd. Every method throws a {@link YamlEngineException} for invalid
 * YAML. Its message quotes the text, which may contain secrets.
 */
public final class KubernetesYaml {
    private static final int MAX_DEPTH = 64;
    private static final int MAX_VALUES = 200_000;
    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private int values;

    private KubernetesYaml() {}

    /** Returns parser settings with one buffer, because snakeyaml-engine 3.0.1 fails if a buffer splits a surrogate pair. */
    public static LoadSettings createSettings(String text, boolean keepsComments) {
        return LoadSettings.builder()
                .setBufferSize(text.length() + 1)
                .setParseComments(keepsComments)
                .setAllowNonScalarKeys(true)
                .build();
    }

    /** Parses the documents of a text one at a time. An alias is the same object as the node that it refers to. */
    public static Iterator<Node> readDocuments(String text) {
        var settings = createSettings(text, false);
        return new Composer(settings, new ParserImpl(settings, new StreamReader(settings, text)) {
            private int depth;

            @Override
            public Event next() {
                var event = super.next();
                depth += event instanceof CollectionStartEvent ? 1 : event instanceof CollectionEndEvent ? -1 : 0;
                if (depth > MAX_DEPTH) {
                    throw new YamlEngineException("the document is nested more than " + MAX_DEPTH + " levels deep");
                }
                return event;
            }
        });
    }

    /**
     * Reads a file as the kubelet does: only the first document counts, and aliases and merge keys are resolved. Every
     * scalar except null is a string. A file without a document yields a missing node.
     */
    public static JsonNode readTree(String text) {
        var documents = readDocuments(text);
        return documents.hasNext() ? toTree(documents.next()) : JSON.missingNode();
    }

    /** Like {@link #readTree}, but returns a missing node for invalid YAML. */
    public static JsonNode readTreeOrMissing(String text) {
        try {
            return readTree(text);
        } catch (YamlEngineException invalid) {
            return JSON.missingNode();
        }
    }

    /** Returns the line of a syntax error, starting at 1. */
    public static Optional<Integer> findLine(YamlEngineException error) {
        return error instanceof MarkedYamlEngineException marked
                ? marked.getProblemMark().map(mark -> mark.getLine() + 1)
                : Optional.empty();
    }

    static JsonNode toTree(Node node) {
        return new KubernetesYaml().convert(node, 0);
    }

    private JsonNode convert(Node node, int depth) {
        if (++values > MAX_VALUES || depth > MAX_DEPTH) {
            throw new YamlEngineException("the document is too large once its aliases are resolved; the limits are "
                    + MAX_VALUES + " values and " + MAX_DEPTH + " levels");
        }
        if (node instanceof ScalarNode scalar) {
            return scalar.isPlain() && NULLS.contains(scalar.getValue())
                    ? JSON.nullNode()
                    : JSON.stringNode(scalar.getValue());
        }
        if (node instanceof SequenceNode sequence) {
            var array = JSON.arrayNode();
            sequence.getValue().forEach(item -> array.add(convert(item, depth + 1)));
            return array;
        }
        var object = JSON.objectNode();
        for (var entry : ((MappingNode) node).getValue()) {
            var key = convert(entry.getKeyNode(), depth + 1).asString("");
            var value = convert(entry.getValueNode(), depth + 1);
            if (key.equals("<<")) {
                (value.isArray() ? value.valueStream() : Stream.of(value))
                        .forEach(merged -> merged.forEachEntry(object::putIfAbsent));
            } else {
                object.set(key, value);
            }
        }
        return object;
    }
}
