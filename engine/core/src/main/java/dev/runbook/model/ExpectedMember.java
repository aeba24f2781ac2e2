package dev.runbook.model;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a member must show. IDs are lower-case hex without padding, as etcd prints them; an empty field is not asked.
 *
 * @param minimumRevision the store's revision is this or higher
 * @param hash HashKV at exactly this revision
 * @param settled a leader is known, no alarm is raised but those in {@code tolerated}, no member is a learner
 * @param tolerated alarms that may be raised, as {@link Alarms#unexpected} takes them; empty for none
 */
public record ExpectedMember(
        Optional<String> memberId,
        Optional<String> clusterId,
        OptionalLong minimumRevision,
        Optional<Probe.HashAt> hash,
        boolean settled,
        Optional<List<String>> tolerated) {
    public ExpectedMember {
        tolerated = tolerated.map(List::copyOf);
    }

    /** A settled member may have no alarm at all. */
    public ExpectedMember(
            Optional<String> memberId,
            Optional<String> clusterId,
            OptionalLong minimumRevision,
            Optional<Probe.HashAt> hash,
            boolean settled) {
        this(memberId, clusterId, minimumRevision, hash, settled, Optional.empty());
    }

    public ExpectedMember tolerating(List<String> alarms) {
        return new ExpectedMember(
                memberId,
                clusterId,
                minimumRevision,
                hash,
                settled,
                alarms.isEmpty() ? Optional.empty() : Optional.of(alarms));
    }

    public static ExpectedMember anyone() {
        return new ExpectedMember(Optional.empty(), Optional.empty(), OptionalLong.empty(), Optional.empty(), true);
    }

    String describe() {
        var text = new StringBuilder();
        memberId.ifPresent(id -> text.append("is ").append(id));
        clusterId.ifPresent(id ->
                text.append(text.isEmpty() ? "is in cluster " : " in cluster ").append(id));
        minimumRevision.ifPresent(revision -> text.append(text.isEmpty() ? "is at revision >= " : ", revision >= ")
                .append(revision));
        hash.ifPresent(
                at -> text.append(", HashKV ").append(at.hash()).append(" at ").append(at.revision()));
        tolerated.ifPresent(alarms -> text.append(text.isEmpty() ? "has no alarm but " : ", no alarm but ")
                .append(String.join(", ", alarms)));
        return text.isEmpty() ? "is healthy" : text.toString();
    }
}
