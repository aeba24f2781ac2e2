package dev.runbook.etcd.cluster.snapshot;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.shell.DownloadedFileWriter;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader.ExpectedRevisionAndHash;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.snapshot.RestoredKeyspaceSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A snapshot that one run has left on a host for the restore that follows. The controller keeps this record next to
 * the path that the snapshot would have there.
 *
 * @param run the run that has created the snapshot
 * @param path the file on the host
 * @param origin the data that the snapshot was made from
 * @param contents what a plan needs to know about the snapshot, or empty if the snapshot was also downloaded
 */
public record SnapshotOnHost(
        String run, String host, String path, String sha256, String origin, Optional<Contents> contents) {
    /**
     * The contents of a snapshot in which no value is encrypted.
     *
     * @param bump the revision bump with which the isolated etcd was restored
     * @param hashed the revision and the HashKV of that etcd
     * @param lastRenewal when the control plane last renewed its Lease, which dates the data
     */
    public record Contents(
            SnapshotFacts facts,
            OptionalLong bump,
            ExpectedRevisionAndHash hashed,
            Optional<List<SampledWrite>> writes,
            Optional<Instant> lastRenewal) {
        /** Predicts the result of a restore. The hash is unknown if only one of the two restores has a bump. */
        public ExpectedRevisionAndHash predict(OptionalLong otherBump) {
            if (otherBump.equals(bump)) {
                return hashed;
            }
            long revision = facts.revision() + otherBump.orElse(0);
            if (bump.isEmpty() || otherBump.isEmpty()) {
                return new ExpectedRevisionAndHash(revision, OptionalLong.empty());
            }
            return new ExpectedRevisionAndHash(
                    revision,
                    OptionalLong.of(RestoredKeyspaceSummary.convertBumpedHash(
                            hashed.hash().orElseThrow(), hashed.revision(), revision)));
        }
    }

    /** Returns the file that has the record for a snapshot's path on the controller. */
    public static Path resolveRecord(Path snapshot) {
        return Path.of(snapshot + ".on-host.json");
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

    /** Returns whether the controller has the snapshot itself. */
    public static boolean isDownloaded(Path snapshot) {
        return Files.exists(snapshot);
    }

    public void save(Path snapshot) throws IOException, NodeUnreachableException {
        DownloadedFileWriter.replaceAtomically(
                resolveRecord(snapshot), file -> file.write(JsonMapper.shared().writeValueAsBytes(this)));
    }
}
