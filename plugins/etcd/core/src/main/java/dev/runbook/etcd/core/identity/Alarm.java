package dev.runbook.etcd.core.identity;

/**
 * An active etcd alarm. Alarms survive a restore, so a cluster restored with a {@code NOSPACE} alarm rejects writes.
 *
 * @param member the member that raised the alarm. In a snapshot, this is a member of the old cluster.
 * @param type {@code NOSPACE}, {@code CORRUPT}, or the numeric value of a newer type (etcd: api/etcdserverpb/rpc.proto)
 */
public record Alarm(MemberId member, String type) {
    public static Alarm of(MemberId member, long type) {
        if (type == 1) {
            return new Alarm(member, "NOSPACE");
        }
        return new Alarm(member, type == 2 ? "CORRUPT" : Long.toString(type));
    }
}
