package dev.runbook.engine.crypto;

import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import io.airlift.compress.v3.zstd.ZstdNativeOutputStream;
import io.airlift.compress.v3.zstd.ZstdOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.security.GeneralSecurityException;

/** Writes files that are compressed like {@code zstd -2} and then encrypted like {@code age -r}. */
public final class EncodingStreams {
    /** The zstd compression level. For a database file, level 3 produces 5% less output but takes 60% longer. */
    private static final int LEVEL = 2;

    private EncodingStreams() {}

    /**
     * Returns a stream that compresses and encrypts its data on a background thread. Closing the stream finalizes the
     * file and closes the target stream. If the data source fails midway, the file is therefore well-formed but
     * incomplete, and the caller must not publish it.
     */
    public static OutputStream open(OutputStream target, AgeRecipients recipients) throws IOException {
        return new ThreadedOutputStream("sealing", compress(encrypt(target, recipients), LEVEL));
    }

    /**
     * Returns a stream that compresses its data with zstd. The level applies only to the native library, which cannot be
     * loaded with an old C library or from a temporary directory that forbids execution. The Java code has one level.
     */
    public static OutputStream compress(OutputStream target, int level) throws IOException {
        return ZstdNativeOutputStream.isEnabled()
                ? ZstdOutputStream.create(target, level)
                : ZstdOutputStream.create(target);
    }

    private static OutputStream encrypt(OutputStream target, AgeRecipients recipients) throws IOException {
        if (recipients.writers().isEmpty()) {
            return target;
        }
        try {
            return Channels.newOutputStream(new StandardEncryptingChannelFactory()
                    .newEncryptingChannel(Channels.newChannel(target), recipients.writers()));
        } catch (GeneralSecurityException e) {
            throw new IOException("this Java runtime does not support age encryption: " + e.getMessage(), e);
        }
    }
}
