package dev.runbook.etcd.core.config;

import static dev.runbook.etcd.core.config.YamlNodes.createError;
import static dev.runbook.etcd.core.config.YamlNodes.listChildren;
import static dev.runbook.etcd.core.config.YamlNodes.toText;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import tools.jackson.databind.JsonNode;

/** A YAML text with a single document, and the root node of that document. */
record ParsedYamlDocument(String text, Node root) {
    /** Parses a text. Empty documents after the first, as after a trailing {@code ---}, are ignored. */
    static ParsedYamlDocument parse(String text) throws MemberConfigException {
        if (text.startsWith("\uFEFF")) {
            throw new MemberConfigException("the file starts with a byte order mark");
        }
        List<Node> documents = new ArrayList<>();
        try {
            KubernetesYaml.readDocuments(text).forEachRemaining(document -> {
                if (documents.isEmpty() || !toText(document).equals(Optional.of(""))) {
                    documents.add(document);
                }
            });
        } catch (YamlEngineException malformed) {
            throw new MemberConfigException("invalid YAML: " + describeError(malformed));
        }
        if (documents.size() != 1) {
            throw new MemberConfigException("expected one YAML document, but found " + documents.size());
        }
        return new ParsedYamlDocument(text, documents.getFirst());
    }

    private static String describeError(YamlEngineException malformed) {
        if (malformed instanceof MarkedYamlEngineException marked
                && marked.getProblemMark().isPresent()) {
            Mark mark = marked.getProblemMark().get();
            return "line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1) + ": " + marked.getProblem();
        }
        return String.valueOf(malformed.getMessage()).replaceAll("\\s+", " ");
    }

    /** Returns the content of a node, with its aliases resolved. */
    static JsonNode toTree(Node node) throws MemberConfigException {
        try {
            return KubernetesYaml.toTree(node);
        } catch (YamlEngineException tooLarge) {
            throw createError(node, describeError(tooLarge));
        }
    }

    /** Returns the index of a node's first character in the text. The parser counts code points instead. */
    int findStart(Node node) {
        return toCharIndex(node.getStartMark().orElseThrow());
    }

    /** Returns the index after a node's last character. A block collection ends where the next node starts. */
    int findEnd(Node node) {
        return toCharIndex(node.getEndMark().orElseThrow());
    }

    private int toCharIndex(Mark mark) {
        // Counting takes constant time for Latin-1 text, whereas the conversion reads the text up to every node.
        if (text.codePointCount(0, text.length()) == text.length()) {
            return mark.getIndex();
        }
        return text.offsetByCodePoints(0, mark.getIndex());
    }

    /** Returns whether the text of a node is reused elsewhere or is interpreted differently. */
    boolean hasAnchorOrTag(Node node) {
        return node.getAnchor().isPresent() || text.startsWith("!", findStart(node));
    }

    List<Object> describeContent() {
        return describeContent(root, root, _ -> {});
    }

    /**
     * Describes a node without styles, comments and whitespace, as a list of its type and then its value or its
     * children. {@code edit} changes the list of the node {@code edited}.
     */
    List<Object> describeContent(Node node, Node edited, Consumer<List<Object>> edit) {
        List<Object> content = new ArrayList<>(List.of(node.getNodeType()));
        if (hasAnchorOrTag(node)) {
            // Such a node is never edited, and may contain itself.
            content.add(List.of(text.substring(findStart(node), findEnd(node))));
        } else {
            toText(node).ifPresent(content::add);
            listChildren(node).forEach(child -> content.add(describeContent(child, edited, edit)));
        }
        if (node.equals(edited)) {
            edit.accept(content);
        }
        return content;
    }
}
