package dev.runbook.etcd.cluster.model;

import dev.runbook.api.model.UrlHostFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The address and TLS files with which a host connects to an etcd member.
 *
 * @param host the member's host name or IP address, as reachable from the connecting host. As in libpq, an absolute
 *     path is the directory of a Unix socket, and the port is part of the socket's name.
 * @param port the client port, from 1 to 65535
 * @param tls the TLS files on the connecting host, or empty for plain HTTP
 */
public record EtcdConnectionConfig(String host, int port, Optional<TlsFiles> tls) {
    private static final Pattern URL =
            Pattern.compile("(?<scheme>https?)://(?<host>\\[[^\\]]+]|[^:/\\[\\]]+)(:(?<port>\\d{1,5}))?/?");

    private static final int DEFAULT_PORT = 2379;

    public EtcdConnectionConfig {
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("the port must be between 1 and 65535, but is " + port);
        }
    }

    /**
     * The paths of the etcd client's TLS files on the host.
     *
     * @param caFile the CA certificate that verifies the member, or empty with {@code --auto-tls}
     * @param identity the client certificate, if the member requires one
     */
    public record TlsFiles(Optional<String> caFile, Optional<ClientCertificate> identity) {
        /** Returns the paths of the CA certificate, the client certificate and its key, as far as they are set. */
        public List<String> listPaths() {
            var paths = new ArrayList<String>();
            caFile.ifPresent(paths::add);
            identity.ifPresent(own -> paths.addAll(List.of(own.certificate(), own.key())));
            return paths;
        }
    }

    public record ClientCertificate(String certificate, String key) {}

    /**
     * Parses a client URL. Returns empty if the URL has no host or its scheme is not http or https.
     * {@link java.net.URI} is not used because it rejects host names with underscores.
     *
     * @param tls the TLS files to use if the scheme is https
     */
    public static Optional<EtcdConnectionConfig> fromUrl(String url, Optional<TlsFiles> tls) {
        var parts = URL.matcher(url);
        if (!parts.matches()) {
            return Optional.empty();
        }
        var port =
                Optional.ofNullable(parts.group("port")).map(Integer::parseInt).orElse(DEFAULT_PORT);
        return port < 1 || port > 65535
                ? Optional.empty()
                : Optional.of(new EtcdConnectionConfig(
                        parts.group("host").replaceAll("[\\[\\]]", ""),
                        port,
                        parts.group("scheme").equals("https") ? tls : Optional.empty()));
    }

    /** Returns whether the member listens on a Unix socket, as temporary members do. */
    public boolean usesUnixSocket() {
        return host.startsWith("/");
    }

    /**
     * Returns the URL of a Unix socket in the working directory. etcd 3.4 accepts only the form {@code host:port} for
     * the name, and a relative name avoids the limit of 108 bytes for the path of a socket.
     */
    public static String formatRelativeSocketUrl(int port) {
        return "unix://member:" + port;
    }

    public String url() {
        if (usesUnixSocket()) {
            return formatRelativeSocketUrl(port);
        }
        return (tls.isPresent() ? "https://" : "http://") + UrlHostFormatter.formatHostForUrl(host) + ":" + port;
    }
}
