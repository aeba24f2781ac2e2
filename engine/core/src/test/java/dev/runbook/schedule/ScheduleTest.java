package dev.runbook.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.Golden;
import dev.runbook.etcd.client.LocalPrograms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Units and crontabs, as systemd and a shell read them. */
class ScheduleTest {
    @TempDir
    Path folder;

    @Test
    void theTextsAreAsExpected() throws Exception {
        var units =
                SystemdSchedule.render(Schedules.nightly("Mon..Fri 02:30", Optional.of(ZoneId.of("Europe/Berlin"))));
        for (var unit : units.entrySet()) {
            Golden.assertMatches("schedule/" + unit.getKey(), unit.getValue());
        }
        assertThat(units).hasSize(2);
        Golden.assertMatches("schedule/crontab", crontab(Schedules.nightly("30 2 * * 1-5", Optional.empty())));
    }

    @Test
    void systemdFindsNothingToSay() throws Exception {
        LocalPrograms.require("systemd-analyze");
        for (var unit : SystemdSchedule.render(Schedules.nightly("Mon..Fri 02:30", Optional.empty()))
                .entrySet()) {
            Files.writeString(folder.resolve(unit.getKey()), unit.getValue());
        }
        assertThat(LocalPrograms.run(folder, "sh", "-c", "systemd-analyze verify ./runbook-backup-prod.*"))
                .isEmpty();
        LocalPrograms.run(
                folder,
                "systemd-analyze",
                "security",
                "--offline=yes",
                "--threshold=30",
                "./runbook-backup-prod.service");
    }

    /** What cron passes to the shell reaches the program as it was given. */
    @Test
    void theShellReadsTheWordsOfTheCrontab() throws Exception {
        var line = crontab(Schedules.nightly("30 2 * * 1-5", Optional.empty()))
                .lines()
                .toList()
                .getLast();
        var command = line.substring(line.indexOf("/bin/true"), line.indexOf(" || echo"))
                .replace("\\%", "%");
        assertThat(LocalPrograms.run(folder, "sh", "-c", command.replaceFirst("/bin/true", "printf '%s\\\\n'"))
                        .lines())
                .containsSequence("-e", "to=/var/backups/it's 50% of $HOME $(id) \\ \"all\"/", "-e");
    }

    @Test
    void whatCronCannotDoIsRefused() throws Exception {
        var run = Schedules.nightly("Mon..Fri 02:30", Optional.of(ZoneId.of("Europe/Berlin")));
        assertThatThrownBy(() -> CronSchedule.render(run)).hasMessageContaining("leave the zone out, or use systemd");
        assertThatThrownBy(() -> CronSchedule.render(with("to=" + "x".repeat(900))))
                .hasMessageContaining("more than 998 characters")
                .hasMessageContaining("-e @FILE");
        assertThatThrownBy(() -> CronSchedule.render(with("to=a\nb"))).hasMessageContaining("to=a?b");
        assertThatThrownBy(() -> CronSchedule.render(Schedules.nightly("Mon..Fri 02:30", Optional.empty())))
                .hasMessageContaining("try five fields");
    }

    @Test
    void whatTheServiceCannotReadIsRefused() throws Exception {
        var run = with("@/root/values.yml");
        assertThatThrownBy(() -> SystemdSchedule.render(run)).hasMessageStartingWith("/root/values.yml cannot be read");
    }

    private static String crontab(ScheduledRun run) throws InvalidSchedule {
        return CronSchedule.render(run).values().iterator().next();
    }

    private static ScheduledRun with(String value) {
        return new ScheduledRun(
                "run",
                "Run",
                "/bin/true",
                "/run.yml",
                List.of(),
                List.of(value),
                List.of(),
                "@daily",
                Optional.empty(),
                Duration.ofHours(1));
    }
}
