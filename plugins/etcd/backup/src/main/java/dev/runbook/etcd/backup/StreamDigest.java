package dev.runbook.etcd.backup;

import dev.runbook.api.model.Sha256;
import dev.runbook.engine.transport.shell.wire.ProgressOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.LongConsumer;
import org.apache.commons.io.input.TeeInputStream;

/** Computes the size and SHA-256 of the bytes that pass through one stream. */
public final class StreamDigest {
    private final MessageDigest digest = Sha256.newDigest();
    private long size;
    private String hex = "";

    public static StreamDigest of(byte[] bytes) {
        var result = new StreamDigest();
        result.digest.update(bytes);
        result.size = bytes.length;
        return result;
    }

    /** Reads a stream to its end to compute its digest, and then closes the stream. */
    public static StreamDigest digestAndClose(InputStream in) throws IOException {
        var result = new StreamDigest();
        try (in) {
            in.transferTo(result.wrapStream(OutputStream.nullOutputStream()));
        }
        return result;
    }

    /** Wraps an input stream. The progress listener receives the total number of bytes read so far. */
    public InputStream wrapStream(InputStream source, LongConsumer progress) {
        return new TeeInputStream(
                source, new ProgressOutputStream(wrapStream(OutputStream.nullOutputStream()), progress));
    }

    public OutputStream wrapStream(OutputStream target) {
        return new ProgressOutputStream(new DigestOutputStream(target, digest), count -> size = count);
    }

    public long size() {
        return size;
    }

    /** Returns the SHA-256 of the stream in hex. Call this method only after the whole stream has been processed. */
    public String sha256() {
        if (hex.isEmpty()) {
            hex = HexFormat.of().formatHex(digest.digest());
        }
        return hex;
    }
}
