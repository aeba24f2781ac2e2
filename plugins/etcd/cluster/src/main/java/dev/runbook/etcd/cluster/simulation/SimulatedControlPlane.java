package dev.runbook.etcd.cluster.simulation;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;
import static java.util.stream.Collectors.joining;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.simulator.HostModel;
import dev.runbook.engine.runtime.simulator.SimulatedFileSystem;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.SystemdUnit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The etcd member, the kubelet and the control plane components of one simulated host. A host may have none of them. */
public final class SimulatedControlPlane implements HostModel, MemberConnector {

    final SimulatedNode node;
    final SimulatedFileSystem tree;
    final ControlPlaneServices services;

    /** The missing startup prerequisites, each with a reason. All other prerequisites are assumed to be met. */
    final Map<StartupRequirement, String> missingPrerequisites = new HashMap<>();

    /** The on-disk data of members whose cluster has lost quorum. */
    final List<MemberDataOnDisk> surviving = new ArrayList<>();

    private final SimulatedCluster cluster;
    private final SimulatedDataDirectory dataDirectory;
    private final Set<Integer> restoredInodes = new HashSet<>();
    private long actionNumber;

    SimulatedControlPlane(SimulatedNode node, SimulatedCluster cluster) {
        this.node = node;
        this.cluster = cluster;
        this.tree = node.fileSystem();
        this.services = new ControlPlaneServices(node, cluster);
        this.dataDirectory = new SimulatedDataDirectory(this);
    }

    public static SimulatedControlPlane of(SimulatedHost host) {
        return host.model(SimulatedControlPlane.class);
    }

    public SimulatedCluster cluster() {
        return cluster;
    }

    public SimulatedNode node() {
        return node;
    }

    public SimulatedFileSystem fileSystem() {
        return tree;
    }

    public ControlPlaneServices services() {
        return services;
    }

    public SimulatedKubelet kubelet() {
        return services.kubelet;
    }

    /** Returns the sequence number of the current action. */
    public long actionNumber() {
        return actionNumber;
    }

    /** Returns the modifiable set of the inodes of the directories that snapshot restores have created. */
    public Set<Integer> restoredInodes() {
        return restoredInodes;
    }

    /** Returns the virtual time of an event on this host. See {@link SimulatedCluster#getEventTime}. */
    public Duration getEventTime(String event) {
        return cluster.getEventTime(node.name(), event);
    }

    /** Checks the local API server as /readyz does, which includes checking etcd. */
    public ProbeResult checkApiServer() {
        if (!services.containers.contains(API_SERVER) && !node.serviceManager().isRunning(API_SERVER + ".service")) {
            return new ProbeResult.ProbeFailure("connection refused");
        }
        return cluster.isEtcdAvailableTo(node.name())
                ? new ProbeResult.ProbeSuccess()
                : new ProbeResult.ProbeFailure("the API server returned 500: etcd is not ready");
    }

    /** Returns the names of the running static pod containers. */
    public Set<String> runningContainerNames() {
        return Collections.unmodifiableSet(services.containers);
    }

    /** Restarts the kubelet, even if it was stopped. */
    public void restartKubelet() {
        services.restartKubelet();
    }

    public Optional<String> findMissingPrerequisiteReason(StartupRequirement need) {
        return Optional.ofNullable(missingPrerequisites.get(need));
    }

    @Override
    public EtcdMemberClient open(EtcdConnectionConfig access) throws NodeUnreachableException {
        node.requireReachable();
        return createMemberClient(access);
    }

    /** Returns a client that connects from this host, whether or not the controller can reach the host. */
    public SimulatedMemberClient createMemberClient(EtcdConnectionConfig access) {
        boolean own = access.host().equals("127.0.0.1") || access.host().equals("localhost");
        var host = own
                ? node.name()
                : cluster.findHostByAddress(access.host()).orElse("no simulated host has the address " + access.host());
        return new SimulatedMemberClient(cluster, host, access, node.name());
    }

    public SimulatedEtcdStore findStore(EtcdConnectionConfig access) throws MemberUnreachableException {
        return createMemberClient(access).store();
    }

    @Override
    public Optional<ActionResult> interceptFetch(TransferAction.FetchFile fetch) {
        return dataDirectory.fetchMemberData(fetch);
    }

    @Override
    public Optional<ProbeResult> interceptProbe(Probe probe) {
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
        return probe instanceof Probe.HttpsHealthProbe ? Optional.of(checkApiServer()) : Optional.empty();
    }

    @Override
    public Optional<HostQueryResult> interceptQuery(HostQuery query) {
        return dataDirectory.intercept(query);
    }

    @Override
    public Optional<Duration> estimateDuration(Action action) {
        return action instanceof TimedAction timed ? Optional.of(timed.simulatedDuration()) : Optional.empty();
    }

    @Override
    public Duration computeEarliestSuccessTime(Probe probe) {
        if (probe instanceof TimedProbe timed) {
            return timed.computeEarliestSuccessTime(this);
        }
        if (probe instanceof Probe.HttpsHealthProbe) {
            return getEventTime(ControlPlaneServices.READY);
        }
        return probe instanceof Probe.FileUnlockedProbe ? getEventTime(ControlPlaneServices.STOPPED) : Duration.ZERO;
    }

    @Override
    public void onActionStart(long number) {
        actionNumber = number;
        cluster.availabilityTracker().onActionStart(node.name(), number);
    }

    @Override
    public void onActionEnd() {
        services.kubelet.syncPods();
    }

    @Override
    public boolean onUnitStart(String unit) {
        return services.onUnitStart(unit);
    }

    @Override
    public void onUnitStop(String unit) {
        services.onUnitStop(unit);
    }

    @Override
    public void onShutdown() {
        services.onShutdown();
    }

    @Override
    public Optional<String> findServiceUsing(String path) {
        return services.affectsRunningMember(path) ? Optional.of("a running member") : Optional.empty();
    }

    @Override
    public String maskGeneratedValues(String content) {
        return cluster.memberLists.maskAddedMemberIds(content);
    }

    @Override
    public State captureState() {
        return new RunningServices(
                List.copyOf(services.containers),
                maskGeneratedValues(String.valueOf(cluster.members().get(node.name()))));
    }

    @Override
    public void applyDropIn(Map<String, String> properties, String text) {
        ControlPlaneServices.applyStopTimeout(properties, text);
        try {
            var before = SystemdUnit.parseSystemctlShowOutput(MemberStartOutcome.formatProperties(properties));
            var after = before.withDropIn(text);
            if (!after.command().equals(before.command())) {
                var path = after.command().getFirst().value();
                properties.put(
                        "ExecStart",
                        "{ path=" + path + " ; argv[]=" + after.formatCommand()
                                + " ; ignore_errors=no ; start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ;"
                                + " status=0/0 }");
            }
            if (!after.environment().equals(before.environment())) {
                properties.put(
                        "Environment",
                        after.environment().entrySet().stream()
                                .map(variable -> variable.getValue().contains(" ")
                                        ? "\"" + variable.getKey() + "=" + variable.getValue() + "\""
                                        : variable.getKey() + "=" + variable.getValue())
                                .collect(joining(" ")));
            }
            if (!after.environmentFiles().equals(before.environmentFiles())) {
                properties.put(
                        "EnvironmentFiles",
                        after.environmentFiles().stream()
                                .map(file -> file.path() + " (ignore_errors=" + (file.optional() ? "yes)" : "no)"))
                                .collect(joining("\n")));
            }
        } catch (MemberConfigException noCommand) {
            // Ignore the drop-in, because the simulation does not know the command line of this systemd unit (for
            // example, the kubelet).
        }
    }

    private record RunningServices(List<String> containers, String member) implements State {
        @Override
        public List<String> describeDifferences(String host, State expected) {
            var other = (RunningServices) expected;
            var differences = new ArrayList<String>();
            if (!containers.equals(other.containers)) {
                differences.add(host + " runs containers " + containers + " instead of " + other.containers);
            }
            if (!member.equals(other.member)) {
                differences.add(
                        host + " runs etcd member " + member + " instead of the expected member " + other.member);
            }
            return differences;
        }
    }
}
