package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.asInt;
import static dev.runbook.engine.jinja.Values.asLong;
import static dev.runbook.engine.jinja.Values.asString;
import static dev.runbook.engine.jinja.Values.toText;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.engine.jinja.JinjaValue.Tuple;
import java.net.URL;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The filters that produce or transform text. */
final class TextFilters {
    private static final Pattern WORD = Pattern.compile("(?U)[^-\\s({\\[<]+");
    private static final Pattern URL = Pattern.compile(
            "(?<scheme>[a-z][a-z0-9+.-]*)://(?<netloc>(?<hostname>[a-z0-9_.-]+|\\[[0-9a-f:]+])(?::(?<port>\\d{1,5}))?)"
                    + "(?<path>/[^?#\\s]*)?(?:\\?(?<query>[^#\\s]*))?(?:#(?<fragment>\\S*))?");
    private static final Map<String, String> HASHES =
            Map.of("md5", "MD5", "sha1", "SHA-1", "sha256", "SHA-256", "sha384", "SHA-384", "sha512", "SHA-512");

    private static final String ANSIBLE_UUID_NAMESPACE = "361e6d51-faec-444a-9079-341386da8e2e";

    private TextFilters() {}

    static Optional<Filters.Operation> find(String name) {
        Filters.Operation filter = switch (name) {
            case "string" -> (value, _) -> toText(value);
            case "lower", "upper", "capitalize" ->
                (value, arguments) -> StringMethods.call(toText(value), name, arguments);
            case "title" ->
                (value, _) -> WORD.matcher(toText(value))
                        .replaceAll(word -> Matcher.quoteReplacement(StringMethods.capitalize(word.group())));
            case "trim" -> (value, arguments) -> StringMethods.call(toText(value), "strip", arguments);
            case "split" -> (value, arguments) -> StringMethods.call(asString(value), name, arguments);
            case "replace" ->
                (value, arguments) -> StringMethods.replace(
                        toText(value),
                        toText(arguments.take("old")),
                        toText(arguments.take("new")),
                        asInt(arguments.takeOptional("count").orElse(-1L)));
            case "format" ->
                (value, arguments) -> {
                    var named = arguments.takeAllKeywords();
                    return PythonFormat.formatWithPercent(
                            toText(value), named.isEmpty() ? new Tuple(arguments.takeAllPositional()) : named);
                };
            case "indent" -> TextFilters::indent;
            case "comment" -> TextFilters::comment;
            case "quote" -> (value, _) -> quoteForShell(value == NONE ? "" : toText(value));
            case "basename" ->
                (value, _) -> asString(value).substring(asString(value).lastIndexOf('/') + 1);
            case "dirname" ->
                (value, _) -> asString(value)
                        .substring(0, asString(value).lastIndexOf('/') + 1)
                        .replaceFirst("(?<=[^/])/+\\z", "");
            case "urlsplit" -> TextFilters::splitUrl;
            case "urlencode" ->
                (value, _) -> URLEncoder.encode(asString(value), UTF_8)
                        .replace("+", "%20")
                        .replace("*", "%2A")
                        .replace("%7E", "~")
                        .replace("%2F", "/");
            case "b64encode" ->
                (value, _) -> Base64.getEncoder().encodeToString(toText(value).getBytes(UTF_8));
            case "b64decode" -> (value, _) -> decodeBase64(asString(value));
            case "hash" -> (value, arguments) -> hash(value, asString(arguments.take("hashtype", "sha1")));
            case "password_hash" -> PasswordHash::compute;
            case "md5" -> (value, _) -> hash(value, name);
            case "sha1", "checksum" -> (value, _) -> hash(value, "sha1");
            case "regex_replace" -> RegexFilters::replace;
            case "regex_search" -> RegexFilters::search;
            case "regex_findall" -> RegexFilters::findAll;
            case "regex_escape" -> (value, _) -> toText(value).replaceAll("[()\\[\\]{}?*+\\-|^$\\\\.&~#\\s]", "\\\\$0");
            case "to_json" -> JsonFilters::toJson;
            case "to_nice_json" -> JsonFilters::toNiceJson;
            case "from_json" -> (value, _) -> JsonFilters.parse(asString(value));
            case "from_yaml" -> (value, _) -> YamlFilters.parse(value);
            case "from_yaml_all" -> (value, _) -> YamlFilters.parseAll(value);
            case "urldecode" ->
                (value, _) -> URLDecoder.decode(asString(value).replaceAll("%(?!\\p{XDigit}{2})", "%25"), UTF_8);
            case "to_uuid" -> TextFilters::createUuid;
            case "center" -> TextFilters::center;
            case "truncate" -> TextFilters::truncate;
            case "wordcount" ->
                (value, _) -> Pattern.compile("[\\p{L}\\p{N}_]+")
                        .matcher(toText(value))
                        .results()
                        .count();
            case "to_yaml" -> YamlEmitter::toYaml;
            case "to_nice_yaml" -> YamlEmitter::toNiceYaml;
            default -> null;
        };
        return Optional.ofNullable(filter);
    }

    private static String quoteForShell(String text) {
        return text.matches("[\\w@%+=:,./-]+") ? text : "'" + text.replace("'", "'\"'\"'") + "'";
    }

    private static Object indent(Object value, Arguments arguments) {
        var width = arguments.take("width", 4L);
        var prefix = width instanceof String text ? text : " ".repeat(Values.checkSize(asLong(width)));
        boolean indentsFirst = arguments.takeFlag("first");
        boolean indentsBlank = arguments.takeFlag("blank");
        var lines = StringMethods.splitLines(asString(value) + "\n");
        Values.checkSize((long) lines.size() * prefix.length());
        return IntStream.range(0, lines.size())
                .mapToObj(i ->
                        ((i == 0 ? indentsFirst : (indentsBlank || !lines.get(i).isEmpty())) ? prefix : "")
                                + lines.get(i))
                .collect(Collectors.joining("\n"));
    }

    private static Object comment(Object value, Arguments arguments) {
        record Style(String opening, String decoration, String closing) {}
        var style = switch (asString(arguments.take("style", "plain"))) {
            case "plain" -> new Style("", "# ", "");
            case "erlang" -> new Style("", "% ", "");
            case "c" -> new Style("", "// ", "");
            case "cblock" -> new Style("/*\n", " * ", "\n */");
            case "xml" -> new Style("<!--\n", " - ", "\n-->");
            default -> throw invalid("the comment style must be plain, erlang, c, cblock or xml");
        };
        var decoration = asString(arguments.takeKeyword("decoration").orElse(style.decoration()));
        var bare = decoration.stripTrailing();
        var prefix = asString(arguments.takeKeyword("prefix").orElse(bare));
        var postfix = asString(arguments.takeKeyword("postfix").orElse(bare));
        var body =
                (decoration + asString(value).replace("\n", "\n" + decoration)).replace(decoration + "\n", bare + "\n");
        return style.opening() + (prefix.isEmpty() || prefix.equals("\n") ? prefix : prefix + "\n") + body + "\n"
                + postfix + style.closing();
    }

    private static Object splitUrl(Object value, Arguments arguments) {
        var component = asString(arguments.take("query"));
        var url = URL.matcher(asString(value));
        if (!url.matches() || !URL.namedGroups().containsKey(component)) {
            throw unsupported("urlsplit('" + component + "') for this form of URL");
        }
        var text = Optional.ofNullable(url.group(component));
        return switch (component) {
            case "port" -> text.<Object>map(Long::valueOf).orElse(NONE);
            case "hostname" -> text.orElseThrow().replaceAll("[\\[\\]]", "");
            default -> text.orElse("");
        };
    }

    private static String decodeBase64(String text) {
        var encoded = text.replaceAll("\\s", "");
        if (encoded.length() % 4 != 0) {
            throw invalid("the input of b64decode is incomplete");
        }
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(Base64.getDecoder().decode(encoded)))
                    .toString();
        } catch (IllegalArgumentException | CharacterCodingException _) {
            throw unsupported("b64decode for anything but encoded UTF-8 text");
        }
    }

    static String hash(Object value, String algorithm) {
        return HexFormat.of()
                .formatHex(createDigest(algorithm).digest(toText(value).getBytes(UTF_8)));
    }

    private static MessageDigest createDigest(String algorithm) {
        try {
            return MessageDigest.getInstance(HASHES.getOrDefault(algorithm, ""));
        } catch (NoSuchAlgorithmException _) {
            throw unsupported("the hash algorithm \"" + algorithm + "\"");
        }
    }

    /** Creates a UUID of version 5 (RFC 9562). The JDK only has version 3. */
    private static Object createUuid(Object value, Arguments arguments) {
        var namespace =
                asString(arguments.take("namespace", ANSIBLE_UUID_NAMESPACE)).replace("-", "");
        if (!namespace.matches("\\p{XDigit}{32}")) {
            throw invalid("the namespace of to_uuid must be a UUID");
        }
        var digest = createDigest("sha1");
        digest.update(HexFormat.of().parseHex(namespace));
        var bits = ByteBuffer.wrap(digest.digest(toText(value).getBytes(UTF_8)));
        return new UUID((bits.getLong() & ~0xf000L) | 0x5000L, (bits.getLong() & (-1L >>> 2)) | Long.MIN_VALUE)
                .toString();
    }

    private static Object center(Object value, Arguments arguments) {
        var text = toText(value);
        int width = asInt(arguments.take("width", 80L));
        var padding = StringMethods.createPadding(text, width, " ");
        // Python puts an odd space on the left only if the width is odd.
        int left = padding.length() / 2 + (padding.length() & width & 1);
        return padding.substring(0, left) + text + padding.substring(left);
    }

    private static Object truncate(Object value, Arguments arguments) {
        var text = asString(value);
        int length = asInt(arguments.take("length", 255L));
        boolean splitsWords = arguments.takeFlag("killwords");
        var end = asString(arguments.take("end", "..."));
        long leeway = asLong(arguments.takeOptional("leeway").orElse(5L));
        int room = length - end.codePointCount(0, end.length());
        if (room < 0 || leeway < 0) {
            throw invalid("the length or the leeway of truncate is too small");
        }
        if (text.codePointCount(0, text.length()) - length <= leeway) {
            return text;
        }
        var kept = text.substring(0, text.offsetByCodePoints(0, room));
        return (splitsWords || !kept.contains(" ") ? kept : kept.substring(0, kept.lastIndexOf(' '))) + end;
    }
}
