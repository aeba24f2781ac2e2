package dev.runbook.etcd.backup.schedule;

import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Provides a sample schedule whose arguments are difficult to quote. */
final class SampleSchedules {
    private SampleSchedules() {}

    static ScheduledRun nightly(String times, Optional<ZoneId> zone) {
        return nightly("/bin/true", times, zone);
    }

    static ScheduledRun nightly(String binary, String times, Optional<ZoneId> zone) {
        var command = new ArrayList<>(List.of(binary, "apply", "/etc/runbook/backup.yml"));
        command.addAll(List.of("-i", "/etc/runbook/prod.yml", "-i", "cp9,"));
        command.addAll(
                List.of("-e", "to=/var/backups/it's 50% of $HOME $(id) \\ \"all\"/", "-e", "@/etc/runbook/values.yml"));
        command.addAll(List.of("--limit", "etcd:!cp3", "--strict", "--yes"));
        return new ScheduledRun(
                "runbook-backup-prod",
                "Back up etcd, 100%",
                command,
                List.of("/etc/runbook/values.yml"),
                List.of(),
                times,
                zone,
                Duration.ofMinutes(45));
    }
}
