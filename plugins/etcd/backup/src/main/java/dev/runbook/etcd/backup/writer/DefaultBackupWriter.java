package dev.runbook.etcd.backup.writer;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.crypto.AgeRecipients;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.crypto.EncodingStreams;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.engine.formats.io.BulkOutputStream;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.backup.BackupJsonCodec;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupManifest.StoredObjectInfo;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.LossReport;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.backup.actions.BackUpFiles;
import dev.runbook.etcd.backup.actions.BackUpSnapshot;
import dev.runbook.etcd.backup.actions.BackupTarget;
import dev.runbook.etcd.backup.actions.BackupWriter;
import dev.runbook.etcd.backup.bundle.HostFileTarArchive;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreFactory;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.store.StreamingRevisionScanner;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import org.apache.commons.io.output.TeeOutputStream;

/**
 * Writes compressed and encrypted backups to stores. Each part's manifest is written last, so a part without a manifest
 * is incomplete.
 */
public record DefaultBackupWriter(
        BackupStoreFactory stores, EarlierBackups.Reader earlier, Clock clock, String controller, String version)
        implements BackupWriter {
    private static final int BUFFER_SIZE = 1 << 18;

    /**
     * Checks before a run that a backup can be written. The store must accept a new object and permit reading it
     * back, and the encryption and signing keys must be usable.
     *
     * @throws IOException if the check fails. The one-line message gives the reason and a hint.
     */
    public static void checkTargetIsWritable(BackupStoreFactory stores, BackupTarget target) throws IOException {
        try (var store = stores.open(target.store());
                var _ = store.create(target.name() + ".json")) {
            store.checkReadable();
            AgeRecipients.of(target.recipients());
            if (target.signingKey().isPresent()) {
                SshSigner.read(target.signingKey().get(), Optional.empty());
            }
        } catch (BackupStoreException | BackupCryptoException e) {
            throw BackupException.appendHint(e);
        }
    }

    @Override
    public Result write(BackUpSnapshot action, SnapshotStreamSource source)
            throws IOException, NodeUnreachableException, MemberUnreachableException {
        var manifest = writeSnapshot(action.target(), source);
        return new Result(
                formatSummary(manifest)
                        + findWarning(manifest).map(warning -> "; " + warning).orElse(""),
                LossReport.of(action.target().store(), manifest));
    }

    /** Writes an etcd snapshot to a backup store and returns its manifest. Can also be called outside a run. */
    public BackupManifest writeSnapshot(BackupTarget target, SnapshotStreamSource source)
            throws IOException, NodeUnreachableException, MemberUnreachableException {
        var revision = new StreamingRevisionScanner();
        try (var store = stores.open(target.store());
                var metadata = new SnapshotMetadataCollector(source, readEarlierBackups(store))) {
            var stored = writeBackupPart(store, target, "", plain -> {
                var streamed = source.stream(new TeeOutputStream(plain, new BulkOutputStream() {
                    @Override
                    public void write(byte[] bytes, int from, int length) {
                        revision.scanChunk(ByteBuffer.wrap(bytes, from, length));
                    }
                }));
                long latest = findLatestRevision(revision, target);
                metadata.start(latest, revision.findConsistentIndex());
                return new WrittenData(streamed.size(), streamed.sha256(), insertRevision(target, latest));
            });
            var snapshot = metadata.awaitResult();
            return writeManifest(store, insertRevision(target, snapshot.revision()), stored, snapshot, source.run());
        } catch (BackupStoreException | BackupCryptoException e) {
            throw BackupException.appendHint(e);
        }
    }

    private static BackupTarget insertRevision(BackupTarget target, long revision) {
        var name = BackupName.parse(target.stem()).orElseThrow();
        return name.hasRevision()
                ? target
                : target.withStem(name.withRevision(revision).baseName());
    }

    private static long findLatestRevision(StreamingRevisionScanner scanner, BackupTarget target) throws IOException {
        try {
            return scanner.findLatestRevision(Path.of(target.name()));
        } catch (InvalidSnapshotException e) {
            throw new IOException("the member did not send a valid snapshot: " + e.getMessage(), e);
        }
    }

    private Optional<EarlierBackups> readEarlierBackups(BackupStore store) {
        try {
            return Optional.of(earlier.read(store, clock.instant()));
        } catch (IOException e) {
            // Credentials that may not list the store must still be able to back up. The result has a warning.
            return Optional.empty();
        }
    }

    /** Returns a warning if it is unknown whether a snapshot continues the earlier backups. */
    public static Optional<String> findWarning(BackupManifest manifest) {
        if (!(manifest.content() instanceof BackupManifest.Snapshot snapshot)) {
            return Optional.empty();
        }
        var loss = snapshot.loss().orElse(BackupManifest.Loss.NONE);
        return snapshot.lacksWritesOf().isEmpty()
                ? Optional.of(
                        "warning: the earlier backups could not be read, so this backup was not compared with them")
                : snapshot.lacksWritesOf()
                        .map(names -> names.stream()
                                .filter(name -> !loss.open().contains(name)
                                        && !loss.ended().contains(name))
                                .toList())
                        .filter(names -> !names.isEmpty())
                        .map(names -> "warning: the cluster is at revision " + Math.max(1, snapshot.revision())
                                + ", and may have lost the writes in " + String.join(", ", names)
                                + ", which pruning keeps. Run "
                                + SuggestedCommand.of("doctor", "--backups", "STORE")
                                        .inBackticks());
    }

    /**
     * Writes a host's files to a backup store. The small archive is buffered in memory to list its files in the
     * manifest.
     */
    @Override
    public String write(BackUpFiles action, HostFileSource source) throws IOException, NodeUnreachableException {
        var target = action.target();
        var archive = new ByteArrayOutputStream();
        source.stream(archive);
        var tar = archive.toByteArray();
        var files = HostFileTarArchive.read(new ByteArrayInputStream(tar));
        try (var store = stores.open(target.store())) {
            var stored = writeBackupPart(store, target, ".tar", plain -> {
                plain.write(tar);
                return new WrittenData(tar.length, StreamDigest.of(tar).sha256(), target);
            });
            var content = new BackupManifest.Files(source.host(), action.profile(), files.computeChecksumsByPath());
            return formatSummary(writeManifest(store, target, stored, content, source.run()));
        } catch (BackupStoreException | BackupCryptoException e) {
            throw BackupException.appendHint(e);
        } catch (MemberUnreachableException impossible) {
            throw new IllegalStateException(
                    "internal error: a backup of host files does not connect to etcd, but reported an unreachable"
                            + " member",
                    impossible);
        }
    }

    @Override
    public Optional<DownloadUrl> createDownloadUrl(BackupStoreFile file) {
        try (var store = stores.open(file.store())) {
            return store.presign(file.object())
                    .map(signed -> new DownloadUrl(new SensitiveString(signed.url()), signed.caCertificates()));
        } catch (BackupStoreException unavailable) {
            // The backup store cannot provide a download URL, so the controller uploads the file to the host instead.
            return Optional.empty();
        }
    }

    private BackupManifest writeManifest(
            BackupStore store,
            BackupTarget target,
            StoredObjectInfo stored,
            BackupManifest.BackupContent content,
            String run)
            throws IOException {
        var manifest = new BackupManifest(
                BackupManifest.FORMAT,
                target.stem(),
                target.part(),
                clock.instant(),
                stored,
                content,
                new BackupManifest.CreatorInfo(controller, run, version),
                Optional.of(target.parts()));
        var json = BackupJsonCodec.write(manifest);
        if (target.signingKey().isPresent()) {
            var signature =
                    SshSigner.read(target.signingKey().get(), Optional.empty()).sign(json, BackupManifest.NAMESPACE);
            store.put(target.name() + ".json.sig", signature.getBytes(StandardCharsets.US_ASCII));
        }
        store.put(target.name() + ".json", json);
        return manifest;
    }

    public static String formatSummary(BackupManifest manifest) {
        var stored = manifest.stored();
        return String.format(
                "%s, %s stored as %s%s",
                switch (manifest.content()) {
                    case BackupManifest.Snapshot snapshot ->
                        "revision " + snapshot.revision()
                                + snapshot.side()
                                        .filter(side -> side.decide().sides().size() > 1)
                                        .map(side -> " of " + side.describe())
                                        .orElse("");
                    case BackupManifest.Files files ->
                        CountFormatter.format(files.files().size(), "file");
                },
                ByteSizeFormatter.format(stored.size()),
                stored.object(),
                stored.recipients().isEmpty() ? ", not encrypted" : "");
    }

    /** The source of a backup part's data, which writes the bytes and reports their size and hash. */
    private interface BackupDataSource {
        WrittenData writeTo(OutputStream plain)
                throws IOException, NodeUnreachableException, MemberUnreachableException;
    }

    /** The size in bytes and the SHA-256 of the data before compression and encryption, and its final name. */
    private record WrittenData(long size, String sha256, BackupTarget target) {}

    /**
     * Compresses, encrypts and uploads one backup part, and then reads it back for verification.
     *
     * @param extension the extension of the uncompressed file, such as {@code .tar}, or empty for none
     */
    private static StoredObjectInfo writeBackupPart(
            BackupStore store, BackupTarget target, String extension, BackupDataSource content)
            throws IOException, NodeUnreachableException, MemberUnreachableException {
        var extensions = extension + ".zst" + (target.recipients().isEmpty() ? "" : ".age");
        var name = target.name() + extensions;
        WrittenData plain;
        var uploaded = new StreamDigest();
        try (var upload = store.create(name)) {
            var stored = new BufferedOutputStream(uploaded.wrapStream(upload.outputStream()), BUFFER_SIZE);
            try (var encoder = EncodingStreams.open(stored, AgeRecipients.of(target.recipients()))) {
                plain = content.writeTo(encoder);
            }
            var finalName = plain.target().name() + extensions;
            if (upload.tryRename(finalName)) {
                name = finalName;
            }
            upload.publish();
        }
        verifyUpload(store, name, uploaded);
        return new StoredObjectInfo(
                name, uploaded.size(), uploaded.sha256(), plain.size(), plain.sha256(), target.recipients());
    }

    /**
     * Reads the object back and compares it with the uploaded data, so that an unreadable backup is detected now
     * instead of during a restore.
     */
    private static void verifyUpload(BackupStore store, String name, StreamDigest sent) throws IOException {
        var downloaded = StreamDigest.digestAndClose(store.read(name));
        if (downloaded.size() != sent.size() || !downloaded.sha256().equals(sent.sha256())) {
            // The object stays, because it may be another writer's. Without a manifest, it is never used.
            throw BackupStoreException.forCorruptData(
                    name + " was uploaded with " + sent.size() + " bytes and SHA-256 " + sent.sha256()
                            + ", but the store returned " + downloaded.size() + " bytes with SHA-256 "
                            + downloaded.sha256(),
                    "try again; if the error persists, use a different store");
        }
    }
}
