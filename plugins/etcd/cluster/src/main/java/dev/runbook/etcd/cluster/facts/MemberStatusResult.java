package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.model.StoredName;
import java.util.List;
import java.util.Optional;

/** The status that a member reported, or the reason why the member is unreachable. */
public sealed interface MemberStatusResult {
    /**
     * The status of a reachable member.
     *
     * @param memberId the member ID in hexadecimal, as etcd prints it
     * @param leaderId the leader's ID, or empty if the member has no leader
     * @param apiServers the addresses under /registry/masterleases/, which identify every API server that wrote to the
     *     cluster in the last few seconds
     * @param database the database size, or empty if it is unknown, as in a simulated scenario
     */
    @StoredName("status.reachable")
    record ReachableMemberStatus(
            String memberId,
            String clusterId,
            Optional<String> leaderId,
            String version,
            long revision,
            List<ClusterMember> members,
            List<String> alarms,
            List<String> apiServers,
            Optional<DatabaseSize> database)
            implements MemberStatusResult {

        public ReachableMemberStatus {
            members = List.copyOf(members);
            alarms = List.copyOf(alarms);
            apiServers = List.copyOf(apiServers);
        }
    }

    /** The size of a member's database in bytes, including and excluding free pages. */
    record DatabaseSize(long size, long inUse) {}

    record ClusterMember(String id, String name, List<String> peerUrls, boolean learner) {
        public ClusterMember {
            peerUrls = List.copyOf(peerUrls);
        }

        /**
         * Returns whether the member was added but never started. etcd learns a member's name only when the member
         * starts. This test is not valid for member lists read from a file.
         */
        public boolean isUnstarted() {
            return name.isEmpty();
        }
    }

    /** The status of an unreachable member. {@code reason} is a one-line explanation for the user. */
    @StoredName("status.unreachable")
    record UnreachableMemberStatus(String reason, MemberUnreachableReason cause) implements MemberStatusResult {}
}
