package dev.runbook.etcd.core.config;

import static dev.runbook.etcd.core.config.YamlNodes.createError;
import static dev.runbook.etcd.core.config.YamlNodes.find;
import static dev.runbook.etcd.core.config.YamlNodes.listChildren;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.CollectionNode;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.NodeType;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Changes one scalar in a YAML text and leaves every other byte intact. The result is parsed again, and the edit is
 * rejected unless that scalar is the only difference in content.
 */
final class YamlEditor {
    private static final Pattern DASH = Pattern.compile(" *- +");
    private static final Pattern REST_OF_LINE = Pattern.compile("[ \t]*(#[^\r\n]*)?\r?(\n|\\z)");
    private static final Pattern TEMPLATE = Pattern.compile("\\{\\{|\\{%|<%");

    /** Matches text that every YAML parser reads as a string when it is written as a plain (unquoted) scalar. */
    private static final Pattern PLAIN_STRING = Pattern.compile("(--?[A-Za-z]|/|[A-Za-z]).*", Pattern.DOTALL);

    /** Matches words that are not strings in YAML 1.1, the version that Kubernetes and etcd parse. */
    private static final Pattern RESERVED_WORD =
            Pattern.compile("y|yes|n|no|on|off|true|false|null|-?\\.(inf|nan)", Pattern.CASE_INSENSITIVE);

    private final ParsedYamlDocument before;
    private final String text;

    YamlEditor(ParsedYamlDocument before) {
        this.before = before;
        this.text = before.text();
    }

    /** Replaces the value of a YAML scalar, keeping its quoting style if possible. */
    ParsedYamlDocument replace(Node node, String value) throws MemberConfigException {
        ScalarNode scalar = requireEditable(node);
        var expected = describeEdit(scalar, content -> content.set(1, value));
        return applyFirstValidEdit(
                expected,
                value,
                listQuotingCandidates(value, scalar.getScalarStyle(), scalar.getValue()),
                candidate -> text.substring(0, before.findStart(scalar))
                        + candidate
                        + text.substring(before.findEnd(scalar)));
    }

    /** Appends a scalar to a YAML sequence, in the same quoting style as the last item. */
    ParsedYamlDocument append(SequenceNode sequence, String value) throws MemberConfigException {
        rejectAnchorsAndTags(sequence);
        if (sequence.getValue().isEmpty()) {
            throw createError(sequence, "cannot append to an empty YAML list, because its layout cannot be determined");
        }
        ScalarNode last = requireEditable(sequence.getValue().getLast());
        var expected = describeEdit(sequence, content -> content.add(describeScalar(value)));
        int at = isFlow(sequence) ? before.findEnd(last) : findEndOfLine(before.findEnd(last));
        String prefix = isFlow(sequence) ? ", " : detectLineBreak() + readItemPrefix(last);
        return applyFirstValidEdit(
                expected,
                value,
                listQuotingCandidates(value, last.getScalarStyle(), last.getValue()),
                candidate -> text.substring(0, at) + prefix + candidate + text.substring(at));
    }

    ParsedYamlDocument append(MappingNode mapping, String key, String value) throws MemberConfigException {
        rejectAnchorsAndTags(mapping);
        if (isFlow(mapping) || mapping.getValue().isEmpty()) {
            throw createError(mapping, "keys can only be added to a non-empty YAML mapping in block style");
        }
        NodeTuple last = mapping.getValue().getLast();
        var expected =
                describeEdit(mapping, content -> content.addAll(List.of(describeScalar(key), describeScalar(value))));
        int at = findEndOfLine(findEndOfContent(last.getValueNode()));
        String indent = " ".repeat(findColumn(last.getKeyNode()));
        return applyFirstValidEdit(
                expected,
                value,
                listQuotingCandidates(value, ScalarStyle.PLAIN, value),
                candidate -> text.substring(0, at) + detectLineBreak() + indent + key + ": " + candidate
                        + text.substring(at));
    }

    /**
     * Appends a mapping to the YAML list under a key, and creates the list if the key is missing.
     *
     * @param lines the lines of the new item in block style, without the dash
     */
    ParsedYamlDocument appendItem(MappingNode parent, String key, List<String> lines) throws MemberConfigException {
        List<Object> expected;
        Optional<Node> existing = find(parent, key);
        String after;
        if (existing.isEmpty() && !isFlow(parent)) {
            rejectAnchorsAndTags(parent);
            List<String> added = new ArrayList<>(List.of(key + ":"));
            added.addAll(formatItem(lines));
            expected = describeAddition(parent, added);
            after = insertAfter(parent, findColumn(parent.getValue().getLast().getKeyNode()), added);
        } else if (existing.orElse(parent) instanceof SequenceNode list && !isFlow(list)) {
            rejectAnchorsAndTags(list);
            expected = describeAddition(list, formatItem(lines));
            int dash = text.lastIndexOf('-', before.findStart(list.getValue().getFirst()) - 1);
            after = insertAfter(list, dash - findStartOfLine(dash), formatItem(lines));
        } else {
            throw createError(
                    existing.orElse(parent), "items can be added to " + key + " only if it is a list in block style");
        }
        return parseAndVerifyEditedDocument(after, expected)
                .orElseThrow(
                        () -> new MemberConfigException("cannot safely add an item to the YAML list '" + key + "'"));
    }

    private static List<String> formatItem(List<String> lines) {
        List<String> item = new ArrayList<>();
        lines.forEach(line -> item.add((item.isEmpty() ? "- " : "  ") + line));
        return item;
    }

    /** Returns the content that the document has once the items or entries in the lines are added to a collection. */
    private List<Object> describeAddition(Node collection, List<String> lines) throws MemberConfigException {
        var added = ParsedYamlDocument.parse(String.join("\n", lines)).describeContent();
        return describeEdit(collection, content -> content.addAll(added.subList(1, added.size())));
    }

    private List<Object> describeEdit(Node edited, Consumer<List<Object>> edit) {
        return before.describeContent(before.root(), edited, edit);
    }

    private String insertAfter(Node node, int column, List<String> lines) {
        StringBuilder added = new StringBuilder();
        lines.forEach(
                line -> added.append(detectLineBreak()).repeat(' ', column).append(line));
        int at = findEndOfLine(findEndOfContent(node));
        return text.substring(0, at) + added + text.substring(at);
    }

    private int findColumn(Node node) {
        return before.findStart(node) - findStartOfLine(before.findStart(node));
    }

    /** Removes a scalar from a YAML sequence. In a block sequence, the entire line is removed. */
    ParsedYamlDocument remove(SequenceNode sequence, int index) throws MemberConfigException {
        rejectAnchorsAndTags(sequence);
        ScalarNode item = requireEditable(sequence.getValue().get(index));
        var expected = describeEdit(sequence, content -> content.remove(index + 1));
        int from = before.findStart(item);
        int to = before.findEnd(item);
        if (!isFlow(sequence)) {
            readItemPrefix(item);
            from = findStartOfLine(from);
            to = findStartOfNextLine(item);
            if (to == text.length() && !text.endsWith("\n") && from > 0) {
                from -= detectLineBreak().length();
            }
        } else if (index + 1 < sequence.getValue().size()) {
            to = before.findStart(sequence.getValue().get(index + 1));
        } else if (index > 0) {
            from = before.findEnd(sequence.getValue().get(index - 1));
        }
        String after = text.substring(0, from) + text.substring(to);
        return parseAndVerifyEditedDocument(after, expected)
                .orElseThrow(
                        () -> createError(item, "cannot safely remove '" + item.getValue() + "' from the YAML list"));
    }

    private static List<Object> describeScalar(String value) {
        return List.of(NodeType.SCALAR, value);
    }

    private ScalarNode requireEditable(Node node) throws MemberConfigException {
        rejectAnchorsAndTags(node);

        if (!(node instanceof ScalarNode scalar)) {
            throw createError(node, "expected a string, not a list or mapping, as the YAML value to edit");
        }
        if (scalar.getScalarStyle() == ScalarStyle.LITERAL || scalar.getScalarStyle() == ScalarStyle.FOLDED) {
            throw createError(node, "a block scalar (| or >) cannot be edited safely");
        }
        if (TEMPLATE.matcher(scalar.getValue()).find()) {
            throw createError(node, "'" + scalar.getValue() + "' contains a template expression");
        }
        return scalar;
    }

    /** Rejects an edit inside a YAML node with an anchor, because the edit would also change every alias. */
    private void rejectAnchorsAndTags(Node node) throws MemberConfigException {
        rejectAnchorsAndTags(before.root(), node, false);
    }

    /** Visits the nodes around the edited node, and all nodes inside it. */
    private void rejectAnchorsAndTags(Node node, Node edited, boolean isInside) throws MemberConfigException {
        if (!isInside
                && (before.findStart(node) > before.findStart(edited)
                        || before.findEnd(node) < before.findEnd(edited))) {
            return;
        }
        if (before.hasAnchorOrTag(node)) {
            throw createError(
                    node,
                    "cannot edit a node that has an anchor, alias or tag, because the edit could affect"
                            + " other parts of the document");
        }
        for (Node child : listChildren(node)) {
            rejectAnchorsAndTags(child, edited, isInside || node.equals(edited));
        }
    }

    private static ParsedYamlDocument applyFirstValidEdit(
            List<Object> expected, String value, List<String> candidates, UnaryOperator<String> edit)
            throws MemberConfigException {
        EtcdArguments.requireValidFlagValue(value);
        for (String candidate : candidates) {
            Optional<ParsedYamlDocument> after = parseAndVerifyEditedDocument(edit.apply(candidate), expected);
            if (after.isPresent()) {
                return after.get();
            }
        }
        throw new MemberConfigException("cannot safely write the value '" + value + "' to the YAML document");
    }

    private static Optional<ParsedYamlDocument> parseAndVerifyEditedDocument(String after, List<Object> expected) {
        try {
            return Optional.of(ParsedYamlDocument.parse(after))
                    .filter(changed -> changed.describeContent().equals(expected));
        } catch (MemberConfigException broken) {
            // This quoting style produced invalid YAML. The caller tries the next style.
            return Optional.empty();
        }
    }

    /** Returns the indentation and dash that precede a list item on its line. */
    private String readItemPrefix(ScalarNode item) throws MemberConfigException {
        String prefix = text.substring(findStartOfLine(before.findStart(item)), before.findStart(item));
        if (!DASH.matcher(prefix).matches()) {
            throw createError(item, "the YAML list must have one item per line");
        }
        return prefix;
    }

    private int findStartOfNextLine(ScalarNode item) throws MemberConfigException {
        Matcher rest = REST_OF_LINE.matcher(text).region(before.findEnd(item), text.length());
        if (!rest.lookingAt()) {
            throw createError(item, "unexpected text after '" + item.getValue() + "' on the same line");
        }
        return rest.end();
    }

    /**
     * Returns the end offset of a YAML node's last scalar. The parser's own end offset is not used, because for a block
     * collection it is the start of the next node.
     */
    private int findEndOfContent(Node node) {
        return node instanceof CollectionNode<?> collection && !isFlow(collection)
                ? findEndOfContent(listChildren(node).getLast())
                : before.findEnd(node);
    }

    private static boolean isFlow(CollectionNode<?> collection) {
        return collection.getFlowStyle() == FlowStyle.FLOW;
    }

    private int findStartOfLine(int index) {
        return text.lastIndexOf('\n', index - 1) + 1;
    }

    private int findEndOfLine(int index) {
        int end = text.indexOf('\n', index);
        if (end < 0) {
            return text.length();
        }
        return end > index && text.charAt(end - 1) == '\r' ? end - 1 : end;
    }

    private String detectLineBreak() {
        int end = text.indexOf('\n');
        return end > 0 && text.charAt(end - 1) == '\r' ? "\r\n" : "\n";
    }

    /**
     * Returns the possible YAML quotings of a value, starting with the closest to the old quoting style. The caller
     * validates each candidate by parsing it.
     *
     * @param oldValue the old value, which was written in the given style
     */
    private static List<String> listQuotingCandidates(String value, ScalarStyle style, String oldValue) {
        String singleQuoted = "'" + value.replace("'", "''") + "'";
        String doubleQuoted = doubleQuote(value);
        return switch (style) {
            case DOUBLE_QUOTED -> List.of(doubleQuoted);
            case SINGLE_QUOTED -> List.of(singleQuoted, doubleQuoted);
            case PLAIN, LITERAL, FOLDED, JSON_SCALAR_STYLE -> {
                // An unquoted number or boolean stays unquoted, because quotes would turn it into a string.
                boolean plain = isPlainString(value) || (!isPlainString(oldValue) && !oldValue.isEmpty());
                yield plain && !value.isEmpty()
                        ? List.of(value, singleQuoted, doubleQuoted)
                        : List.of(singleQuoted, doubleQuoted);
            }
        };
    }

    /** Formats a value so that every YAML parser reads it as a string. Simple words and paths are not quoted. */
    static String formatString(String value) {
        return isPlainString(value) && value.matches("[\\w./-]+") ? value : doubleQuote(value);
    }

    private static boolean isPlainString(String value) {
        return PLAIN_STRING.matcher(value).matches()
                && !RESERVED_WORD.matcher(value).matches();
    }

    private static String doubleQuote(String value) {
        StringBuilder quoted = new StringBuilder("\"");
        value.codePoints().forEach(character -> {
            switch (character) {
                case '"' -> quoted.append("\\\"");
                case '\\' -> quoted.append("\\\\");
                case '\n' -> quoted.append("\\n");
                case '\r' -> quoted.append("\\r");
                case '\t' -> quoted.append("\\t");
                default -> {
                    if (isPrintable(character)) {
                        quoted.appendCodePoint(character);
                    } else {
                        quoted.append("\\u%04x".formatted(character));
                    }
                }
            }
        });
        return quoted.append('"').toString();
    }

    private static boolean isPrintable(int character) {
        boolean special = Set.of(0x2028, 0x2029, 0xfeff, 0xfffe, 0xffff).contains(character);
        return !Character.isISOControl(character) && !special;
    }
}
