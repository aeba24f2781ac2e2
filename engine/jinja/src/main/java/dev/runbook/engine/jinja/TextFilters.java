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
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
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
            case "urlsplit" -> UrlFilters::split;
            case "urlencode" -> (value, _) -> UrlFilters.encode(value);
            case "b64encode" -> TextFilters::encodeBase64;
            case "b64decode" -> TextFilters::decodeBase64;
            case "hash" -> (value, arguments) -> hash(value, asString(arguments.take("hashtype", "sha1")));
            case "password_hash" -> PasswordHash::compute;
            case "md5" -> (value, _) -> hash(value, name);
            case "sha1", "checksum" -> (value, _) -> hash(value, "sha1");
            case "regex_replace" -> RegexFilters::replace;
            case "regex_search" -> RegexFilters::search;
            case "regex_findall" -> RegexFilters::findAll;
            case "regex_escape" -> TextFilters::escapePattern;
            case "to_json" -> JsonFilters::toJson;
            case "to_nice_json" -> JsonFilters::toNiceJson;
            case "from_json" -> (value, _) -> JsonFilters.parse(asString(value));
            case "from_yaml" -> (value, _) -> YamlFilters.parse(value);
            case "from_yaml_all" -> (value, _) -> YamlFilters.parseAll(value);
            case "urldecode" -> (value, _) -> UrlFilters.decode(value);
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

    private static String escapePattern(Object value, Arguments arguments) {
        var special = switch (asString(arguments.take("re_type", "python"))) {
            case "python" -> "[()\\[\\]{}?*+\\-|^$\\\\.&~#\\s]";
            case "posix_basic" -> "[\\].\\[^$*\\\\]";
            default -> throw invalid("re_type must be python or posix_basic");
        };
        return toText(value).replaceAll(special, "\\\\$0");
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
        int prefixCount =
                Values.checkSize(asLong(arguments.takeKeyword("prefix_count").orElse(1L)));
        int postfixCount =
                Values.checkSize(asLong(arguments.takeKeyword("postfix_count").orElse(1L)));
        Values.checkSize((prefix.length() + 1L) * prefixCount + (postfix.length() + 1L) * postfixCount);
        return style.opening()
                + (prefix.isEmpty() || prefix.equals("\n") ? prefix : prefix + "\n").repeat(prefixCount)
                + body
                + ("\n" + postfix).repeat(postfixCount)
                + style.closing();
    }

    private static Charset takeEncoding(Arguments arguments) {
        var name = asString(arguments.take("encoding", "utf-8"));
        return switch (name.toLowerCase(Locale.ROOT).replaceAll("[-_]", "")) {
            case "utf8" -> UTF_8;
            case "utf16le" -> StandardCharsets.UTF_16LE;
            case "utf16be" -> StandardCharsets.UTF_16BE;
            default -> throw unsupported("the encoding \"" + name + "\"");
        };
    }

    private static String encodeBase64(Object value, Arguments arguments) {
        var bytes = toText(value).getBytes(takeEncoding(arguments));
        return (arguments.takeFlag("urlsafe") ? Base64.getUrlEncoder() : Base64.getEncoder()).encodeToString(bytes);
    }

    private static String decodeBase64(Object value, Arguments arguments) {
        var encoding = takeEncoding(arguments);
        var encoded = toText(value).replaceAll("\\s", "");
        if (arguments.takeFlag("urlsafe")) {
            encoded = encoded.replace('-', '+').replace('_', '/');
        }
        if (encoded.length() % 4 != 0 && encoded.matches("[A-Za-z0-9+/]*")) {
            throw invalid("the input of b64decode is incomplete");
        }
        try {
            return encoding.newDecoder()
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
        if (value instanceof List || value instanceof Map) {
            throw unsupported("\"truncate\" for " + Values.typeName(value));
        }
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
