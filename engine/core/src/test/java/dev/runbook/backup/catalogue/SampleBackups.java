package dev.runbook.backup.catalogue;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.runbook.backup.BackupJson;
import dev.runbook.backup.BackupManifest;
import dev.runbook.backup.BackupName;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.snapshot.SampleSnapshots;
import dev.runbook.etcd.snapshot.SnapshotFile;
import dev.runbook.model.Secret;
import dev.runbook.node.Archives;
import dev.runbook.node.Hashes;
import dev.runbook.seal.Identities;
import dev.runbook.seal.Recipients;
import dev.runbook.seal.SealedOutput;
import dev.runbook.store.Store;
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

/** Backups of a real snapshot, sealed for one key. */
final class SampleBackups {
    /** Later than all sample backups. */
    static final Instant NOW = Instant.parse("2026-12-19T00:00:00Z");

    static final String SNAPSHOT = "etcd-3.5.16-mixed";

    private final Store store;
    private final Path folder;
    private final Identities identities;
    private final String recipient;

    SampleBackups(Store store, Path folder) throws GeneralSecurityException {
        this.store = store;
        this.folder = folder;
        var keys = new X25519KeyPairGenerator().generateKeyPair();
        this.recipient = keys.getPublic().toString();
        this.identities = new Identities(List.of(new Secret(keys.getPrivate().toString())), Optional.empty());
    }

    Identities identities() {
        return identities;
    }

    static BackupName name(String taken) {
        return new BackupName("prod", Instant.parse(taken), 300);
    }

    /** A snapshot and the files of one host. */
    void add(BackupName name) throws IOException, GeneralSecurityException, BadSnapshot {
        publish(manifest(name, putSnapshot(name), content(0)));
        addFiles(name);
    }

    void addFiles(BackupName name) throws IOException, GeneralSecurityException {
        publish(putFiles(name, "cp1", "the CA", true));
    }

    /** Stores the archive of a host with this CA certificate, and returns its manifest without storing it. */
    BackupManifest putFiles(BackupName name, String host, String authority, boolean encrypted)
            throws IOException, GeneralSecurityException {
        var path = "/etc/kubernetes/pki/ca.crt";
        var tar = Archives.of(List.of(Archives.file(path, 0644, authority)));
        var object = name.stem() + "." + host + ".tar.zst";
        var stored = encrypted ? put(object + ".age", tar) : put(object, tar, List.of());
        var content = new BackupManifest.Files(host, "kubeadm", Map.of(path, Hashes.sha256(authority)));
        return new BackupManifest(1, name.stem(), host, name.taken(), stored, content, maker());
    }

    BackupManifest.Stored putSnapshot(BackupName name) throws IOException, GeneralSecurityException {
        return put(name.stem() + ".db.zst.age", SampleSnapshots.bytes(SNAPSHOT));
    }

    /** @param error of the HashKV that the member reported */
    BackupManifest.Snapshot content(long error) throws IOException, BadSnapshot {
        try (var opened = SnapshotFile.open(SampleSnapshots.file(SNAPSHOT, folder))) {
            long revision = opened.summarize().revisions().latest();
            var hash = opened.hashKv(revision);
            return new BackupManifest.Snapshot(
                    "cp1",
                    "3.5.16",
                    "cdf818194e3a8c32",
                    List.of(),
                    revision,
                    Optional.of(new BackupManifest.HashKv(hash.hash() + error, hash.compactRevision())),
                    new TreeMap<>(Map.of("pods", 3L)));
        }
    }

    static BackupManifest manifest(BackupName name, BackupManifest.Stored stored, BackupManifest.Snapshot content) {
        return new BackupManifest(1, name.stem(), "db", name.taken(), stored, content, maker());
    }

    void publish(BackupManifest manifest) throws IOException {
        publish(manifest.backup() + "." + manifest.part() + ".json", BackupJson.write(manifest));
    }

    void publish(String name, byte[] bytes) throws IOException {
        try (var upload = store.create(name)) {
            upload.bytes().write(bytes);
            upload.publish();
        }
    }

    private BackupManifest.Stored put(String name, byte[] plain) throws IOException, GeneralSecurityException {
        return put(name, plain, List.of(recipient));
    }

    BackupManifest.Stored put(String name, byte[] plain, List<String> recipients)
            throws IOException, GeneralSecurityException {
        var sealed = new ByteArrayOutputStream();
        try (var out = SealedOutput.to(sealed, Recipients.of(recipients))) {
            out.write(plain);
        }
        publish(name, sealed.toByteArray());
        return new BackupManifest.Stored(
                name, sealed.size(), sha256(sealed.toByteArray()), plain.length, sha256(plain), recipients);
    }

    private static String sha256(byte[] bytes) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    }

    private static BackupManifest.Maker maker() {
        return new BackupManifest.Maker("root@admin", "20261218-1", "0.1.0");
    }
}
