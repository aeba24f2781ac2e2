package dev.runbook.report.line;

import dev.runbook.step.Doc;
import java.time.Instant;
import java.util.Optional;

/** Lines about the state of a control plane that runs. */
public sealed interface CareLine extends Line {
    @Doc("A certificate that a control plane uses.")
    record Certificate(String host, String path, String subject, String issuer, Instant expires, boolean authority)
            implements CareLine {}

    @Doc("A member over the time in which it was watched.")
    record Health(
            String host,
            @Doc("Why it does not answer.") Optional<String> silence,
            boolean leads,
            long leaderChanges,
            long databaseBytes,
            @Doc("On the file system of its data.") long freeBytes,
            @Doc("None without a write.") Optional<Long> fsyncP99Millis,
            Optional<Long> commitP99Millis,
            @Doc("To its nearest peer.") Optional<Long> roundTripMillis,
            Optional<Long> peersLost,
            @Doc("Of the time, summed over its threads.") Optional<Long> processorWaitPercent,
            @Doc("From that of the other members.") Optional<Long> clockOffSeconds,
            @Doc("Its own.") Optional<Long> alarms,
            Optional<Long> quotaUsedPercent)
            implements CareLine {}

    @Doc("A member that is worse off than it may be, and than the others are.")
    record Suspect(String host, String cause, String evidence, String remedy) implements CareLine {}
}
