package dev.runbook.etcd.core.client;

import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.identity.MemberId;
import java.util.Optional;

/**
 * The status that a member reports.
 *
 * @param leader the leader's ID, or empty if the member knows no leader
 * @param version the etcd version, such as {@code 3.5.16}
 * @param dbSize the size of the database file in bytes
 * @param dbSizeInUse the number of bytes in the file that hold data
 */
public record MemberStatus(
        MemberId member,
        ClusterId cluster,
        long revision,
        long raftTerm,
        long raftAppliedIndex,
        Optional<MemberId> leader,
        String version,
        long dbSize,
        long dbSizeInUse,
        boolean learner) {}
