package dev.runbook.cli.browse;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.runbook.cli.terminal.Refusal;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.etcd.bbolt.BadSnapshot;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Pages for one browser on this machine. Its token is exchanged once for a cookie, and for a path that the cookie is for: browsers send
 * cookies to every port of an address, so to other users' servers too.
 */
final class PrivateServer {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final HttpServer server;
    private final String token = "/" + secret();
    private final String base = "/" + secret() + "/";
    private final String cookie = "runbook=" + secret();
    private final AtomicBoolean exchanged = new AtomicBoolean();

    @FunctionalInterface
    interface Page {
        String show(PageRequest request) throws IOException, BadSnapshot, UsageError;
    }

    private PrivateServer(HttpServer server) {
        this.server = server;
    }

    static PrivateServer at(int port) throws UsageError {
        try {
            return new PrivateServer(
                    HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), 0));
        } catch (IOException | IllegalArgumentException e) {
            throw new UsageError("port " + port + " cannot be opened (" + e.getMessage() + "); leave --port out");
        }
    }

    static String secret() {
        var bytes = new byte[16];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /**
     * Starts, and returns the address with the token.
     *
     * @param pages by method and name; one is made at a time
     */
    String serve(Map<String, Page> pages) {
        server.createContext("/", exchange -> {
            try (exchange) {
                answer(exchange, pages);
            }
        });
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
        return "http://127.0.0.1:" + server.getAddress().getPort() + token;
    }

    private void answer(HttpExchange exchange, Map<String, Page> pages) throws IOException {
        var headers = exchange.getResponseHeaders();
        Map.of(
                        "Cache-Control",
                        "no-store",
                        "Referrer-Policy",
                        "same-origin",
                        "X-Frame-Options",
                        "DENY",
                        "X-Content-Type-Options",
                        "nosniff")
                .forEach(headers::set);
        var path = exchange.getRequestURI().getRawPath();
        if (isOwn(exchange) && same(token, path) && !exchanged.getAndSet(true)) {
            headers.set("Set-Cookie", cookie + "; Path=" + base + "; HttpOnly; SameSite=Strict");
            headers.set("Location", base);
            exchange.sendResponseHeaders(303, -1);
            return;
        }
        boolean admitted = isOwn(exchange)
                && path.startsWith(base)
                && Stream.of(header(exchange, "Cookie").split("; ", -1)).anyMatch(each -> same(cookie, each));
        var page = admitted ? pages.get(exchange.getRequestMethod() + " " + path.substring(base.length())) : null;
        if (page == null) {
            exchange.sendResponseHeaders(admitted ? 404 : 403, -1);
            return;
        }
        var body = show(page, exchange).getBytes(StandardCharsets.UTF_8);
        headers.set("Content-Type", "text/html; charset=utf-8");
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
    }

    private synchronized String show(Page page, HttpExchange exchange) {
        try {
            return page.show(PageRequest.of(exchange.getRequestURI().getRawQuery()));
        } catch (IOException | BadSnapshot | UsageError | RuntimeException e) {
            var layout = new Layout();
            return layout.page(
                    "That did not work",
                    () -> layout.text(List.of(Refusal.of(e).map(Refusal::text).orElse(e.toString()))));
        }
    }

    /** Asked for by the user, or by one of these pages. Any port, because a tunnel may have another one. */
    private static boolean isOwn(HttpExchange exchange) {
        var host = header(exchange, "Host");
        var origin = header(exchange, "Origin");
        return host.matches("127\\.0\\.0\\.1:\\d+")
                && List.of("", "none", "same-origin").contains(header(exchange, "Sec-Fetch-Site"))
                && (origin.equals("http://" + host)
                        || (origin.isEmpty() && exchange.getRequestMethod().equals("GET")));
    }

    private static String header(HttpExchange exchange, String name) {
        return Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), "");
    }

    private static boolean same(String secret, String given) {
        return MessageDigest.isEqual(secret.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
    }
}
