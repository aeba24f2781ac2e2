package dev.runbook.node.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.client.DatabaseFile;
import dev.runbook.etcd.client.SnapshotProgress;
import dev.runbook.etcd.client.StreamedSnapshot;
import dev.runbook.model.ActionResult;
import dev.runbook.model.Attributes;
import dev.runbook.model.Connection.Become;
import dev.runbook.model.EtcdAccess;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.TransferAction;
import dev.runbook.node.Batch;
import dev.runbook.node.Claim;
import dev.runbook.node.Hashes;
import dev.runbook.node.MemberReader;
import dev.runbook.node.MemberUnreachable;
import dev.runbook.node.NodeUnreachable;
import dev.runbook.node.shell.MemberDialer;
import dev.runbook.node.shell.NoMembers;
import dev.runbook.node.shell.ShellNode;
import dev.runbook.node.shell.script.ShellQuote;
import dev.runbook.node.shell.script.ShellSettings;
import dev.runbook.node.shell.wire.Channel;
import dev.runbook.node.shell.wire.Transport;
import dev.runbook.node.shell.wire.Tunnel;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node has zstd, gzip or neither of them. */
@Timeout(30)
class PackedFilesTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"", "zstd", "zstd gzip"})
    void aFileArrivesWholeWithout(String programs) throws Exception {
        var bytes = "Deployment, Pod, Secret, ".repeat(200_000).getBytes(StandardCharsets.US_ASCII);
        var source = Files.write(folder.resolve("source"), bytes);
        // What is there of an earlier attempt counts only where it is the same.
        Files.write(folder.resolve("sent.part"), new byte[2_000_000]);
        try (var node = node(programs, "/dev/null", NoMembers.INSTANCE)) {
            var send = new TransferAction.SendFile(
                    source, folder + "/sent", bytes.length, Hashes.sha256(bytes), new Attributes("0600", 0, 0));
            assertThat(perform(node, send)).isInstanceOf(ActionResult.Done.class);
        }
        assertThat(folder.resolve("sent")).hasBinaryContent(bytes);
    }

    /** The node's programs unpack nothing, so a file arrives only where it travels as it is. */
    @ParameterizedTest
    @CsvSource({"0, true", "2000000, false"})
    void onlyWhatShrinksIsPacked(int zerosAtItsEnd, boolean arrives) throws Exception {
        var bytes = new byte[8_000_000];
        new Random(2).nextBytes(bytes);
        Arrays.fill(bytes, bytes.length - zerosAtItsEnd, bytes.length, (byte) 0);
        var source = Files.write(folder.resolve("source"), bytes);
        try (var node = node("zstd gzip", "/bin/true", NoMembers.INSTANCE)) {
            var send = new TransferAction.SendFile(
                    source, folder + "/sent", bytes.length, Hashes.sha256(bytes), new Attributes("0600", 0, 0));
            assertThat(perform(node, send) instanceof ActionResult.Done).isEqualTo(arrives);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "zstd", "zstd gzip"})
    void aDatabaseComesWholeWithout(String programs) throws Exception {
        var bytes = new byte[3_000_000];
        new Random(1).nextBytes(bytes);
        Arrays.fill(bytes, 1_000_000, 2_000_000, (byte) '\n');
        var database = Files.write(folder.resolve("db"), bytes).toString();
        var access = new EtcdAccess("127.0.0.1", 1, Optional.empty());
        var target = folder.resolve("come");
        try (var node = node(programs, "/dev/null", new DatabaseAlone())) {
            var stream =
                    new TransferAction.StreamSnapshot(access, Optional.of(database), target, Duration.ofSeconds(20));
            assertThat(perform(node, stream)).isInstanceOf(ActionResult.Done.class);
        }
        assertThat(target).hasBinaryContent(bytes);
    }

    private ShellNode node(String missing, String inTheirPlace, MemberDialer members) throws Exception {
        assertThat(new ProcessBuilder("unshare", "--mount", "true").start().waitFor())
                .as("this user may make namespaces")
                .isZero();
        var settings = new ShellSettings(folder + "/state", List.of(), Duration.ofSeconds(5), Duration.ofSeconds(3));
        var node = new ShellNode(
                "cp1",
                "root",
                new Become.No(),
                () -> new Without(missing, inTheirPlace, new LocalTransport()),
                settings,
                members);
        node.claim(new Claim("r1", 1, "me@here", Instant.EPOCH));
        return node;
    }

    private static ActionResult perform(ShellNode node, Action action) {
        return node.perform(new Batch("r1", 1, 1, List.of(action)), (index, result) -> {})
                .results()
                .getFirst();
    }

    /** Passes on what the node has, as if it were all of a snapshot. */
    private static final class DatabaseAlone implements MemberDialer {
        @Override
        public MemberReader dial(Route route) throws MemberUnreachable {
            throw new MemberUnreachable("there is no etcd in this test");
        }

        @Override
        public StreamedSnapshot streamSnapshot(
                Route route, DatabaseFile file, OutputStream target, Duration deadline, SnapshotProgress progress)
                throws IOException {
            var opened = file.open();
            if (opened.isPresent()) {
                try (var bytes = opened.get()) {
                    bytes.transferTo(target);
                }
            }
            return new StreamedSnapshot(0, "");
        }
    }

    /** This machine without some of its programs. */
    private record Without(String programs, String inTheirPlace, Transport machine) implements Transport {
        @Override
        public Channel start(String command, boolean bulk) throws NodeUnreachable {
            var hidden = "for each in " + programs + "; do mount --bind " + inTheirPlace
                    + " \"$(command -v $each)\"; done; ";
            return machine.start("exec unshare --mount sh -c " + ShellQuote.word(hidden + command), bulk);
        }

        @Override
        public Tunnel tunnel(String host, int port) throws NodeUnreachable {
            return machine.tunnel(host, port);
        }

        @Override
        public void close() {
            machine.close();
        }
    }
}
