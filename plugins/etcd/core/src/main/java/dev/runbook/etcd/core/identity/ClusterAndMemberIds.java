package dev.runbook.etcd.core.identity;

import java.util.Collections;
import java.util.HashSet;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The member IDs and the cluster ID of a cluster.
 *
 * @param members the member IDs by member name, all of which are distinct
 * @param clusterId the cluster ID
 */
public record ClusterAndMemberIds(SortedMap<String, MemberId> members, ClusterId clusterId) {
    public ClusterAndMemberIds {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        if (members.isEmpty()) {
            throw new IllegalArgumentException("a cluster needs at least one member");
        }
        if (new HashSet<>(members.values()).size() != members.size()) {
            throw new IllegalArgumentException("two members have the same ID: " + members);
        }
    }

    /** Returns the ID of the named member, or throws IllegalArgumentException if there is no such member. */
    public MemberId getMemberId(String name) {
        MemberId id = members.get(name);
        if (id == null) {
            throw new IllegalArgumentException(
                    "no member is named '" + name + "'; the members are " + members.keySet());
        }
        return id;
    }
}
