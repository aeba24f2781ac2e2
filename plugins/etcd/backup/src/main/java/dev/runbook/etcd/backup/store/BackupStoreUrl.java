package dev.runbook.etcd.backup.store;

import dev.runbook.engine.formats.text.SpellingSuggester;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/**
 * The decoded components of a store URL.
 *
 * @param host the host name or bucket name
 * @param path the path without leading or trailing slashes
 * @param options the query parameters
 */
public record BackupStoreUrl(
        Optional<String> user, String host, OptionalInt port, String path, Map<String, String> options) {
    public BackupStoreUrl {
        options = Map.copyOf(options);
    }

    /** Parses a backup store URL and rejects query options that this type of store does not support. */
    public static BackupStoreUrl parse(String text, Set<String> supportedOptions) throws BackupStoreException {
        URI uri;
        try {
            uri = new URI(text);
        } catch (URISyntaxException e) {
            throw BackupStoreException.forInvalidArgument(
                    "invalid store URL at character " + (e.getIndex() + 1) + ": " + e.getReason(),
                    "percent-encode special characters, for example a space as %20");
        }
        var authority = Optional.ofNullable(uri.getRawAuthority()).orElse("");
        var at = authority.lastIndexOf('@');
        var user = at < 0 ? Optional.<String>empty() : Optional.of(authority.substring(0, at));
        if (user.filter(name -> name.contains(":")).isPresent()) {
            // Do not quote the URL in the message, because it may contain the password.
            throw BackupStoreException.forInvalidArgument(
                    "the store URL contains a password or secret key",
                    "remove the secret from the URL. S3 reads credentials from the environment, a profile or a role,"
                            + " and SFTP uses SSH keys");
        }
        var hostAndPort = authority.substring(at + 1);
        var colon = hostAndPort.lastIndexOf(':');
        var hasPort = colon > hostAndPort.lastIndexOf(']');
        var host = hasPort ? hostAndPort.substring(0, colon) : hostAndPort;
        return new BackupStoreUrl(
                user.map(BackupStoreUrl::percentDecode),
                percentDecode(host.replaceAll("[\\[\\]]", "")),
                hasPort ? parsePort(hostAndPort.substring(colon + 1)) : OptionalInt.empty(),
                percentDecode(Optional.ofNullable(uri.getRawPath()).orElse("")).replaceAll("^/+|/+$", ""),
                parseOptions(Optional.ofNullable(uri.getRawQuery()).orElse(""), supportedOptions));
    }

    public Optional<String> option(String name) {
        return Optional.ofNullable(options.get(name));
    }

    /** Returns the value of a boolean option, which must be {@code true} or {@code false}. */
    public Optional<Boolean> getBooleanOption(String name) throws BackupStoreException {
        var value = option(name);
        if (value.isPresent() && !Set.of("true", "false").contains(value.get())) {
            throw BackupStoreException.forInvalidArgument(
                    "option " + name + " in the store URL must be true or false, but is " + value.get(),
                    name + "=true");
        }
        return value.map(Boolean::valueOf);
    }

    /** Percent-encodes a path so that it can be pasted into a URL. */
    public static String percentEncodePath(String path) {
        return path.replace("%", "%25").replace(" ", "%20").replace("?", "%3F").replace("#", "%23");
    }

    private static Map<String, String> parseOptions(String query, Set<String> supportedOptions)
            throws BackupStoreException {
        var options = new TreeMap<String, String>();
        for (var option : query.isEmpty() ? new String[0] : query.split("&", -1)) {
            var equals = option.indexOf('=');
            var name = percentDecode(equals < 0 ? option : option.substring(0, equals));
            if (!supportedOptions.contains(name)) {
                throw BackupStoreException.forInvalidArgument(
                        "unknown option " + name + " in the store URL",
                        SpellingSuggester.buildHint(name, supportedOptions));
            }
            if (equals < 0 || equals == option.length() - 1) {
                throw BackupStoreException.forInvalidArgument(
                        "option " + name + " in the store URL has no value",
                        "specify a value, as in " + name + "=VALUE");
            }
            if (options.put(name, percentDecode(option.substring(equals + 1))) != null) {
                throw BackupStoreException.forInvalidArgument(
                        "duplicate option " + name + " in the store URL",
                        "specify the option only once in the store URL");
            }
        }
        return options;
    }

    private static OptionalInt parsePort(String digits) throws BackupStoreException {
        if (!digits.matches("\\d{1,5}") || Integer.parseInt(digits) < 1 || Integer.parseInt(digits) > 65535) {
            throw BackupStoreException.forInvalidArgument(
                    "invalid port in the store URL: " + digits, "use a number from 1 to 65535");
        }
        return OptionalInt.of(Integer.parseInt(digits));
    }

    /** Decodes percent-encoding. Unlike in HTML forms, a plus sign does not stand for a space. */
    private static String percentDecode(String raw) {
        return URLDecoder.decode(raw.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
