package dev.runbook.etcd.backup;

import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.SampledWrite;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Describes one part of a backup, and is stored next to the part as {@code <stem>.<part>.json}. The manifest is written
 * last, so a part without a manifest is incomplete. A manifest contains no secrets.
 *
 * @param format the version of the manifest format
 * @param backup the name of the backup (see {@link BackupName})
 * @param part {@code db}, or the name of the host whose files the part contains
 * @param madeBy the user, machine and run that created the part
 * @param parts all parts that the same run was going to write, or empty in a manifest from before this field existed
 */
public record BackupManifest(
        int format,
        String backup,
        String part,
        Instant taken,
        StoredObjectInfo stored,
        BackupContent content,
        CreatorInfo madeBy,
        Optional<List<String>> parts) {
    public static final int FORMAT = 1;

    /** The SSH signature namespace for backup manifests, as passed to {@code ssh-keygen -Y verify -n}. */
    public static final String NAMESPACE = "runbook-backup";

    /**
     * The stored object that holds the data of a part.
     *
     * @param object the name of the object in the store
     * @param size the stored size in bytes
     * @param sha256 the SHA-256 of the stored bytes, in hex
     * @param plainSize the size in bytes after decryption and decompression
     * @param plainSha256 the SHA-256 of the decrypted and decompressed bytes, in hex
     * @param recipients the age public keys that the object is encrypted to, or empty if the object is not encrypted
     */
    public record StoredObjectInfo(
            String object, long size, String sha256, long plainSize, String plainSha256, List<String> recipients) {
        public StoredObjectInfo {
            recipients = List.copyOf(recipients);
        }
    }

    /** The content of a backup part: an etcd snapshot or the files of a host. */
    public sealed interface BackupContent {}

    /**
     * An etcd snapshot.
     *
     * @param host the host that the snapshot was taken from
     * @param revision the revision of the last write in the snapshot
     * @param hashKv a member's HashKV at that revision, if a member could be queried
     * @param objects the number of live Kubernetes objects by resource, such as {@code deployments}, or empty if the
     *     objects could not be counted
     * @param writes the sampled writes, or empty in a manifest from before this field existed
     * @param lacksWritesOf the earlier backups whose writes this backup may lack, or empty if they were not compared
     * @param side the side of a split cluster, or the only side. It is empty in a manifest from before this field existed.
     * @param raftIndex the last Raft entry that the snapshot has applied, or empty in such a manifest
     * @param loss the losses of data up to this backup, or empty if it was not compared with the earlier backups
     */
    @StoredName("Snapshot")
    public record Snapshot(
            String host,
            String etcdVersion,
            String clusterId,
            List<Member> members,
            long revision,
            Optional<HashKv> hashKv,
            SortedMap<String, Long> objects,
            Optional<List<SampledWrite>> writes,
            Optional<List<String>> lacksWritesOf,
            Optional<BackupSide> side,
            Optional<Long> raftIndex,
            Optional<Loss> loss)
            implements BackupContent {
        public Snapshot {
            members = List.copyOf(members);
            objects = new TreeMap<>(objects);
        }

        /** Returns a copy with the result of the comparison with the earlier backups. */
        public Snapshot withComparison(List<String> uncontinued, Loss found) {
            return new Snapshot(
                    host,
                    etcdVersion,
                    clusterId,
                    members,
                    revision,
                    hashKv,
                    objects,
                    writes,
                    Optional.of(uncontinued),
                    side,
                    raftIndex,
                    Optional.of(found));
        }

        public boolean sharesPeerUrlWith(List<Member> others) {
            return members.stream()
                    .anyMatch(own ->
                            others.stream().anyMatch(it -> !Collections.disjoint(it.peerUrls(), own.peerUrls())));
        }

        public DataFingerprint fingerprint() {
            return new DataFingerprint(
                    clusterId,
                    revision,
                    revision,
                    Optional.empty(),
                    hashKv.map(hash -> new DataFingerprint.KvHash(revision, hash.compactRevision(), hash.hash())),
                    writes);
        }
    }

    /**
     * The losses of data that were known when a snapshot was taken. The last backup before a loss stands for that loss.
     *
     * @param open the backups whose writes the cluster is shown to lack, newest first
     * @param ended the backups whose loss a restore or the operator has ended
     * @param successor the ID of the cluster with which a restore has replaced the site of the snapshot
     * @param logged for each open backup whose shipped log has later writes, the last revision in that log
     */
    public record Loss(
            List<String> open, List<String> ended, Optional<String> successor, SortedMap<String, Long> logged) {
        public static final Loss NONE = new Loss(List.of(), List.of(), Optional.empty(), new TreeMap<>());

        public Loss {
            open = List.copyOf(open);
            ended = List.copyOf(ended);
            logged = new TreeMap<>(logged);
        }
    }

    /** The HashKV that a member reports. Two hashes are comparable only if their compact revisions are equal. */
    public record HashKv(long hash, long compactRevision) {}

    public record Member(String id, String name, List<String> peerUrls) {
        public Member {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    /**
     * The files of a host, stored as a tar archive with their paths, modes and owners.
     *
     * @param profile the type of host: {@code kubeadm}, {@code external}, {@code k3s} or {@code rke2}
     * @param files the SHA-256 of each file by path, or {@code -> target} for a symbolic link
     */
    @StoredName("Files")
    public record Files(String host, String profile, SortedMap<String, String> files) implements BackupContent {
        public Files {
            files = new TreeMap<>(files);
        }

        /** Returns whether the archive has a file at the given path, or below it. */
        public boolean hasPath(String path) {
            return files.keySet().stream().anyMatch(file -> Path.of(file).startsWith(path));
        }
    }

    /** The machine, run and runbook version that created a backup. The run ID is empty if there was no run. */
    public record CreatorInfo(String controller, String run, String version) {}
}
