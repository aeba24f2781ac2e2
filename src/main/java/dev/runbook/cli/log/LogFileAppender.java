package dev.runbook.cli.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Context;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.RollingPolicyBase;
import ch.qos.logback.core.rolling.RolloverFailure;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import dev.runbook.engine.formats.io.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Writes the log to a private file. Each process has its own file, so processes need no lock. A full file replaces the
 * previous part, whose name ends with {@code .1}. Logback drops the messages that it cannot write.
 */
final class LogFileAppender extends RollingFileAppender<ILoggingEvent> {
    static final int MAX_FILE_BYTES = 1 << 20;
    static final int MAX_FILES = 30;

    private static final Pattern FILE_NAME = Pattern.compile("\\d{8}T\\d{6}Z-(?<pid>\\d{1,10})\\.log(\\.1)?");

    private LogFileAppender() {}

    /** Creates the file of this process, and deletes the oldest files. The appender still needs an encoder. */
    static LogFileAppender create(Context context, Path directory) throws IOException {
        Files.createDirectories(directory, OwnerOnly.DIRECTORY);
        var time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
        var file = Files.createFile(
                directory.resolve(time + "-" + ProcessHandle.current().pid() + ".log"), OwnerOnly.FILE);
        // Logback opens the file by name, so no other user may be able to replace the file with a link.
        var attributes = Files.readAttributes(directory, PosixFileAttributes.class);
        if (!attributes.owner().equals(Files.getOwner(file, LinkOption.NOFOLLOW_LINKS))
                || attributes.permissions().contains(PosixFilePermission.OTHERS_WRITE)) {
            Files.delete(file);
            throw new IOException("another user can change " + directory);
        }
        deleteOldFiles(directory);

        var appender = new LogFileAppender();
        appender.setContext(context);
        appender.setFile(file.toString());
        var size = new SizeBasedTriggeringPolicy<ILoggingEvent>();
        size.setMaxFileSize(new FileSize(MAX_FILE_BYTES));
        size.setCheckIncrement(Duration.buildByMilliseconds(0));
        size.start();
        appender.setTriggeringPolicy(size);
        appender.setRollingPolicy(new KeepPreviousPart(file));
        return appender;
    }

    private static void deleteOldFiles(Path directory) throws IOException {
        List<Path> newestFirst;
        try (var files = Files.list(directory)) {
            newestFirst = files.sorted(Comparator.reverseOrder()).toList();
        }
        int count = 0;
        for (var file : newestFirst) {
            var name = FILE_NAME.matcher(file.getFileName().toString());
            if (name.matches() && ++count > MAX_FILES && !mayBeInUse(file, Long.parseLong(name.group("pid")))) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** A process ID alone proves nothing, because every container uses the same few IDs. */
    private static boolean mayBeInUse(Path file, long pid) {
        var written = Instant.ofEpochMilli(file.toFile().lastModified());
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().startInstant())
                .filter(written::isAfter)
                .isPresent();
    }

    /** Logback's own policies treat the path as a pattern, and create the next file with the default mode. */
    private static final class KeepPreviousPart extends RollingPolicyBase {
        private final Path file;

        KeepPreviousPart(Path file) {
            this.file = file;
        }

        @Override
        public void rollover() {
            try {
                Files.move(file, Path.of(file + ".1"), StandardCopyOption.ATOMIC_MOVE);
                Files.createFile(file, OwnerOnly.FILE);
            } catch (IOException e) {
                throw new RolloverFailure("cannot start a new part of " + file, e);
            }
        }

        @Override
        public String getActiveFileName() {
            return file.toString();
        }
    }
}
