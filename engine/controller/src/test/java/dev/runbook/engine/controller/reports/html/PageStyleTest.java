package dev.runbook.engine.controller.reports.html;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests that the style sheet is self-contained and meets WCAG 2.2 AA contrast in light and dark mode. */
class PageStyleTest {
    private static final Pattern SCHEME = Pattern.compile(":root \\{([^}]*--paper[^}]*)}");
    private static final Pattern COLOUR = Pattern.compile("--([\\w-]+): #(\\w{6});");
    private static final double TEXT = 4.5;
    private static final double GRAPHICS = 3;

    private static String readStyleSheet() throws IOException {
        try (var resource = HtmlTemplate.class.getResourceAsStream("page.css")) {
            return new String(Objects.requireNonNull(resource).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static List<Map<String, Integer>> parseColorSchemes() throws IOException {
        return SCHEME.matcher(readStyleSheet())
                .results()
                .map(scheme -> {
                    var colours = new TreeMap<String, Integer>();
                    COLOUR.matcher(scheme.group(1))
                            .results()
                            .forEach(colour -> colours.put(colour.group(1), Integer.parseInt(colour.group(2), 16)));
                    return (Map<String, Integer>) colours;
                })
                .toList();
    }

    @Test
    void usesSufficientColorContrastForTextAndBars() throws IOException {
        assertThat(parseColorSchemes()).hasSize(2).allSatisfy(colours -> {
            for (var text : List.of("ink", "soft", "link", "good", "warning", "bad", "neutral", "added", "removed")) {
                assertContrast(colours, text, "paper", TEXT);
            }
            for (var text : List.of("ink", "soft", "good", "warning", "bad")) {
                assertContrast(colours, text, "panel", TEXT);
            }
            assertContrast(colours, "added", "added-ground", TEXT);
            assertContrast(colours, "removed", "removed-ground", TEXT);
            assertContrast(colours, "ink", "cut", TEXT);
            assertContrast(colours, "paper", "undo", TEXT);
            for (var bar : List.of("work", "undo", "failed", "idle", "outage")) {
                assertContrast(colours, bar, "paper", GRAPHICS);
            }
            for (var bar : List.of("work", "undo", "failed", "idle")) {
                assertContrast(colours, bar, "downtime", GRAPHICS);
            }
        });
    }

    @Test
    void forbidsExternalResourcesInStyleSheet() throws IOException {
        assertThat(readStyleSheet()).doesNotContain("url(", "@import", "@font-face", "http");
    }

    private static void assertContrast(
            Map<String, Integer> colours, String text, String background, double minimumRatio) {
        double one = luminance(Objects.requireNonNull(colours.get(text)));
        double other = luminance(Objects.requireNonNull(colours.get(background)));
        assertThat((Math.max(one, other) + 0.05) / (Math.min(one, other) + 0.05))
                .as("%s on %s in %s", text, background, colours)
                .isGreaterThanOrEqualTo(minimumRatio);
    }

    private static double luminance(int colour) {
        return 0.2126 * toLinearChannel(colour >> 16 & 255)
                + 0.7152 * toLinearChannel(colour >> 8 & 255)
                + 0.0722 * toLinearChannel(colour & 255);
    }

    private static double toLinearChannel(int channel) {
        double share = channel / 255.0;
        return share <= 0.04045 ? share / 12.92 : Math.pow((share + 0.055) / 1.055, 2.4);
    }
}
