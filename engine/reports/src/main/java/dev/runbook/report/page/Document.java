package dev.runbook.report.page;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Objects;

/**
 * The frame of every page. Its policy allows this very style sheet and nothing else: no script, no image, no font, no network,
 * whatever a text on the page contains.
 */
public final class Document {
    private static final String STYLE = style();
    private static final String POLICY =
            "default-src 'none'; style-src 'sha256-" + sha256(STYLE) + "'; base-uri 'none'; form-action ";

    private Document() {}

    static String of(String title, Html content) {
        return of(title, content, "'none'");
    }

    /** A page whose forms go to the server that it came from. */
    public static String served(String title, Html content) {
        return of(title, content, "'self'");
    }

    private static String of(String title, Html content, String forms) {
        var html = new Html();
        html.element(
                "html",
                () -> {
                    html.element("head", () -> {
                        html.empty("meta", "charset", "utf-8");
                        html.empty("meta", "http-equiv", "Content-Security-Policy", "content", POLICY + forms);
                        html.empty("meta", "name", "viewport", "content", "width=device-width, initial-scale=1");
                        html.empty("meta", "name", "color-scheme", "content", "light dark");
                        html.element("title", title);
                        html.element("style", () -> html.verbatim(STYLE));
                    });
                    html.element("body", () -> html.verbatim(content.toString()));
                },
                "lang",
                "en");
        return "<!DOCTYPE html>\n" + html + "\n";
    }

    private static String style() {
        try (var resource = Document.class.getResourceAsStream("page.css")) {
            return new String(Objects.requireNonNull(resource).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String sha256(String text) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
