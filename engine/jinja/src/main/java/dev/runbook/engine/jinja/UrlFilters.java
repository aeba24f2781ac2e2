package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.asString;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URL;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** The filters for URLs, with the results of Python's {@code urllib.parse}. */
final class UrlFilters {
    private static final Pattern URL = Pattern.compile("(?:(?<scheme>[A-Za-z][A-Za-z0-9+.-]*):)?+"
            + "(?://(?<netloc>(?:(?<username>[^:/?#]*)(?::(?<password>[^/?#]*))?@)?"
            + "(?<hostname>[\\w.-]*|\\[[\\p{XDigit}:]+])(?::(?<port>\\d{1,5})?)?)(?=[/?#]|$)|(?!//))"
            + "(?<path>[^?#]*)(?:\\?(?<query>[^#]*))?(?:#(?<fragment>.*))?");

    private static final List<String> COMPONENTS =
            List.of("fragment", "hostname", "netloc", "password", "path", "port", "query", "scheme", "username");

    private UrlFilters() {}

    /** Encodes a text for a path, and a mapping or a list of pairs as a query string. */
    static String encode(Object value) {
        if (!(value instanceof Map) && !Values.isSequence(value)) {
            return quote(value).replace("+", "%20").replace("%2F", "/");
        }
        var query = new StringJoiner("&");
        for (var entry : value instanceof Map ? Members.listItems(value) : Values.toList(value)) {
            var pair = Values.toList(entry);
            if (pair.size() != 2) {
                throw invalid("urlencode needs a text, a mapping or a list of pairs");
            }
            query.add(quote(pair.getFirst()) + "=" + quote(pair.getLast()));
        }
        return query.toString();
    }

    private static String quote(Object value) {
        return URLEncoder.encode(Values.toText(value), UTF_8)
                .replace("*", "%2A")
                .replace("%7E", "~");
    }

    static String decode(Object value) {
        return URLDecoder.decode(asString(value).replaceAll("%(?!\\p{XDigit}{2})", "%25"), UTF_8);
    }

    static Object split(Object value, Arguments arguments) {
        var url = URL.matcher(asString(value));
        if (!url.matches() || asString(value).matches("(?s)\\s.*|.*\\p{Cntrl}.*")) {
            throw unsupported("urlsplit for this form of URL");
        }
        var components = new LinkedHashMap<Object, Object>();
        for (var name : COMPONENTS) {
            var text = Objects.requireNonNullElse(url.group(name), "");
            components.put(
                    name,
                    switch (name) {
                        case "username", "password" -> url.group(name) == null ? NONE : text;
                        case "port" -> text.isEmpty() ? NONE : (Object) Long.valueOf(text);
                        case "hostname" ->
                            text.isEmpty()
                                    ? NONE
                                    : text.replaceAll("[\\[\\]]", "").toLowerCase(Locale.ROOT);
                        case "scheme" -> text.toLowerCase(Locale.ROOT);
                        default -> text;
                    });
        }
        var selected = asString(arguments.take("query", ""));
        if (!selected.isEmpty() && !COMPONENTS.contains(selected)) {
            throw invalid("unknown URL component: " + selected);
        }
        return components.getOrDefault(selected, components);
    }
}
