package dev.runbook.etcd.cluster.simulation;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.etcd.cluster.action.ControlPlaneProbe;
import dev.runbook.etcd.cluster.action.execution.MemberProbes;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Evaluates the probes whose results depend on a simulated control plane. */
final class ControlPlaneProbeSimulator {
    private static final String API_SERVER = "kube-apiserver";

    private final SimulatedControlPlane host;
    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final ControlPlaneServices services;
    private final MemberProbes members;

    ControlPlaneProbeSimulator(SimulatedControlPlane host) {
        this.host = host;
        this.node = host.node;
        this.cluster = host.cluster();
        this.services = host.services;
        this.members = new MemberProbes(host::createMemberClient);
    }

    /** Evaluates a probe, using the same failure messages as a real host. */
    ProbeResult check(ControlPlaneProbe probe) {
        return switch (probe) {
            case ControlPlaneProbe.ShellProbe onNode -> toResult(checkShellProbe(onNode));
            case ControlPlaneProbe.SshTunnelProbe tunnelled -> checkSshTunnelProbe(tunnelled);
        };
    }

    Optional<ProbeResult> intercept(Probe probe) {
        if (probe instanceof Probe.FileUnlockedProbe && services.isEtcdRunning()) {
            return Optional.of(new ProbeResult.ProbeFailure("the file is locked by a process"));
        }
        // An unhealthy etcd member never notifies systemd that it is ready.
        if (probe instanceof Probe.SystemdUnitActiveProbe(var unit)
                && unit.equals(services.etcdUnit)
                && cluster.isMemberUnresponsive(node.name())) {
            return Optional.of(new ProbeResult.ProbeFailure("the unit is inactive"));
        }
        if (probe instanceof Probe.ProcessLoadedFileProbe(var program, var _, var _)
                && services.containers.contains(program)) {
            return Optional.of(new ProbeResult.ProbeSuccess());
        }
        return probe instanceof Probe.HttpsHealthProbe ? Optional.of(toResult(checkApiServer())) : Optional.empty();
    }

    /** Returns empty if the probe's condition is met, and otherwise a description of the observed state. */
    private Optional<String> checkShellProbe(ControlPlaneProbe.ShellProbe probe) {
        return switch (probe) {
            case ControlPlaneProbe.ContainerRunningProbe(var name) ->
                toFailureMessageIfFalse(services.containers.contains(name), "the container is not running");
            case ControlPlaneProbe.ContainerStoppedProbe(var name) ->
                toFailureMessageIfFalse(!services.containers.contains(name), "the container is still running");
            case ControlPlaneProbe.StartupRequirementsProbe(var needs) -> findMissingPrerequisite(needs);
            case ControlPlaneProbe.RaftSnapshotVersionProbe _,
                    ControlPlaneProbe.V2StoreEmptyProbe _,
                    ControlPlaneProbe.WalV2RequestProbe _ -> {
                node.recordAssumption("a simulated member has no raft log; assuming that " + probe.describe());
                yield Optional.empty();
            }
            case ControlPlaneProbe.BinaryVersionProbe(var path, var version) -> checkBinaryVersion(path, version);
        };
    }

    private Optional<String> checkBinaryVersion(String path, String version) {
        if (node.fileSystem()
                .findContent(path)
                .flatMap(node.fileSystem()::findUpload)
                .isPresent()) {
            services.recordUploadedBinary(path, version);
        }
        return toFailureMessageIfFalse(
                services.findBinaryVersion(path)
                        .filter(known -> known.toString().equals(version))
                        .isPresent(),
                "the binary does not have the expected version " + version);
    }

    private ProbeResult checkSshTunnelProbe(ControlPlaneProbe.SshTunnelProbe probe) {
        try {
            return switch (probe) {
                case ControlPlaneProbe.MemberStateProbe(var access, var expected) ->
                    members.checkMemberState(access, expected);
                case ControlPlaneProbe.MemberWritableProbe writes -> members.checkAcceptsWrites(writes);
                case ControlPlaneProbe.MemberVersionProbe runs -> toResult(members.checkMemberVersion(runs));
                case ControlPlaneProbe.MemberRollbackSafetyProbe rollBack -> members.checkMemberCanRollBack(rollBack);
                case ControlPlaneProbe.QuorumSafetyProbe stop -> members.checkMemberCanStop(stop);
                case ControlPlaneProbe.ApiServerRedundancyProbe stop ->
                    toResult(toFailureMessageIfFalse(
                            stop.others().isEmpty()
                                    || !findOtherApiServers().isEmpty()
                                    || checkApiServer().isPresent(),
                            "no other API server is ready"));
                case ControlPlaneProbe.MemberConsistencyProbe(var all) -> members.checkMemberConsistency(all);
                case ControlPlaneProbe.BestEffortConsistencyProbe compared -> members.compareMembers(compared);
                case ControlPlaneProbe.MetricThresholdProbe limits -> members.checkMetricThresholds(limits);
                case ControlPlaneProbe.KeyExistenceProbe(var access, var key, var present) ->
                    toResult(members.checkKeyPresence(access, key, present));
                case ControlPlaneProbe.AuthenticatedApiRequestProbe _ -> toResult(checkApiServer());
                // Kubelets and controllers are not simulated. Assume that they renew their leases as soon as an API
                // server is available.
                case ControlPlaneProbe.LeaseRenewalProbe _, ControlPlaneProbe.KubeletHeartbeatProbe _ ->
                    toResult(toFailureMessageIfFalse(cluster.isApiAvailable(), "no API server is responding"));
                case ControlPlaneProbe.EncryptionProbe _ -> {
                    node.recordAssumption(
                            "a simulated member stores no encrypted values; assuming that " + probe.describe());
                    yield new ProbeResult.ProbeSuccess();
                }
                case ControlPlaneProbe.KeyCountProbe count -> toResult(members.checkKeyCount(count));
                case ControlPlaneProbe.PeerPortClosedProbe peer ->
                    toResult(
                            toFailureMessageIfFalse(findRunningPeer(peer.host()).isEmpty(), "the peer port is open"));
                case ControlPlaneProbe.PeerPortOpenProbe peer ->
                    toResult(toFailureMessageIfFalse(
                            findRunningPeer(peer.host())
                                    .filter(other -> !cluster.isMemberUnresponsive(other))
                                    .isPresent(),
                            "the etcd member is not serving peer requests"));
            };
        } catch (MemberUnreachableException | NodeUnreachableException e) {
            return new ProbeResult.ProbeFailure(String.valueOf(e.getMessage()));
        }
    }

    private Optional<String> findRunningPeer(String address) {
        return cluster.findHostByAddress(address).filter(cluster.members()::containsKey);
    }

    private static ProbeResult toResult(Optional<String> failure) {
        return failure.isEmpty() ? new ProbeResult.ProbeSuccess() : new ProbeResult.ProbeFailure(failure.get());
    }

    /** Checks the local API server as /readyz does, which includes checking etcd. */
    private Optional<String> checkApiServer() {
        if (!services.containers.contains(API_SERVER) && !node.serviceManager().isRunning(API_SERVER + ".service")) {
            return Optional.of("connection refused");
        }
        return toFailureMessageIfFalse(
                cluster.isEtcdAvailableTo(node.name()), "the API server returned 500: etcd is not ready");
    }

    private List<String> findOtherApiServers() {

        return cluster.apiServers().stream()
                .filter(other -> !other.equals(node.name()) && cluster.isEtcdAvailableTo(other))
                .filter(cluster.availabilityTracker()::canReachEtcd)
                .toList();
    }

    private Optional<String> findMissingPrerequisite(List<StartupRequirement> needs) {
        return needs.stream()
                .flatMap(need ->
                        host
                                .findMissingPrerequisiteReason(need)
                                .map(reason -> need.describe() + ": " + reason)
                                .stream())
                .findFirst();
    }

    private static Optional<String> toFailureMessageIfFalse(boolean holds, String found) {
        return holds ? Optional.empty() : Optional.of(found);
    }

    /** Returns the virtual time at which the probe succeeds, assuming the awaited change is already under way. */
    Duration computeEarliestSuccessTime(Probe probe) {
        var time = cluster.virtualClock();
        var prefix = node.name() + "/";
        return switch (probe) {
            case ControlPlaneProbe.ContainerStoppedProbe(var name) -> time.getEventTime(prefix + name);
            case ControlPlaneProbe.ContainerRunningProbe(var name) -> time.getEventTime(prefix + name);
            case ControlPlaneProbe.ApiServerRedundancyProbe _ ->
                findOtherApiServers().stream()
                        .map(other -> time.getEventTime(other + "/" + ControlPlaneServices.READY))
                        .min(Duration::compareTo)
                        .orElse(Duration.ZERO);
            case ControlPlaneProbe.MemberStateProbe _,
                    ControlPlaneProbe.MemberWritableProbe _,
                    ControlPlaneProbe.MemberVersionProbe _,
                    ControlPlaneProbe.KeyExistenceProbe _,
                    ControlPlaneProbe.KeyCountProbe _,
                    ControlPlaneProbe.MetricThresholdProbe _ -> time.getEventTime(prefix + ControlPlaneServices.MEMBER);
            case ControlPlaneProbe.MemberConsistencyProbe _,
                    ControlPlaneProbe.BestEffortConsistencyProbe _,
                    ControlPlaneProbe.QuorumSafetyProbe _,
                    ControlPlaneProbe.MemberRollbackSafetyProbe _ ->
                cluster.members().keySet().stream()
                        .map(other -> time.getEventTime(other + "/" + ControlPlaneServices.MEMBER))
                        .max(Duration::compareTo)
                        .orElse(Duration.ZERO);
            case ControlPlaneProbe.AuthenticatedApiRequestProbe _ ->
                time.getEventTime(prefix + ControlPlaneServices.SERVES);
            case Probe.HttpsHealthProbe _,
                    ControlPlaneProbe.LeaseRenewalProbe _,
                    ControlPlaneProbe.KubeletHeartbeatProbe _ -> time.getEventTime(prefix + ControlPlaneServices.READY);
            case ControlPlaneProbe.PeerPortOpenProbe peer ->
                findEventTimeOnHost(peer.host(), ControlPlaneServices.PEERS);
            case ControlPlaneProbe.PeerPortClosedProbe peer ->
                findEventTimeOnHost(peer.host(), ControlPlaneServices.STOPPED);
            case Probe.FileUnlockedProbe _ -> time.getEventTime(prefix + ControlPlaneServices.STOPPED);
            case Probe.PathExistsProbe _,
                    Probe.PathAbsentProbe _,
                    Probe.SystemdUnitActiveProbe _,
                    Probe.SystemdUnitInactiveProbe _,
                    Probe.SystemdUnitPropertyProbe _,
                    Probe.ExecProbe _,
                    Probe.ProcessLoadedFileProbe _,
                    PluginProbe _ -> Duration.ZERO;
        };
    }

    private Duration findEventTimeOnHost(String address, String milestone) {
        return cluster.findHostByAddress(address)
                .map(other -> cluster.virtualClock().getEventTime(other + "/" + milestone))
                .orElse(Duration.ZERO);
    }
}
