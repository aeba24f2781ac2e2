package dev.runbook.etcd.cluster.discovery;

import dev.runbook.etcd.cluster.facts.HostFacts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Everything that one host shows about the members of its cluster.
 *
 * @param listedHosts the hosts in the peer URLs of the host's own member list
 * @param ownAddresses the names and addresses of the host itself
 * @param resolvedNames the addresses to which the host resolves the names in its references
 * @param unidentifiedPeer a reason to expect another member, whose address is unknown
 * @param hasRemovedPeers whether the member is alone and its database records the removal of other members
 */
record HostObservation(
        HostFacts facts,
        MembershipReader.MembershipResult membership,
        List<String> listedHosts,
        Set<String> ownAddresses,
        List<MemberReference> references,
        Map<String, List<String>> resolvedNames,
        Optional<String> unidentifiedPeer,
        boolean hasRemovedPeers) {}
