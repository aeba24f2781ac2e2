package dev.runbook.system;

import dev.runbook.api.action.PythonPattern;
import dev.runbook.api.action.TextEdit;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.StoredName;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Sets the lines between two marker lines, like Ansible's module {@code blockinfile}. An empty text removes the block and
 * its markers.
 */
@StoredName("edit.block")
public record BlockEdit(
        SecretText text,
        String beginMarker,
        String endMarker,
        Optional<String> insertAfter,
        Optional<String> insertBefore,
        boolean prependsBlankLine,
        boolean appendsBlankLine)
        implements TextEdit {
    @Override
    public String describe() {
        return (text.toString().isEmpty() ? "remove" : "set") + " the block `" + beginMarker + "`";
    }

    /** Regular expressions match bytes, as in Ansible, and a file keeps its encoding. */
    @Override
    public Charset charset() {
        return StandardCharsets.ISO_8859_1;
    }

    /** Throws an IllegalArgumentException if the edit is invalid for every file. */
    public void validate() {
        var _ = compileAnchor();
        var markers = beginMarker + endMarker;
        if (beginMarker.equals(endMarker) || markers.contains("\n") || markers.contains("\r")) {
            throw new IllegalArgumentException(
                    "`marker` must be one line that contains {mark}, and `marker_begin` must differ from `marker_end`;"
                            + " otherwise every run would add the block again");
        }
        if (text.toString().lines().anyMatch(List.of(beginMarker, endMarker)::contains)) {
            throw new IllegalArgumentException(
                    "`block` contains one of its own marker lines, so a later run could not find the whole block; remove that line, or set another `marker`");
        }
    }

    @Override
    public String apply(String content, String revealed) {
        var lines = ByteStrings.split(content, ByteStrings.ANY_LINE);
        var markers = findMarkers(lines);
        int position = markers.isEmpty() ? -1 : markers.getFirst();
        boolean usesCrLf = position >= 0 && lines.get(position).endsWith("\r\n");
        var blankLines = usesCrLf ? List.of("\n", "\r\n") : List.of("\n");
        if (position >= 0) {
            lines.subList(position, markers.getLast() + 1).clear();
        } else {
            position = findInsertPosition(lines);
        }
        var block = new StringBuilder();
        if (position > 0) {
            lines.set(position - 1, ByteStrings.terminate(lines.get(position - 1)));
            if (prependsBlankLine && !blankLines.contains(lines.get(position - 1))) {
                block.append('\n');
            }
        }
        if (!revealed.isEmpty()) {
            block.append(ByteStrings.encode(beginMarker + "\n" + ByteStrings.terminate(revealed) + endMarker + "\n"));
        }
        if (appendsBlankLine && position < lines.size() && !blankLines.contains(lines.get(position))) {
            block.append('\n');
        }
        lines.add(position, usesCrLf ? block.toString().replaceAll("\r?\n", "\r\n") : block.toString());
        return String.join("", lines);
    }

    /**
     * Returns the positions of the marker lines, which must form one pair. With a stray marker, Ansible takes the lines of
     * the user for a part of the block, and deletes them. An editor may have converted or removed a marker's line break.
     */
    private List<Integer> findMarkers(List<String> lines) {
        var markers = List.of(ByteStrings.encode(beginMarker), ByteStrings.encode(endMarker));
        var positions = new ArrayList<Integer>();
        for (int index = 0; index < lines.size(); index++) {
            int marker = markers.indexOf(lines.get(index).replaceFirst("\r?\n\\z", ""));
            if (marker >= 0) {
                if (marker != positions.size() % 2) {
                    throw refuseMarker(marker == 0 ? positions.getLast() : index);
                }
                positions.add(index);
            }
        }
        if (positions.size() % 2 == 1) {
            throw refuseMarker(positions.getLast());
        }
        if (positions.size() > 2) {
            throw new IllegalArgumentException("the file has a second block with the same markers in line "
                    + (positions.get(2) + 1) + "; remove one of the blocks, or give it another marker");
        }
        return positions;
    }

    private static IllegalArgumentException refuseMarker(int index) {
        return new IllegalArgumentException("the marker in line " + (index + 1)
                + " of the file has no partner, so the extent of the block is unknown; remove it, or add its partner");
    }

    private int findInsertPosition(List<String> lines) {
        if (insertBefore.equals(Optional.of("BOF"))) {
            return 0;
        }
        int anchor = compileAnchor().map(pattern -> findAnchor(lines, pattern)).orElse(-1);
        return anchor < 0 ? lines.size() : Math.min(lines.size(), insertAfter.isPresent() ? anchor + 1 : anchor);
    }

    /** Returns the last line that matches, or with the flag {@code (?m)} the line of the first match in the whole file. */
    private int findAnchor(List<String> lines, PythonPattern pattern) {
        if (!pattern.isMultiline()) {
            return pattern.guard(() -> LineEdit.findLine(lines, pattern::isFoundIn, false));
        }
        var content = String.join("", lines);
        return pattern.search(content)
                .map(match -> insertAfter.isPresent() ? match.end() : match.start())
                .map(offset -> (int) content.chars()
                        .limit(offset)
                        .filter(character -> character == '\n')
                        .count())
                .orElse(-1);
    }

    private Optional<PythonPattern> compileAnchor() {
        return insertAfter
                .filter(value -> !value.equals("EOF"))
                .or(() -> insertBefore)
                .map(PythonPattern::new);
    }
}
