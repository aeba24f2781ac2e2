package dev.runbook.engine.transport.shell;

import dev.runbook.engine.transport.shell.wire.Stopwatch;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.config.CharCodingConfig;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.bootstrap.HttpRequester;
import org.apache.hc.core5.http.impl.bootstrap.RequesterBootstrap;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnectionFactory;
import org.apache.hc.core5.http.io.EofSensorInputStream;
import org.apache.hc.core5.http.io.SocketConfig;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.message.StatusLine;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.net.URIAuthority;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends HTTP/1.1 requests to one server through a tunnel. The Host header and the certificate check use the server's own
 * address, which the JDK's client cannot do. Redirects are not followed. This class is thread-safe.
 */
public final class TunnelledHttpClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TunnelledHttpClient.class);

    private static final int MAX_BODY_BYTES = 32 << 20;
    private static final Http1Config HEADER_LIMITS = Http1Config.custom()
            .setMaxLineLength(64 << 10)
            .setMaxHeaderCount(500)
            .build();

    private final HttpRequester requester;
    private final HttpHost route;
    private final URIAuthority authority;
    private final Timeout timeout;

    /**
     * A response.
     *
     * @param statusLine the first line, such as {@code HTTP/1.1 200 OK}
     * @param body the content, decoded as UTF-8
     */
    public record Response(int status, String statusLine, String body) {
        /** Omits the body, which may contain secrets. */
        @Override
        public String toString() {
            return statusLine;
        }
    }

    /**
     * Creates a client without connecting it.
     *
     * @param tunnel the address to connect to
     * @param server the server's own address, which may be unresolved
     * @param tls the TLS context, or empty for plain HTTP
     * @param timeout the limit for connecting, for each read, and for receiving a whole body
     */
    public TunnelledHttpClient(
            InetSocketAddress tunnel, InetSocketAddress server, Optional<SSLContext> tls, Duration timeout) {
        this.timeout = Timeout.ofMilliseconds(Math.max(1, timeout.toMillis()));
        route = new HttpHost(
                tls.isPresent() ? "https" : "http", tunnel.getAddress(), server.getHostString(), tunnel.getPort());
        authority = new URIAuthority(server.getHostString(), server.getPort());
        var bootstrap = RequesterBootstrap.bootstrap()
                .setSocketConfig(
                        SocketConfig.custom().setSoTimeout(this.timeout).build())
                .setConnectionFactory(new DefaultBHttpClientConnectionFactory(HEADER_LIMITS, CharCodingConfig.DEFAULT))
                .setSslSessionVerifier((_, session) -> checkValidityPeriod(session))
                .setSslSetupHandler(parameters -> identifyServer(parameters, server.getHostString()));
        tls.ifPresent(bootstrap::setSslContext);
        requester = bootstrap.create();
    }

    private static void identifyServer(SSLParameters parameters, String host) {
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        // Unlike curl, the JDK sends a server name (SNI) on its own only if the name contains a dot.
        if (host.matches("\\p{Alpha}([\\p{Alnum}-]{0,61}\\p{Alnum})?")) {
            parameters.setServerNames(List.of(new SNIHostName(host)));
        }
    }

    /** A server is not healthy if other clients reject it because of the dates in its certificate. */
    private static void checkValidityPeriod(SSLSession session) throws SSLException {
        try {
            ((X509Certificate) session.getPeerCertificates()[0]).checkValidity();
        } catch (CertificateException e) {
            throw new SSLException("the server certificate has expired or is not yet valid: " + e.getMessage(), e);
        }
    }

    /**
     * Creates a TLS context for a client.
     *
     * @param caCertificates the only CAs to trust, in PEM format, or empty for the JVM's trust store
     * @param identity the client certificate and key, or empty for anonymous requests
     */
    public static SSLContext createSslContext(Optional<String> caCertificates, Optional<KeyManager> identity)
            throws IOException, GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        context.init(
                identity.isPresent() ? new KeyManager[] {identity.get()} : null,
                caCertificates.isPresent() ? createTrustManagers(parseCertificates(caCertificates.get())) : null,
                null);
        return context;
    }

    private static Collection<? extends Certificate> parseCertificates(String pem) throws CertificateException {
        return CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
    }

    /** Creates trust managers that trust only the given CAs. */
    public static TrustManager[] createTrustManagers(Collection<? extends Certificate> authorities)
            throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (var certificate : authorities) {
            store.setCertificateEntry("authority-" + store.size(), certificate);
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        return trust.getTrustManagers();
    }

    public Response get(String path) throws IOException {
        return send("GET", path, Map.of("Accept", "*/*"), "");
    }

    /** Sends a GET request and ignores the body of the response, which may be large or endless. */
    public Response getWithoutBody(String path) throws IOException {
        var response = execute("GET", path, Map.of("Accept", "*/*"), "");
        if (response.getEntity() != null) {
            openBody(response).abort();
        }
        return toResponse(response, "");
    }

    /**
     * Sends a request once, and returns the response whatever its status.
     *
     * @param path the encoded path and query
     * @param body the content, or an empty string for none
     * @throws SocketTimeoutException if the timeout expires
     * @throws IOException if the connection fails, or if the response is malformed or exceeds 32 MiB
     */
    public Response send(String method, String path, Map<String, String> headers, String body) throws IOException {
        var response = execute(method, path, headers, body);
        return toResponse(response, readBody(response));
    }

    private static Response toResponse(ClassicHttpResponse response, String body) {
        return new Response(
                response.getCode(), new StatusLine(response).toString().strip(), body);
    }

    private static EofSensorInputStream openBody(ClassicHttpResponse response) throws IOException {
        return (EofSensorInputStream) response.getEntity().getContent();
    }

    private ClassicHttpResponse execute(String method, String path, Map<String, String> headers, String body)
            throws IOException {
        var request = new BasicClassicHttpRequest(method, route.getSchemeName(), authority, path);
        request.setHeader("User-Agent", "runbook");
        headers.forEach(request::setHeader);
        if (!body.isEmpty()) {
            request.setEntity(new ByteArrayEntity(body.getBytes(StandardCharsets.UTF_8), null));
        }
        // The query can contain a token.
        var subject = method + " " + route.getSchemeName() + "://" + authority + path.split("\\?", 2)[0];
        var watch = Stopwatch.createStarted();
        try {
            var response = requester.execute(route, request, timeout, HttpCoreContext.create());
            LOG.debug(
                    "{} returned status {} in {} ms",
                    subject,
                    response.getCode(),
                    watch.elapsed().toMillis());
            return response;
        } catch (HttpException e) {
            throw new ProtocolException("the response is not valid HTTP");
        } catch (IOException e) {
            LOG.warn("{} failed after {} ms", subject, watch.elapsed().toMillis(), e);
            // If the server has restarted, the other connections are broken too.
            requester.closeIdle(TimeValue.ZERO_MILLISECONDS);
            throw e;
        }
    }

    /** Reads a body. After an error, aborts the connection, because closing it would read the remaining data. */
    private String readBody(ClassicHttpResponse response) throws IOException {
        if (response.getEntity() == null) {
            return "";
        }
        long deadline = System.nanoTime() + timeout.toNanoseconds();
        var body = new ByteArrayOutputStream();
        var part = new byte[8192];
        var input = openBody(response);
        try {
            for (int count = input.read(part); count >= 0; count = input.read(part)) {
                if (body.size() + count > MAX_BODY_BYTES) {
                    throw new ProtocolException("the response is larger than 32 MiB");
                }
                if (System.nanoTime() - deadline > 0) {
                    throw new SocketTimeoutException("the response took too long to read");
                }
                body.write(part, 0, count);
            }
        } finally {
            input.abort();
        }
        return body.toString(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        requester.close(CloseMode.IMMEDIATE);
    }
}
