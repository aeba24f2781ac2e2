package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.engine.transport.shell.wire.TunnelFailure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.KeyManager;

/**
 * Sends HTTPS GET requests through an SSH tunnel. The server certificate is verified against the target address, not
 * the tunnel's local address.
 */
public record HttpsProbe(RemoteShellNode node) {

    /** Sends an anonymous request. Returns empty for status 200, and otherwise a description of the response or error. */
    public Optional<String> checkHttpsEndpoint(Probe.HttpsHealthProbe probe, Duration deadline)
            throws NodeUnreachableException {
        try {
            var files =
                    new PemFileReader(node).readPemFiles(probe.caFile().stream().toList());
            return checkHttpsEndpoint(probe, probe.caFile().map(files::get), Optional.empty(), deadline);
        } catch (IOException unreadable) {
            return Optional.of(String.valueOf(unreadable.getMessage()));
        }
    }

    /**
     * Sends a request with credentials that the caller has already read.
     *
     * @param caCertificates the content of the probe's CA file
     * @param identity the client certificate and key, or empty for an anonymous request
     */
    public Optional<String> checkHttpsEndpoint(
            Probe.HttpsHealthProbe probe,
            Optional<String> caCertificates,
            Optional<KeyManager> identity,
            Duration deadline)
            throws NodeUnreachableException {
        var tunnel = node.getOrOpenTunnel(probe.host(), probe.port());
        try (var http = new TunnelledHttpClient(
                new InetSocketAddress(tunnel.host(), tunnel.port()),
                InetSocketAddress.createUnresolved(probe.host(), probe.port()),
                Optional.of(TunnelledHttpClient.createSslContext(caCertificates, identity)),
                Duration.ofMillis(Math.min(deadline.toMillis(), 60_000)))) {
            var response = http.getWithoutBody(probe.path());
            return response.status() == 200
                    ? Optional.empty()
                    : Optional.of("server returned " + response.statusLine());
        } catch (IOException | GeneralSecurityException e) {
            return Optional.of(tunnel.lastFailure()
                    .map(TunnelFailure::message)
                    .orElse(e.getClass().getSimpleName() + ": " + e.getMessage()));
        }
    }
}
