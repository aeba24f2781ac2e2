package dev.runbook.etcd.cluster.model;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state that a member must report. IDs are unpadded lowercase hex, as etcd prints them. Empty fields are not
 * checked.
 *
 * @param minimumRevision the lowest acceptable revision of the store
 * @param hash the expected HashKV at a specific revision
 * @param settled whether the cluster must have a leader, no learners, and no alarms other than those in
 *     {@code tolerated}
 * @param tolerated the alarms that may be raised, in the form that {@link EtcdAlarms#findUnexpected} accepts, or empty
 *     for none
 */
public record ExpectedMemberState(
        Optional<String> memberId,
        Optional<String> clusterId,
        OptionalLong minimumRevision,
        Optional<HashAtRevision> hash,
        boolean settled,
        Optional<List<String>> tolerated) {

    // The names under which a failed probe reports unexpected values. Journals store these names.
    public static final String CLUSTER_ID = "cluster-id";
    public static final String MEMBER_ID = "member-id";
    public static final String REVISION = "revision";
    public static final String HASH = "hash";

    public ExpectedMemberState {
        tolerated = tolerated.map(List::copyOf);
    }

    public ExpectedMemberState(
            Optional<String> memberId,
            Optional<String> clusterId,
            OptionalLong minimumRevision,
            Optional<HashAtRevision> hash,
            boolean settled) {
        this(memberId, clusterId, minimumRevision, hash, settled, Optional.empty());
    }

    public ExpectedMemberState withToleratedAlarms(List<String> alarms) {
        return new ExpectedMemberState(
                memberId,
                clusterId,
                minimumRevision,
                hash,
                settled,
                alarms.isEmpty() ? Optional.empty() : Optional.of(alarms));
    }

    public static ExpectedMemberState anyHealthyMember() {
        return new ExpectedMemberState(
                Optional.empty(), Optional.empty(), OptionalLong.empty(), Optional.empty(), true);
    }

    public String describe() {
        var text = new StringBuilder();
        memberId.ifPresent(id -> text.append("has ID ").append(id));
        clusterId.ifPresent(id ->
                text.append(text.isEmpty() ? "is in cluster " : " in cluster ").append(id));
        minimumRevision.ifPresent(revision -> text.append(text.isEmpty() ? "is at revision >= " : ", revision >= ")
                .append(revision));
        hash.ifPresent(at -> text.append(text.isEmpty() ? "has KV hash " : ", KV hash ")
                .append(at.hash())
                .append(" at revision ")
                .append(at.revision()));
        tolerated.ifPresent(alarms -> text.append(text.isEmpty() ? "has no alarms except " : ", no alarms except ")
                .append(String.join(", ", alarms)));
        return text.isEmpty() ? "is healthy" : text.toString();
    }
}
