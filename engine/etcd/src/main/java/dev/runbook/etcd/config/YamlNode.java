package dev.runbook.etcd.config;

import java.util.List;
import org.snakeyaml.engine.v2.common.ScalarStyle;

/** A node of a YAML document and its position in the text. */
sealed interface YamlNode {
    Position position();

    /**
     * The position of a node in the YAML text.
     *
     * @param start the index of the node's first character
     * @param end the index after the node's last character
     * @param line the first line, starting at 1
     * @param firstEvent the index of the node's first parser event
     * @param lastEvent the index of the node's last parser event
     * @param hasAnchorOrTag whether the node has an anchor or a tag, which means that its text is reused elsewhere or
     *     is interpreted differently
     */
    record Position(int start, int end, int line, int firstEvent, int lastEvent, boolean hasAnchorOrTag) {}

    record Scalar(Position position, String value, ScalarStyle style) implements YamlNode {}

    record Sequence(Position position, List<YamlNode> items, boolean flow) implements YamlNode {}

    record Mapping(Position position, List<Entry> entries, boolean flow) implements YamlNode {}

    /** A YAML alias, written as {@code *name}. */
    record Alias(Position position, YamlNode target) implements YamlNode {}

    record Entry(YamlNode key, YamlNode value) {}

    /** Returns the target if this node is an alias, and otherwise this node. */
    default YamlNode resolveAlias() {
        return switch (this) {
            case Alias(Position position, YamlNode target) -> target;
            case Scalar scalar -> scalar;
            case Sequence sequence -> sequence;
            case Mapping mapping -> mapping;
        };
    }
}
