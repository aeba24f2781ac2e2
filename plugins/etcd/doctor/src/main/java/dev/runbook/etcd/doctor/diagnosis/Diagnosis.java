package dev.runbook.etcd.doctor.diagnosis;

import java.util.List;

/**
 * The result of examining a control plane.
 *
 * @param verdict one line that states whether the cluster works
 * @param causes the root causes in the order in which to fix them, with the warnings last
 * @param observations what needs no action now
 */
public record Diagnosis(
        ClusterStatus status, String verdict, List<HostSummary> hosts, List<Cause> causes, List<Note> observations) {
    /** An observation in complete sentences. */
    public record Note(Kind kind, String text) {
        public enum Kind {
            /** Something to consider or to plan. */
            ADVICE,
            /** The points in time that can be recovered. */
            RECOVERY,
            /** A fact that asks for nothing, and matters only while something is wrong. */
            BACKGROUND
        }

        static List<Note> of(Kind kind, List<String> texts) {
            return texts.stream().map(text -> new Note(kind, text)).toList();
        }
    }

    /** Returns the text of every observation. */
    public List<String> notes() {
        return observations.stream().map(Note::text).toList();
    }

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
        observations = List.copyOf(observations);
    }

    Diagnosis withCauses(List<Cause> others) {
        return new Diagnosis(status, verdict, hosts, others, observations);
    }
}
