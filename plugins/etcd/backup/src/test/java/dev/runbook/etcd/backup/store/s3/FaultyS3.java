package dev.runbook.etcd.backup.store.s3;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** An in-memory fake of the S3 operations that a store uses, with fault injection. */
final class FaultyS3 implements AutoCloseable {
    /** A stored object and the ID of the upload that created it. */
    static final class Content {
        private final byte[] bytes;
        private final String uploadMarker;

        Content(byte[] bytes, String uploadMarker) {
            this.bytes = bytes;
            this.uploadMarker = uploadMarker;
        }

        String etag() {
            return '"' + S3Md5.computeChecksum(bytes, bytes.length).hex() + '"';
        }

        int size() {
            return bytes.length;
        }
    }

    /** An injected fault that may respond to a request instead of the fake server. */
    interface Fault {
        /** Handles a request, and returns whether the injected fault sent the response instead of the fake server. */
        boolean respond(HttpExchange exchange) throws IOException;
    }

    /** A fault that applies a given number of times to requests whose method and query start with a prefix. */
    private record ScheduledFault(String request, AtomicInteger times, Fault fault) {}

    final Map<String, Content> objects = new ConcurrentSkipListMap<>();
    final Map<String, Map<Integer, byte[]>> uploads = new ConcurrentSkipListMap<>();
    final CopyOnWriteArrayList<String> requests = new CopyOnWriteArrayList<>();
    private final CopyOnWriteArrayList<ScheduledFault> faults = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    /** Starts the fake S3 service on the given HTTP server, which must not be running yet. */
    FaultyS3(HttpServer server) {
        this.server = server;
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", this::handle);
        server.start();
    }

    /** Sets the test credentials as system properties, where the AWS SDK finds them. */
    static void useCredentials() {
        System.setProperty("aws.accessKeyId", "tester-1234");
        System.setProperty("aws.secretAccessKey", "correct horse battery staple");
    }

    String endpoint() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    /**
     * Injects a fault into requests whose method and query start with a prefix, such as {@code PUT}, {@code PUT
     * partNumber=2} or {@code GET list-type}.
     */
    void injectFault(String request, int times, Fault fault) {
        faults.add(new ScheduledFault(request, new AtomicInteger(times), fault));
    }

    long count(String request) {
        return requests.stream().filter(done -> done.startsWith(request)).count();
    }

    private void handle(HttpExchange exchange) throws IOException {
        var query = Optional.ofNullable(exchange.getRequestURI().getRawQuery()).orElse("");
        var request = exchange.getRequestMethod() + " " + query;
        requests.add(request);
        for (var planned : faults) {
            if (request.startsWith(planned.request())
                    && planned.times().getAndDecrement() > 0
                    && planned.fault().respond(exchange)) {
                return;
            }
        }
        var key = exchange.getRequestURI().getPath().replaceFirst("^/backups/?", "");
        switch (exchange.getRequestMethod()) {
            case "PUT" -> put(exchange, key, query);
            case "POST" -> post(exchange, key, query);
            case "DELETE" -> {
                uploads.remove(query);
                objects.remove(query.isEmpty() ? key : "");
                respond(exchange, 204, "");
            }
            default -> get(exchange, key, query);
        }
    }

    private void put(HttpExchange exchange, String key, String query) throws IOException {
        var bytes = exchange.getRequestBody().readAllBytes();
        exchange.getResponseHeaders()
                .set("ETag", '"' + S3Md5.computeChecksum(bytes, bytes.length).hex() + '"');
        if (query.isEmpty()) {
            publish(exchange, key, new Content(bytes, uploadMarker(exchange)));
        } else {
            var part = Integer.parseInt(query.replaceAll(".*partNumber=(\\d+).*", "$1"));
            parts(query.replaceAll(".*(uploadId=[^&]+).*", "$1")).put(part, bytes);
            respond(exchange, 200, "");
        }
    }

    private void post(HttpExchange exchange, String key, String query) throws IOException {
        if (query.startsWith("uploads")) {
            var upload = uploadMarker(exchange);
            // The map must be thread-safe, because two parts can arrive concurrently.
            uploads.put("uploadId=" + upload, new ConcurrentSkipListMap<>());
            respond(exchange, 200, "<R><UploadId>" + upload + "</UploadId></R>");
        } else if (uploads.containsKey(query)) {
            publish(exchange, key, assembleParts(query));
            uploads.remove(query);
        } else {
            error(404, "NoSuchUpload", "").respond(exchange);
        }
    }

    private Map<Integer, byte[]> parts(String upload) {
        return Objects.requireNonNull(uploads.get(upload), upload);
    }

    Content assembleParts(String upload) {
        var content = new ByteArrayOutputStream();
        parts(upload).values().forEach(content::writeBytes);
        return new Content(content.toByteArray(), upload.replace("uploadId=", ""));
    }

    Content object(String key) {
        return Objects.requireNonNull(objects.get(key), key);
    }

    private void publish(HttpExchange exchange, String key, Content content) throws IOException {
        exchange.getRequestBody().readAllBytes();
        if (exchange.getRequestHeaders().containsKey("If-None-Match") && objects.containsKey(key)) {
            error(412, "PreconditionFailed", "").respond(exchange);
        } else {
            objects.put(key, content);
            respond(exchange, 200, "<R><ETag>x</ETag></R>");
        }
    }

    private void get(HttpExchange exchange, String key, String query) throws IOException {
        if (query.contains("list-type")) {
            var prefix = URLDecoder.decode(query.replaceAll(".*prefix=([^&]*).*", "$1"), StandardCharsets.UTF_8);
            var keys = objects.keySet().stream()
                    .filter(name -> name.startsWith(prefix))
                    .map(name -> "<Contents><Key>" + name + "</Key></Contents>")
                    .collect(Collectors.joining());
            respond(exchange, 200, "<ListBucketResult>" + keys + "</ListBucketResult>");
            return;
        }
        var found = objects.get(key);
        if (found == null) {
            error(404, "NoSuchKey", "").respond(exchange);
            return;
        }
        var condition = exchange.getRequestHeaders().getFirst("If-Match");
        if (condition != null && !condition.equals(found.etag())) {
            error(412, "PreconditionFailed", "").respond(exchange);
            return;
        }
        var range = exchange.getRequestHeaders().getFirst("Range");
        var from = range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
        var length = found.bytes.length - from;
        exchange.getResponseHeaders().set("ETag", found.etag());
        exchange.getResponseHeaders().set("x-amz-meta-runbook-upload", found.uploadMarker);
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.getResponseHeaders().set("Content-Length", String.valueOf(length));
            exchange.sendResponseHeaders(200, -1);
        } else {
            exchange.sendResponseHeaders(range == null ? 200 : 206, length);
            exchange.getResponseBody().write(found.bytes, from, length);
        }
        exchange.close();
    }

    private static String uploadMarker(HttpExchange exchange) {
        return exchange.getRequestHeaders().getFirst("x-amz-meta-runbook-upload");
    }

    static void respond(HttpExchange exchange, int status, String body) throws IOException {
        var bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    /** Returns a fault that responds with an S3 error document. */
    static Fault error(int status, String code, String message) {
        return exchange -> {
            exchange.getRequestBody().readAllBytes();
            var body = "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>";
            respond(exchange, status, exchange.getRequestMethod().equals("HEAD") ? "" : body);
            return true;
        };
    }

    /** Returns a fault that reads the given number of request bytes and then disconnects without responding. */
    static Fault disconnectAfter(int bytes) {
        return exchange -> {
            exchange.getRequestBody().readNBytes(bytes);
            exchange.close();
            return true;
        };
    }

    /** Returns a fault that sends the headers and the given number of body bytes, and then disconnects. */
    Fault truncateResponseAfter(String key, int bytes) {
        return exchange -> {
            var content = object(key);
            exchange.getResponseHeaders().set("ETag", content.etag());
            exchange.sendResponseHeaders(200, content.size());
            exchange.getResponseBody().write(content.bytes, 0, bytes);
            exchange.getResponseBody().flush();
            exchange.close();
            return true;
        };
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
