package dev.runbook.cli.protect;

import dev.runbook.etcd.core.client.ProxyRules;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.util.Map;

/** Tells a monitor that the cluster is protected. No message has the URL, because whoever knows it can silence the monitor. */
final class Heartbeat {
    static final String VARIABLE = "RUNBOOK_HEARTBEAT_URL";
    private static final int TIMEOUT_MILLIS = 10_000;

    private Heartbeat() {}

    static void send(String url, Map<String, String> variables) throws IOException {
        int status;
        try {
            var target = URI.create(url);
            var proxy = ProxyRules.select(target, variables)
                    .flatMap(text -> ProxyRules.parseUrl(text, "http"))
                    .map(found -> new Proxy(
                            Proxy.Type.HTTP,
                            InetSocketAddress.createUnresolved(found.getHost(), ProxyRules.getPort(found))))
                    .orElse(Proxy.NO_PROXY);
            var connection = (HttpURLConnection) target.toURL().openConnection(proxy);
            try {
                connection.setConnectTimeout(TIMEOUT_MILLIS);
                connection.setReadTimeout(TIMEOUT_MILLIS);
                status = connection.getResponseCode();
            } finally {
                connection.disconnect();
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("cannot reach the URL (" + e.getClass().getSimpleName() + ")");
        }
        if (status / 100 != 2) {
            throw new IOException("the URL has answered with status " + status);
        }
    }
}
