package dev.runbook.etcd.objects.undelete;

import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.client.utils.IpAddressMatcher;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Selects the proxy for an API server by the rules of kubectl, which are those of Go's {@code httpproxy} package. The
 * client library rejects wildcards in {@code NO_PROXY}, and sends requests for loopback addresses to the proxy.
 */
final class ApiServerProxy {
    private ApiServerProxy() {}

    /** Returns the proxy as {@code http://HOST:PORT}, or empty for a direct connection. */
    static Optional<String> select(Cluster cluster, Map<String, String> environment) throws UndeleteException {
        if (!Strings.isNullOrEmpty(cluster.getProxyUrl())) {
            return Optional.of(requireSupported(cluster.getProxyUrl(), "the proxy-url of the kubeconfig"));
        }
        var server = parseUrl(Strings.nullToEmpty(cluster.getServer()), "https");
        if (server.isEmpty()) {
            // The client reports the invalid address.
            return Optional.empty();
        }
        boolean usesTls = !server.get().getScheme().equals("http");
        var variable = usesTls ? "HTTPS_PROXY" : "HTTP_PROXY";
        var proxy = readVariable(environment, variable);
        var host = HostAndPort.fromHost(server.get().getHost()).getHost().toLowerCase(Locale.ROOT);
        if (proxy.isEmpty() || isLoopback(host)) {
            return Optional.empty();
        }
        int port = getPortOrDefault(server.get(), usesTls ? 443 : 80);
        var exclusions = readVariable(environment, "NO_PROXY").toLowerCase(Locale.ROOT);
        for (var exclusion : Splitter.on(',').trimResults().omitEmptyStrings().split(exclusions)) {
            if (matches(exclusion, host, port)) {
                return Optional.empty();
            }
        }
        return Optional.of(requireSupported(proxy, variable));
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
                return InetAddresses.isInetAddress(host)
                        && InetAddresses.isInetAddress(exclusion.substring(0, slash))
                        && new IpAddressMatcher(exclusion).matches(host);
            }
            var excluded = HostAndPort.fromString(exclusion);
            if (excluded.getPortOrDefault(port) != port) {
                return false;
            }
            var name = excluded.getHost().replaceFirst("^\\*\\.", ".");
            return host.equals(name) || host.endsWith(name.startsWith(".") ? name : "." + name);
        } catch (IllegalArgumentException malformed) {
            // kubectl also skips such an entry.
            return false;
        }
    }

    /** The JDK's client speaks neither SOCKS nor TLS to a proxy, and sends no password when it opens a tunnel. */
    private static String requireSupported(String text, String source) throws UndeleteException {
        var url = parseUrl(text, "http");
        if (url.isEmpty() || !url.get().getScheme().equals("http") || url.get().getRawUserInfo() != null) {
            // The message omits the URL, which can contain a password.
            throw new UndeleteException(
                    "cannot use the proxy in " + source + ": only http://HOST:PORT without a password is supported",
                    "run this command on a machine that reaches the API server directly, without that setting");
        }
        return "http://" + url.get().getHost() + ":" + getPortOrDefault(url.get(), 80);
    }

    private static int getPortOrDefault(URI url, int defaultPort) {
        return url.getPort() < 0 ? defaultPort : url.getPort();
    }

    private static Optional<URI> parseUrl(String text, String defaultScheme) {
        try {
            var url = new URI(text.contains("://") ? text : defaultScheme + "://" + text);
            return url.getHost() == null ? Optional.empty() : Optional.of(url);
        } catch (URISyntaxException invalid) {
            return Optional.empty();
        }
    }
}
