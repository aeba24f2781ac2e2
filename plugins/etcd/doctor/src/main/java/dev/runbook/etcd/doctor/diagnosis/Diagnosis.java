package dev.runbook.etcd.doctor.diagnosis;

import java.util.List;

/**
 * The result of examining a control plane.
 *
 * @param verdict one line that states whether the cluster works
 * @param causes the root causes in the order in which to fix them, with the warnings last
 * @param notes observations that need no action now, as complete sentences
 */
public record Diagnosis(
        ClusterStatus status, String verdict, List<HostSummary> hosts, List<Cause> causes, List<String> notes) {
    public enum ClusterStatus {
        HEALTHY,
        /** The cluster works, but a detected problem will lead to a failure later. */
        AT_RISK,
        /** The cluster serves requests, but a part of it is broken. */
        DEGRADED,
        /** The cluster rejects writes or serves no requests. */
        OUTAGE,
        /** No member could be queried, although the members may be working, or a host was examined only in part. */
        UNKNOWN
    }

    public Diagnosis {
        hosts = List.copyOf(hosts);
        causes = List.copyOf(causes);
        notes = List.copyOf(notes);
    }

    Diagnosis withCauses(List<Cause> others) {
        return new Diagnosis(status, verdict, hosts, others, notes);
    }
}
