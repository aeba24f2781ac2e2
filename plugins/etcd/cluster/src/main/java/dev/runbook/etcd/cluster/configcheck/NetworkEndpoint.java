package dev.runbook.etcd.cluster.configcheck;

import dev.runbook.api.model.UrlHostFormatter;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A URL or a bare address in a setting. Names are never resolved, because the controller may use other name servers.
 *
 * @param scheme the scheme, or an empty string for a bare address
 * @param port the port, or 0 if the setting names none
 */
record NetworkEndpoint(String scheme, String host, int port) {
    private static final Pattern URL = Pattern.compile("(https?)://(\\[[^]]+]|[^:/]+)(?::(\\d{1,5}))?(/.*)?");

    /** Parses a comma-separated list, and skips the items that are neither HTTP URLs nor IP addresses. */
    static List<NetworkEndpoint> parseList(String value) {
        var endpoints = new ArrayList<NetworkEndpoint>();
        for (var item : value.split("\\s*,\\s*", -1)) {
            var url = URL.matcher(item);
            if (url.matches()) {
                endpoints.add(new NetworkEndpoint(
                        url.group(1), url.group(2), url.group(3) == null ? 0 : Integer.parseInt(url.group(3))));
            } else if (parseAddress(item).isPresent()) {
                endpoints.add(new NetworkEndpoint("", item, 0));
            }
        }
        return endpoints;
    }

    static Optional<InetAddress> parseAddress(String host) {
        return UrlHostFormatter.parseAddress(host.equals("localhost") ? "127.0.0.1" : host);
    }

    static boolean isSameHost(String first, String second) {
        return first.equalsIgnoreCase(second)
                || (parseAddress(first).isPresent() && parseAddress(first).equals(parseAddress(second)));
    }

    boolean isWildcard() {
        return parseAddress(host).filter(InetAddress::isAnyLocalAddress).isPresent();
    }

    boolean isLocal(List<String> addresses) {
        return isWildcard()
                || parseAddress(host).filter(InetAddress::isLoopbackAddress).isPresent()
                || addresses.stream().anyMatch(own -> isSameHost(own, host));
    }

    /** Returns whether a server that listens at this endpoint may receive the requests of a client on the same host. */
    boolean canServe(NetworkEndpoint target) {
        return port == target.port
                && scheme.equals(target.scheme)
                && (isWildcard()
                        || target.isWildcard()
                        || parseAddress(target.host).isEmpty()
                        || isSameHost(host, target.host));
    }

    String format() {
        return scheme + "://" + host + ":" + port;
    }
}
