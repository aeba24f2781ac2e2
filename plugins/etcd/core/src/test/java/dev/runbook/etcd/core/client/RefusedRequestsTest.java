package dev.runbook.etcd.core.client;

import static dev.runbook.etcd.core.client.EtcdGateway.call;
import static dev.runbook.etcd.core.client.EtcdGateway.getRevision;
import static dev.runbook.etcd.core.client.EtcdGateway.parseLog;
import static dev.runbook.etcd.core.client.EtcdGateway.readAllKeys;
import static dev.runbook.etcd.core.client.EtcdGateway.readSegment;
import static dev.runbook.etcd.core.client.EtcdGateway.saveSnapshot;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.etcd.core.history.InferredHistory;
import dev.runbook.etcd.core.history.LogOrigin;
import dev.runbook.etcd.core.history.LogSource;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.ReplayWindowFinder;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.identity.PeerUrl;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.wal.ReplayLogWriter;
import dev.runbook.etcd.core.wal.WalRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends random requests to a real member, which logs but refuses many of them, and compares the histories with the
 * member's own. Set {@code -Drequests} and {@code -Dseed} for a longer or another run.
 */
@Tag("slow")
class RefusedRequestsTest {
    private static final int REQUESTS = Integer.getInteger("requests", 400);

    private final Random random = new Random(Long.getLong("seed", 1));
    private final RandomRequests requests = new RandomRequests(random);
    private final Map<String, String> tokens = new HashMap<>();
    private final Set<String> errors = new TreeSet<>();
    private long revision = 1;

    @TempDir
    private Path directory;

    @SuppressWarnings("NullAway.Init") // The version of the member is a parameter of the test.
    private LocalEtcd etcd;

    @AfterEach
    void stopMember() {
        etcd.close();
    }

    private LocalEtcd start(Path binary, String name, String url) throws IOException {
        // Unlike a simple token, a JWT keeps the revision of the users and roles at which it was issued.
        var key = Files.writeString(directory.resolve("key"), "key-for-this-test");
        return LocalEtcd.start(
                binary,
                directory,
                name,
                name,
                Map.of(name, url),
                name,
                "--heartbeat-interval=10",
                "--election-timeout=50",
                "--bcrypt-cost=4",
                "--unsafe-no-fsync",
                "--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + key);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bookworm", "trixie"})
    void listsAndReplaysOnlyWhatEtcdApplied(String release) throws Exception {
        var binary = LocalBinaries.fromDebian("etcd", release).resolve("etcd");
        etcd = start(binary, "live", LocalEtcd.newPeerUrl());
        readAllKeys(etcd);
        send("", "auth/user/add", Map.of("name", "root", "password", "password"));
        send("", "auth/user/grant", Map.of("user", "root", "role", "root"));
        send("", "auth/enable", Map.of());
        sendRandomRequests(REQUESTS / 3);
        logIn("root");
        var base = directory.resolve("base.db");
        etcd.etcdctl("--user=root:password", "snapshot", "save", base.toString());
        sendRandomRequests(REQUESTS);
        logIn("root");
        send("root", "auth/disable", Map.of());
        assertThat(errors.toString())
                .contains(
                        "permission denied",
                        "revision",
                        "user name is empty",
                        "lease not found",
                        "space exceeded",
                        "corrupt");

        var log = parseLog(readSegment(directory.resolve("live")));
        var applied = new ArrayList<String>();
        try (var old = SnapshotFile.open(base);
                var current = SnapshotFile.open(saveSnapshot(etcd, directory.resolve("now.db")))) {
            var keys = current.read().keys();
            keys.forEachChange(
                    0, (at, key) -> applied.add(at.main() + " " + WalRequest.toKey(key.name()) + " " + at.tombstone()));
            var window = ReplayWindowFinder.find(
                    old.read(),
                    List.of(LogSource.of(
                            new LogOrigin.OnHost(LogOrigin.Kind.MEMBER, "host", "wal"), Optional.empty(), log)),
                    1);
            var predicted = new ArrayList<String>();
            window.forEachChange(change -> predicted.add(describe(change)));
            assertThat(predicted)
                    .hasSizeGreaterThan(REQUESTS / 20)
                    .containsExactlyElementsOf(applied.stream()
                            .filter(change -> Long.parseLong(change.split(" ", 2)[0]) > window.firstRevision())
                            .toList());

            var url = LocalEtcd.newPeerUrl();
            LocalBinaries.run(
                    directory,
                    binary.resolveSibling(release.equals("bookworm") ? "etcdctl" : "etcdutl")
                            .toString(),
                    "snapshot",
                    "restore",
                    base.toString(),
                    "--data-dir=replay",
                    "--name=replay",
                    "--initial-cluster=replay=" + url,
                    "--initial-advertise-peer-urls=" + url,
                    "--initial-cluster-token=replay");
            window.writeReplayLog(
                    window.locate(new RecoveryTarget.Latest()),
                    MemberId.of(List.of(new PeerUrl(url)), "replay"),
                    directory.resolve("replay/member/wal/" + ReplayLogWriter.SEGMENT));
            try (var replayed = start(binary, "replay", url)) {
                assertThat(readAllKeys(replayed).path("kvs"))
                        .isEqualTo(readAllKeys(etcd).path("kvs"));
            }
        }
    }

    /** After a compaction, only the log has the changes, and the database has only the latest users and roles. */
    @Test
    void infersNoChangeFromADeniedRequest() throws Exception {
        etcd = start(Path.of("etcd"), "live", LocalEtcd.newPeerUrl());
        readAllKeys(etcd);
        for (var user : List.of("root", "guest")) {
            send("", "auth/user/add", Map.of("name", user, "password", "password"));
        }
        send("", "auth/user/grant", Map.of("user", "root", "role", "root"));
        send("", "auth/enable", Map.of());
        var name = new byte[] {'a'};
        for (var user : List.of("root", "guest", "root")) {
            logIn(user);
            send(user, "kv/put", Map.of("key", name));
            send(user, "kv/deleterange", Map.of("key", name));
        }
        send("root", "auth/disable", Map.of());
        send("", "kv/put", Map.of("key", name));
        send("", "kv/compaction", Map.of("revision", 6, "physical", true));

        try (var current = SnapshotFile.open(saveSnapshot(etcd, directory.resolve("now.db")))) {
            var entries = parseLog(readSegment(directory.resolve("live"))).lastSpan();
            var found = new ArrayList<String>();
            new InferredHistory(entries, Optional.of(current.read()))
                    .forEachChange(change -> found.add(describe(change)));
            assertThat(found).containsExactly("2 a false", "3 a true", "4 a false", "5 a true", "6 a false");
        }
    }

    private static String describe(LoggedChange change) {
        return change.revision() + " " + change.key() + " " + (change.kind() != LoggedChange.Kind.WRITE);
    }

    private void sendRandomRequests(int total) throws IOException {
        for (int count = 0; count < total; count++) {
            int kind = random.nextInt(10);
            var user = kind < 4 ? "root" : "user" + random.nextInt(2);
            if (random.nextInt(8) > 0) {
                logIn(user);
            }
            var request = kind < 2 || kind == 9
                    ? requests.nextChangeOfAccess()
                    : kind < 4 ? requests.next(revision) : requests.nextOfUser(revision);
            // The member's history is the oracle, so it must not be compacted.
            if (!request.path().equals("kv/compaction")) {
                send(random.nextInt(30) == 0 ? "" : user, request.path(), request.body());
            }
            if (count % 100 == 50) {
                sendDuringAlarm(count % 200 == 50 ? "NOSPACE" : "CORRUPT");
            }
        }
    }

    private void sendDuringAlarm(String alarm) throws IOException {
        logIn("root");
        send("root", "maintenance/alarm", Map.of("action", "ACTIVATE", "memberID", 1, "alarm", alarm));
        for (int count = 0; count < 6; count++) {
            var request = requests.nextOfUser(revision);
            send("root", request.path(), request.body());
        }
        send("root", "maintenance/alarm", Map.of("action", "DEACTIVATE", "memberID", 1, "alarm", alarm));
    }

    private void logIn(String user) throws IOException {
        call(etcd, "auth/authenticate", Map.of("name", user, "password", "password"))
                .optional("token")
                .ifPresent(token -> tokens.put(user, token.asString()));
    }

    private void send(String user, String path, Map<String, ?> body) throws IOException {
        var response = call(etcd, path, body, tokens.getOrDefault(user, ""));
        errors.add(response.path("message").asString(""));
        revision = Math.max(revision, getRevision(response));
    }
}
