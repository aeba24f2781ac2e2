package dev.runbook.etcd.objects.undelete;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.Config;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ApiClientTest {
    @Test
    void waitsAsLongAsThrottlingServerAsks() throws Exception {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        var firstRequest = new AtomicLong();
        var requests = new AtomicInteger();
        server.createContext("/api", exchange -> {
            requests.incrementAndGet();
            firstRequest.compareAndSet(0, System.nanoTime());
            boolean isThrottled = System.nanoTime() - firstRequest.get() < 1_500_000_000L;
            exchange.getResponseHeaders().add("Retry-After", "2");
            exchange.sendResponseHeaders(isThrottled ? 429 : 200, 2);
            exchange.getResponseBody().write(new byte[] {'{', '}'});
            exchange.close();
        });
        server.start();
        var config = Config.empty();
        config.setMasterUrl("http://127.0.0.1:" + server.getAddress().getPort());

        try (var client = ApiClient.create(config, "the mock")) {
            assertThat(client.isResponding()).isTrue();
        } finally {
            server.stop(0);
        }

        assertThat(requests).hasValue(2);
    }
}
