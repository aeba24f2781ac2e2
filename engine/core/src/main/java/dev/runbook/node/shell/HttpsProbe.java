package dev.runbook.node.shell;

import dev.runbook.etcd.client.EtcdFailure;
import dev.runbook.etcd.client.TlsMaterial;
import dev.runbook.model.EtcdAccess;
import dev.runbook.model.KubeadmFiles;
import dev.runbook.model.Probe;
import dev.runbook.model.UrlHost;
import dev.runbook.node.MemberUnreachable;
import dev.runbook.node.NodeUnreachable;
import dev.runbook.node.ProbeResult;
import dev.runbook.node.shell.wire.Trouble;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** GET over TLS through a tunnel. The certificate must be of the address that the node dials, not of the tunnel's. */
final class HttpsProbe {
    private static final String NOT_READY = "it answers HTTP/1\\.[01] 500( .*)?";
    private static final String FORBIDDEN = "it answers HTTP/1\\.[01] 403( .*)?";

    /** A restore can remove the binding that a kubelet client certificate without a group depends on. */
    private static final String BINDING_HINT =
            ". If `kubectl logs` is forbidden after the run, run `kubectl create clusterrolebinding "
                    + KubeadmFiles.KUBELET_CLIENT_BINDING
                    + " --clusterrole=system:kubelet-api-admin --user=kube-apiserver-kubelet-client`";

    private static final Duration REQUEST = Duration.ofSeconds(2);
    private static final Duration READINESS = Duration.ofSeconds(5);

    private final ShellNode node;

    HttpsProbe(ShellNode node) {
        this.node = node;
    }

    /**
     * Whether it serves requests with rights. While it refuses /readyz as forbidden its rules are not loaded: a certificate of
     * system:masters needs none, and would not show that.
     */
    ProbeResult serves(Probe.ApiServes probe, Duration deadline) throws NodeUnreachable {
        var ready = check(probe.ready(), Optional.empty(), deadline);
        if (ready.isPresent() && !ready.get().matches(NOT_READY)) {
            return new ProbeResult.DoesNotHold(ready.get());
        }
        var request = check(probe.request(), Optional.of(probe.identity()), REQUEST);
        if (request.isPresent() && ready.isPresent()) {
            return new ProbeResult.DoesNotHold(request.get());
        }
        return new ProbeResult.Holds(request.map(found -> "only /readyz tells, as with its own certificate " + found
                + (found.matches(FORBIDDEN) ? BINDING_HINT : "")));
    }

    /** Checks that the API stays available if the node's API server stops now. */
    ProbeResult canStop(Probe.ApiServerCanStop probe) throws NodeUnreachable {
        var faults = new ArrayList<String>();
        for (var other : probe.others()) {
            var fault = check(other, Optional.empty(), READINESS);
            if (fault.isEmpty()) {
                return new ProbeResult.Holds();
            }
            faults.add(UrlHost.of(other.host()) + ":" + other.port() + ": " + fault.get());
        }
        return faults.isEmpty()
                        || check(probe.server(), Optional.empty(), READINESS).isPresent()
                ? new ProbeResult.Holds()
                : new ProbeResult.DoesNotHold("no other API server is ready: " + String.join("; ", faults));
    }

    /**
     * What was found in place of a 200; empty when it was one.
     *
     * @param identity on the node; empty to ask as anybody
     */
    Optional<String> check(Probe.HttpsOk probe, Optional<EtcdAccess.Identity> identity, Duration deadline)
            throws NodeUnreachable {
        var tunnel = node.tunnel(probe.host(), probe.port());
        var patience = (int) Math.max(1, Math.min(deadline.toMillis(), 60_000));
        try (var plain = new Socket()) {
            var context = context(node.members().read(new EtcdAccess.TlsFiles(probe.authorityFile(), identity)));
            plain.connect(new InetSocketAddress(tunnel.host(), tunnel.port()), patience);
            plain.setSoTimeout(patience);
            return ask(probe, context, plain);
        } catch (IOException | GeneralSecurityException e) {
            return Optional.of(
                    tunnel.trouble().map(Trouble::text).orElse(e.getClass().getSimpleName() + ": " + e.getMessage()));
        } catch (MemberUnreachable unreadable) {
            return Optional.of(String.valueOf(unreadable.getMessage()));
        }
    }

    private static Optional<String> ask(Probe.HttpsOk probe, SSLContext context, Socket plain) throws IOException {
        try (var socket =
                (SSLSocket) context.getSocketFactory().createSocket(plain, probe.host(), probe.port(), true)) {
            var parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            var host = UrlHost.of(probe.host());
            var request = "GET " + probe.path() + " HTTP/1.1\r\nHost: " + host + ":" + probe.port()
                    + "\r\nAccept: */*\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            var reader = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            var status = reader.readLine();
            if (status == null) {
                return Optional.of("the connection was closed without an answer");
            }
            return status.matches("HTTP/1\\.[01] 200( .*)?") ? Optional.empty() : Optional.of("it answers " + status);
        }
    }

    /** Trusts that authority alone; without one, whom this machine's Java trusts. */
    private static SSLContext context(MemberDialer.Tls tls) throws IOException, GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        var own = tls.identity().isPresent()
                ? new KeyManager[] {keyManager(tls.identity().get())}
                : null;
        context.init(own, tls.authority().isPresent() ? trust(tls.authority().get()) : null, null);
        return context;
    }

    static TrustManager[] trust(String authority) throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        var bytes = new ByteArrayInputStream(authority.getBytes(StandardCharsets.US_ASCII));
        var count = 0;
        for (var certificate : CertificateFactory.getInstance("X.509").generateCertificates(bytes)) {
            store.setCertificateEntry("authority-" + count++, certificate);
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        return trust.getTrustManagers();
    }

    private static KeyManager keyManager(MemberDialer.Identity identity) throws GeneralSecurityException {
        try {
            return TlsMaterial.keyManager(
                    identity.certificate().getBytes(StandardCharsets.US_ASCII),
                    identity.key().reveal().getBytes(StandardCharsets.US_ASCII));
        } catch (EtcdFailure unusable) {
            throw new GeneralSecurityException(unusable.getMessage(), unusable);
        }
    }
}
