package dev.runbook.system;

import dev.runbook.api.action.PythonPattern;
import dev.runbook.api.action.TextEdit;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.StoredName;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Sets one line or removes lines. The components are the parameters of Ansible's module {@code lineinfile}. */
@StoredName("edit.line")
public record LineEdit(
        boolean isPresent,
        SecretText text,
        Optional<String> regexp,
        Optional<String> searchString,
        Optional<String> insertAfter,
        Optional<String> insertBefore,
        boolean expandsReferences,
        boolean usesFirstMatch)
        implements TextEdit {
    @Override
    public String describe() {
        var line = "`" + SecretMasker.maskSecrets(text.toString()).replace("\n", "\\n") + "`";
        var selector = regexp.or(() -> searchString).map(pattern -> "`" + pattern.replace("\n", "\\n") + "`");
        return isPresent
                ? selector.map(pattern -> "set the line that matches " + pattern + " to " + line)
                        .orElse("add the line " + line)
                : selector.map(pattern -> "remove the lines that match " + pattern)
                        .orElse("remove the line " + line);
    }

    /** Regular expressions match bytes, as in Ansible, and a file keeps its encoding. */
    @Override
    public Charset charset() {
        return StandardCharsets.ISO_8859_1;
    }

    /** Throws an IllegalArgumentException if the edit is invalid for every file. */
    public void validate() {
        var pattern = regexp.map(PythonPattern::new);
        var _ = compileAnchor();
        if (isPresent && expandsReferences) {
            var _ = pattern.orElseThrow(() -> new IllegalArgumentException("`backrefs` requires `regexp`"))
                    .expand(
                            text.findPlainText()
                                    .orElseThrow(() -> new IllegalArgumentException(
                                            "`backrefs` cannot be used with a secret, because a backslash in"
                                                    + " the secret would be read as an escape")),
                            _ -> "");
        }
    }

    @Override
    public boolean writesText() {
        return isPresent;
    }

    @Override
    public String apply(String content, String revealed) {
        var lines = ByteStrings.split(content, ByteStrings.UNIX_LINE);
        var line = ByteStrings.encode(revealed);
        var pattern = regexp.map(PythonPattern::new);
        var selector = pattern.<Predicate<String>>map(compiled -> compiled::isFoundIn)
                .or(() -> searchString
                        .map(ByteStrings::encode)
                        .<Predicate<String>>map(part -> other -> other.contains(part)));
        var copies = findCopies(lines, line);
        if (!isPresent && selector.isEmpty()) {
            return String.join(
                    "",
                    IntStream.range(0, lines.size())
                            .filter(index -> !copies.get(index))
                            .mapToObj(lines::get)
                            .toList());
        }
        if (!isPresent) {
            var _ = guard(pattern, () -> lines.removeIf(selector.orElseThrow()));
            return String.join("", lines);
        }
        int selected = selector.map(test -> guard(pattern, () -> findLine(lines, test, usesFirstMatch)))
                .orElse(-1);
        boolean isInPlace = selected < 0 ? !copies.isEmpty() : copies.get(selected);
        if (isInPlace && !expandsReferences && line.contains("\n")) {
            // Such a text equals no single line, so Ansible's rules would add it again in every run.
            return String.join("", lines);
        }
        if (selected < 0) {
            addUnlessPresent(lines, line);
        } else if (expandsReferences) {
            var match = pattern.orElseThrow().search(lines.get(selected)).orElseThrow();
            lines.set(selected, ByteStrings.terminate(pattern.orElseThrow().expand(line, match::group)));
        } else {
            lines.set(selected, ByteStrings.terminate(line));
        }
        return String.join("", lines);
    }

    private static <T> T guard(Optional<PythonPattern> pattern, Supplier<T> searches) {
        return pattern.isPresent() ? pattern.get().guard(searches) : searches.get();
    }

    /** Returns the indexes of the lines that belong to a complete copy of the text, which may have several lines. */
    private static BitSet findCopies(List<String> lines, String text) {
        var wanted = List.of(ByteStrings.stripLineEnd(text).split("\r?\n", -1));
        var stripped = lines.stream().map(ByteStrings::stripLineEnd).toList();
        var copies = new BitSet();
        for (int start = 0; start + wanted.size() <= stripped.size(); start++) {
            if (stripped.subList(start, start + wanted.size()).equals(wanted)) {
                copies.set(start, start + wanted.size());
            }
        }
        return copies;
    }

    private void addUnlessPresent(List<String> lines, String line) {
        int anchor = compileAnchor()
                .map(pattern -> pattern.guard(() ->
                        findLine(lines, other -> !isSame(other, line) && pattern.isFoundIn(other), usesFirstMatch)))
                .orElse(-1);
        // With `firstmatch`, Ansible does not look for the line beyond the anchor.
        int existing = findLine(
                usesFirstMatch && anchor >= 0 ? lines.subList(0, anchor) : lines, other -> isSame(other, line), false);
        if (existing >= 0) {
            lines.set(existing, line + "\n");
            return;
        }
        int position = findInsertPosition(anchor, lines.size());
        if (expandsReferences || (position < lines.size() && isSame(lines.get(position), line))) {
            return;
        }
        if (position > 0 && !lines.get(position - 1).endsWith("\r")) {
            lines.set(position - 1, ByteStrings.terminate(lines.get(position - 1)));
        }
        lines.add(position, line + "\n");
    }

    private int findInsertPosition(int anchor, int end) {
        if (anchor >= 0) {
            return insertAfter.isPresent() ? anchor + 1 : anchor;
        }
        return insertAfter.or(() -> insertBefore).equals(Optional.of("BOF")) ? 0 : end;
    }

    private Optional<PythonPattern> compileAnchor() {
        return insertAfter
                .filter(value -> !value.equals("EOF"))
                .or(() -> insertBefore)
                .filter(value -> !value.equals("BOF") && !value.isEmpty())
                .map(PythonPattern::new);
    }

    private static boolean isSame(String lineOfFile, String line) {
        return ByteStrings.stripLineEnd(lineOfFile).equals(line);
    }

    /** Returns the index of the first or last line that passes the test, or -1. */
    static int findLine(List<String> lines, Predicate<String> test, boolean isFirst) {
        return IntStream.range(0, lines.size())
                .map(index -> isFirst ? index : lines.size() - 1 - index)
                .filter(index -> test.test(lines.get(index)))
                .findFirst()
                .orElse(-1);
    }
}
