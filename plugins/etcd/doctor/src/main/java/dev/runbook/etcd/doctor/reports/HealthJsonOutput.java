package dev.runbook.etcd.doctor.reports;

import dev.runbook.api.step.Doc;
import dev.runbook.engine.controller.reports.json.JsonOutputRecord;
import dev.runbook.etcd.doctor.diagnosis.CauseKind;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis;
import dev.runbook.etcd.doctor.diagnosis.Premise;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** JSON output lines about the health of a running control plane. */
public sealed interface HealthJsonOutput extends JsonOutputRecord.PluginJsonOutput {
    @Doc("A certificate used by the control plane.")
    record Certificate(String host, String path, String subject, String issuer, Instant expires, boolean authority)
            implements HealthJsonOutput {}

    @Doc("The health of a member during the observation period.")
    record MemberHealth(
            String host,

            @Doc("The reason why the member is unreachable.")
            Optional<String> unreachableReason,

            boolean leads,
            long leaderChanges,
            long databaseBytes,

            @Doc("The free space on the file system of the data directory, in bytes.")
            long freeBytes,

            @Doc("The median of the fsync latency, in milliseconds. Absent if there were no writes.")
            OptionalLong fsyncMedianMillis,

            @Doc("The 99th percentile of the fsync latency, in milliseconds. Absent if there were no writes.")
            OptionalLong fsyncP99Millis,

            OptionalLong commitP99Millis,

            @Doc("The round-trip time to the nearest peer, in milliseconds.")
            OptionalLong roundTripMillis,

            OptionalLong peersLost,

            @Doc("The percentage of time spent waiting for a CPU, summed over all threads of the member.")
            OptionalLong cpuWaitPercent,

            @Doc("The number of alarms raised by this member.")
            OptionalLong alarms,

            OptionalLong quotaUsedPercent)
            implements HealthJsonOutput {}

    @Doc("The state of each layer of a host. A field is absent if the host has no such layer or is unreachable.")
    record HostStatus(
            String host,
            String ssh,
            Optional<String> runtime,
            Optional<String> kubelet,
            Optional<String> etcd,
            Optional<String> apiServer,
            Optional<String> etcdVersion,
            Optional<String> role,
            OptionalLong databaseBytes,

            @Doc("The free space on the file system of the data directory, in bytes.")
            OptionalLong freeBytes)
            implements HealthJsonOutput {}

    @Doc("A root cause. Causes are printed in the order in which to fix them.")
    record RootCause(
            CauseKind kind,

            @Doc("Whether the cause has no effect yet, but will lead to a failure later.")
            boolean warning,

            @Doc("The affected hosts. Empty if the cause concerns the whole cluster.")
            List<String> hosts,

            String summary,
            List<String> evidence,

            @Doc("The recommended step, followed by its alternatives.")
            List<SuggestedStep> steps)
            implements HealthJsonOutput {}

    @Doc("A step that fixes a cause or shows more about it.")
    record SuggestedStep(
            String description,

            @Doc("The shell commands to run on the controller, in order.")
            List<String> commands,

            @Doc("The downtime and the loss of data that the commands cause.")
            String cost,

            @Doc("Whether the commands may discard acknowledged writes. The cost states which writes.")
            boolean losesData,

            @Doc("The observations that justify the loss of data. Each statement has at least two sources, and was"
                    + " confirmed after a pause.")
            List<SupportingObservation> observations) {}

    @Doc("An observation that supports a statement about the cluster.")
    record SupportingObservation(String statement, Premise.ObservationSource source, String detail) {}

    @Doc("The state of the whole cluster. This is the last line of a diagnosis.")
    record Verdict(Diagnosis.ClusterStatus status, String summary, List<String> notes) implements HealthJsonOutput {}
}
