package dev.runbook.etcd.cluster.snapshot;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.shell.DownloadedFileWriter;
import dev.runbook.engine.transport.shell.NodeFileReader;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.wire.ProgressOutputStream;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.etcd.cluster.facts.gather.RemoteDatabase;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.bbolt.RemoteBboltFile;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.snapshot.RestoredKeyspaceSummary;
import dev.runbook.etcd.core.store.KeyRevision;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A snapshot that one run has left on a host for the restore that follows. The controller keeps this record next to
 * the path that the snapshot would have there.
 *
 * @param run the run that has created the snapshot
 * @param path the database on the host. It has no checksum at its end.
 * @param size the size of that file in bytes
 * @param sha256 the SHA-256 of that file, which a download appends
 * @param origin says where the data comes from
 * @param contents what a plan needs to know about the snapshot, or empty if the snapshot was also downloaded
 */
public record SnapshotOnHost(
        String run, String host, String path, long size, String sha256, String origin, Optional<Contents> contents) {
    public static final String RECORD_SUFFIX = ".on-host.json";

    /**
     * What an isolated etcd and the last pages of the file have shown.
     *
     * @param isCompacted whether the hash covers only the live keys. Otherwise, it is unknown for a restore with a bump.
     * @param lastWrite the time in the Kubernetes objects that were written last
     * @param outline the keys, if they were listed
     */
    public record Contents(
            SnapshotFacts facts,
            RestoredKeyspaceSummary keyspace,
            boolean isCompacted,
            Optional<List<SampledWrite>> writes,
            Optional<Instant> lastWrite,
            Optional<Outline> outline) {
        SnapshotReader.ExpectedRevisionAndHash predict(OptionalLong bump) {
            var prediction = keyspace.predictHashKv(bump);
            return new SnapshotReader.ExpectedRevisionAndHash(
                    prediction.revision(),
                    isCompacted || bump.isEmpty() ? OptionalLong.of(prediction.hash()) : OptionalLong.empty());
        }
    }

    /**
     * A database on the controller that has the keys without their values.
     *
     * @param hasDefaultPrefix whether a key is under {@code /registry/}
     */
    public record Outline(Path file, boolean hasDefaultPrefix) {}

    private static Path resolveRecord(Path snapshot) {
        return Path.of(snapshot + RECORD_SUFFIX);
    }

    /** Returns the record for a path on the controller, or empty if there is no readable record. */
    public static Optional<SnapshotOnHost> find(Path snapshot) {
        try {
            return Optional.of(
                    JsonMapper.shared().readValue(Files.readString(resolveRecord(snapshot)), SnapshotOnHost.class));
        } catch (IOException | JacksonException e) {
            return Optional.empty();
        }
    }

    public void save(Path snapshot) throws IOException, NodeUnreachableException {
        DownloadedFileWriter.replaceAtomically(
                resolveRecord(snapshot), file -> file.write(JsonMapper.shared().writeValueAsBytes(this)));
    }

    /** Gives the record of a snapshot the path of another one. Does nothing if there is no record. */
    public static void moveRecord(Path from, Path to) throws IOException {
        if (Files.exists(resolveRecord(from))) {
            DurableFile.replace(resolveRecord(from), resolveRecord(to));
        }
    }

    /** Deletes the record and the outline, but not a downloaded snapshot. */
    public void deleteRecord(Path snapshot) throws IOException {
        Files.deleteIfExists(resolveRecord(snapshot));
        if (findOutline().isPresent()) {
            Files.deleteIfExists(findOutline().get());
        }
    }

    public Optional<Path> findOutline() {
        return contents.flatMap(Contents::outline).map(Outline::file);
    }

    /** Downloads the snapshot, and saves its record. The copy on the host stays, so that no upload is needed. */
    public void download(RemoteShellNode node, Path target, LongConsumer onProgress)
            throws IOException, NodeUnreachableException {
        DownloadedFileWriter.replaceAtomically(target, file -> {
            var digest = Sha256.newDigest();
            try (var bytes = DecodingStreams.limitSize(
                    NodeFileReader.open(node, path), size, () -> new IOException("the file has grown"))) {
                bytes.transferTo(new ProgressOutputStream(new DigestOutputStream(file, digest), onProgress));
            } catch (ShellDisconnectedException e) {
                throw new IOException(e.getMessage(), e);
            }
            byte[] checksum = digest.digest();
            if (!HexFormat.of().formatHex(checksum).equals(sha256)) {
                throw new IOException("the file has changed since it was created");
            }
            file.write(checksum);
        });
        deleteRecord(target);
        new SnapshotOnHost(run, host, path, size, sha256, origin, Optional.empty()).save(target);
    }

    /** Returns a reader that fetches the values of keys from the snapshot file on the host. */
    public SnapshotValueReader openValues(Node node) throws NodeUnreachableException {
        var database = new RemoteDatabase(node, path).open();
        return keys -> {
            try {
                return readValues(database, keys);
            } catch (NodeUnreachableException | CorruptPageException e) {
                throw InvalidSnapshotException.forUnreadableFile(Path.of(path), "on " + host + ": " + e.getMessage());
            }
        };
    }

    private static List<byte[]> readValues(RemoteBboltFile<NodeUnreachableException> database, List<MvccKeyValue> keys)
            throws NodeUnreachableException {
        var revisions = keys.stream()
                .map(key -> new KeyRevision(key.modRevision(), 0, false).toBytes())
                .toList();
        database.prefetch("key", revisions);
        var values = new ArrayList<>(Collections.nCopies(keys.size(), new byte[0]));
        for (int index = 0; index < keys.size(); index++) {
            int position = index;
            var wanted = keys.get(index);
            // One transaction can write several keys. A key whose lease has expired since the listing stays empty.
            database.visitEntries("key", revisions.get(index), (revision, entry) -> {
                var found = MvccKeyValue.parseProtobuf(entry, reason -> new CorruptPageException(0, 0, reason));
                if (found.modRevision() == wanted.modRevision() && found.name().mismatch(wanted.name()) < 0) {
                    values.set(position, found.valueBytes());
                    return false;
                }
                return MappedMemoryReader.readBigEndian64(revision, 0) == wanted.modRevision();
            });
        }
        return values;
    }
}
