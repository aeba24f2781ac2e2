package dev.runbook.etcd.core.client;

import dev.runbook.etcd.core.wal.ReplayLogWriter;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends requests to etcd's JSON gateway, so that etcd itself encodes the requests that end up in the log. */
public final class EtcdGateway {
    private EtcdGateway() {}

    /** Returns the response, which has no header if etcd refused the request. Byte arrays are sent as base64. */
    public static JsonNode call(LocalEtcd member, String path, Map<String, ?> request) throws IOException {
        return call(member, path, request, "");
    }

    /** Sends a request with the token of a user, or without one if the token is empty. */
    public static JsonNode call(LocalEtcd member, String path, Map<String, ?> request, String token)
            throws IOException {
        // HttpClient cannot read the trailers that etcd 3.4 appends to an error.
        var post = (HttpURLConnection) URI.create("http://127.0.0.1:" + member.clientPort + "/v3/" + path)
                .toURL()
                .openConnection();
        var body = JsonMapper.shared().writeValueAsBytes(request);
        if (!token.isEmpty()) {
            post.setRequestProperty("Authorization", token);
        }
        post.setReadTimeout(60_000);
        post.setDoOutput(true);
        post.setFixedLengthStreamingMode(body.length);
        try (var target = post.getOutputStream()) {
            target.write(body);
        }
        try (var response =
                post.getResponseCode() == HttpURLConnection.HTTP_OK ? post.getInputStream() : post.getErrorStream()) {
            return JsonMapper.shared().readTree(response.readAllBytes());
        }
    }

    /** Reads all keys with a linearizable read, waiting for the member to start or to elect a leader. */
    public static JsonNode readAllKeys(LocalEtcd member) throws InterruptedException {
        var failure = "";
        for (var end = Instant.now().plusSeconds(90); Instant.now().isBefore(end); Thread.sleep(30)) {
            try {
                var response = call(member, "kv/range", Map.of("key", new byte[1], "range_end", new byte[1]));
                if (response.has("header")) {
                    return response;
                }
                failure = response.toString();
            } catch (IOException notListening) {
                failure = notListening.toString();
            }
        }
        throw new AssertionError("etcd in " + member.directory + " does not serve reads: " + failure);
    }

    public static long getRevision(JsonNode response) {
        return response.at("/header/revision").asLong(0);
    }

    public static Path saveSnapshot(LocalEtcd member, Path file) throws IOException, EtcdClientException {
        try (var client = member.reader();
                var target = Files.newOutputStream(file)) {
            client.streamSnapshot(Optional::empty, Duration.ofMinutes(1), target, (_, _) -> {});
        }
        return file;
    }

    /** Reads the first segment up to the start of its preallocated space. */
    public static byte[] readSegment(Path dataDirectory) throws IOException {
        try (var source = Files.newInputStream(dataDirectory.resolve("member/wal/" + ReplayLogWriter.SEGMENT))) {
            var segment = new ByteArrayOutputStream();
            byte[] chunk;
            do {
                chunk = source.readNBytes(8192);
                segment.write(chunk);
            } while (!Arrays.equals(chunk, new byte[chunk.length]));
            return segment.toByteArray();
        }
    }

    public static WriteAheadLog parseLog(byte[] segment) {
        return new WriteAheadLog(List.of(new WriteAheadLog.Segment("first.wal", MemorySegment.ofArray(segment))));
    }
}
