package dev.runbook.etcd.backup.schedule;

import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/** Provides a sample schedule whose arguments are difficult to quote. */
final class SampleSchedules {
    private SampleSchedules() {}

    static ScheduledRun nightly(String times, Optional<ZoneId> zone) {
        return new ScheduledRun(
                "runbook-backup-prod",
                "Back up etcd, 100%",
                "/bin/true",
                "/etc/runbook/backup.yml",
                List.of("/etc/runbook/prod.yml", "cp9,"),
                List.of("to=/var/backups/it's 50% of $HOME $(id) \\ \"all\"/", "@/etc/runbook/values.yml"),
                List.of("--limit", "etcd:!cp3", "--strict"),
                times,
                zone,
                Duration.ofMinutes(45));
    }
}
