package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.text.InvisibleCharacters;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.SourceText;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Parses an INI inventory like Ansible's lib/ansible/plugins/inventory/ini.py, but reports every invalid line. */
final class IniInventoryParser {
    private static final Pattern SECTION = Pattern.compile("\\[([^:\\]\\s]+)(?::(\\w+))?]\\s*(?:#.*)?");
    private static final Pattern GROUP_NAME = Pattern.compile("([^:\\]\\s]+)\\s*(?:#.*)?");

    /** Matches a bracketed address followed by a port, which is the notation for IPv6 addresses. */
    private static final Pattern BRACKETED = Pattern.compile("\\[(.+)]:(\\d{1,5})");

    /** Matches the parts of a line in which any character is data. */
    private static final Pattern DATA = Pattern.compile("\"[^\"]*\"|'[^']*'|#.*");

    private static final List<String> KINDS = List.of("children", "hosts", "vars");

    private enum ParserState {
        HOSTS,
        CHILDREN,
        VARS,
        /** The INI section header was invalid, so the following lines cannot be interpreted. */
        UNKNOWN
    }

    private final UnresolvedInventory draft;
    private final SourceText text;
    private final Consumer<Problem> problems;
    private final Map<String, SourcePosition> varsSections = new LinkedHashMap<>();
    private final Map<String, SourcePosition> children = new LinkedHashMap<>();
    private String group = InventoryGroup.UNGROUPED;
    private ParserState state = ParserState.HOSTS;

    IniInventoryParser(UnresolvedInventory draft, SourceText text, Consumer<Problem> problems) {
        this.draft = draft;
        this.text = text;
        this.problems = problems;
    }

    void read() {
        for (var number = 0; number < text.lineCount(); number++) {
            var line = text.line(number);
            var stripped = line.strip();
            if (stripped.isEmpty() || ";#".indexOf(stripped.charAt(0)) >= 0) {
                continue;
            }
            if (InvisibleCharacters.PATTERN.matcher(stripped).find() && hasFalseSpace(stripped)) {
                text.findInvisibleCharacter("inventory-structure", number).ifPresent(problems);
                return;
            }
            read(number, line.indexOf(stripped), stripped);
        }
        children.forEach((name, position) ->
                requireDefinedGroup(name, position, "group " + name + " is not defined in any section"));
        varsSections.forEach((name, position) -> requireDefinedGroup(
                name, position, "group " + name + " has variables but is not defined in any section"));
    }

    private void read(int number, int column, String line) {
        var position = text.position(number, column, line.length());
        var section = SECTION.matcher(line);
        if (section.matches()) {
            startSection(section.group(1), Optional.ofNullable(section.group(2)), position);
            return;
        }
        if (line.startsWith("[") && !isHostLine(line)) {
            problems.accept(Problem.at(
                    position,
                    "ini-section",
                    "invalid section header",
                    "use [group], [group:children] or [group:vars] without spaces; a trailing comment must"
                            + " start with #"));
            state = ParserState.UNKNOWN;
            return;
        }
        switch (state) {
            case HOSTS -> readHostLine(number, column, line);
            case CHILDREN -> readChildLine(number, column, line);
            case VARS -> readVariableLine(number, column, line);
            case UNKNOWN -> {}
        }
    }

    /** Returns whether an invisible character would change a name or the edge of a value. */
    private boolean hasFalseSpace(String line) {
        var syntax = DATA.matcher(line).replaceAll("_");
        return InvisibleCharacters.PATTERN
                .matcher(state == ParserState.VARS ? syntax.replaceFirst("(=\\s*.).*(.)", "$1$2") : syntax)
                .find();
    }

    private static boolean isHostLine(String line) {
        var name = line.split("\\s", 2)[0];
        return BRACKETED.matcher(name).matches() || name.matches("\\[\\w+:\\w+(?::\\d+)?].+");
    }

    private void startSection(String name, Optional<String> kind, SourcePosition position) {
        group = name;
        state = switch (kind.orElse("hosts")) {
            case "hosts" -> ParserState.HOSTS;
            case "children" -> ParserState.CHILDREN;
            case "vars" -> ParserState.VARS;
            default -> {
                problems.accept(Problem.at(
                        position,
                        "ini-section",
                        "the section type must be hosts, children or vars, not \"" + kind.orElseThrow() + "\"",
                        SpellingSuggester.buildHint(kind.orElseThrow(), KINDS)));
                yield ParserState.UNKNOWN;
            }
        };
        if (state == ParserState.VARS) {
            varsSections.putIfAbsent(name, position);
        }
        var opened = draft.getOrCreateGroup(name);
        // A [group:vars] section does not define the group.
        opened.defined |= state != ParserState.VARS;
    }

    private void readHostLine(int number, int column, String line) {
        var split = tokenize(line);
        if (!split.problem().isEmpty()) {
            problems.accept(Problem.at(
                    text.position(number, column, line.length()),
                    "ini-host",
                    split.problem(),
                    "add the closing quote, or put the value in quotes"));
            return;
        }
        var comment = split.midTokenCommentOffset();
        if (comment >= 0) {
            problems.accept(Problem.at(
                            text.position(number, column + comment, line.length() - comment),
                            "ini-comment",
                            "Ansible treats this # as the start of a comment, even in the middle of a word",
                            "quote the value if the # is part of it; otherwise, add a space before the #")
                    .asWarning());
        }
        var words = split.tokens();
        Map<String, YamlValue> vars = new LinkedHashMap<>();
        for (var word : words.subList(1, words.size())) {
            var equals = word.text().indexOf('=');
            var position = text.position(number, column + word.start(), word.end() - word.start());
            if (equals < 1) {
                problems.accept(Problem.at(
                        position,
                        "ini-host",
                        "expected a variable in the form name=value after the host name",
                        "put values that contain spaces in quotes"));
            } else {
                vars.put(
                        word.text().substring(0, equals), parseValue(word.text().substring(equals + 1), position));
            }
        }
        addHosts(words.getFirst(), vars, number, column);
    }

    private void addHosts(Token raw, Map<String, YamlValue> vars, int number, int column) {
        var position = text.position(number, column + raw.start(), raw.end() - raw.start());
        var name = raw.text();
        if (name.equals("---") || name.endsWith(":")) {
            problems.accept(Problem.at(
                    position,
                    "ini-host",
                    "found YAML syntax in an INI inventory",
                    "change the file extension to .yml, or remove the colon"));
            return;
        }
        var entry = draft.addHosts(
                group, name, (summary, hint) -> problems.accept(Problem.at(position, "host-range", summary, hint)));
        entry.port()
                .ifPresent(port -> vars.putIfAbsent("ansible_port", text.createScalar(position, port, ScalarKind.INT)));
        entry.names().forEach(host -> draft.getOrCreateHostVars(host).putAll(vars));
    }

    private void readChildLine(int number, int column, String line) {
        var name = GROUP_NAME.matcher(line);
        if (!name.matches()) {
            problems.accept(Problem.at(
                    text.position(number, column, line.length()),
                    "ini-group",
                    "expected a group name",
                    "list one group name per line; hosts belong in the [" + group + "] section"));
            return;
        }
        var position = text.position(number, column, name.group(1).length());
        children.putIfAbsent(name.group(1), position);
        draft.getOrCreateGroup(name.group(1));
        draft.getOrCreateGroup(group).children.putIfAbsent(draft.toGroupName(name.group(1)), position);
    }

    private void readVariableLine(int number, int column, String line) {
        var equals = line.indexOf('=');
        if (equals < 1) {
            problems.accept(Problem.at(
                    text.position(number, column, line.length()),
                    "ini-variable",
                    "expected a variable in the form name=value",
                    "define one variable per line"));
            return;
        }
        var raw = line.substring(equals + 1).strip();
        var start = equals + 1 + line.substring(equals + 1).indexOf(raw);
        var value = parseValue(raw, text.position(number, column + start, Math.max(1, raw.length())));
        if (value instanceof YamlValue.Scalar scalar && scalar.text().equals(raw) && raw.matches(".*\\s#.*")) {
            problems.accept(Problem.at(
                            text.position(number, column + start + raw.indexOf('#'), raw.length() - raw.indexOf('#')),
                            "ini-comment",
                            "Ansible treats this comment as part of the value",
                            "move the comment to a separate line, or put the value in quotes")
                    .asWarning());
        }
        draft.getOrCreateGroup(group).vars.put(line.substring(0, equals).strip(), value);
    }

    private YamlValue parseValue(String raw, SourcePosition position) {
        return PythonLiteralParser.parse(raw, (content, kind) -> text.createScalar(position, content, kind));
    }

    private void requireDefinedGroup(String name, SourcePosition position, String summary) {
        var groupDraft = draft.getOrCreateGroup(name);
        if (groupDraft.defined) {
            return;
        }
        var known = draft.groups.entrySet().stream()
                .filter(entry -> entry.getValue().defined)
                .map(Map.Entry::getKey)
                .toList();
        problems.accept(Problem.at(
                position,
                "unknown-group",
                summary,
                SpellingSuggester.buildSuggestionOrFallback(name, known, "add a [" + name + "] section")));
        // Mark the inventory group as defined, so that the error is reported only once.
        groupDraft.defined = true;
    }

    /** A word on a host line of an INI inventory, without quotes and backslashes, with its start and end offsets. */
    record Token(String text, int start, int end) {}

    /**
     * The tokens of a host line in an INI inventory.
     *
     * @param midTokenCommentOffset the offset of a comment that starts in the middle of a token, or -1 if there is none
     * @param problem the reason why the line cannot be split, or an empty string on success
     */
    record TokenizedLine(List<Token> tokens, int midTokenCommentOffset, String problem) {}

    /**
     * Splits a host line like Python's {@code shlex}, where an unquoted {@code #} starts a comment even inside a token.
     */
    static TokenizedLine tokenize(String line) {
        List<Token> tokens = new ArrayList<>();
        var word = new StringBuilder();
        var start = -1;
        var quote = '\0';
        for (var i = 0; i < line.length(); i++) {
            var character = line.charAt(i);
            if (quote != '\0') {
                if (character == quote) {
                    quote = '\0';
                } else if (quote == '"'
                        && character == '\\'
                        && i + 1 < line.length()
                        && "\"\\".indexOf(line.charAt(i + 1)) >= 0) {
                    i++;
                    word.append(line.charAt(i));
                } else {
                    word.append(character);
                }
            } else if (Character.isWhitespace(character)) {
                if (start >= 0) {
                    tokens.add(new Token(word.toString(), start, i));
                    word.setLength(0);
                    start = -1;
                }
            } else if (character == '#') {
                var commentOffset = start >= 0 ? i : -1;
                if (start >= 0) {
                    tokens.add(new Token(word.toString(), start, i));
                }
                return new TokenizedLine(tokens, commentOffset, "");
            } else {
                start = start < 0 ? i : start;
                if (character == '\'' || character == '"') {
                    quote = character;
                } else if (character == '\\') {
                    i++;
                    if (i == line.length()) {
                        return new TokenizedLine(tokens, -1, "the line ends with a backslash");
                    }
                    word.append(line.charAt(i));
                } else {
                    word.append(character);
                }
            }
        }
        if (quote != '\0') {
            return new TokenizedLine(tokens, -1, "unterminated quoted string");
        }
        if (start >= 0) {
            tokens.add(new Token(word.toString(), start, line.length()));
        }
        return new TokenizedLine(tokens, -1, "");
    }
}
