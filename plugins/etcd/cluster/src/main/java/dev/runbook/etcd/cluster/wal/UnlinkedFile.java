package dev.runbook.etcd.cluster.wal;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/** A temporary file for data that contains Secrets. The file has no name, so not even a killed process leaves it behind. */
public final class UnlinkedFile implements AutoCloseable {
    private final FileChannel channel;

    public UnlinkedFile() throws IOException {
        var path = Files.createTempFile("runbook", null);
        try {
            channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        } finally {
            Files.delete(path);
        }
    }

    public FileChannel channel() {
        return channel;
    }

    public OutputStream output() {
        return Channels.newOutputStream(channel);
    }

    /** Returns the content, which stays valid after the file is closed. */
    public MemorySegment map() throws IOException {
        return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), Arena.ofAuto());
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
