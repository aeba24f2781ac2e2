package dev.runbook.etcd.cluster.simulation;

/** A running simulated member, with its member ID, its cluster ID and whether its data is intact. */
public record SimulatedEtcdMember(String memberId, String clusterId, boolean intact) {
    static final String DAMAGED = "!";

    public static SimulatedEtcdMember of(String text) {
        int at = text.indexOf('@');
        boolean intact = !text.endsWith(DAMAGED);
        return new SimulatedEtcdMember(
                text.substring(text.indexOf(':') + 1, at),
                text.substring(at + 1, text.length() - (intact ? 0 : DAMAGED.length())),
                intact);
    }

    String id() {
        return memberId + "@" + clusterId;
    }
}
