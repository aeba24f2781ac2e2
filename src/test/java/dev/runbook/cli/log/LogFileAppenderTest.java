package dev.runbook.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFileAppenderTest {
    @TempDir
    private Path directory;

    private final LoggerContext loggers = new LoggerContext();

    @AfterEach
    void closeFile() {
        loggers.stop();
    }

    private Path open() throws IOException {
        loggers.setMDCAdapter(new LogbackMDCAdapter());
        var appender = LogFileAppender.create(loggers, directory);
        LogConfigurator.attach(loggers, appender);
        return Path.of(appender.getFile());
    }

    @Test
    void keepsNewestMessagesInTwoPrivateFilesOfLimitedSize() throws IOException {
        var file = open();
        for (int number = 1; number <= 350; number++) {
            loggers.getLogger("test").info("message {} {}", number, "x".repeat(10_000));
        }

        assertThat(file).content().contains("message 350");
        assertThat(directory.toFile().listFiles()).hasSize(2).allSatisfy(part -> {
            assertThat(part.length()).isLessThan(LogFileAppender.MAX_FILE_BYTES + 30_000);
            assertThat(Files.getPosixFilePermissions(part.toPath()))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        });
    }

    @Test
    void deletesOnlyOldLogsOfFinishedProcesses() throws IOException {
        var running = Files.createFile(
                directory.resolve("20000101T000000Z-" + ProcessHandle.current().pid() + ".log"));
        var foreign = Files.createFile(directory.resolve("0-notes.log"));
        for (int second = 10; second < 60; second++) {
            Files.createFile(directory.resolve("20010101T0000" + second + "Z-999999999.log"));
        }

        var own = open();

        assertThat(directory.toFile().listFiles())
                .hasSize(LogFileAppender.MAX_FILES + 2)
                .contains(own.toFile(), running.toFile(), foreign.toFile());
    }

    @Test
    void masksAndEscapesTextFromServer() throws IOException {
        var file = open();
        loggers.getLogger("test").warn("failed", new IOException("https://user:tiger-lily@host/\n::error::\u001b[2J"));

        assertThat(file)
                .content()
                .contains("caused by java.io.IOException")
                .doesNotContain("tiger-lily", "\n::", "\u001b");
    }
}
