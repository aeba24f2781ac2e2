package dev.runbook.engine.transport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/** Builds small tar archives in memory. */
public final class TarArchives {
    private TarArchives() {}

    /** A tar header and the entry's content. */
    public record Entry(TarArchiveEntry header, String content) {}

    public static Entry directory(String path, int mode) {
        return entry(path, TarConstants.LF_DIR, mode, "");
    }

    public static Entry file(String path, int mode, String content) {
        return entry(path, TarConstants.LF_NORMAL, mode, content);
    }

    public static Entry link(String path, String target) {
        var link = entry(path, TarConstants.LF_SYMLINK, 0777, "");
        link.header().setLinkName(target);
        return link;
    }

    /** Creates a tar entry of any type. The path is stored without its leading slash. */
    public static Entry entry(String path, byte kind, int mode, String content) {
        var header = new TarArchiveEntry(path.replaceFirst("^/", ""), kind, true);
        header.setMode(mode);
        header.setSize(content.getBytes(StandardCharsets.UTF_8).length);
        return new Entry(header, content);
    }

    public static byte[] of(List<Entry> entries) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var tar = new TarArchiveOutputStream(bytes, "UTF-8")) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            for (var entry : entries) {
                tar.putArchiveEntry(entry.header());
                tar.write(entry.content().getBytes(StandardCharsets.UTF_8));
                tar.closeArchiveEntry();
            }
        }
        return bytes.toByteArray();
    }
}
