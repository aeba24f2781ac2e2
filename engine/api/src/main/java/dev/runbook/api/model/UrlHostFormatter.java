package dev.runbook.api.model;

import java.net.InetAddress;
import java.util.Optional;

/** Converts host names to and from their URL form, in which an IPv6 address is enclosed in brackets. */
public final class UrlHostFormatter {
    private UrlHostFormatter() {}

    /** Returns the host as it appears in a URL, adding brackets to an IPv6 address. */
    public static String formatHostForUrl(String host) {
        return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    public static String stripBrackets(String urlHost) {
        return urlHost.startsWith("[") ? urlHost.substring(1, urlHost.length() - 1) : urlHost;
    }

    /** Parses an IP address, or returns empty for a name. Never queries DNS. */
    public static Optional<InetAddress> parseAddress(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException isName) {
            return Optional.empty();
        }
    }
}
