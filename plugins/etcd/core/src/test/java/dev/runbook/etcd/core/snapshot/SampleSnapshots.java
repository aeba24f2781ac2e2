package dev.runbook.etcd.core.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.GZIPInputStream;

/** Real etcd snapshots for tests. Their README describes how they were created. */
public final class SampleSnapshots {
    private SampleSnapshots() {}

    /** Returns the decompressed contents of {@code etcd/<name>.db.gz}. */
    public static byte[] bytes(String name) throws IOException {
        String resource = "/etcd/" + name + ".db.gz";
        try (InputStream compressed =
                        Objects.requireNonNull(SampleSnapshots.class.getResourceAsStream(resource), resource);
                InputStream decompressed = new GZIPInputStream(compressed)) {
            return decompressed.readAllBytes();
        }
    }

    /** Writes a sample snapshot to the given directory and returns its path. */
    public static Path writeTo(String name, Path directory) throws IOException {
        return Files.write(directory.resolve(name + ".db"), bytes(name));
    }
}
