package dev.runbook.etcd.cluster.simulation.files;

import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A simulated scenario in which an etcd member must join a healthy cluster. No API server uses the joining member yet.
 */
public enum MemberJoinScenario {
    /** The joining etcd member is in the member list but has lost its data. */
    LOST,
    /** The joining etcd member is on a new host. */
    NEW,
    /** The joining etcd member is on a new host and replaces a member whose host no longer exists. */
    REPLACEMENT;

    /** The name of the member whose host no longer exists. */
    public static final String REPLACED_MEMBER_NAME = "gone";

    private static final ClusterMember REPLACED_MEMBER =
            new ClusterMember("90e0", REPLACED_MEMBER_NAME, List.of("https://192.0.2.254:2380"), false);

    /** Returns the facts that would be gathered if this scenario applied to the given host. */
    public ClusterFacts applyToClusterFacts(String host, ClusterFacts healthy) {
        var joining = healthy.of(host).member().orElseThrow();
        var hosts = new LinkedHashMap<String, HostFacts>();
        healthy.hosts()
                .forEach((name, facts) -> hosts.put(
                        name,
                        name.equals(host)
                                ? withoutMemberData(facts, joining)
                                : adjustFactsOfExistingHost(facts, joining)));
        return new ClusterFacts(hosts, healthy.groups());
    }

    private static HostFacts withoutMemberData(HostFacts host, MemberFacts member) {
        var data = member.data();
        var none = new DataDirectoryFacts(
                data.path(),
                false,
                data.attributes(),
                data.mountPoint(),
                data.label(),
                0,
                0,
                data.freeBytes(),
                false,
                Optional.empty(),
                data.missingMount(),
                data.memoryFileSystem(),
                Optional.empty(),
                Optional.empty());
        return QuorumLossScenario.withFailedMember(host, member, none, Optional.empty());
    }

    private HostFacts adjustFactsOfExistingHost(HostFacts host, MemberFacts joining) {
        var url = joining.buildRemoteConnectionConfig().url();
        return new HostFacts(
                host.host(),
                host.identity(),
                host.clockSkew(),
                host.tools(),
                host.manifests().map(directory -> withoutEndpoint(directory, url)),
                host.units(),
                host.containers(),
                host.member().map(member -> withAdjustedMemberList(member, joining)),
                host.certificates(),
                host.problems(),
                host.start(),
                host.surviving(),
                host.encryption(),
                host.paths(),
                host.apiServer(),
                host.lineage(),
                host.runtime());
    }

    private static ManifestDirectory withoutEndpoint(ManifestDirectory directory, String url) {
        var manifests = directory.manifests().stream()
                .map(file -> new FileFacts(
                        file.path(), file.text().replace("," + url, "").replace(url + ",", ""), file.attributes()))
                .toList();
        return directory.withManifests(manifests);
    }

    private MemberFacts withAdjustedMemberList(MemberFacts member, MemberFacts joining) {
        if (this == LOST || !(member.live() instanceof MemberStatusResult.ReachableMemberStatus live)) {
            return member;
        }
        var members = Stream.concat(
                live.members().stream().filter(peer -> !peer.peerUrls().equals(joining.peerUrls())),
                this == REPLACEMENT ? Stream.of(REPLACED_MEMBER) : Stream.empty());
        var status = new MemberStatusResult.ReachableMemberStatus(
                live.memberId(),
                live.clusterId(),
                live.leaderId(),
                live.version(),
                live.revision(),
                members.toList(),
                live.alarms(),
                live.apiServers(),
                Optional.empty());
        return member.withMemberStatus(member.access(), status);
    }
}
