package dev.runbook.engine.controller.reports.html;

import com.samskivert.mustache.DefaultCollector;
import com.samskivert.mustache.Mustache;
import com.samskivert.mustache.Template;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.formats.io.Resources;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A Mustache template for the body of an HTML page. The rendered page is also well-formed XML. Its Content Security
 * Policy allows only the embedded style sheet and blocks scripts, images, fonts and network access.
 *
 * <p>Every value is escaped, and an unknown name is an error. Templates see values as follows:
 *
 * <ul>
 *   <li>A section is skipped for an empty string or an empty {@code Optional}.
 *   <li>A section over a map repeats for each entry, with {@code key} and {@code value}.
 *   <li>A list prints with commas, an enum constant as a CSS class, and a time as in {@link TimeFormatter}.
 * </ul>
 */
public final class HtmlTemplate {
    private static final String STYLE = Resources.readText(HtmlTemplate.class, "page.css");
    private static final String STYLE_HASH = computeSha256(STYLE);

    private final Template template;

    record Document(String title, String styleHash, Record page) {}

    record MapEntry(Object key, Object value) {}

    private HtmlTemplate(Class<?> owner, String name) {
        this.template = Mustache.compiler()
                .strictSections(true)
                .emptyStringIsFalse(true)
                .withCollector(new MustacheCollector())
                .withFormatter(HtmlTemplate::formatValue)
                .withEscaper(HtmlTemplate::escapeHtml)
                .withLoader(partial -> new StringReader(
                        switch (partial) {
                            case "page.css" -> STYLE;
                            case "verdict" -> Resources.readText(HtmlTemplate.class, "verdict.mustache");
                            case "body" -> Resources.readText(owner, name + ".mustache");
                            default -> Resources.readText(owner, partial + ".mustache");
                        }))
                .compile(Resources.readText(HtmlTemplate.class, "document.mustache"));
    }

    static HtmlTemplate load(String name) {
        return load(HtmlTemplate.class, name);
    }

    /** Loads a Mustache template from the package of a class. The partial {@code verdict} shows a {@link ReportSummary}. */
    public static HtmlTemplate load(Class<?> owner, String name) {
        return new HtmlTemplate(owner, name);
    }

    /** Renders a complete HTML document. The template can use {@code title} and the accessors of the view record. */
    public String render(String title, Record view) {
        return template.execute(new Document(title, STYLE_HASH, view));
    }

    private static final class MustacheCollector extends DefaultCollector {
        @Override
        public @Nullable Iterator<?> toIterator(Object value) {
            return switch (value) {
                case Optional<?> optional -> optional.stream().iterator();
                case Map<?, ?> map ->
                    map.entrySet().stream()
                            .map(entry -> new MapEntry(entry.getKey(), entry.getValue()))
                            .iterator();
                default -> super.toIterator(value);
            };
        }

        /**
         * Hides all JDK methods except {@code isEmpty} from templates, so that the name {@code lines} never resolves to
         * {@code String.lines}.
         */
        @Override
        public Mustache.@Nullable VariableFetcher createFetcher(Object context, String name) {
            if (name.equals("isEmpty") && toIterator(context) != null) {
                return (items, _) -> !Objects.requireNonNull(toIterator(items)).hasNext();
            }
            return context.getClass().getName().startsWith("java.") ? null : super.createFetcher(context, name);
        }
    }

    private static String formatValue(Object value) {
        return switch (value) {
            case Optional<?> optional -> optional.map(HtmlTemplate::formatValue).orElse("");
            case Collection<?> items ->
                items.stream().map(HtmlTemplate::formatValue).collect(Collectors.joining(", "));
            case Enum<?> constant -> constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
            case Duration duration -> TimeFormatter.format(duration);
            case Instant instant -> TimeFormatter.format(instant);
            default -> value.toString();
        };
    }

    /** Escapes text for HTML and replaces characters that XML does not allow, such as terminal color codes. */
    private static String escapeHtml(String text) {
        return OutputPolicy.current()
                .mask(text)
                .codePoints()
                .mapToObj(character -> switch (character) {
                    case '&' -> "&amp;";
                    case '<' -> "&lt;";
                    case '>' -> "&gt;";
                    case '"' -> "&quot;";
                    case '\'' -> "&#39;";
                    case '\t', '\n' -> Character.toString(character);
                    default -> isPrintable(character) ? Character.toString(character) : "\uFFFD";
                })
                .collect(Collectors.joining());
    }

    private static boolean isPrintable(int character) {
        return !Character.isISOControl(character)
                && Character.getType(character) != Character.SURROGATE
                && (character & 0xFFFE) != 0xFFFE;
    }

    private static String computeSha256(String text) {
        return Base64.getEncoder().encodeToString(Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8)));
    }
}
