package dev.runbook.etcd.objects.undelete;

import com.google.common.base.Strings;
import dev.runbook.etcd.core.client.ProxyRules;
import io.fabric8.kubernetes.api.model.Cluster;
import java.util.Map;
import java.util.Optional;

/**
 * Selects the proxy for an API server by the rules of kubectl. The client library rejects wildcards in {@code NO_PROXY},
 * and sends requests for loopback addresses to the proxy.
 */
final class ApiServerProxy {
    private ApiServerProxy() {}

    /** Returns the proxy as {@code http://HOST:PORT}, or empty for a direct connection. */
    static Optional<String> select(Cluster cluster, Map<String, String> environment) throws UndeleteException {
        if (!Strings.isNullOrEmpty(cluster.getProxyUrl())) {
            return Optional.of(requireSupported(cluster.getProxyUrl(), "the proxy-url of the kubeconfig"));
        }
        // The client reports an invalid address.
        var server = ProxyRules.parseUrl(Strings.nullToEmpty(cluster.getServer()), "https");
        var proxy = server.flatMap(url -> ProxyRules.select(url, environment));
        return proxy.isEmpty()
                ? proxy
                : Optional.of(requireSupported(proxy.get(), ProxyRules.nameVariable(server.orElseThrow())));
    }

    /** The JDK's client speaks neither SOCKS nor TLS to a proxy, and sends no password when it opens a tunnel. */
    private static String requireSupported(String text, String source) throws UndeleteException {
        var url = ProxyRules.parseUrl(text, "http");
        if (url.isEmpty() || !url.get().getScheme().equals("http") || url.get().getRawUserInfo() != null) {
            // The message omits the URL, which can contain a password.
            throw new UndeleteException(
                    "cannot use the proxy in " + source + ": only http://HOST:PORT without a password is supported",
                    "run this command on a machine that reaches the API server directly, without that setting");
        }
        return "http://" + url.get().getHost() + ":" + ProxyRules.getPort(url.get());
    }
}
