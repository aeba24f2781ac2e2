package dev.runbook.system;

import dev.runbook.api.action.TextEdit;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.StoredName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Edits one section of an INI file. The components are described in {@link IniFileStep.Parameters}. */
@StoredName("edit.ini")
public record IniEdit(
        String section,
        String option,
        List<SecretText> values,
        boolean isPresent,
        boolean isExclusive,
        String separator,
        boolean ignoresSpaces,
        boolean allowsNoValue,
        boolean replacesComments)
        implements TextEdit {
    @Override
    public String describe() {
        var place = section.isEmpty() ? "the lines before the first section" : "[" + section + "]";
        return (isPresent ? "set " : "remove ") + (option.isEmpty() ? "" : "`" + option + "` in ") + place;
    }

    /** Returns one line for each value. */
    @Override
    public SecretText text() {
        var parts = new ArrayList<Object>();
        for (var value : values) {
            parts.add(value);
            parts.add("\n");
        }
        return SecretText.join(parts);
    }

    @Override
    public boolean writesText() {
        return isPresent;
    }

    @Override
    public String apply(String content, String revealed) {
        if (revealed.lines().count() != values.size()) {
            throw new IllegalArgumentException("a value contains a line break");
        }
        var wanted = revealed.lines().distinct().toList();
        // Ansible starts a new file with an empty line.
        var original = content.isEmpty()
                ? List.of("")
                : content.replaceFirst("^\uFEFF", "").lines().toList();
        var lines = new ArrayList<>(original);
        var heading = Pattern.compile("^\\[\\s*" + Pattern.quote(section.strip()) + "\\s*]");
        int position = section.isEmpty() ? -1 : LineEdit.findLine(lines, heading.asPredicate(), /* isFirst= */ true);
        if (position < 0 && !section.isEmpty() && isPresent) {
            position = lines.size();
            lines.add("[" + section + "]");
        }
        if (position >= 0 || section.isEmpty()) {
            editSection(lines, position, wanted);
        }
        if (lines.equals(original) && (content.isEmpty() || content.endsWith("\n"))) {
            return content;
        }
        return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
    }

    /** The position of the heading is -1 for the lines before the first section. */
    private void editSection(List<String> lines, int heading, List<String> wanted) {
        int end = heading + 1;
        while (end < lines.size() && !lines.get(end).startsWith("[")) {
            end++;
        }
        var body = lines.subList(heading + 1, end);
        if (option.isEmpty()) {
            if (!isPresent) {
                lines.subList(Math.max(0, heading), end).clear();
            }
        } else if (!isPresent) {
            body.removeIf(line -> findValue(line, /* inComment= */ false)
                    .filter(value -> isExclusive || wanted.contains(value))
                    .isPresent());
        } else if (wanted.isEmpty()) {
            int index = LineEdit.findLine(
                    body, line -> findValue(line, replacesComments).isPresent(), /* isFirst= */ true);
            if (index < 0) {
                body.add(findEnd(body), option);
            } else {
                replaceLine(body, index, option);
            }
        } else {
            setValues(body, wanted);
        }
    }

    private void setValues(List<String> body, List<String> wanted) {
        var missing = new ArrayList<>(wanted);
        var others = new ArrayList<Integer>();
        for (int index = 0; index < body.size(); index++) {
            var value = findValue(body.get(index), replacesComments);
            if (value.isPresent() && missing.remove(value.get())) {
                replaceLine(body, index, format(value.get()));
            } else if (value.isPresent() && isExclusive && !allowsNoValue) {
                others.add(index);
            }
        }
        while (!others.isEmpty() && !missing.isEmpty()) {
            replaceLine(body, others.removeFirst(), format(missing.removeFirst()));
        }
        for (int index : others.reversed()) {
            body.remove(index);
        }
        body.addAll(findEnd(body), missing.stream().map(this::format).toList());
    }

    private String format(String value) {
        return value.isEmpty() && allowsNoValue ? option : option + separator + value;
    }

    private void replaceLine(List<String> body, int index, String line) {
        if (!ignoresSpaces
                || !findValue(body.get(index), /* inComment= */ false)
                        .equals(findValue(line, /* inComment= */ false))) {
            body.set(index, line);
        }
    }

    /** The comments at the end of a section usually belong to the next section. */
    private static int findEnd(List<String> body) {
        return LineEdit.findLine(body, line -> !line.matches("[ \t]*([#;].*)?"), /* isFirst= */ false) + 1;
    }

    private Optional<String> findValue(String line, boolean inComment) {
        var match = Pattern.compile("(?s)[ \t]*+" + (inComment ? "[#;]?[ \t]*+" : "") + Pattern.quote(option)
                        + "[ \t]*+(?:=|$)[ \t]*+(.*)")
                .matcher(line);
        return match.matches() ? Optional.of(match.group(1)) : Optional.empty();
    }
}
