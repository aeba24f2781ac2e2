package dev.runbook.etcd.core.config;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Looks up the nodes of a YAML document that may be edited. */
final class YamlNodes {
    private YamlNodes() {}

    /** Follows a path of keys. Rejects duplicate and merge keys, because an edit might then not take effect. */
    static Optional<Node> find(Node parent, String... keys) throws MemberConfigException {
        Node node = parent;
        for (String key : keys) {
            Node found = null;
            for (var entry : node instanceof MappingNode mapping ? mapping.getValue() : List.<NodeTuple>of()) {
                String name = toText(entry.getKeyNode()).orElse("");
                if (name.equals("<<")) {
                    throw createError(entry.getKeyNode(), "merge keys (<<) are not supported");
                }
                if (name.equals(key) && found != null) {
                    throw createError(
                            entry.getValueNode(), "the key '" + key + "' occurs twice in the same YAML mapping");
                }
                found = name.equals(key) ? entry.getValueNode() : found;
            }
            if (found == null) {
                return Optional.empty();
            }
            node = found;
        }
        return Optional.of(node);
    }

    static Optional<String> toText(Node node) {
        return node instanceof ScalarNode scalar ? Optional.of(scalar.getValue()) : Optional.empty();
    }

    /** Returns the scalar at a path of keys, or an empty string if there is none. */
    static String getText(Node parent, String... keys) throws MemberConfigException {
        return find(parent, keys).flatMap(YamlNodes::toText).orElse("");
    }

    /** Returns the items of the list at a path of keys, or an empty list if there is none. */
    static List<Node> getItems(Node parent, String... keys) throws MemberConfigException {
        return find(parent, keys).orElse(null) instanceof SequenceNode list ? list.getValue() : List.of();
    }

    /** Returns the items of a list, or the keys and values of a mapping in turn. */
    static List<Node> listChildren(Node node) {
        return switch (node) {
            case SequenceNode list -> list.getValue();
            case MappingNode mapping ->
                mapping.getValue().stream()
                        .flatMap(entry -> Stream.of(entry.getKeyNode(), entry.getValueNode()))
                        .toList();
            case Node _ -> List.of();
        };
    }

    /** Creates an exception whose message starts with the line number of a node. */
    static MemberConfigException createError(Node node, String message) {
        return new MemberConfigException(
                "line " + (node.getStartMark().orElseThrow().getLine() + 1) + ": " + message);
    }
}
