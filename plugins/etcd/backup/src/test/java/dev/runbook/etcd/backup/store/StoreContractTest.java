package dev.runbook.etcd.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the contract that every store must satisfy, using only the store interface. */
@Timeout(120)
public abstract class StoreContractTest {
    private BackupStore store;

    /** Opens an empty store. */
    protected abstract BackupStore open() throws Exception;

    @BeforeEach
    void openStore() throws Exception {
        store = open();
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void hidesObjectUntilUploadIsPublished() throws Exception {
        assertThat(store.list("")).isEmpty();
        try (var upload = store.create("prod-1.db")) {
            upload.outputStream().write("snapshot".getBytes(StandardCharsets.UTF_8));
            upload.outputStream().flush();
            assertThat(store.list("")).isEmpty();
            upload.publish();
        }
        assertThat(readText("prod-1.db")).isEqualTo("snapshot");
        assertThat(store.list("")).singleElement().satisfies(object -> {
            assertThat(object.name()).isEqualTo("prod-1.db");
            assertThat(object.size()).isEqualTo(8);
            assertThat(object.modified())
                    .isBetween(instantBeforeNow(Duration.ofMinutes(5)), instantBeforeNow(Duration.ofMinutes(-5)));
        });
    }

    @Test
    void listsObjectsByPrefix() throws Exception {
        for (var name : List.of("b/two.json", "b/one.json", "a-1", "a-2", "b-c/three")) {
            write(name, name);
        }
        assertThat(listNames("")).containsExactly("a-1", "a-2", "b-c/three", "b/one.json", "b/two.json");
        assertThat(listNames("a-")).containsExactly("a-1", "a-2");
        assertThat(listNames("b/")).containsExactly("b/one.json", "b/two.json");
        assertThat(listNames("b/t")).containsExactly("b/two.json");
        assertThat(listNames("none/")).isEmpty();
        assertThat(readText("b/one.json")).isEqualTo("b/one.json");
    }

    @Test
    void neverReplacesExistingObject() throws Exception {
        write("name.sig", "listed first by a server that sorts by time");
        write("name", "first");
        assertThat(failureKindOf(() -> write("name", "second"))).isEqualTo(FailureKind.ALREADY_EXISTS);
        assertThat(readText("name")).isEqualTo("first");
    }

    @Test
    void keepsFirstPublishedObjectWhenTwoUploadsHaveSameName() throws Exception {
        try (var one = store.create("name");
                var other = store.create("name")) {
            one.outputStream().write("one".getBytes(StandardCharsets.UTF_8));
            other.outputStream().write("other".getBytes(StandardCharsets.UTF_8));
            other.publish();
            assertThat(failureKindOf(one::publish)).isEqualTo(FailureKind.ALREADY_EXISTS);
        }
        assertThat(readText("name")).isEqualTo("other");
        assertThat(listNames("")).containsExactly("name");
    }

    @Test
    void discardsUnpublishedUpload() throws Exception {
        try (var upload = store.create("folder/name")) {
            copy(randomStream(1, 20 << 20), upload.outputStream());
        }
        assertThat(store.list("")).isEmpty();
        write("folder/name", "later");
        assertThat(readText("folder/name")).isEqualTo("later");
    }

    @Test
    void listsAndAbortsUnfinishedUpload() throws Exception {
        store.checkReadable();
        assertThat(store.listUnfinishedUploads()).isEmpty();
        write("folder/name.done", "1");
        try (var upload = store.create("folder/name")) {
            copy(randomStream(1, 17 << 20), upload.outputStream());
            var unfinished = store.listUnfinishedUploads();
            assertThat(unfinished).extracting(UnfinishedUpload::name).containsExactly("folder/name");

            store.abortUpload(unfinished.getFirst());

            assertThat(store.listUnfinishedUploads()).isEmpty();
        }
        assertThat(listNames("")).containsExactly("folder/name.done");
    }

    @Test
    void deletesObjectIdempotently() throws Exception {
        write("one", "1");
        write("two", "2");
        store.delete("one");
        store.delete("one");
        assertThat(listNames("")).containsExactly("two");
        assertThat(store.isVersioned("two")).isFalse();
        assertThat(store.listEarlierVersions("")).isEmpty();
        assertThat(failureKindOf(() -> store.read("one").close())).isEqualTo(FailureKind.MISSING);
    }

    @Test
    void storesEmptyObject() throws Exception {
        write("empty", "");
        assertThat(store.read("empty")).isEmpty();
        assertThat(store.list("")).extracting(StoredObject::size).containsExactly(0L);
    }

    @Test
    void rejectsNamesThatEscapeTheStore() {
        for (var name : List.of("../name", "/etc/passwd", "a//b", "a/../b", ".hidden", "a b", "")) {
            assertThat(failureKindOf(() -> store.read(name).close())).as(name).isEqualTo(FailureKind.INVALID);
            assertThat(failureKindOf(() -> store.create(name).close())).as(name).isEqualTo(FailureKind.INVALID);
            assertThat(failureKindOf(() -> store.delete(name))).as(name).isEqualTo(FailureKind.INVALID);
        }
    }

    @Test
    void readsLargeObjectBackUnchanged() throws Exception {
        var length = (50 << 20) + 12345;
        try (var upload = store.create("large")) {
            copy(randomStream(7, length), upload.outputStream());
            upload.publish();
        }
        assertThat(store.list("")).extracting(StoredObject::size).containsExactly((long) length);
        assertThat(readBytes("large")).isEqualTo(randomStream(7, length).readAllBytes());
    }

    @Test
    void supportsConcurrentUploadsAndReads() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var hashes = new ArrayList<Future<String>>();
            for (var number = 0; number < 4; number++) {
                var seed = number;
                hashes.add(threads.submit(() -> {
                    try (var upload = store.create("thread-" + seed)) {
                        copy(randomStream(seed, 3 << 20), upload.outputStream());
                        upload.publish();
                    }
                    return hash(store.read("thread-" + seed));
                }));
            }
            for (var seed = 0; seed < hashes.size(); seed++) {
                assertThat(hashes.get(seed).get()).isEqualTo(hash(randomStream(seed, 3 << 20)));
            }
        }
    }

    protected interface Call {
        void run() throws IOException;
    }

    protected static FailureKind failureKindOf(Call call) {
        var failure = catchThrowableOfType(BackupStoreException.class, call::run);
        assertThat(failure).as("it succeeded").isNotNull();
        assertThat(failure.hint()).isNotBlank();
        return failure.kind();
    }

    private void write(String name, String text) throws IOException {
        write(store, name, text);
    }

    public static void write(BackupStore store, String name, String text) throws IOException {
        try (var upload = store.create(name)) {
            upload.outputStream().write(text.getBytes(StandardCharsets.UTF_8));
            upload.publish();
        }
    }

    private String readText(String name) throws IOException {
        return new String(readBytes(name), StandardCharsets.UTF_8);
    }

    private byte[] readBytes(String name) throws IOException {
        try (var stream = store.read(name)) {
            return stream.readAllBytes();
        }
    }

    private List<String> listNames(String prefix) throws IOException {
        return store.list(prefix).stream().map(StoredObject::name).toList();
    }

    private static Instant instantBeforeNow(Duration time) {
        return Instant.now().minus(time);
    }

    /** Returns random bytes, so that accidental compression or a misplaced part changes the hash. */
    public static InputStream randomStream(long seed, int length) {
        var bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return new ByteArrayInputStream(bytes);
    }

    /** Copies a stream in chunks of an odd length, as compression and encryption streams do. */
    public static void copy(InputStream from, OutputStream to) throws IOException {
        var chunk = new byte[70_001];
        for (var read = from.read(chunk); read >= 0; read = from.read(chunk)) {
            to.write(chunk, 0, read);
        }
    }

    public static String hash(InputStream stream) throws Exception {
        var digest = MessageDigest.getInstance("SHA-256");
        try (var hashed = new DigestInputStream(stream, digest)) {
            hashed.transferTo(OutputStream.nullOutputStream());
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
