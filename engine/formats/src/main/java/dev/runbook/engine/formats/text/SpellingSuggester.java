package dev.runbook.engine.formats.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.commons.text.similarity.DamerauLevenshteinDistance;

/** Suggests the intended name for a misspelled name. */
public final class SpellingSuggester {
    private SpellingSuggester() {}

    /** Returns the most similar known name, or empty if no name is similar enough. */
    public static Optional<String> findMostSimilarName(String input, Collection<String> known) {
        var maxDistance = Math.max(1, Math.min(3, input.length() / 3));
        return known.stream()
                // Do not suggest a name that differs only in its digits. For example, cp9 is a different host and not a
                // typo for cp1.
                .filter(name -> !removeDigits(name).equals(removeDigits(input))
                        || normalize(name).equals(normalize(input)))
                .filter(name -> computeEditDistance(normalize(input), normalize(name)) <= maxDistance)
                .min(Comparator.<String>comparingInt(name -> computeEditDistance(normalize(input), normalize(name)))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** Returns a hint for an unknown name, which suggests the most similar name or otherwise lists the known names. */
    public static String buildHint(String input, Collection<String> known) {
        var names = known.stream().sorted().limit(20).collect(Collectors.joining(", "));
        return buildSuggestionOrFallback(
                input, known, known.isEmpty() ? "" : "valid names: " + names + (known.size() > 20 ? ", ..." : ""));
    }

    /** Returns a hint that suggests the most similar known name, or the fallback if no name is similar enough. */
    public static String buildSuggestionOrFallback(String input, Collection<String> known, String fallback) {
        return findMostSimilarName(input, known)
                .map(name -> "did you mean " + name + "?")
                .orElse(fallback);
    }

    private static String removeDigits(String name) {
        return normalize(name).replaceAll("[0-9]", "");
    }

    private static String normalize(String name) {
        return name.toLowerCase(Locale.ROOT).replace('-', '_');
    }

    /**
     * Returns the restricted Damerau-Levenshtein distance, which counts insertions, deletions, substitutions and
     * adjacent transpositions and edits each position at most once.
     */
    static int computeEditDistance(String left, String right) {
        return new DamerauLevenshteinDistance(null).apply(left, right);
    }
}
