package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests constructs that ports of public Ansible roles need. */
class PortedRolesTest extends LocalShellsTestBase {
    /** A health check for geerlingguy/ansible-role-haproxy. */
    @Test
    void waitsForStatus200WithoutTls() throws Exception {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(
                    Integer.parseInt(exchange.getRequestURI().getQuery()), -1);
            exchange.close();
        });
        server.start();
        try {
            var result = apply(
                    """
                    steps:
                      - {hosts: a, wait-for: {url: 'URL?200'}}
                      - {hosts: a, wait-for: {url: 'URL?302'}, timeout: 1s}
                    """.replace("URL", "http://127.0.0.1:" + server.getAddress().getPort() + "/"));

            assertThat(getFailure(result).toString()).contains("the server returned HTTP 302");
        } finally {
            server.stop(0);
        }
    }

    /** The groups of TimeBye/kubeadm-ha have dashes in their names, so they need an index. */
    @Test
    void concatenatesIndexedValues() throws Exception {
        apply("""
            steps:
              - {hosts: a, debug: "{{ (groups['all'] + groups['all']) | unique | join('+') }}"}
              - {hosts: a, register: json, command: {argv: [echo, '{"a": "x"}'], read_only: true}}
              - {hosts: a, debug: "{{ (json.stdout | from_json)['a'] + (json.stdout | from_json)['a'] }}"}
            """);

        assertThat(messages).contains("a: a+b", "a: xx");
    }

    /** TimeBye/kubeadm-ha writes to kubelet-client-current.pem, which is a link. */
    @Test
    void restoresLinkAndTargetThatCommandChanges() throws Exception {
        var target = Files.writeString(directory.resolve("target"), "old");
        var link = Files.createSymbolicLink(directory.resolve("link"), Path.of("target"));

        var result = apply("""
            steps:
              - hosts: a
                command:
                  argv: [sh, -ec, 'echo new >link; rm link; touch link ran; exit 1']
                  chdir: DIR
                  changes: [DIR/link]
            """);

        assertThat(directory.resolve("ran")).as("%s", getFailure(result)).exists();
        assertThat(Files.readSymbolicLink(link)).isEqualTo(Path.of("target"));
        assertThat(target).hasContent("old");
    }
}
