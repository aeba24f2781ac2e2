package dev.runbook.engine.controller.reports.json;

import dev.runbook.api.step.Doc;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** The JSON output records for the progress of long operations. These records are not written to the run's journal. */
public sealed interface ProgressJsonOutput extends JsonOutputRecord {
    @Doc("A wait that is in progress. Reported every 10 s for each host, and once more when the wait approaches its"
            + " deadline.")
    record WaitProgress(
            Instant at,

            @Doc("The host name. Absent if the wait applies to all hosts.")
            Optional<String> host,

            @Doc("The step number, starting at 1. Absent if the wait is not part of a step.")
            OptionalInt step,

            @Doc("The number of the action within the step on this host, starting at 1. During a rollback, this is"
                    + " the action being undone.")
            OptionalInt action,

            @Doc("Whether the wait is part of a rollback.") boolean undo,

            @Doc("A description of the operation, such as 'waiting for nginx to stop'.")
            String description,

            @Doc("The time since the operation started, in seconds.")
            double took,

            @Doc("The timeout in seconds. Absent if the operation has no deadline.")
            Optional<Double> deadline,

            @Doc("Whether three quarters of the timeout have elapsed.")
            boolean nearDeadline,

            @Doc("The most recently observed state. Values that look like secrets are masked.")
            Optional<String> lastObservation,

            @Doc("The API downtime so far, in seconds. Absent while the API is available.")
            Optional<Double> outage)
            implements ProgressJsonOutput {}

    @Doc("The progress of a file transfer. Reported every 10 s for each host.")
    record Transfer(
            Instant at,
            String host,
            @Doc("The step number, starting at 1.") int step,

            @Doc("The number of the action within the step on this host, starting at 1.")
            int action,

            @Doc("A description of the transfer, such as 'sending release.tar'.")
            String description,

            @Doc("The time since the transfer started, in seconds.")
            double took,

            @Doc("The timeout in seconds.") double deadline,

            @Doc("Whether three quarters of the timeout have elapsed.")
            boolean nearDeadline,

            @Doc("The number of bytes transferred so far.") long bytes,

            @Doc("The total size in bytes. Absent if unknown.")
            OptionalLong total,

            @Doc("The transfer rate over the last few seconds. Absent immediately after the transfer starts.")
            OptionalLong bytesPerSecond)
            implements ProgressJsonOutput {}
}
