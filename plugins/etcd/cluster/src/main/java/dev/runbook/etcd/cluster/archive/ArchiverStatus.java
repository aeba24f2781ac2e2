package dev.runbook.etcd.cluster.archive;

import java.time.Duration;
import java.util.Optional;

/**
 * The state of the archiver on a host that has an archive.
 *
 * @param installed whether the unit file of the timer exists. A revert removes that file and keeps the archive.
 * @param sinceLastRun the time since a run last ended, by the clock of the host, or empty if none has ended
 * @param failure why that run failed. The text comes from the host.
 */
public record ArchiverStatus(
        String host, boolean installed, Optional<Duration> sinceLastRun, Optional<String> failure) {}
