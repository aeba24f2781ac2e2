package dev.runbook.etcd.cluster.handshake;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.TunnelFailure;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.StartupRequirement.RequiredConnection;
import dev.runbook.etcd.core.client.EtcdClientException;
import dev.runbook.etcd.core.client.KeyPairValidator;
import dev.runbook.etcd.core.client.PemCertificates;
import dev.runbook.etcd.core.client.TlsMaterial;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Opens the connections of a host's components, with the files that are on that host now. The SSH tunnel gives each
 * connection the host's source address, which a peer compares with the certificate. The keys stay in memory.
 */
final class LiveHandshake {
    private static final Duration READ_DEADLINE = Duration.ofSeconds(30);
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final String PEER_REQUEST = "GET /version HTTP/1.0\r\n\r\n";

    /** The connection preface of HTTP/2 with an empty SETTINGS frame, because a client port may serve only gRPC. */
    private static final String CLIENT_REQUEST = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

    sealed interface Outcome {
        /** The server accepted the connection, or the attempt says nothing about the component. */
        record NoObjection() implements Outcome {}

        /** The host could not open a connection to the port, or the server did not answer. */
        record Unreachable(String reason) implements Outcome {}

        record Rejected(String reason) implements Outcome {}
    }

    private final RemoteShellNode node;
    private final Map<String, String> texts;
    private final Instant now;
    private final int timeoutMillis;

    private LiveHandshake(RemoteShellNode node, Map<String, String> texts, Instant now, Duration timeout) {
        this.node = node;
        this.texts = texts;
        this.now = now;
        this.timeoutMillis = Math.toIntExact(timeout.toMillis());
    }

    /** Tests the connections in parallel. {@code timeout} limits each wait for a server. */
    static SequencedMap<RequiredConnection, Outcome> test(
            RemoteShellNode node, List<RequiredConnection> connections, Duration timeout)
            throws NodeUnreachableException {
        Set<String> distinctPaths = new LinkedHashSet<>();
        connections.forEach(connection -> distinctPaths.addAll(connection.listFiles()));
        List<String> paths = List.copyOf(distinctPaths);
        List<HostQuery> queries = new ArrayList<>();
        paths.forEach(path -> queries.add(new HostQuery.TextFileQuery(path, MAX_FILE_BYTES)));
        queries.add(new HostQuery.HostIdentityQuery());
        List<HostQueryResult> results = node.query(queries, READ_DEADLINE);
        Map<String, String> texts = new HashMap<>();
        for (int index = 0; index < paths.size(); index++) {
            if (results.get(index) instanceof HostQueryResult.TextResult(var text)) {
                texts.put(paths.get(index), text);
            }
        }
        if (!(results.getLast() instanceof HostQueryResult.NodeIdentity identity)) {
            throw new NodeUnreachableException(node.name() + " did not report its time", "try again");
        }
        return NodeSet.runInParallel(connections, new LiveHandshake(node, texts, identity.clock(), timeout)::test);
    }

    private Outcome test(RequiredConnection connection) {
        if (!texts.keySet().containsAll(connection.listFiles())) {
            // The check of the required paths reports a missing file.
            return new Outcome.NoObjection();
        }
        EtcdConnectionConfig target = connection.target();
        var identity = target.tls().flatMap(EtcdConnectionConfig.TlsFiles::identity);
        KeyManager[] keys = {};
        try {
            if (identity.isPresent()) {
                String certificate = getText(identity.get().certificate());
                String key = getText(identity.get().key());
                Optional<String> mismatch = KeyPairValidator.findMismatch(certificate, key);
                if (mismatch.isPresent()) {
                    return new Outcome.Rejected(identity.get().key() + " is unusable: " + mismatch.get());
                }
                keys = new KeyManager[] {TlsMaterial.createKeyManager(toBytes(certificate), toBytes(key))};
            }
            return connect(connection, keys, node.getOrOpenTunnel(target.host(), target.port()));
        } catch (EtcdClientException e) {
            return new Outcome.Rejected(String.valueOf(e.getMessage()));
        } catch (NodeUnreachableException e) {
            // The next use of the host reports the lost connection.
            return new Outcome.NoObjection();
        }
    }

    private Outcome connect(RequiredConnection connection, KeyManager[] keys, PortForwardTunnel tunnel) {
        EtcdConnectionConfig target = connection.target();
        var recorder = new ChainRecorder();
        try (var plain = new Socket()) {
            plain.connect(new InetSocketAddress(tunnel.host(), tunnel.port()), timeoutMillis);
            plain.setSoTimeout(timeoutMillis);
            plain.setTcpNoDelay(true);
            var factory = createContext(keys, recorder).getSocketFactory();
            try (var socket = (SSLSocket) factory.createSocket(plain, target.host(), target.port(), true)) {
                if (!connection.isToPeer()) {
                    var parameters = socket.getSSLParameters();
                    parameters.setApplicationProtocols(new String[] {"h2"});
                    socket.setSSLParameters(parameters);
                }
                socket.startHandshake();
                Optional<String> objection = checkServer(target, new PemCertificates(recorder.chain));
                if (objection.isPresent()) {
                    return new Outcome.Rejected(objection.get());
                }
                // In TLS 1.3, a server verifies the client after the handshake. So does etcd for the source address.
                socket.getOutputStream().write(toBytes(connection.isToPeer() ? PEER_REQUEST : CLIENT_REQUEST));
                return socket.getInputStream().read() < 0 ? reject(connection) : new Outcome.NoObjection();
            }
        } catch (SocketTimeoutException e) {
            return recorder.chain.isEmpty()
                    ? new Outcome.Unreachable("the connection timed out")
                    : new Outcome.NoObjection();
        } catch (IOException e) {
            if (!recorder.chain.isEmpty()) {
                // The message is omitted, because it differs between attempts and would make a plan look stale.
                return reject(connection);
            }
            // Without a failure of the tunnel, the server may only lack a cipher suite that Java permits.
            Optional<TunnelFailure> failure = tunnel.lastFailure();
            return failure.isPresent()
                            && failure.get().kind() != TunnelFailure.Kind.FORWARDING_REFUSED
                            && failure.get().kind() != TunnelFailure.Kind.SESSION_LIMIT
                    ? new Outcome.Unreachable("this host cannot connect to that port")
                    : new Outcome.NoObjection();
        }
    }

    private static Outcome reject(RequiredConnection connection) {
        return new Outcome.Rejected("the running member, which trusts the CAs that it read at its start, rejects"
                + " the client certificate"
                + (connection.isToPeer()
                        ? ". A peer certificate also needs the usage clientAuth and the source address of its host"
                        : ""));
    }

    private Optional<String> checkServer(EtcdConnectionConfig target, PemCertificates chain) {
        String subject = "the certificate of the server ";
        Optional<String> authorities = target.tls().flatMap(EtcdConnectionConfig.TlsFiles::caFile);
        if (authorities.isEmpty()) {
            return Optional.empty();
        }
        if (!CertificateRules.isTrusted(chain, PemCertificates.parseValid(getText(authorities.get())), now)) {
            return Optional.of(subject + "was not issued by a valid CA in " + authorities.get());
        }
        if (!chain.permitsUsage(PemCertificates.SERVER_USAGE)) {
            return Optional.of(subject + "lacks " + PemCertificates.describeUsage(PemCertificates.SERVER_USAGE));
        }
        if (!CertificateRules.isValidFor(chain.first(), target.host())) {
            return Optional.of(subject + "is not valid for " + target.host());
        }
        return CertificateRules.findValidityProblem(chain.first(), now).map(problem -> subject + problem);
    }

    private String getText(String path) {
        return texts.getOrDefault(path, "");
    }

    private static byte[] toBytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static SSLContext createContext(KeyManager[] keys, TrustManager trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("TLS is not available in this Java runtime", e);
        }
    }

    /** Keeps the chain of the server, so that it can be verified by Go's rules before any request is sent. */
    private static final class ChainRecorder extends X509ExtendedTrustManager {
        private List<X509Certificate> chain = List.of();

        @Override
        public void checkServerTrusted(X509Certificate[] presented, String type) {
            chain = List.of(presented);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] presented, String type, Socket socket) {
            checkServerTrusted(presented, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] presented, String type, SSLEngine engine) {
            checkServerTrusted(presented, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] presented, String type) {
            throw new UnsupportedOperationException("only a server verifies clients");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] presented, String type, Socket socket) {
            checkClientTrusted(presented, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] presented, String type, SSLEngine engine) {
            checkClientTrusted(presented, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
