package dev.runbook.cli.testing;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.runbook.engine.crypto.AgeRecipients;
import dev.runbook.engine.crypto.EncodingStreams;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.etcd.backup.BackupJsonCodec;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.bundle.HostFileTarArchive;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * A local store with backups of real snapshots, for tests.
 *
 * @param directory the directory of a cluster, which has the name of that cluster
 * @param identity the file with the only key that decrypts the backups
 */
public record SampleStore(Path directory, Path identity, String recipient) {
    public static SampleStore create(Path parent) throws IOException, GeneralSecurityException {
        var keys = new X25519KeyPairGenerator().generateKeyPair();
        var identity = Files.writeString(parent.resolve("key.txt"), keys.getPrivate() + "\n");
        return new SampleStore(
                Files.createDirectories(parent.resolve("backups/prod")),
                identity,
                keys.getPublic().toString());
    }

    /** Adds a backup of the named snapshot from the test resources, and returns the name of the backup. */
    public String add(Instant taken, String snapshot)
            throws IOException, GeneralSecurityException, InvalidSnapshotException {
        var plain = directory.resolveSibling(snapshot + ".db");
        try (var compressed = Objects.requireNonNull(
                        SampleStore.class.getResourceAsStream("/snapshot/" + snapshot + ".db.gz"));
                var decompressed = new GZIPInputStream(compressed)) {
            Files.write(plain, decompressed.readAllBytes());
        }
        return add(taken, plain);
    }

    /** Adds a backup of a snapshot file, and then deletes the file. */
    public String add(Instant taken, Path plain)
            throws IOException, GeneralSecurityException, InvalidSnapshotException {
        try (var opened = SnapshotFile.open(plain)) {
            long revision = opened.summarize().revisions().latest();
            var stem = new BackupName(String.valueOf(directory.getFileName()), taken, revision, "").baseName();
            var hash = opened.computeHashKv(revision);
            var content = new BackupManifest.Snapshot(
                    "cp1",
                    "3.4.23",
                    "cdf818194e3a8c32",
                    List.of(new BackupManifest.Member("8e9e05c52164694d", "cp1", List.of("https://10.0.0.1:2380"))),
                    revision,
                    Optional.of(new BackupManifest.HashKv(hash.hash(), hash.compactRevision())),
                    new TreeMap<>(Map.of("deployments", 1L, "secrets", 2L)),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
            var manifest = new BackupManifest(
                    BackupManifest.FORMAT,
                    stem,
                    "db",
                    taken,
                    encodeAndStore(stem + ".db.zst.age", plain),
                    content,
                    new BackupManifest.CreatorInfo("root@admin", "20261218-030000-0a1b", "0.1.0"),
                    Optional.empty());
            Files.write(directory.resolve(stem + ".db.json"), BackupJsonCodec.write(manifest));
            return stem;
        } finally {
            Files.delete(plain);
        }
    }

    /** Adds a host archive that contains one file to a backup, and signs the archive's manifest. */
    public void addHostFiles(String stem, String host, SigningKey signer) throws IOException, GeneralSecurityException {
        var plain = directory.resolveSibling(host + ".tar");
        try (var tar = new TarArchiveOutputStream(Files.newOutputStream(plain))) {
            tar.putArchiveEntry(new TarArchiveEntry("etc/kubernetes/notes"));
            tar.closeArchiveEntry();
        }
        var manifest = BackupJsonCodec.write(new BackupManifest(
                BackupManifest.FORMAT,
                stem,
                host,
                BackupName.parse(stem).orElseThrow().taken(),
                encodeAndStore(stem + "." + host + ".tar.zst.age", plain),
                new BackupManifest.Files(
                        host, "kubeadm", HostFileTarArchive.read(plain).computeChecksumsByPath()),
                new BackupManifest.CreatorInfo("root@admin", "", "0.1.0"),
                Optional.empty()));
        Files.delete(plain);
        Files.write(directory.resolve(stem + "." + host + ".json"), manifest);
        Files.writeString(
                directory.resolve(stem + "." + host + ".json.sig"),
                SshSigner.read(signer.privateKey(), Optional.empty()).sign(manifest, BackupManifest.NAMESPACE));
    }

    private BackupManifest.StoredObjectInfo encodeAndStore(String name, Path plain)
            throws IOException, GeneralSecurityException {
        var object = directory.resolve(name);
        try (var out = EncodingStreams.open(Files.newOutputStream(object), AgeRecipients.of(List.of(recipient)))) {
            Files.copy(plain, out);
        }
        return new BackupManifest.StoredObjectInfo(
                name, Files.size(object), sha256(object), Files.size(plain), sha256(plain), List.of(recipient));
    }

    private static String sha256(Path file) throws IOException, GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
    }
}
