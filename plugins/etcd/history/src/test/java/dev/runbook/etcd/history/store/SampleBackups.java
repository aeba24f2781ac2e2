package dev.runbook.etcd.history.store;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.AgeRecipients;
import dev.runbook.engine.crypto.EncodingStreams;
import dev.runbook.engine.transport.Hashes;
import dev.runbook.engine.transport.TarArchives;
import dev.runbook.etcd.backup.BackupJsonCodec;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.SampleSnapshots;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Creates test backups of a real snapshot, encrypted to a single key. */
final class SampleBackups {
    /** A time that is later than the timestamps of all sample backups. */
    static final Instant NOW = Instant.parse("2026-12-19T00:00:00Z");

    static final String SNAPSHOT = "etcd-3.5.16-mixed";

    private final BackupStore store;
    private final Path directory;
    private final AgeDecryptionKeys identities;
    private final String recipient;

    SampleBackups(BackupStore store, Path directory) throws GeneralSecurityException {
        this.store = store;
        this.directory = directory;
        var keys = new X25519KeyPairGenerator().generateKeyPair();
        this.recipient = keys.getPublic().toString();
        this.identities = new AgeDecryptionKeys(
                List.of(new SensitiveString(keys.getPrivate().toString())), Optional.empty());
    }

    AgeDecryptionKeys identities() {
        return identities;
    }

    static BackupName name(String taken) {
        return new BackupName("prod", Instant.parse(taken), 300, "");
    }

    /** Adds a backup that consists of a snapshot and the files of one host. */
    void add(BackupName name) throws IOException, GeneralSecurityException, InvalidSnapshotException {
        publish(manifest(name, putSnapshot(name), snapshotContent(0)));
        addFiles(name);
    }

    void addFiles(BackupName name) throws IOException, GeneralSecurityException {
        publish(putFiles(name, "cp1", "the CA", true));
    }

    /** Stores a host archive with the given CA certificate. The archive's manifest is returned but not stored. */
    BackupManifest putFiles(BackupName name, String host, String caCertificate, boolean encrypted)
            throws IOException, GeneralSecurityException {
        var path = "/etc/kubernetes/pki/ca.crt";
        var tar = TarArchives.of(List.of(TarArchives.file(path, 0644, caCertificate)));
        var object = name.baseName() + "." + host + ".tar.zst";
        var stored = encrypted ? put(object + ".age", tar) : put(object, tar, List.of());
        var content =
                new BackupManifest.Files(host, "kubeadm", new TreeMap<>(Map.of(path, Hashes.sha256(caCertificate))));
        return new BackupManifest(1, name.baseName(), host, name.taken(), stored, content, creator(), Optional.empty());
    }

    BackupManifest.StoredObjectInfo putSnapshot(BackupName name) throws IOException, GeneralSecurityException {
        return put(name.baseName() + ".db.zst.age", SampleSnapshots.bytes(SNAPSHOT));
    }

    /**
     * Returns the sample snapshot's metadata for a backup manifest. Pass a nonzero {@code hashOffset} to simulate a
     * HashKV mismatch.
     */
    BackupManifest.Snapshot snapshotContent(long hashOffset) throws IOException, InvalidSnapshotException {
        try (var opened = SnapshotFile.open(SampleSnapshots.writeTo(SNAPSHOT, directory))) {
            long revision = opened.summarize().revisions().latest();
            var hash = opened.computeHashKv(revision);
            return new BackupManifest.Snapshot(
                    "cp1",
                    "3.5.16",
                    "cdf818194e3a8c32",
                    List.of(),
                    revision,
                    Optional.of(new BackupManifest.HashKv(hash.hash() + hashOffset, hash.compactRevision())),
                    new TreeMap<>(Map.of("pods", 3L)),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }
    }

    static BackupManifest manifest(
            BackupName name, BackupManifest.StoredObjectInfo stored, BackupManifest.Snapshot content) {
        return new BackupManifest(1, name.baseName(), "db", name.taken(), stored, content, creator(), Optional.empty());
    }

    void publish(BackupManifest manifest) throws IOException {
        publish(manifest.backup() + "." + manifest.part() + ".json", BackupJsonCodec.write(manifest));
    }

    void publish(String name, byte[] bytes) throws IOException {
        try (var upload = store.create(name)) {
            upload.outputStream().write(bytes);
            upload.publish();
        }
    }

    private BackupManifest.StoredObjectInfo put(String name, byte[] plain)
            throws IOException, GeneralSecurityException {
        return put(name, plain, List.of(recipient));
    }

    BackupManifest.StoredObjectInfo put(String name, byte[] plain, List<String> recipients)
            throws IOException, GeneralSecurityException {
        var encoded = new ByteArrayOutputStream();
        try (var out = EncodingStreams.open(encoded, AgeRecipients.of(recipients))) {
            out.write(plain);
        }
        publish(name, encoded.toByteArray());
        return new BackupManifest.StoredObjectInfo(
                name, encoded.size(), sha256(encoded.toByteArray()), plain.length, sha256(plain), recipients);
    }

    private static String sha256(byte[] bytes) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    }

    private static BackupManifest.CreatorInfo creator() {
        return new BackupManifest.CreatorInfo("root@admin", "20261218-1", "0.1.0");
    }
}
