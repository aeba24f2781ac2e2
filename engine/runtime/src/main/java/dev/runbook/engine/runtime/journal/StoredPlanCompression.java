package dev.runbook.engine.runtime.journal;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Compresses a large plan for storage on the hosts. Every host stores the outline for all hosts, so the total grows
 * with the square of their number, and most of it is repetition. A small plan stays readable.
 */
final class StoredPlanCompression {
    private static final String HEADER = "gzip+base64\n";
    private static final int MAX_PLAIN_LENGTH = 256 << 10;

    /** The limit for the decompressed plan, which comes from a host and is not trusted. */
    private static final int MAX_BYTES = 64 << 20;

    private StoredPlanCompression() {}

    static String compress(String plan) {
        if (plan.length() <= MAX_PLAIN_LENGTH) {
            return plan;
        }
        var encoded = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(Base64.getEncoder().wrap(encoded))) {
            out.write(plan.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return HEADER + encoded.toString(StandardCharsets.US_ASCII);
    }

    static String decompress(String stored) throws IOException {
        if (!stored.startsWith(HEADER)) {
            return stored;
        }
        var encoded = new ByteArrayInputStream(stored.substring(HEADER.length()).getBytes(StandardCharsets.US_ASCII));
        try (var in = new GZIPInputStream(Base64.getDecoder().wrap(encoded))) {
            var plan = in.readNBytes(MAX_BYTES);
            if (in.read() >= 0) {
                throw new IOException("the plan is larger than " + (MAX_BYTES >> 20) + " MiB");
            }
            return new String(plan, StandardCharsets.UTF_8);
        }
    }
}
