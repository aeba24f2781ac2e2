package dev.runbook.etcd.backup;

import dev.runbook.api.model.Sha256;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.LongConsumer;

/** Computes the size and SHA-256 of the bytes that pass through a stream. */
public final class StreamDigest {
    private final MessageDigest digest = Sha256.newDigest();
    private long size;
    private String hex = "";

    public static StreamDigest of(byte[] bytes) {
        var result = new StreamDigest();
        result.updateHashAndSize(bytes, 0, bytes.length);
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
        return new FilterInputStream(source) {
            @Override
            public int read() throws IOException {
                var buffer = new byte[1];
                return read(buffer, 0, 1) < 0 ? -1 : buffer[0] & 0xff;
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                int read = in.read(buffer, offset, length);
                if (read > 0) {
                    updateHashAndSize(buffer, offset, read);
                    progress.accept(size);
                }
                return read;
            }
        };
    }

    public OutputStream wrapStream(OutputStream target) {
        return new FilterOutputStream(target) {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] buffer, int offset, int length) throws IOException {
                out.write(buffer, offset, length);
                updateHashAndSize(buffer, offset, length);
            }
        };
    }

    private void updateHashAndSize(byte[] buffer, int offset, int length) {
        digest.update(buffer, offset, length);
        size += length;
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
