package dev.runbook.etcd.identity;

import java.util.List;

/**
 * An entry in a cluster's member list or in a snapshot's {@code members} bucket. A snapshot may also list members of an
 * earlier cluster, because etcd 3.4 does not delete old members during a restore.
 *
 * @param name the member name, which is empty if the member was added but never started
 * @param learner whether the member is a non-voting learner
 */
public record Member(MemberId id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
    public Member {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }
}
