package dev.runbook.etcd.core.identity;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The URL at which a member receives requests from its peers.
 *
 * <p>Validation is as strict as etcd's (client/pkg/types/urls.go). The URL must use {@code http}, {@code https} or
 * {@code unix}, have a host and port, and have no path. Because the text is hashed into the member ID, a URL that Go would print
 * differently is rejected.
 *
 * @param text the URL, such as {@code https://10.0.0.1:2380} or {@code https://[fd00::1]:2380}
 */
public record PeerUrl(String text) implements Comparable<PeerUrl> {
    private static final Pattern SYNTAX =
            Pattern.compile("(?<scheme>[a-z]+)://(?<host>\\[[0-9a-fA-F:.]+]|[A-Za-z0-9._-]+):(?<port>[0-9]{1,5})");

    /** Throws IllegalArgumentException, with a user-facing message, if the peer URL is invalid. */
    public PeerUrl {
        Matcher matcher = SYNTAX.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "peer URL '" + text + "' must have the form https://host:port, without a path");
        }
        String scheme = matcher.group("scheme");
        if (!scheme.equals("http") && !scheme.equals("https") && !scheme.equals("unix")) {
            throw new IllegalArgumentException("peer URL '" + text + "' must use http or https");
        }
        int port = Integer.parseInt(matcher.group("port"));
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("the port in peer URL '" + text + "' must be between 1 and 65535");
        }
    }

    /** Returns the host name or IP address. An IPv6 address is returned without brackets, as sockets require. */
    public String host() {
        var host = text.substring(text.indexOf("//") + 2, text.lastIndexOf(':'));
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    public int port() {
        return Integer.parseInt(text.substring(text.lastIndexOf(':') + 1));
    }

    public boolean usesTls() {
        return text.startsWith("https:");
    }

    @Override
    public int compareTo(PeerUrl other) {
        return text.compareTo(other.text);
    }

    @Override
    public String toString() {
        return text;
    }
}
