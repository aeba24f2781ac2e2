package dev.runbook.etcd.history.shipping;

import dev.runbook.engine.crypto.AgeRecipients;
import dev.runbook.engine.crypto.EncodingStreams;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.cluster.wal.UnlinkedFile;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.wal.RaftEntry;
import dev.runbook.etcd.history.select.LogPiece;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.apache.commons.io.output.CloseShieldOutputStream;

/** Collects entries for one {@link LogPiece} in a temporary file, which has no name and is already encrypted. */
final class LogPieceWriter implements AutoCloseable {
    private final ShippingTarget target;
    private final LogPiece.History history;
    private final LogPiece.Position start;
    private final UnlinkedFile file = new UnlinkedFile();
    private final StreamDigest digest = new StreamDigest();
    private final DataOutputStream entries;

    LogPieceWriter(ShippingTarget target, LogPiece.History history, LogPiece.Position start) throws IOException {
        this.target = target;
        this.history = history;
        this.start = start;
        // The encoder closes its stream, but the file is still needed.
        var content = new BufferedOutputStream(CloseShieldOutputStream.wrap(digest.wrapStream(file.output())));
        entries = new DataOutputStream(EncodingStreams.open(content, AgeRecipients.of(target.recipients())));
    }

    void append(RaftEntry entry) throws IOException {
        var bytes = entry.toByteArray();
        entries.writeInt(bytes.length);
        entries.write(bytes);
    }

    /** Uploads the entries. The arguments are those of {@link LogPiece}. */
    LogPiece publish(LogPiece.Position end, long revision, Instant time, List<SampledWrite> writes) throws IOException {
        if (end.index() == start.index()) {
            // An empty stream would not be recognized as compressed.
            entries.writeInt(0);
        }
        entries.close();
        var piece = new LogPiece(
                history,
                start,
                end,
                revision,
                time.truncatedTo(ChronoUnit.MILLIS),
                digest.size(),
                LogPiece.abbreviateHash(digest),
                !target.recipients().isEmpty());
        try (var upload = target.store().create(piece.name())) {
            Channels.newInputStream(file.channel().position(0)).transferTo(upload.outputStream());
            if (target.signer().isPresent()) {
                var signature = target.signer()
                        .get()
                        .sign(piece.name().getBytes(StandardCharsets.US_ASCII), BackupManifest.NAMESPACE);
                upload.outputStream().write(signature.getBytes(StandardCharsets.US_ASCII));
            }
            upload.outputStream().write(LogPiece.formatSamples(writes).getBytes(StandardCharsets.US_ASCII));
            upload.publish();
        }
        return piece;
    }

    @Override
    public void close() throws IOException {
        try (file) {
            entries.close();
        }
    }
}
