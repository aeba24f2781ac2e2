package dev.runbook.engine.formats.yaml;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Resolves YAML anchors and aliases, and limits their expansion. An alias shares its anchor's subtree and uses no extra
 * memory, but a tree traversal visits the subtree once per alias. Values are therefore counted as if every alias were
 * expanded.
 */
final class YamlAliasResolver {

    static final int MAXIMUM_VALUES = 500_000;

    private record AnchoredValue(Optional<YamlValue> value, int values) {}

    private final Map<String, AnchoredValue> anchors = new HashMap<>();
    private final Consumer<Problem> problems;

    private int valueCount;

    YamlAliasResolver(Consumer<Problem> problems) {
        this.problems = problems;
    }

    int valueCount() {
        return valueCount;
    }

    void beginAnchor(String anchor) {
        anchors.put(anchor, new AnchoredValue(Optional.empty(), 0));
    }

    void close(String anchor, YamlValue value, int values) {
        anchors.put(anchor, new AnchoredValue(Optional.of(value), values));
    }

    /** Returns the value that a YAML alias refers to, or reports an error and returns empty. */
    Optional<YamlValue> resolve(String name, SourcePosition position) {
        var anchored = anchors.get(name);
        if (anchored == null) {
            problems.accept(Problem.at(
                    position,
                    "yaml-alias",
                    "undefined alias: no anchor &" + name + " is defined before this point",
                    "quote the value if the asterisk is part of it"));
            return Optional.empty();
        }
        if (anchored.value().isEmpty()) {
            problems.accept(
                    Problem.at(position, "yaml-alias", "alias *" + name + " is used inside its own anchor", ""));
            return Optional.empty();
        }
        countValues(anchored.values(), position);
        return anchored.value();
    }

    void countValues(int values, SourcePosition position) {
        valueCount += values;
        if (valueCount > MAXIMUM_VALUES) {
            throw new YamlAbortException(Problem.at(
                    position,
                    "yaml-too-large",
                    "the document exceeds the limit of " + MAXIMUM_VALUES
                            + " keys and values, with its aliases expanded",
                    "split the file, or use fewer aliases of large values"));
        }
    }
}
