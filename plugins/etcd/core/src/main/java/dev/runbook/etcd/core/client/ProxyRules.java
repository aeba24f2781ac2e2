package dev.runbook.etcd.core.client;

import com.google.common.base.Splitter;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import java.math.BigInteger;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Selects a proxy from the environment by the rules of kubectl, which are those of Go's {@code httpproxy} package. */
public final class ProxyRules {
    private ProxyRules() {}

    /** Returns the name of the variable that sets the proxy for a server. Its lowercase form counts too. */
    public static String nameVariable(URI server) {
        return server.getScheme().equals("http") ? "HTTP_PROXY" : "HTTPS_PROXY";
    }

    /** Returns the value of that variable, which can contain a password, or empty for a direct connection. */
    public static Optional<String> select(URI server, Map<String, String> environment) {
        var proxy = readVariable(environment, nameVariable(server));
        if (proxy.isEmpty() || server.getHost() == null) {
            return Optional.empty();
        }
        var host = HostAndPort.fromHost(server.getHost()).getHost().toLowerCase(Locale.ROOT);
        var exclusions = readVariable(environment, "NO_PROXY").toLowerCase(Locale.ROOT);
        boolean isExcluded = Splitter.on(',')
                .trimResults()
                .omitEmptyStrings()
                .splitToStream(exclusions)
                .anyMatch(exclusion -> matches(exclusion, host, getPort(server)));
        return isExcluded || isLoopback(host) ? Optional.empty() : Optional.of(proxy);
    }

    /** Returns the port of an HTTP or HTTPS URL, or the default port of its scheme. */
    public static int getPort(URI url) {
        return url.getPort() >= 0 ? url.getPort() : url.getScheme().equals("http") ? 80 : 443;
    }

    /** Parses a URL whose scheme is optional. Returns empty if the text is invalid or has no host. */
    public static Optional<URI> parseUrl(String text, String defaultScheme) {
        try {
            var url = new URI(text.contains("://") ? text : defaultScheme + "://" + text);
            return url.getHost() == null || url.getScheme() == null ? Optional.empty() : Optional.of(url);
        } catch (URISyntaxException invalid) {
            return Optional.empty();
        }
    }

    private static String readVariable(Map<String, String> environment, String name) {
        var value = environment.getOrDefault(name, "");
        return value.isEmpty() ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "") : value;
    }

    private static boolean isLoopback(String host) {
        return InetAddresses.isInetAddress(host)
                ? InetAddresses.forString(host).isLoopbackAddress()
                : host.equals("localhost");
    }

    private static boolean matches(String exclusion, String host, int port) {
        if (exclusion.equals("*")) {
            return true;
        }
        try {
            int slash = exclusion.indexOf('/');
            if (slash >= 0) {
                return isInRange(host, exclusion.substring(0, slash), Integer.parseInt(exclusion.substring(slash + 1)));
            }
            var excluded = HostAndPort.fromString(exclusion);
            if (excluded.getPortOrDefault(port) != port) {
                return false;
            }
            var name = excluded.getHost().replaceFirst("^\\*\\.", ".");
            return host.equals(name) || host.endsWith(name.startsWith(".") ? name : "." + name);
        } catch (IllegalArgumentException malformed) {
            // kubectl also skips a malformed entry, and does not resolve a name to compare it with a range.
            return false;
        }
    }

    private static boolean isInRange(String host, String network, int prefixLength) {
        var address = InetAddresses.forString(host).getAddress();
        var first = InetAddresses.forString(network).getAddress();
        return address.length == first.length
                && prefixLength >= 0
                && new BigInteger(1, address).xor(new BigInteger(1, first)).bitLength()
                        <= Byte.SIZE * first.length - prefixLength;
    }
}
