package dev.runbook.etcd.cluster.lineage;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What is known about the data of one member, from its status, from its files, or from a backup or an archive.
 * All IDs are hexadecimal, as etcd prints them. Backup manifests store this record, so a new component must be optional.
 *
 * @param name the name by which the caller knows the member, usually the inventory name of its host
 * @param machine a value that is equal only for two names of the same member
 * @param peerUrls the normalized peer URLs
 * @param leaderId the leader, or empty if the member has none or is stopped
 * @param memberList the member list, or an empty list if it is unknown, as for a stopped member
 * @param revision the highest revision that the data may have
 * @param isContinued whether a cluster that has a leader is shown to have every write of this member
 * @param startedEmpty whether the member is shown to have begun its history without the data of any other side
 * @param created the time at which the member's data directory was initialized, by the controller's clock
 * @param records the records on the member's host
 */
public record ObservedMember(
        String name,
        String machine,
        String clusterId,
        String memberId,
        List<String> peerUrls,
        Optional<String> leaderId,
        List<ListedMember> memberList,
        long revision,
        boolean isContinued,
        boolean startedEmpty,
        Optional<Instant> created,
        List<ClusterRecord> records) {
    public ObservedMember {
        peerUrls = List.copyOf(peerUrls);
        memberList = List.copyOf(memberList);
        records = List.copyOf(records);
    }

    /** Describes a member of which only the status is known, as without SSH. */
    public static ObservedMember ofStatus(
            String name,
            String clusterId,
            String memberId,
            List<String> peerUrls,
            Optional<String> leaderId,
            List<ListedMember> memberList,
            long revision) {
        return new ObservedMember(
                name,
                name,
                clusterId,
                memberId,
                peerUrls,
                leaderId,
                memberList,
                revision,
                false,
                false,
                Optional.empty(),
                List.of());
    }

    /** An entry of a member list, with normalized peer URLs. */
    public record ListedMember(String id, List<String> peerUrls) {
        public ListedMember {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    /** Describes the member as it was last seen, for a time at which it does not respond. */
    public ObservedMember withoutLeader() {
        return new ObservedMember(
                name,
                machine,
                clusterId,
                memberId,
                peerUrls,
                Optional.empty(),
                memberList,
                revision,
                isContinued,
                startedEmpty,
                created,
                records);
    }

    boolean runsAlone() {
        return memberList.size() == 1;
    }

    boolean lists(ObservedMember other) {
        return memberList.stream().anyMatch(entry -> entry.id().equals(other.memberId));
    }

    boolean hasRecord(String run) {
        return records.stream().anyMatch(record -> record.run().equals(run));
    }
}
