package dev.runbook.etcd.operations.encryption;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.TunnelledHttpClient;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.TunnelFailure;
import dev.runbook.etcd.cluster.client.MemberDialer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Sends requests to a host's own API server through an SSH tunnel, as the user of a kubeconfig on that host. All
 * requests are safe to repeat, and are retried after a temporary failure. This class is thread-safe.
 */
final class TunnelledApiClient implements AutoCloseable {
    private static final String JSON = "application/json";
    private static final int ATTEMPTS = 5;
    private static final Set<Integer> TEMPORARY_STATUSES = Set.of(409, 429, 500, 502, 503, 504);

    /** The timeout exceeds the API server's own limit of 60 s, so that the server's error arrives first. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(70);

    /** No attempt starts later than this, so a server that hangs gets two attempts. */
    private static final Duration RETRY_PERIOD = Duration.ofMinutes(2);

    private final TunnelledHttpClient http;
    private final PortForwardTunnel tunnel;
    private final Optional<SensitiveString> token;

    private TunnelledApiClient(TunnelledHttpClient http, PortForwardTunnel tunnel, Optional<SensitiveString> token) {
        this.http = http;
        this.tunnel = tunnel;
        this.token = token;
    }

    static TunnelledApiClient open(RemoteShellNode node, ApiServerAccess api)
            throws EncryptionException, NodeUnreachableException {
        var user = readCurrentUser(node, api.kubeconfig());
        var certificate = readCredential(node, api.kubeconfig(), user, "client-certificate");
        var key = readCredential(node, api.kubeconfig(), user, "client-key");
        var token = Optional.of(user.path("token").asString("")).filter(text -> text.matches("[!-~]+"));
        boolean hasCertificate = certificate.isPresent() && key.isPresent();
        if (!hasCertificate && token.isEmpty()) {
            throw new EncryptionException(
                    "the current user of " + api.kubeconfig() + " has neither a client certificate nor a token");
        }
        try {
            var context = TunnelledHttpClient.createSslContext(
                    Optional.of(EncryptionConfigStager.readText(node, api.caFile())),
                    hasCertificate
                            ? Optional.of(new MemberDialer.ClientIdentity(
                                            certificate.orElseThrow(), new SensitiveString(key.orElseThrow()))
                                    .createKeyManager())
                            : Optional.empty());
            var tunnel = node.getOrOpenTunnel(api.host(), api.port());
            var http = new TunnelledHttpClient(
                    new InetSocketAddress(tunnel.host(), tunnel.port()),
                    InetSocketAddress.createUnresolved(api.host(), api.port()),
                    Optional.of(context),
                    REQUEST_TIMEOUT);
            return new TunnelledApiClient(http, tunnel, token.map(SensitiveString::new));
        } catch (IOException | GeneralSecurityException e) {
            throw new EncryptionException("cannot use the certificates in " + api.kubeconfig() + " and " + api.caFile()
                    + ": " + e.getMessage());
        }
    }

    private static JsonNode readCurrentUser(RemoteShellNode node, String kubeconfig)
            throws EncryptionException, NodeUnreachableException {
        try {
            var file = YAMLMapper.shared().readTree(EncryptionConfigStager.readText(node, kubeconfig));
            var context = findByName(file.path("contexts"), file.path("current-context"));
            return findByName(file.path("users"), context.at("/context/user")).path("user");
        } catch (JacksonException e) {
            // The parser's message may quote a credential.
            throw new EncryptionException(kubeconfig + " is not valid YAML");
        }
    }

    private static JsonNode findByName(JsonNode list, JsonNode name) {
        return list.valueStream()
                .filter(item -> item.path("name").equals(name))
                .findFirst()
                .orElseGet(JsonMapper.shared()::createObjectNode);
    }

    /** Returns PEM text that a kubeconfig embeds, or refers to with a path that may be relative to the kubeconfig. */
    private static Optional<String> readCredential(RemoteShellNode node, String kubeconfig, JsonNode user, String field)
            throws EncryptionException, NodeUnreachableException {
        var data = user.path(field + "-data").asString("");
        var path = user.path(field).asString("");
        if (!data.isEmpty()) {
            return Optional.of(new String(Base64.getMimeDecoder().decode(data), StandardCharsets.US_ASCII));
        }
        return path.isEmpty()
                ? Optional.empty()
                : Optional.of(EncryptionConfigStager.readText(
                        node,
                        Path.of(kubeconfig).resolveSibling(path).normalize().toString()));
    }

    JsonNode get(String path) throws EncryptionException {
        return fetchJson("GET", path, JSON, "");
    }

    /** Lists objects without their content. */
    JsonNode listMetadata(String path) throws EncryptionException {
        return fetchJson("GET", path, JSON + ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1", "");
    }

    JsonNode post(String path, JsonNode body) throws EncryptionException {
        return fetchJson("POST", path, JSON, body.toString());
    }

    /** Sends a patch that changes nothing, and returns the HTTP status. */
    int sendEmptyPatch(String path) throws EncryptionException {
        return send("PATCH", path, JSON + ";as=PartialObjectMetadata;g=meta.k8s.io;v=v1", "{}")
                .status();
    }

    private TunnelledHttpClient.Response send(String method, String path, String accept, String body)
            throws EncryptionException {
        var headers = new HashMap<>(Map.of("Accept", accept));
        if (!body.isEmpty()) {
            headers.put("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : JSON);
        }
        token.ifPresent(secret -> headers.put("Authorization", "Bearer " + secret.reveal()));
        var retries = Deadline.after(RETRY_PERIOD);
        try {
            for (int attempt = 1; ; attempt++) {
                try {
                    var response = http.send(method, path, headers, body);
                    if (attempt == ATTEMPTS || retries.isExpired() || !TEMPORARY_STATUSES.contains(response.status())) {
                        return response;
                    }
                } catch (IOException e) {
                    if (attempt == ATTEMPTS || retries.isExpired()) {
                        throw new EncryptionException("no response from the API server: "
                                + tunnel.lastFailure()
                                        .map(TunnelFailure::message)
                                        .orElse(e.toString()));
                    }
                }
                Thread.sleep(Duration.ofMillis(500L * attempt));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EncryptionException("interrupted");
        }
    }

    private JsonNode fetchJson(String method, String path, String accept, String body) throws EncryptionException {
        var response = send(method, path, accept, body);
        var request = method + " " + URI.create(path).getPath();
        if (response.status() / 100 != 2) {
            throw new EncryptionException(
                    "the API server returned HTTP status " + response.status() + " for " + request);
        }
        try {
            return JsonMapper.shared().readTree(response.body());
        } catch (JacksonException e) {
            throw new EncryptionException("the API server did not return JSON for " + request);
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
