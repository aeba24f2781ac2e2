package dev.runbook.etcd.cluster.simulation;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Simulates temporary clusters. Their members are separate from the main cluster, but are queried in the same way. */
public final class TemporaryClusterSimulator {
    /** The running members of temporary clusters, keyed by host and port, such as {@code cp1:20001}. */
    private final Map<String, SimulatedEtcdMember> members = new TreeMap<>();

    /** The temporary directories that a run has created, each prefixed with the name of its host. */
    private final Set<String> createdDirectories = new HashSet<>();

    Optional<SimulatedEtcdMember> findMember(String location) {
        return Optional.ofNullable(members.get(location));
    }

    /** Returns the leader of a temporary cluster, which is the first member once a majority is running. */
    Optional<String> findLeader(String clusterId, int size) {
        var running = members.values().stream()
                .filter(member -> member.clusterId().equals(clusterId))
                .map(SimulatedEtcdMember::memberId)
                .sorted()
                .toList();
        return 2 * running.size() > size ? Optional.of(running.getFirst()) : Optional.empty();
    }

    /** Records that a run has created a temporary directory. Returns false if the directory was already recorded. */
    public boolean addDirectory(String host, String directory) {
        return createdDirectories.add(host + directory);
    }

    public boolean hasDirectory(String host, String directory) {
        return createdDirectories.contains(host + directory);
    }

    /** Starts a member. Returns false if a member was already running on that port. */
    public boolean startMember(String host, int port, SimulatedEtcdMember member) {
        return members.put(host + ":" + port, member) == null;
    }

    public void stopMembers(String host) {
        members.keySet().removeIf(location -> location.startsWith(host + ":"));
    }
}
