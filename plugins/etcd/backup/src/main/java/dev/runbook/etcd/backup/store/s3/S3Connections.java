package dev.runbook.etcd.backup.store.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.engine.transport.local.LocalEnvironment;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.core.client.ProxyRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * Opens the SDK's connections through the proxy that the environment selects. The SDK itself reads only {@code
 * HTTP_PROXY}, also for HTTPS, and knows neither domains nor address ranges in {@code NO_PROXY}.
 */
public final class S3Connections implements UrlConnectionFactory {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private final Map<String, String> variables;
    private final Duration readTimeout;
    private final Optional<SSLSocketFactory> tls;

    /** The JDK reuses a connection only for the same authenticator. */
    private final Map<String, Authenticator> authenticators = new ConcurrentHashMap<>();

    S3Connections(Map<String, String> variables, Duration readTimeout, Optional<SSLSocketFactory> tls) {
        this.variables = variables;
        this.readTimeout = readTimeout;
        this.tls = tls;
    }

    /** Makes the clients that the SDK creates for roles and single sign-on follow the same rules. */
    static void useForCredentialServices() {
        System.setProperty(SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), Service.class.getName());
    }

    /** The SDK creates this class by its name. */
    public static final class Service implements SdkHttpService, SdkHttpClient.Builder<Service> {
        @Override
        public Service createHttpClientBuilder() {
            return this;
        }

        @Override
        public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
            return UrlConnectionHttpClient.create(new S3Connections(
                    LocalEnvironment.INHERITED.readVariables(), Duration.ofSeconds(30), Optional.empty()));
        }
    }

    @Override
    public HttpURLConnection createConnection(URI server) {
        try {
            var proxy = ProxyRules.select(server, variables);
            var connection = proxy.isEmpty()
                    ? (HttpURLConnection) server.toURL().openConnection()
                    : openThrough(requireSupported(proxy.get(), server), server);
            connection.setConnectTimeout(Math.toIntExact(CONNECT_TIMEOUT.toMillis()));
            connection.setReadTimeout(Math.toIntExact(readTimeout.toMillis()));
            if (connection instanceof HttpsURLConnection secure) {
                tls.ifPresent(secure::setSSLSocketFactory);
            }
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private HttpURLConnection openThrough(URI proxy, URI server) throws IOException {
        var address = InetSocketAddress.createUnresolved(proxy.getHost(), ProxyRules.getPort(proxy));
        // The JDK adds the slash of an empty path only without a proxy.
        var url = server.getRawPath().isEmpty() && server.getRawQuery() == null ? server.resolve("/") : server;
        var connection = (HttpURLConnection) url.toURL().openConnection(new Proxy(Proxy.Type.HTTP, address));
        var login = proxy.getUserInfo();
        if (login != null && connection instanceof HttpsURLConnection) {
            // A header would pass through the tunnel, and reveal the password to the server.
            connection.setAuthenticator(authenticators.computeIfAbsent(login, S3Connections::createAuthenticator));
        } else if (login != null) {
            connection.setRequestProperty(
                    "Proxy-Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
        }
        return connection;
    }

    private static Authenticator createAuthenticator(String login) {
        var parts = login.split(":", 2);
        return new Authenticator() {
            @Override
            protected @Nullable PasswordAuthentication getPasswordAuthentication() {
                return getRequestorType() == RequestorType.PROXY
                        ? new PasswordAuthentication(parts[0], parts.length == 2 ? parts[1].toCharArray() : new char[0])
                        : null;
            }
        };
    }

    private static URI requireSupported(String proxy, URI server) {
        return ProxyRules.parseUrl(proxy, "http")
                .filter(url -> url.getScheme().equals("http"))
                .orElseThrow(() -> {
                    // The message omits the URL, which can contain a password.
                    var message = "cannot use the proxy in " + ProxyRules.nameVariable(server)
                            + ": only http://[USER:PASSWORD@]HOST:PORT is supported";
                    return SdkClientException.create(
                            message,
                            new S3SetupException(
                                    BackupStoreException.FailureKind.INVALID,
                                    message,
                                    "correct that variable, or connect directly with NO_PROXY=" + server.getHost()));
                });
    }
}
