package dev.runbook.cli.browse;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Only the browser that had the token gets a page, and only by that page's own requests. */
class PrivateServerTest {
    @Test
    void othersGetNothing() throws Exception {
        var address = URI.create(PrivateServer.at(0).serve(Map.of("GET ", _ -> "the page", "POST ", _ -> "done")));
        var host = "Host: " + address.getAuthority();
        var welcome = ask(address, "GET " + address.getPath(), host);
        var page = welcome.replaceFirst("(?s).*Location: (\\S+).*", "$1");
        var cookie = welcome.replaceFirst("(?si).*Set-(Cookie: [^;]+).*", "$1");

        assertThat(ask(address, "GET " + page, host, cookie)).endsWith("the page");
        assertThat(ask(address, "POST " + page, host, cookie, "Origin: http://" + address.getAuthority()))
                .endsWith("done");
        assertThat(List.of(
                        ask(address, "GET " + address.getPath(), host),
                        ask(address, "GET " + page, host),
                        ask(address, "GET /", host, cookie),
                        ask(address, "GET " + page, "Host: example.org:" + address.getPort(), cookie),
                        ask(address, "GET " + page, host, cookie, "Sec-Fetch-Site: same-site"),
                        ask(address, "POST " + page, host, cookie),
                        ask(address, "POST " + page, host, cookie, "Origin: http://127.0.0.1:1")))
                .allSatisfy(answer -> assertThat(answer)
                        .startsWith("HTTP/1.1 403")
                        .endsWith("\r\n\r\n")
                        .doesNotContain(page));
    }

    private static String ask(URI server, String request, String... headers) throws IOException {
        try (var socket = new Socket(InetAddress.ofLiteral(server.getHost()), server.getPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write((request + " HTTP/1.1\r\nConnection: close\r\n" + String.join("\r\n", headers) + "\r\n\r\n")
                            .getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
