package dev.runbook.engine.runtime.plan;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.DeltaType;
import com.github.difflib.patch.Patch;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.step.StepPlan.FileDiff;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.stream.Collectors;

/** Renders a file change as a unified diff, masking values that look like secrets. */
public final class UnifiedDiff {
    private static final int CONTEXT_LINES = 2;

    /** Masking is slow, and a diff is needed for the terminal, the journal and each report, often for many hosts. */
    private static final Map<FileDiff, List<String>> RENDERED = Collections.synchronizedMap(new WeakHashMap<>());

    private UnifiedDiff() {}

    public static List<String> render(FileDiff diff) {
        // Complete files are masked, because the name of a secret can be outside the lines that the diff shows.
        return RENDERED.computeIfAbsent(
                diff,
                _ -> List.copyOf(
                        render(diff, SecretMasker.maskSecrets(diff.before()), SecretMasker.maskSecrets(diff.after()))));
    }

    /** Renders a diff without masking, for content whose secrets are already hidden or were explicitly requested. */
    public static List<String> renderUnmasked(FileDiff diff) {
        return render(diff, diff.before(), diff.after());
    }

    /** Compares the real lines, so that a changed secret is a changed line, but prints the lines of the given texts. */
    private static List<String> render(FileDiff diff, String shownBefore, String shownAfter) {
        var before = splitLines(diff.before());
        var after = splitLines(diff.after());
        var oldLines = new ArrayList<>(shownBefore.lines().toList());
        var newLines = shownAfter.lines().toList();
        var unmaskedLines = diff.before().lines().toList();
        var patch = new Patch<String>();
        // The search for common lines takes quadratic time even if one side has no lines.
        List<AbstractDelta<String>> deltas = before.isEmpty() != after.isEmpty()
                ? List.of(new ChangeDelta<>(new Chunk<>(0, before), new Chunk<>(0, after)))
                : DiffUtils.diff(before, after, true).getDeltas();
        for (var delta : deltas) {
            var source = delta.getSource();
            var target = delta.getTarget();
            if (delta.getType() != DeltaType.EQUAL) {
                patch.addDelta(new ChangeDelta<>(
                        renderChunk(source, oldLines, target), renderChunk(target, newLines, source)));
                continue;
            }
            // An unchanged line can be part of a secret in only one version of the file.
            for (int offset = 0; offset < source.size(); offset++) {
                var line = newLines.get(target.getPosition() + offset);
                if (!line.equals(unmaskedLines.get(source.getPosition() + offset))) {
                    oldLines.set(source.getPosition() + offset, line);
                }
            }
        }
        return UnifiedDiffUtils.generateUnifiedDiff(diff.path(), diff.path(), oldLines, patch, CONTEXT_LINES);
    }

    /** Splits a text at the same positions as {@link String#lines}, but keeps the line breaks. */
    private static List<String> splitLines(String text) {
        var lines = new ArrayList<String>();
        int start = 0;
        for (var line : text.lines().toList()) {
            int end = start + line.length();
            end = Math.min(text.length(), end + (text.startsWith("\r\n", end) ? 2 : 1));
            lines.add(text.substring(start, end));
            start = end;
        }
        return lines;
    }

    /** Renders changed lines. A line that differs from the other version only in its invisible end gets a note. */
    private static Chunk<String> renderChunk(Chunk<String> chunk, List<String> shown, Chunk<String> other) {
        if (chunk.size() == 0 || other.size() == 0) {
            return new Chunk<>(
                    chunk.getPosition(),
                    List.copyOf(shown.subList(chunk.getPosition(), chunk.getPosition() + chunk.size())));
        }
        var counterparts = other.getLines().stream().map(String::stripTrailing).collect(Collectors.toSet());
        var lines = new ArrayList<String>();
        for (var line : chunk.getLines()) {
            var text = shown.get(chunk.getPosition() + lines.size());
            var ending = line.substring(line.stripTrailing().length());
            lines.add(
                    ending.equals("\n") || !counterparts.contains(line.stripTrailing())
                            ? text
                            : text.stripTrailing() + "  " + describeEnding(ending));
        }
        return new Chunk<>(chunk.getPosition(), lines);
    }

    private static String describeEnding(String ending) {
        return ending.isEmpty()
                ? "[no line break]"
                : "[ends with \""
                        + ending.replace("\t", "\\t").replace("\r", "\\r").replace("\n", "\\n") + "\"]";
    }
}
