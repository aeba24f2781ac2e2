package dev.runbook.fleet;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Everything that a node is created from.
 *
 * @param files files on its disk before the first boot, by absolute path
 * @param firstBoot lines of sh for its first boot, before systemd starts
 * @param hosts additional entries of /etc/hosts, as NAME:ADDRESS
 */
record NodePlan(
        String name,
        String address,
        SshKey hostKey,
        Map<String, NodeFile> files,
        String firstBoot,
        List<String> hosts) {

    /** A file owned by root. */
    record NodeFile(String content, int mode) {}

    NodePlan with(Map<String, NodeFile> moreFiles, String moreFirstBoot) {
        Map<String, NodeFile> all = new LinkedHashMap<>(files);
        all.putAll(moreFiles);
        return new NodePlan(name, address, hostKey, Map.copyOf(all), firstBoot + moreFirstBoot, hosts);
    }

    NodePlan withHosts(List<String> entries) {
        return new NodePlan(name, address, hostKey, files, firstBoot, entries);
    }

    /** The node's line of known_hosts. */
    String knownHost() {
        return "%s %s%n".formatted(address, hostKey.publicKey());
    }
}
