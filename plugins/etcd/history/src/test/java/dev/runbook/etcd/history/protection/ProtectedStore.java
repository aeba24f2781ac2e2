package dev.runbook.etcd.history.protection;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.primitives.Bytes;
import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupCheckResult.CheckLevel;
import dev.runbook.etcd.backup.BackupJsonCodec;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupVerifier;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.history.select.BackupRetention;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.select.ServiceFindings;
import dev.runbook.etcd.history.store.MemoryStore;
import dev.runbook.etcd.history.store.MetadataCache;
import dev.runbook.etcd.history.store.SimulatedSite;
import dev.runbook.etcd.history.store.StorePruner;
import dev.runbook.etcd.history.store.StoreSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A store in memory, into which a busy cluster is backed up and shipped by a generated clock. */
final class ProtectedStore {
    static final ProtectionSettings SETTINGS = ProtectionSettings.DEFAULTS
            .with(Setting.ENCRYPT_TO, List.of("recovery"))
            .with(Setting.IDENTITY, List.of("/service.key"));

    private static final byte[] DATA = {1, 2, 3};
    private static final List<String> HOSTS = List.of("a", "b", "c");

    final MemoryStore store = new MemoryStore();
    final MetadataCache cache = new MetadataCache();
    Keys keys;

    private final LogPiece.History history;
    private long index = 5000;

    /** The keys with which backups and pieces are written. The recipients are only recorded in the manifests. */
    record Keys(List<String> recipients, Optional<SshSigner> signer) {
        Optional<AllowedSigners> toSigners() throws IOException {
            return signer.isPresent() ? Optional.of(signer.get().toAllowedSigners()) : Optional.empty();
        }
    }

    ProtectedStore() throws IOException {
        this(new Keys(List.of("recovery"), Optional.empty()));
    }

    ProtectedStore(Keys keys) throws IOException {
        this.keys = keys;
        store.now = Instant.parse("2026-06-01T00:00:00Z");
        history = new LogPiece.History(store.now, ClusterId.parse("c1"));
        backUp();
    }

    StoreSource open() {
        return SimulatedSite.open(store);
    }

    ProtectionVerdict judge() throws IOException {
        return ProtectionStatus.read(open(), cache, SETTINGS).verdict();
    }

    /** Computes the verdict as the service does, including the findings of the service. */
    ProtectionVerdict record(Map<ServiceFindings.Kind, Boolean> findings) throws IOException {
        return ProtectionStatus.recordAndRead(open(), cache, SETTINGS, _ -> findings, failure -> {
                    throw new UncheckedIOException(failure);
                })
                .verdict();
    }

    void audit() throws IOException {
        open().readOwnLog().audit(store, keys.toSigners());
    }

    long index() {
        return index;
    }

    /** Lets time pass, and ships the writes of that time. */
    LogPiece ship(Duration time, byte[] content) {
        store.now = store.now.plus(time);
        index += 2000;
        return putPiece(index - 2000, content);
    }

    LogPiece putPiece(long afterIndex, byte[] content) {
        var piece = new LogPiece(
                history,
                new LogPiece.Position(afterIndex, 1),
                new LogPiece.Position(index, 1),
                index,
                store.now,
                content.length,
                LogPiece.abbreviateHash(StreamDigest.of(content)),
                true);
        store.overwrite(piece.name(), Bytes.concat(content, sign(piece.name().getBytes(US_ASCII))));
        return piece;
    }

    /** Returns no bytes without a signer. */
    private byte[] sign(byte[] message) {
        try {
            return keys.signer().isPresent()
                    ? keys.signer()
                            .get()
                            .sign(message, BackupManifest.NAMESPACE)
                            .getBytes(US_ASCII)
                    : new byte[0];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void backUp() throws IOException {
        backUp("c1", Optional.empty());
    }

    /** Backs up the site that the protected cluster has replaced. */
    void backUpReplacedSite() throws IOException {
        var current = open().readOwnCluster().findNewestSnapshot().orElseThrow();
        backUp(
                "c0",
                Optional.of(new BackupManifest.Loss(
                        List.of(current.name().baseName()), List.of(), Optional.of("c1"), new TreeMap<>())));
    }

    private void backUp(String cluster, Optional<BackupManifest.Loss> loss) throws IOException {
        var name = new BackupName("prod", store.now, index, "");
        var members = HOSTS.stream()
                .map(host -> new BackupManifest.Member(host, host, List.of()))
                .toList();
        putPart(
                name,
                "db",
                new BackupManifest.Snapshot(
                        "a",
                        "3.6.0",
                        cluster,
                        members,
                        index,
                        Optional.empty(),
                        new TreeMap<>(),
                        Optional.empty(),
                        Optional.of(List.of()),
                        Optional.empty(),
                        Optional.of(index),
                        loss));
        for (var host : HOSTS) {
            putPart(name.withoutRevision(), host, new BackupManifest.Files(host, "kubeadm", new TreeMap<>()));
        }
    }

    private void putPart(BackupName name, String part, BackupManifest.BackupContent content) throws IOException {
        var stem = name.baseName() + "." + part;
        var object = stem + (part.equals("db") ? ".zst.age" : ".tar.zst.age");
        var stored = new BackupManifest.StoredObjectInfo(
                object, DATA.length, StreamDigest.of(DATA).sha256(), 0, "", keys.recipients());
        store.overwrite(object, DATA);
        var json = BackupJsonCodec.write(new BackupManifest(
                1,
                name.baseName(),
                part,
                name.taken(),
                stored,
                content,
                new BackupManifest.CreatorInfo("", "", ""),
                Optional.empty()));
        store.overwrite(stem + ".json", json);
        if (keys.signer().isPresent()) {
            store.overwrite(stem + ".json.sig", sign(json));
        }
    }

    static Optional<SshSigner> createSigner() throws IOException {
        return Optional.of(SshSigner.parse(SshSigner.generateKey().reveal(), "the signing key", Optional.empty()));
    }

    void recordCheck(Backup backup, CheckLevel kind) throws IOException {
        recordCheck(backup, kind, /* passed= */ true);
    }

    void recordCheck(Backup backup, CheckLevel kind, boolean passed) throws IOException {
        store.now = store.now.plusSeconds(1);
        BackupVerifier.saveCheckResult(
                store,
                backup,
                new BackupCheckResult(
                        1, backup.name().baseName(), kind, store.now, passed, "", Optional.empty(), Optional.empty()));
    }

    void prune() throws IOException {
        var source = open();
        new StorePruner(
                        source,
                        new BackupRetention(SETTINGS.toRetentionPolicy(), List.of(), store.now),
                        SETTINGS.getDuration(Setting.KEEP_LOG),
                        true,
                        false)
                .prune(source.readOwnCluster(), _ -> {}, _ -> {});
    }
}
