package dev.runbook.etcd.client;

import dev.runbook.etcd.wal.ReplayLogWriter;
import dev.runbook.etcd.wal.WriteAheadLog;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends requests to etcd's JSON gateway, so that etcd itself encodes the requests that end up in the log. */
final class EtcdGateway {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private EtcdGateway() {}

    /** Returns the response, which has no header if etcd refused the request. Byte arrays are sent as base64. */
    static JsonNode call(LocalEtcd member, String path, Map<String, ?> request)
            throws IOException, InterruptedException {
        var post = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + member.clientPort + "/v3/" + path))
                .timeout(Duration.ofSeconds(60))
                .POST(HttpRequest.BodyPublishers.ofByteArray(JsonMapper.shared().writeValueAsBytes(request)))
                .build();
        return JsonMapper.shared()
                .readTree(
                        HTTP.send(post, HttpResponse.BodyHandlers.ofByteArray()).body());
    }

    /** Reads all keys with a linearizable read, waiting for the member to start or to elect a leader. */
    static JsonNode readAllKeys(LocalEtcd member) throws InterruptedException {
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

    static long getRevision(JsonNode response) {
        return response.at("/header/revision").asLong(0);
    }

    static Path saveSnapshot(LocalEtcd member, Path file) throws IOException, EtcdClientException {
        try (var client = member.reader();
                var target = Files.newOutputStream(file)) {
            client.streamSnapshot(Optional::empty, Duration.ofMinutes(1), target, (_, _) -> {});
        }
        return file;
    }

    /** Reads the part of the first segment that a test can fill. */
    static byte[] readSegment(Path dataDirectory) throws IOException {
        try (var source = Files.newInputStream(dataDirectory.resolve("member/wal/" + ReplayLogWriter.SEGMENT))) {
            return source.readNBytes(3 << 20);
        }
    }

    static WriteAheadLog parseLog(byte[] segment) {
        return new WriteAheadLog(List.of(new WriteAheadLog.Segment("first.wal", MemorySegment.ofArray(segment))));
    }
}
