package dev.runbook.etcd.objects.undelete;

import com.google.common.base.Stopwatch;
import com.google.common.net.HostAndPort;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.internal.KubeConfigUtils;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes Kubernetes objects through the API server. Each request path is built from the object's kind,
 * namespace and name, so a request can affect only that object. This class is thread-safe.
 */
public final class ApiClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ApiClient.class);

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final Pattern API_VERSION = Pattern.compile("([a-z0-9][a-z0-9.-]*/)?[a-z][a-z0-9-]*");

    /** The header of a warning has a code, an agent and a quoted text (RFC 7234, section 5.5). */
    private static final Pattern WARNING = Pattern.compile("299 \\S+ \"(.*)\"");

    private static final int CONCURRENT_REQUESTS = 16;
    private static final int READ_ATTEMPTS = 3;

    /** How long one request may wait in all. A throttling API server asks for up to 32 s at a time. */
    private static final Duration MAX_THROTTLING = Duration.ofMinutes(2);

    /**
     * The request timeout exceeds the API server's 60 s limit, so that the server's more specific error arrives first.
     */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(70);

    /** The minimum number of objects for which one LIST request is cheaper than individual GET requests. */
    private static final int LIST_THRESHOLD = 10;

    private final HttpClient http;
    private final String server;
    private final String description;
    private final Map<String, JsonNode> discoveryCache = new ConcurrentHashMap<>();

    /** A Kubernetes resource type in an API version that the cluster serves. */
    record Resource(String apiVersion, String plural, boolean namespaced, boolean hasStatusSubresource) {}

    /**
     * The result of reading several Kubernetes objects. An object that is in neither map does not exist.
     */
    record LiveObjects(Map<ApiObject.Id, ApiObject> found, Map<ApiObject.Id, ApiException> failures) {
        Optional<ApiObject> find(ApiObject object) {
            return Optional.ofNullable(found.get(object.id()));
        }

        Optional<ApiException> findFailure(ApiObject object) {
            return Optional.ofNullable(failures.get(object.id()));
        }
    }

    private ApiClient(HttpClient http, String server, String description) {
        this.http = http;
        this.server = server;
        this.description = description;
    }

    /**
     * Creates a client for a kubeconfig context. The client keeps that context even if the kubeconfig changes later.
     */
    public static ApiClient create(Kubeconfig kubeconfig) throws UndeleteException {
        var config = kubeconfig.load();
        var name = config.getCurrentContext().getName();
        try {
            return create(config, config.getMasterUrl().replaceAll("/$", "") + " (context " + name + ")");
        } catch (IOException | GeneralSecurityException | KubernetesClientException | IllegalArgumentException e) {
            throw new UndeleteException(
                    "cannot use the settings of kubeconfig context " + name + ": " + describeCause(e),
                    "check that `kubectl get namespaces` works with this context");
        }
    }

    /**
     * Creates a client for the API server on a host. A host is not trusted to name local files or commands, so only the
     * certificates and the key that its kubeconfig embeds are used. They stay in memory.
     *
     * @param tunnel the IP address and the port at which the API server is reached
     */
    public static ApiClient createForHost(String host, String kubeconfig, HostAndPort tunnel) throws UndeleteException {
        try {
            var file = KubeConfigUtils.parseConfigFromString(kubeconfig);
            var user = file.getUsers().getFirst().getUser();
            var config = Config.empty();
            config.setMasterUrl("https://" + tunnel);
            config.setCaCertData(Objects.requireNonNull(
                    file.getClusters().getFirst().getCluster().getCertificateAuthorityData()));
            config.setClientCertData(Objects.requireNonNull(user.getClientCertificateData()));
            config.setClientKeyData(user.getClientKeyData());
            // The certificate does not name the tunnel, so it is verified against a name that every API server has.
            config.setTlsServerName("kubernetes.default.svc");
            return create(config, "the API server on " + host);
        } catch (IOException | GeneralSecurityException | RuntimeException invalid) {
            // The parser's message can quote a line that contains a credential.
            throw new UndeleteException(
                    "the kubeconfig on " + host + " does not embed a usable CA, client certificate and key",
                    "pass --kubeconfig FILE");
        }
    }

    static ApiClient create(Config config, String description) throws IOException, GeneralSecurityException {
        config.setUserAgent("runbook");
        // Disable the client library's retries. After a retried create request, it would be unclear which client
        // created the object.
        config.setRequestRetryBackoffLimit(0);
        return new ApiClient(
                KubeconfigHttpClientFactory.createClient(config),
                config.getMasterUrl().replaceAll("/$", ""),
                description);
    }

    /** Returns whether the API server responds and accepts the credentials. */
    public boolean isResponding() {
        try {
            return getJsonWithRetries("/api").isPresent();
        } catch (ApiException unusable) {
            return false;
        }
    }

    /** Returns whether the credentials lack the permission to read the namespace that identifies the cluster. */
    public boolean isForbidden() {
        try {
            getJsonWithRetries("/api/v1/namespaces/kube-system");
            return false;
        } catch (ApiException e) {
            return e.code() == 403;
        }
    }

    public boolean hasClusterRoleBinding(String name) throws ApiException {
        return get(ApiObject.identify("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", "", name))
                .isPresent();
    }

    /** Names the API server, and the kubeconfig context if one is used. */
    String describeCluster() {
        return description;
    }

    /** Reads a Kubernetes object from the API server, or returns empty if the object does not exist. */
    public Optional<ApiObject> get(ApiObject object) throws ApiException {
        return findResource(object).isEmpty()
                ? Optional.empty()
                : getJsonWithRetries(buildObjectPath(object)).map(ApiObject::new);
    }

    /** Reads several Kubernetes objects from the API server. */
    LiveObjects getAll(List<ApiObject> objects) throws InterruptedException {
        var live = new LiveObjects(new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
        var batches = objects.stream()
                .collect(Collectors.groupingBy(
                        object -> List.of(object.apiVersion(), object.kind(), object.namespace())))
                .values()
                .stream()
                .flatMap(group -> group.size() < LIST_THRESHOLD ? group.stream().map(List::of) : Stream.of(group))
                .toList();
        runConcurrently(batches, batch -> {
            try {
                var found = batch.size() == 1
                        ? get(batch.getFirst()).stream().toList()
                        : listObjectsOfSameKind(batch.getFirst());
                found.forEach(object -> live.found().put(object.id(), object));
            } catch (ApiException e) {
                batch.forEach(object -> live.failures().put(object.id(), e));
            }
        });
        return live;
    }

    /** Returns all objects of a kind in a namespace, which is empty for a cluster-scoped kind. */
    List<ApiObject> list(String apiVersion, String kind, String namespace) throws ApiException {
        return listObjectsOfSameKind(ApiObject.identify(apiVersion, kind, namespace, ""));
    }

    /** Returns the Events of the type Warning that concern a namespaced object. */
    List<JsonNode> listWarningEvents(ApiObject object) throws ApiException {
        var path = buildCollectionPath(ApiObject.identify("v1", "Event", object.namespace(), ""));
        return getJsonWithRetries(
                        path + "?fieldSelector=" + urlEncode("type=Warning,involvedObject.uid=" + object.uid()))
                .map(list -> list.path("items").valueStream().toList())
                .orElse(List.of());
    }

    /** Returns all objects with the kind and namespace of the given object. */
    private List<ApiObject> listObjectsOfSameKind(ApiObject sample) throws ApiException {
        var objects = new ArrayList<ApiObject>();
        if (findResource(sample).isEmpty()) {
            return objects;
        }
        var next = "";
        do {
            var page = getJsonWithRetries(buildCollectionPath(sample) + "?limit=500&continue=" + urlEncode(next))
                    .orElseGet(JSON::createObjectNode);
            for (var item : page.path("items")) {
                if (item instanceof ObjectNode fields) {
                    objects.add(new ApiObject(
                            fields.put("apiVersion", page.path("apiVersion").asString(""))
                                    .put("kind", sample.kind())));
                }
            }
            next = page.at("/metadata/continue").asString("");
        } while (!next.isEmpty());
        return objects;
    }

    /**
     * The options of a Kubernetes API write request.
     *
     * @param dropUnknownFields whether the API server ignores unknown fields instead of rejecting them
     * @param dryRun whether the API server only checks the request, and stores nothing
     * @param warnings receives the warnings that the API server sends with its response
     */
    record WriteOptions(String fieldManager, boolean dropUnknownFields, boolean dryRun, Consumer<String> warnings) {
        static WriteOptions forDryRun(boolean dropUnknownFields) {
            return new WriteOptions("runbook", dropUnknownFields, true, _ -> {});
        }

        String toQuery() {
            return "?fieldManager=" + urlEncode(fieldManager) + "&fieldValidation="
                    + (dropUnknownFields ? "Ignore" : "Strict") + (dryRun ? "&dryRun=All" : "");
        }
    }

    ApiObject create(ApiObject object, WriteOptions options) throws ApiException {
        return sendWriteRequest("POST", buildCollectionPath(object), options, object, toServedApiVersion(object));
    }

    /** Replaces a Kubernetes object. The new object must contain the current resourceVersion. */
    ApiObject replace(ApiObject object, WriteOptions options) throws ApiException {
        return sendWriteRequest("PUT", buildObjectPath(object), options, object, toServedApiVersion(object));
    }

    /**
     * Applies a JSON merge patch. The request fails if the object has been replaced by another object of the same name.
     *
     * @param subresource an empty string, or a suffix such as {@code /status}
     */
    ApiObject patch(ApiObject live, String subresource, ObjectNode patch, WriteOptions options) throws ApiException {
        patch.withObjectProperty("metadata").put("uid", live.uid());
        return sendWriteRequest("PATCH", buildObjectPath(live) + subresource, options, live, patch);
    }

    /** Deletes an object, unless it has been changed or replaced since it was read. */
    void delete(ApiObject live) throws ApiException {
        var options = JSON.createObjectNode().put("propagationPolicy", "Background");
        options.putObject("preconditions")
                .put("uid", live.uid())
                .put("resourceVersion", live.getText("/metadata/resourceVersion"));
        var request = newRequest(buildObjectPath(live)).method("DELETE", "application/json", options.toString());
        sendRequest(request, text -> hideSecretValues(text, live), _ -> {});
    }

    private ObjectNode toServedApiVersion(ApiObject object) throws ApiException {
        return JSON.createObjectNode()
                .setAll(object.fields())
                .put("apiVersion", requireResource(object).apiVersion());
    }

    private ApiObject sendWriteRequest(
            String method, String path, WriteOptions options, ApiObject object, ObjectNode body) throws ApiException {
        var type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        return new ApiObject(sendRequest(
                newRequest(path + options.toQuery()).method(method, type, body.toString()),
                text -> hideSecretValues(text, object),
                options.warnings()));
    }

    /**
     * Finds the API resource for an object's kind. Prefers the object's own API version, and falls back to another
     * served version.
     */
    Optional<Resource> findResource(ApiObject object) throws ApiException {
        if (!API_VERSION.matcher(object.apiVersion()).matches()) {
            throw new ApiException(400, "the object has an invalid apiVersion");
        }
        var resource = findResource(object.apiVersion(), object.kind());
        if (resource.isEmpty() && !object.group().isEmpty()) {
            // The API server lists the versions of a group in order of preference.
            for (var version : fetchDiscoveryDocument("/apis/" + object.group()).path("versions")) {
                resource = resource.isPresent()
                        ? resource
                        : findResource(version.path("groupVersion").asString(""), object.kind());
            }
        }
        return resource;
    }

    private Optional<Resource> findResource(String apiVersion, String kind) throws ApiException {
        var resources = fetchDiscoveryDocument(buildApiVersionPath(apiVersion)).path("resources");
        for (var resource : resources) {
            var plural = resource.path("name").asString("");
            if (resource.path("kind").asString("").equals(kind) && !plural.contains("/")) {
                boolean hasStatus = resources
                        .valueStream()
                        .anyMatch(other -> other.path("name").asString("").equals(plural + "/status"));
                return Optional.of(new Resource(
                        apiVersion, plural, resource.path("namespaced").asBoolean(false), hasStatus));
            }
        }
        return Optional.empty();
    }

    private JsonNode fetchDiscoveryDocument(String path) throws ApiException {
        var document = discoveryCache.get(path);
        if (document == null) {
            document = getJsonWithRetries(path).orElseGet(JSON::createObjectNode);
            discoveryCache.put(path, document);
        }
        return document;
    }

    /** Clears the API discovery cache, so that new CustomResourceDefinitions are found. */
    void clearDiscoveryCache() {
        discoveryCache.clear();
    }

    private Resource requireResource(ApiObject object) throws ApiException {
        var resource = findResource(object)
                .orElseThrow(() -> new ApiException(
                        404, "the cluster's API server does not serve objects of kind " + object.type()));
        if (resource.namespaced() == object.namespace().isEmpty()) {
            throw new ApiException(
                    400,
                    "the kind " + object.type()
                            + " is namespaced in the backup but cluster-scoped in the cluster, or vice versa");
        }
        return resource;
    }

    private static String buildApiVersionPath(String apiVersion) {
        return (apiVersion.contains("/") ? "/apis/" : "/api/") + apiVersion;
    }

    private String buildCollectionPath(ApiObject object) throws ApiException {
        var resource = requireResource(object);
        return buildApiVersionPath(resource.apiVersion())
                + (resource.namespaced() ? "/namespaces/" + encodePathSegment(object.namespace()) : "") + "/"
                + resource.plural();
    }

    private String buildObjectPath(ApiObject object) throws ApiException {
        return buildCollectionPath(object) + "/" + encodePathSegment(object.name());
    }

    private static String encodePathSegment(String name) throws ApiException {
        if (name.matches("\\.{0,2}") || name.contains("/") || name.contains("%")) {
            throw new ApiException(400, "\"" + name + "\" is not a valid name for a Kubernetes object or namespace");
        }
        return urlEncode(name);
    }

    private static String urlEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private Optional<ObjectNode> getJsonWithRetries(String path) throws ApiException {
        for (int attempt = 1; ; attempt++) {
            try {
                return Optional.of(sendRequest(newRequest(path), UnaryOperator.identity(), _ -> {}));
            } catch (ApiException e) {
                if (e.code() == 404) {
                    return Optional.empty();
                }
                if (!e.isTemporary() || attempt == READ_ATTEMPTS) {
                    throw e;
                }
                pause(Duration.ofMillis(300L * attempt));
            }
        }
    }

    private HttpRequest.Builder newRequest(String path) {
        return http.newHttpRequestBuilder()
                .uri(server + path)
                .header("Accept", "application/json")
                .timeout(REQUEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private ObjectNode sendRequest(
            HttpRequest.Builder request, UnaryOperator<String> redactor, Consumer<String> warnings)
            throws ApiException {
        var built = request.build();
        var response = exchange(built);
        var waited = Duration.ZERO;
        for (var delay = findRetryDelay(built, response); delay.isPresent(); delay = findRetryDelay(built, response)) {
            waited = waited.plus(delay.get());
            if (waited.compareTo(MAX_THROTTLING) > 0 || Thread.currentThread().isInterrupted()) {
                break;
            }
            pause(delay.get());
            response = exchange(built);
        }
        var body = parseResponseBody(response.body());
        if (response.isSuccessful() && body instanceof ObjectNode fields) {
            for (var header : response.headers("Warning")) {
                var warning = WARNING.matcher(header);
                if (warning.matches()) {
                    warnings.accept(redactor.apply(warning.group(1).replaceAll("\\\\(.)", "$1")));
                }
            }
            return fields;
        }
        throw new ApiException(
                response.code(),
                redactor.apply(body.path("message")
                        .asString("the API server sent an unexpected response with HTTP status " + response.code())),
                body);
    }

    /**
     * Returns the delay in Retry-After if the request can be repeated. A write is repeated only after the status 429,
     * with which the server has not processed it.
     */
    private static Optional<Duration> findRetryDelay(HttpRequest request, HttpResponse<byte[]> response) {
        boolean canRepeat = response.code() == 429
                || (response.code() == 503 && request.method().equals("GET"));
        return response.headers("Retry-After").stream()
                .filter(seconds -> canRepeat && seconds.matches("\\d{1,9}"))
                .findFirst()
                .map(seconds -> Duration.ofSeconds(Math.max(1, Long.parseLong(seconds))));
    }

    private static void pause(Duration delay) {
        try {
            Thread.sleep(delay);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private HttpResponse<byte[]> exchange(HttpRequest built) throws ApiException {
        var subject = built.method() + " " + built.uri().getHost() + built.uri().getRawPath();
        var watch = Stopwatch.createStarted();
        HttpResponse<byte[]> response;
        try {
            // The HTTP client's own timeout covers only the response headers, not the body.
            response = http.sendAsync(built, byte[].class)
                    .orTimeout(2 * REQUEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException | UncheckedIOException e) {
            LOG.warn("{} failed after {} ms", subject, watch.elapsed().toMillis(), e);
            throw new ApiException(0, "no response from " + describeCluster() + ": " + describeCause(e));
        }
        LOG.debug(
                "{} returned status {} in {} ms",
                subject,
                response.code(),
                watch.elapsed().toMillis());
        return response;
    }

    private static JsonNode parseResponseBody(byte @Nullable [] body) {
        try {
            return body == null ? MissingNode.getInstance() : JSON.readTree(body);
        } catch (JacksonException notJson) {
            // Proxies send HTML error pages. The caller reports the HTTP status instead.
            return MissingNode.getInstance();
        }
    }

    private static String describeCause(Throwable failure) {
        var cause = failure;
        while (cause.getCause() != null && !(cause instanceof ConnectException)) {
            cause = cause.getCause();
        }
        return Objects.requireNonNullElse(
                cause.getMessage(), cause instanceof ConnectException ? "cannot connect" : cause.toString());
    }

    /**
     * Hides a Secret's values in an error message, because a webhook or a policy may quote the object that it rejects.
     */
    static String hideSecretValues(String message, ApiObject object) {
        var text = message;
        for (var value : object.isType("Secret") ? object.fields().path("data") : MissingNode.getInstance()) {
            var encoded = value.asString("");
            if (encoded.length() > 4) {
                text = text.replace(encoded, "(hidden)");
                try {
                    text = text.replace(
                            new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8), "(hidden)");
                } catch (IllegalArgumentException notBase64) {
                    // The Secret value is not valid base64, so there is no decoded form to redact.
                }
            }
        }
        return text;
    }

    /** Runs an action for each item, limiting the number of concurrent API requests. */
    static <T> void runConcurrently(List<T> items, Consumer<T> action) throws InterruptedException {
        try (var executor = Executors.newFixedThreadPool(
                CONCURRENT_REQUESTS, Thread.ofVirtual().factory())) {
            for (var result : executor.invokeAll(items.stream()
                    .map(item -> Executors.callable(() -> action.accept(item)))
                    .toList())) {
                if (result.state() == Future.State.FAILED) {
                    throw new IllegalStateException(result.exceptionNow());
                }
            }
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
