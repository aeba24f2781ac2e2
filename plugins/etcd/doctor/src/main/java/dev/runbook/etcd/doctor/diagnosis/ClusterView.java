package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.MissingMount;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Problem.ProblemSubject.ConnectionSubject;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.etcd.cluster.configcheck.HostConfiguration;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ReachableMemberStatus;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.doctor.evidence.ComponentLog;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import dev.runbook.etcd.doctor.evidence.Evidence;
import dev.runbook.etcd.doctor.evidence.HostEvidence;
import dev.runbook.etcd.doctor.evidence.LatestBackup;
import dev.runbook.etcd.doctor.evidence.MemberStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Interprets the evidence as one etcd cluster: which hosts belong to it, which have its data, and whether it works. */
final class ClusterView {
    /** The state of the cluster's data on a host. */
    enum MemberDataState {
        INTACT,
        /** The data directory is empty, or contains only what a failed start has written. */
        MISSING,
        DAMAGED,
        /** The data belongs to another cluster. */
        FOREIGN,
        /** The data exists, but the member is configured with another directory. */
        DISPLACED,
        /** The data could not be examined, and may be intact. */
        UNKNOWN
    }

    private static final Pattern REMOVED = Pattern.compile("member has been permanently removed from the cluster");

    /** The age from which data is taken for an old copy. With quorum, a rejoin is safer than a start with such data. */
    private static final Duration MAX_DISPLACED_AGE = Duration.ofDays(1);

    private final Evidence evidence;
    private final CurrentCluster answer;

    ClusterView(Evidence evidence) {
        this.evidence = evidence;
        // A member that was pointed to an empty directory still counts for the cluster whose data it has left, unless
        // other
        // members show that cluster.
        var displaced = new HashMap<String, MemberDataOnDisk.RecoverableData>();
        if (evidence.facts().findCurrent().sides().stream().allMatch(ClusterSide::runsAlone)) {
            evidence.storage().forEach((host, storage) -> {
                if (!storage.dataElsewhere().isEmpty()
                        && evidence.facts().of(host).memberStatus().isEmpty()) {
                    displaced.put(host, storage.dataElsewhere().getFirst().data());
                }
            });
        }
        this.answer = evidence.facts().findCurrentWith(displaced);
    }

    /** Returns which cluster is current. The other methods describe its first side. */
    CurrentCluster answer() {
        return answer;
    }

    static Optional<MemberDataOnDisk.RecoverableData> findRecoverableData(HostFacts host) {
        return findDataOnDisk(host, MemberDataOnDisk.RecoverableData.class);
    }

    private static <D extends MemberDataOnDisk> Optional<D> findDataOnDisk(HostFacts host, Class<D> type) {
        return host.surviving().orElse(List.of()).stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }

    static Optional<MissingMount> findMissingMount(HostFacts host) {
        return host.member().flatMap(MemberFacts::findMissingMount);
    }

    Evidence evidence() {
        return evidence;
    }

    HostEvidence evidenceOf(HostFacts host) {
        return evidence.of(host);
    }

    HostConfiguration configurationOf(HostFacts host) {
        return evidenceOf(host).configuration();
    }

    List<HostFacts> listOtherHosts(HostFacts host) {
        return reachableHosts().stream()
                .filter(other -> !other.host().equals(host.host()))
                .toList();
    }

    MemberStorage storageOf(HostFacts host) {
        return evidence.storage().getOrDefault(host.host(), MemberStorage.EMPTY);
    }

    ClusterFacts facts() {
        return evidence.facts();
    }

    List<HostFacts> reachableHosts() {
        return List.copyOf(facts().hosts().values());
    }

    /** Returns the hosts that could not be examined, in inventory order. */
    List<String> failedHosts() {
        return evidence.addresses().keySet().stream()
                .filter(evidence.connectionFailures()::containsKey)
                .toList();
    }

    /** Returns the hosts on which most checks were skipped, because sudo would have recorded their keys. */
    List<String> hostsWithOutputLog() {
        return failedHosts().stream()
                .filter(host -> connectionFailureOf(host).code().equals(SudoLogException.CODE))
                .toList();
    }

    /** Returns the hosts that may be down: SSH does not respond, and neither does a member on the host. */
    List<String> hostsThatMayBeDown() {
        return failedHosts().stream()
                .filter(host -> connectionFailureOf(host).concerns(new ConnectionSubject()))
                .filter(host -> !hasRespondingPeerPort(host))
                .toList();
    }

    /** Returns whether the member of a host that could not be examined responds to another host. */
    boolean hasRespondingPeerPort(String failedHost) {
        return findEntryOfFailedHost(failedHost).filter(this::respondsToPeers).isPresent()
                || listUnexaminedPeerUrls().stream().anyMatch(url -> isUrlOfHost(url, failedHost));
    }

    boolean isUrlOfHost(String url, String host) {
        return EtcdConnectionConfig.fromUrl(url, Optional.empty())
                .filter(address -> address.host().equals(host)
                        || address.host().equals(evidence.addresses().get(host)))
                .isPresent();
    }

    /** Returns the peer URLs that respond and belong to no examined host, if the member list is unknown. */
    List<String> listUnexaminedPeerUrls() {
        if (!members().isEmpty()) {
            return List.of();
        }
        var own = new ArrayList<String>();
        for (var host : reachableHosts()) {
            host.member().ifPresent(member -> own.addAll(member.peerUrls()));
            findEntryOfOwnId(host).ifPresent(entry -> own.addAll(entry.peerUrls()));
        }
        var examined = PeerUrls.normalize(own);
        return reachableHosts().stream()
                .flatMap(host ->
                        evidenceOf(host).peerProbes().keySet().stream().filter(url -> canReach(host, List.of(url))))
                .filter(url -> !examined.containsAll(PeerUrls.normalize(List.of(url))))
                .distinct()
                .sorted()
                .toList();
    }

    Problem connectionFailureOf(String host) {
        return Objects.requireNonNull(evidence.connectionFailures().get(host));
    }

    /** Returns the names of the hosts that should have a member. */
    List<String> etcdHostNames() {
        return facts().groups()
                .getOrDefault("etcd", List.copyOf(evidence.addresses().keySet()));
    }

    /** Returns the reachable hosts that should have a member. */
    List<HostFacts> etcdHosts() {
        return reachableHosts().stream()
                .filter(host -> etcdHostNames().contains(host.host()))
                .toList();
    }

    Optional<String> clusterId() {
        return answer.sides().stream().findFirst().map(ClusterSide::clusterId);
    }

    /** Returns the hosts whose member belongs to the cluster and responds. */
    List<HostFacts> respondingHosts() {
        return reachableHosts().stream()
                .filter(host -> host.memberStatus().isPresent() && !belongsToOtherCluster(host))
                .toList();
    }

    /** Returns the hosts whose member belongs to the cluster and has a leader. */
    List<HostFacts> healthyHosts() {
        return respondingHosts().stream()
                .filter(host -> host.findMemberStatusIfLeaderKnown().isPresent())
                .toList();
    }

    boolean hasQuorum() {
        return !healthyHosts().isEmpty();
    }

    /** Returns whether the query of a member has timed out, which does not show that the member is down. */
    static boolean hasTimedOut(HostFacts host) {
        return MemberDiagnostics.isMemberHanging(host);
    }

    /** Returns whether no member has answered, although enough members may be running to form a quorum. */
    boolean isQuorumUnknown() {
        long undetermined = etcdHosts().stream()
                .filter(host -> hasTimedOut(host) || MemberDiagnostics.hasFailedTunnel(host))
                .count();
        return respondingHosts().isEmpty()
                && undetermined > 0
                && undetermined
                                + failedHosts().stream()
                                        .filter(etcdHostNames()::contains)
                                        .count()
                        >= quorumSize();
    }

    /** Returns whether etcd has stopped because a peer answered that the member was removed. */
    boolean wasToldOfRemoval(HostFacts host) {
        return etcdLogOf(host).findLastMessage(REMOVED).isPresent();
    }

    /**
     * Returns whether etcd fails its initial corruption check while a former peer runs alone. That peer keeps the cluster
     * ID, so the check compares two histories and says nothing about damage (seen with etcd 3.5.16 under kubeadm 1.34).
     */
    private boolean disagreesWithSeparatedPeer(HostFacts host) {
        return findSeparatedPeer().isPresent()
                && etcdLogOf(host)
                        .findFatalMessage()
                        .filter(message -> message.contains("inconsistency with peers"))
                        .isPresent();
    }

    private Optional<HostFacts> findSeparatedPeer() {
        return etcdHosts().stream()
                .filter(host -> host.isLeader()
                        && belongsToOtherCluster(host)
                        && host.memberStatus()
                                .map(ReachableMemberStatus::clusterId)
                                .equals(clusterId()))
                .findFirst();
    }

    /**
     * Returns the host that has removed all other members from its own member list, as --force-new-cluster does, if the
     * other members have stopped for that reason.
     */
    Optional<HostFacts> findHostThatRemovedPeers() {
        if (hasQuorum()
                || etcdHostsWithData(MemberDataState.INTACT).stream()
                        .noneMatch(host -> wasToldOfRemoval(host) || disagreesWithSeparatedPeer(host))) {
            return Optional.empty();
        }
        return findSeparatedPeer().filter(host -> dataStateOf(host) == MemberDataState.FOREIGN);
    }

    /** Returns the hosts of the majority whose members have the same data, or an empty list if there is none. */
    List<String> listAgreeingMajority() {
        return evidence.members().findMajority(countVoters());
    }

    /** Returns the status of the member with the highest revision, preferring members that have a leader. */
    Optional<ReachableMemberStatus> status() {
        return (hasQuorum() ? healthyHosts() : respondingHosts())
                .stream()
                        .flatMap(host -> host.memberStatus().stream())
                        .max(Comparator.comparingLong(ReachableMemberStatus::revision));
    }

    /** Returns the member list, which is empty if no member responds. */
    List<ClusterMember> members() {
        return status().map(ReachableMemberStatus::members).orElse(List.of());
    }

    /** Returns the member list, or else the list on the disk of the member that has applied the most entries. */
    List<ClusterMember> listRecordedMembers() {
        if (!members().isEmpty()) {
            return members();
        }
        return etcdHostsWithData(MemberDataState.INTACT).stream()
                .max(Comparator.comparingLong(host -> findRecoverableData(host)
                        .map(MemberDataOnDisk.RecoverableData::applied)
                        .orElse(0L)))
                .flatMap(host -> storageOf(host).memberList())
                .orElse(List.of());
    }

    /** Finds the entry with the ID that a host's member reports or has on disk, also if no member responds. */
    Optional<ClusterMember> findEntryOfOwnId(HostFacts host) {
        var id = host.memberStatus()
                .map(ReachableMemberStatus::memberId)
                .or(() -> findRecoverableData(host).map(MemberDataOnDisk.RecoverableData::memberId));
        return listRecordedMembers().stream()
                .filter(entry -> id.equals(Optional.of(entry.id())))
                .findFirst();
    }

    List<String> alarms() {
        return status().map(ReachableMemberStatus::alarms).orElse(List.of());
    }

    int countVoters() {
        return members().isEmpty()
                ? (int) etcdHostNames().stream()
                        .filter(host -> !isReplacedByRestore(host))
                        .count()
                : (int) members().stream().filter(member -> !member.learner()).count();
    }

    /** Returns whether a host has the data of a cluster that a restore without that host has replaced. */
    private boolean isReplacedByRestore(String host) {
        return answer.isObsolete(host)
                && answer.reason() instanceof CurrentCluster.Successor(var record)
                && record.restore().isPresent();
    }

    int quorumSize() {
        return countVoters() / 2 + 1;
    }

    /** Finds a host's entry in the member list. If the peer URL has changed, the member ID in the data identifies it. */
    Optional<ClusterMember> findEntry(HostFacts host) {
        return findConfiguredEntry(host).or(() -> findEntryOfData(host));
    }

    private Optional<ClusterMember> findConfiguredEntry(HostFacts host) {
        return host.member().flatMap(member -> member.findInMemberList(members()));
    }

    private Optional<ClusterMember> findEntryOfData(HostFacts host) {
        var data = findRecoverableData(host);
        if (data.isEmpty() || belongsToOtherCluster(host)) {
            return Optional.empty();
        }
        // The data may be a copy of a member that still exists on another host.
        var unclaimed = new ArrayList<>(members());
        unclaimed.removeIf(this::respondsToPeers);
        reachableHosts().forEach(other -> findConfiguredEntry(other).ifPresent(unclaimed::remove));
        return unclaimed.stream()
                .filter(entry -> entry.id().equals(data.get().memberId()))
                .findFirst();
    }

    /** Returns the entries of the etcd member list that do not match the configuration of any reachable host. */
    List<ClusterMember> membersWithoutReachableHost() {
        return members().stream()
                .filter(entry -> reachableHosts().stream()
                        .noneMatch(host -> findEntry(host).equals(Optional.of(entry))))
                .toList();
    }

    /** Returns the members that belong neither to a reachable nor to an unreachable host of the inventory. */
    List<ClusterMember> listMembersOutsideInventory() {
        return membersWithoutReachableHost().stream()
                .filter(entry -> failedHosts().stream()
                        .noneMatch(host -> findEntryOfFailedHost(host).equals(Optional.of(entry))))
                .toList();
    }

    /** Finds the member of a host that could not be examined, by its name, by its address, or by elimination. */
    Optional<ClusterMember> findEntryOfFailedHost(String host) {
        var candidates = membersWithoutReachableHost();
        var names = List.of(host, evidence.addresses().getOrDefault(host, host));
        var hostsWithoutEntry = etcdHostNames().stream()
                .filter(name -> Optional.ofNullable(facts().hosts().get(name))
                        .flatMap(this::findEntry)
                        .isEmpty())
                .toList();
        return candidates.stream()
                .filter(entry -> names.contains(entry.name())
                        || entry.peerUrls().stream().anyMatch(url -> isUrlOfHost(url, host)))
                .findFirst()
                .or(() -> candidates.size() == 1 && hostsWithoutEntry.equals(List.of(host))
                        ? Optional.of(candidates.getFirst())
                        : Optional.empty());
    }

    /** Returns whether any host has received a response from the member's peer port. */
    boolean respondsToPeers(ClusterMember member) {
        return reachableHosts().stream().anyMatch(host -> canReach(host, member.peerUrls()));
    }

    boolean canReach(HostFacts from, List<String> peerUrls) {
        return peerUrls.stream()
                .anyMatch(url -> evidenceOf(from).peerProbes().get(url) instanceof ProbeResult.ProbeSuccess);
    }

    boolean isWorking(HostFacts host, String component) {
        if (HostConfiguration.RUNTIMES.contains(component)) {
            return evidenceOf(host).runtimeFailure().isEmpty();
        }
        return ComponentState.of(host, component).hasProcess()
                && evidence.services().findSymptom(host.host(), component).isEmpty()
                && (!component.equals(ControlPlaneComponent.ETCD)
                        || host.findMemberStatusIfLeaderKnown().isPresent())
                && (!component.equals(ControlPlaneComponent.API_SERVER)
                        || evidenceOf(host).apiServerFailure().isEmpty());
    }

    List<HostFacts> listWorkingHosts(String component) {
        return reachableHosts().stream()
                .filter(host -> isWorking(host, component))
                .toList();
    }

    /** Returns the control plane hosts that may be down, or whose API server is missing or not ready. */
    List<String> listHostsWithoutApi() {
        return facts().hostsInGroup("kube_control_plane").stream()
                .filter(name -> Optional.ofNullable(facts().hosts().get(name))
                        .map(host -> ApiServerFacts.of(host).isEmpty()
                                || evidenceOf(host).apiServerFailure().isPresent())
                        .orElseGet(() -> hostsThatMayBeDown().contains(name)))
                .toList();
    }

    ComponentLog etcdLogOf(HostFacts host) {
        return evidenceOf(host).logOf(ControlPlaneComponent.ETCD);
    }

    /** Returns whether the data directory has a write-ahead log. A failed start leaves only an empty database. */
    static boolean hasDataFiles(MemberFacts member) {
        return member.data().memberPresent()
                && member.walDir().orElse(member.data()).walBytes() > 0;
    }

    static boolean hasLostOnlyDatabase(HostFacts host) {
        return host.isRunningWithoutDatabase() && hasDataFiles(host.member().orElseThrow());
    }

    MemberDataState dataStateOf(HostFacts host) {
        if (host.member().isEmpty()
                || host.identity().uid() != 0
                || findMissingMount(host).isPresent()
                || (host.memberStatus().isEmpty() && hasUnreadData(host))) {
            return MemberDataState.UNKNOWN;
        }
        if (findDisplacedData(host).isPresent()) {
            return MemberDataState.DISPLACED;
        }
        if (belongsToOtherCluster(host)) {
            return MemberDataState.FOREIGN;
        }
        if (!hasDataFiles(host.member().get())) {
            return host.memberStatus().isPresent() && storageOf(host).holdsExistingLog()
                    ? MemberDataState.DISPLACED
                    : MemberDataState.MISSING;
        }
        return describeDamage(host).isPresent() ? MemberDataState.DAMAGED : MemberDataState.INTACT;
    }

    boolean belongsToOtherCluster(HostFacts host) {
        return (host.memberStatus().isPresent() || findRecoverableData(host).isPresent())
                && answer.findSideOf(host.host())
                        .filter(side -> !side.equals(answer.sides().getFirst()))
                        .isPresent();
    }

    static boolean hasUnreadableData(HostFacts host) {
        return describeUnreadableData(host).isPresent();
    }

    private static Optional<String> describeUnreadableData(HostFacts host) {
        return findDataOnDisk(host, MemberDataOnDisk.UnrecoverableData.class)
                .map(MemberDataOnDisk.UnrecoverableData::reason)
                .or(() -> findRecoverableData(host)
                        .filter(MemberDataOnDisk.RecoverableData::hasUnknownRevision)
                        .map(_ -> "a page of the database is damaged, so its revision is unknown"));
    }

    /** Returns the member's current data, if that data is outside the configured directory. */
    Optional<MemberDataOnDisk.DataCopy> findDisplacedData(HostFacts host) {
        if (storageOf(host).holdsDeletedLog()) {
            return Optional.empty();
        }
        return streamDataElsewhere(host)
                .filter(copy -> isAheadOfConfiguredDirectory(host, copy.data()))
                .max(Comparator.comparingLong(copy -> copy.data().index()))
                .filter(copy -> hasQuorum()
                        ? copy.modified().isAfter(evidence.time().minus(MAX_DISPLACED_AGE))
                        : !isDataElsewhereOutdated());
    }

    private Stream<MemberDataOnDisk.DataCopy> streamDataElsewhere(HostFacts host) {
        return storageOf(host).dataElsewhere().stream()
                .filter(copy -> clusterId().equals(Optional.of(copy.data().clusterId())))
                .filter(copy -> members().isEmpty()
                        || findEntry(host)
                                .map(ClusterMember::id)
                                .equals(Optional.of(copy.data().memberId())));
    }

    private static boolean isAheadOfConfiguredDirectory(HostFacts host, MemberDataOnDisk.RecoverableData data) {
        return !hasDataFiles(host.member().orElseThrow())
                || RecoverySource.ofMember(host).stream()
                        .allMatch(own -> data.fingerprint().isAheadOf(own.fingerprint()));
    }

    /**
     * Returns whether a member or the backup has committed writes that all data in other directories lacks. Members
     * that start with such data could elect a leader among themselves, and would lose those writes.
     */
    private boolean isDataElsewhereOutdated() {
        var copies = etcdHosts().stream().flatMap(this::streamDataElsewhere).toList();
        var members = etcdHosts().stream().flatMap(host -> RecoverySource.ofMember(host).stream());
        return Stream.concat(members, evidence.backup().map(LatestBackup::toSource).stream())
                .map(source -> source.fingerprint().withoutLog())
                .anyMatch(known -> copies.stream()
                        .allMatch(copy -> known.isAheadOf(copy.data().fingerprint())));
    }

    private static boolean hasUnreadData(HostFacts host) {
        return host.surviving().orElse(List.of()).stream()
                .anyMatch(data -> data instanceof MemberDataOnDisk.UnreadData
                        && data.folder()
                                .equals(host.member().orElseThrow().data().path()));
    }

    /** Describes why a member that has exited cannot start with its data. Returns empty if there is no such evidence. */
    Optional<String> describeDamage(HostFacts host) {
        if (ComponentState.of(host, ControlPlaneComponent.ETCD).hasProcess() || hasTimedOut(host)) {
            return Optional.empty();
        }
        return ComponentExitReason.of(etcdLogOf(host))
                .filter(reason -> reason == ComponentExitReason.DAMAGED_DATA && !disagreesWithSeparatedPeer(host))
                .flatMap(_ -> etcdLogOf(host).findFatalMessage())
                .map(message -> "etcd log: " + message)
                .or(() -> describeUnreadableData(host));
    }

    List<HostFacts> etcdHostsWithData(MemberDataState state) {
        return etcdHosts().stream().filter(host -> dataStateOf(host) == state).toList();
    }

    /** Returns whether the host has a member that cannot take part in the cluster with the data that it has. */
    boolean hasLostData(HostFacts host) {
        return switch (dataStateOf(host)) {
            case MISSING, DAMAGED, FOREIGN -> true;
            case INTACT, DISPLACED, UNKNOWN -> false;
        };
    }

    static List<String> toNames(List<HostFacts> hosts) {
        return hosts.stream().map(HostFacts::host).toList();
    }
}
