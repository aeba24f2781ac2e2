package dev.runbook.etcd.backup.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.GoldenFiles;
import dev.runbook.LocalBinaries;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that systemd and the shell correctly interpret the rendered units and crontabs. */
class ScheduleTest {
    @TempDir
    Path directory;

    @Test
    void rendersUnitsAndCrontabThatMatchGoldenFiles() throws Exception {
        var units = SystemdTimerRenderer.render(
                SampleSchedules.nightly("Mon..Fri 02:30", Optional.of(ZoneId.of("Europe/Berlin"))));
        for (var unit : units.entrySet()) {
            GoldenFiles.assertMatches("schedule/" + unit.getKey(), unit.getValue());
        }
        assertThat(units).hasSize(2);
        GoldenFiles.assertMatches(
                "schedule/crontab", renderCrontab(SampleSchedules.nightly("30 2 * * 1-5", Optional.empty())));
    }

    @Test
    void rendersUnitsThatSystemdAnalyzeAccepts() throws Exception {
        LocalBinaries.require("systemd-analyze");
        for (var unit : SystemdTimerRenderer.render(SampleSchedules.nightly("Mon..Fri 02:30", Optional.empty()))
                .entrySet()) {
            Files.writeString(directory.resolve(unit.getKey()), unit.getValue());
        }
        assertThat(LocalBinaries.run(directory, "sh", "-c", "systemd-analyze verify ./runbook-backup-prod.*"))
                .isEmpty();
        LocalBinaries.run(
                directory,
                "systemd-analyze",
                "security",
                "--offline=yes",
                "--threshold=30",
                "./runbook-backup-prod.service");
    }

    /** Arguments must pass through cron and the shell and reach the binary unchanged. */
    @Test
    void preservesCrontabArgumentsThroughShell() throws Exception {
        var line = renderCrontab(SampleSchedules.nightly("30 2 * * 1-5", Optional.empty()))
                .lines()
                .toList()
                .getLast();
        var command = line.substring(line.indexOf("/bin/true"), line.indexOf(" || echo"))
                .replace("\\%", "%");
        assertThat(LocalBinaries.run(directory, "sh", "-c", command.replaceFirst("/bin/true", "printf '%s\\\\n'"))
                        .lines())
                .containsSequence("-e", "to=/var/backups/it's 50% of $HOME $(id) \\ \"all\"/", "-e");
    }

    /** Each cron removes a backslash before a percent sign, and Debian's also before another backslash. */
    @Test
    void preservesBackslashesThroughEachCron() throws Exception {
        var value = "to=a\\%b\\\\c\\\\%d\\";
        var line = renderCrontab(runWithValue(value)).lines().toList().getLast();
        var command = line.substring(line.indexOf("/bin/true"), line.indexOf(" || echo"));

        assertThat(command).doesNotContain("\\\\").doesNotContainPattern("(?<!\\\\)%");
        var shell = command.replace("\\%", "%").replace("/bin/true", "printf '%s\\n'");
        assertThat(LocalBinaries.run(directory, "sh", "-c", shell).lines()).contains(value);
    }

    @Test
    void keepsLineAfterDescriptionThatEndsWithBackslash() throws Exception {
        var run = new ScheduledRun(
                "run",
                "Copy C:\\",
                List.of("/bin/true"),
                List.of(),
                List.of(),
                "daily",
                Optional.empty(),
                Duration.ofHours(1));
        Files.writeString(
                directory.resolve("run.service"),
                SystemdTimerRenderer.render(run).get("run.service"));

        assertThat(LocalBinaries.run(
                        directory, "sh", "-c", "SYSTEMD_LOG_LEVEL=debug systemd-analyze verify ./run.service 2>&1"))
                .contains("Description: Copy C:\\\n", "Wants: network-online.target");
    }

    @Test
    void rejectsSchedulesThatCronDoesNotSupport() throws Exception {
        var run = SampleSchedules.nightly("Mon..Fri 02:30", Optional.of(ZoneId.of("Europe/Berlin")));
        assertThatThrownBy(() -> CrontabRenderer.render(run))
                .hasMessageContaining("omit the time zone, or use systemd");
        assertThatThrownBy(() -> CrontabRenderer.render(runWithValue("to=" + "x".repeat(900))))
                .hasMessageContaining("limits commands to 998 characters")
                .hasMessageContaining("-e @FILE");
        assertThatThrownBy(() -> CrontabRenderer.render(runWithValue("to=a\nb")))
                .hasMessageContaining("to=a?b");
        assertThatThrownBy(() -> CrontabRenderer.render(SampleSchedules.nightly("Mon..Fri 02:30", Optional.empty())))
                .hasMessageContaining("use five fields");
    }

    @Test
    void rejectsFilesThatSystemdServiceCannotRead() throws Exception {
        assertThatThrownBy(() -> JobUser.UNDER_SYSTEMD.requireReadable(Path.of("/root/values.yml")))
                .hasMessageStartingWith("/root/values.yml cannot be read");
    }

    @Test
    void givesEachCredentialItsOwnValidName() throws Exception {
        var command = List.of("/a/key", "@/b/key", "to=sftp://host/a/key?key=/a/key&ca=/c/50% key", "/a/key.pub");
        var credentials = new Credentials(List.of("/a/key", "/b/key", "/c/50% key"));

        assertThat(credentials.relocate(command, "/run"))
                .containsExactly(
                        "/run/key", "@/run/1-key", "to=sftp://host/a/key?key=/run/key&ca=/run/50__key", "/a/key.pub");
        assertThat(new SystemdService("run", "Run", command, credentials, "/environment").renderDaemon())
                .contains("LoadCredential=1-key:/b/key\n", "LoadCredential=50__key:/c/50%% key\n");
    }

    private static String renderCrontab(ScheduledRun run) throws InvalidScheduleException {
        return CrontabRenderer.render(run).values().iterator().next();
    }

    private static ScheduledRun runWithValue(String value) {
        return new ScheduledRun(
                "run",
                "Run",
                List.of("/bin/true", "-e", value),
                List.of(),
                List.of(),
                "@daily",
                Optional.empty(),
                Duration.ofHours(1));
    }
}
