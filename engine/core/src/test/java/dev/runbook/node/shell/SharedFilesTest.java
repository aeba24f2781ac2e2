package dev.runbook.node.shell;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.model.ActionResult;
import dev.runbook.model.Attributes;
import dev.runbook.model.Connection.Become;
import dev.runbook.model.action.TransferAction.SendFile;
import dev.runbook.node.ActionListener;
import dev.runbook.node.BackupWriter;
import dev.runbook.node.Batch;
import dev.runbook.node.Claim;
import dev.runbook.node.Hashes;
import dev.runbook.node.local.LocalTransport;
import dev.runbook.node.shell.script.BatchScript;
import dev.runbook.node.shell.script.ShellSettings;
import dev.runbook.node.shell.wire.Deadline;
import dev.runbook.node.shell.wire.ShellStart;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Hosts that fetch a file from the one that has it; all are this machine. */
@Timeout(60)
@Tag("slow")
class SharedFilesTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    @TempDir
    private Path folder;

    private final SharedFiles shared = new SharedFiles();

    private ShellSettings settings(String host) {
        return new ShellSettings(folder + "/state-" + host, List.of(), SOON, Duration.ofSeconds(3));
    }

    private ShellNode connect(String host) throws Exception {
        var node = new ShellNode(
                host,
                "root",
                new Become.No(),
                LocalTransport::new,
                settings(host),
                NoMembers.INSTANCE,
                BackupWriter.NONE,
                shared);
        node.claim(new Claim("r1", 1, "me@here", Instant.EPOCH));
        return node;
    }

    private static ActionResult perform(ShellNode node, SendFile send) {
        return perform(node, send, new ArrayList<>());
    }

    private static ActionResult perform(ShellNode node, SendFile send, List<String> seen) {
        var listener = new ActionListener() {
            @Override
            public void ended(int index, ActionResult result) {}

            @Override
            public void waits(int index, String found) {
                if (found.startsWith("it ")) {
                    seen.add(found);
                }
            }
        };
        return node.perform(new Batch("r1", 1, 1, List.of(send)), listener)
                .results()
                .getFirst();
    }

    private SendFile send(Path source, byte[] bytes, String host, String address) {
        return new SendFile(
                source,
                folder + "/" + host,
                bytes.length,
                Hashes.sha256(bytes),
                new Attributes("0600", 0, 0),
                Optional.empty(),
                Optional.of(address));
    }

    @Test
    void aFileLeavesThisMachineOnceWhereHostsReachEachOther() throws Exception {
        var bytes = new byte[3_000_001];
        new Random(4).nextBytes(bytes);
        var source = Files.write(folder.resolve("source"), bytes);
        try (var first = connect("a");
                var second = connect("b");
                var third = connect("c");
                var fourth = connect("d")) {
            assertThat(perform(first, send(source, bytes, "a", "127.0.0.1"))).isInstanceOf(ActionResult.Done.class);
            // What came from here now would be another file.
            Files.write(source, new byte[bytes.length]);
            try (var together = Executors.newVirtualThreadPerTaskExecutor()) {
                var one = together.submit(() -> perform(second, send(source, bytes, "b", "127.0.0.1")));
                var other = together.submit(() -> perform(third, send(source, bytes, "c", "127.0.0.1")));
                assertThat(one.get()).isInstanceOf(ActionResult.Done.class);
                assertThat(other.get()).isInstanceOf(ActionResult.Done.class);
            }
            assertThat(folder.resolve("c")).hasBinaryContent(bytes);
            // Where the host has lost it, the next one is sent what is here.
            Files.delete(folder.resolve("a"));
            assertThat(perform(fourth, send(source, bytes, "d", "127.0.0.1"))).isInstanceOf(ActionResult.Failed.class);
            Files.write(source, bytes);
            assertThat(perform(fourth, send(source, bytes, "d", "127.0.0.1"))).isInstanceOf(ActionResult.Done.class);
        }
    }

    /** The first one passes on what comes, before it has all of it. */
    @Test
    void hostsThatBeginTogetherHaveItTogether() throws Exception {
        var bytes = new byte[20_000_001];
        new Random(6).nextBytes(bytes);
        var source = Files.write(folder.resolve("source"), bytes);
        var seen = new CopyOnWriteArrayList<String>();
        try (var first = connect("a");
                var second = connect("b");
                var together = Executors.newVirtualThreadPerTaskExecutor()) {
            var ended = Map.of("a", first, "b", second).entrySet().stream()
                    .map(host -> together.submit(
                            () -> perform(host.getValue(), send(source, bytes, host.getKey(), "127.0.0.1"), seen)))
                    .toList();
            for (var each : ended) {
                assertThat(each.get()).isInstanceOf(ActionResult.Done.class);
            }
        }
        assertThat(seen).hasSize(1).allMatch(text -> text.matches("it comes from [ab]"));
        assertThat(folder.resolve("a")).hasBinaryContent(bytes);
        assertThat(folder.resolve("b")).hasBinaryContent(bytes);
        // Neither a pipe nor what was passed on remains.
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("source", "a", "b", "state-a", "state-b");
    }

    @Test
    void aHostThatDoesNotReachTheOtherIsSentTheFile() throws Exception {
        var bytes = new byte[3_000_001];
        new Random(5).nextBytes(bytes);
        var source = Files.write(folder.resolve("source"), bytes);
        try (var first = connect("a");
                var second = connect("b")) {
            assertThat(perform(first, send(source, bytes, "a", "host.invalid"))).isInstanceOf(ActionResult.Done.class);
            assertThat(perform(second, send(source, bytes, "b", "127.0.0.1"))).isInstanceOf(ActionResult.Done.class);
        }
        assertThat(folder.resolve("b")).hasBinaryContent(bytes);
    }

    @Test
    void onlyWhoHasTheKeyIsServed() throws Exception {
        Files.writeString(folder.resolve("snapshot.db"), "all Secrets");
        var start = new ShellStart("a", "root", new Become.No(), settings("a"));
        try (var shell = start.open(new LocalTransport(), true)) {
            shell.send(BatchScript.ask(0, List.of("rb_offer", folder + "/snapshot.db", "20")));
            var offer = shell.await("offered", Deadline.in(SOON)).text().split(" ", 4);
            assertThat(fetched(offer[0], "")).isEmpty();
            var key = Files.writeString(folder.resolve("key"), offer[3]);
            assertThat(fetched(offer[0], "-cert " + key + " -key " + key)).isEqualTo("all Secrets");
            var other = folder.resolve("other");
            run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=runbook -keyout " + other + " -out " + other);
            assertThat(fetched(offer[0], "-cert " + other + " -key " + other)).isEmpty();
        }
    }

    private static String fetched(String port, String options) throws Exception {
        return run("echo 'GET /snapshot.db HTTP/1.0' | timeout 5 openssl s_client -quiet -connect 127.0.0.1:" + port
                + " " + options);
    }

    private static String run(String script) throws Exception {
        var process = new ProcessBuilder("sh", "-c", script)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
