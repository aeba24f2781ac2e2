package dev.runbook.cli.protect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.formats.io.LocalProgram;
import dev.runbook.etcd.history.protection.ServiceLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the script with which {@code protect} waits on the files that the service writes. */
class AwaitProtectionTest {
    private static final Path SCRIPT =
            Path.of("../runbooks/files/await-protection.sh").toAbsolutePath();

    @TempDir
    private Path directory;

    /** The service becomes ready after the script has looked at its problems once. */
    private LocalProgram.Outcome awaitAfterFailureOf(Task... tasks) throws IOException, TimeoutException {
        try (var workers = new Workers(_ -> {}, directory)) {
            Stream.of(tasks).forEach(task -> workers.record(task, Optional.of("a host\nis gone")));
        }
        assertThat(Files.readAllLines(directory.resolve(ServiceLayout.PROBLEMS)))
                .hasSameSizeAs(tasks);
        var script = "systemctl() { touch " + ServiceLayout.READY + "; }; sleep() { :; }; . \"$0\"";
        return LocalProgram.run(
                List.of("sh", "-c", script, SCRIPT.toString(), "unit", directory.toString(), "1"),
                directory,
                Map.of("PATH", "/usr/bin:/bin"),
                "",
                Duration.ofSeconds(30));
    }

    @Test
    void waitsDespiteProblemsThatPreventNoBackup() throws IOException, TimeoutException {
        assertThat(awaitAfterFailureOf(Task.DRILL_REMOVAL, Task.PRUNING, Task.MEMBERS)
                        .status())
                .isZero();
    }

    @Test
    void failsWithProblemThatPreventsBackup() throws IOException, TimeoutException {
        var outcome = awaitAfterFailureOf(Task.DRILL_REMOVAL, Task.BACKUP);

        assertThat(outcome.status()).isEqualTo(1);
        assertThat(outcome.errors()).isEqualTo("the backup has failed: a host is gone\n");
    }

    @Test
    void findsServiceThatHasStoppedRenewingItsReadiness() throws IOException {
        var now = Instant.now();
        assertThat(ServiceLayout.isReady(directory, now)).isFalse();

        Files.createFile(directory.resolve(ServiceLayout.READY));

        assertThat(ServiceLayout.isReady(directory, now)).isTrue();
        assertThat(ServiceLayout.isReady(directory, now.plusSeconds(60))).isFalse();
    }

    @Test
    void restartsServiceWhoseFilesAreUnchanged() throws IOException {
        var unit = ServiceFile.ofText(Files.writeString(directory.resolve("unit"), "text\n"), "text");

        assertThat(unit.isInstalled()).isTrue();
        assertThat(new InstallRunbook(new ServiceLayout("prod"), List.of(unit), Optional.empty(), SCRIPT).render())
                .contains("state: restarted");
    }
}
