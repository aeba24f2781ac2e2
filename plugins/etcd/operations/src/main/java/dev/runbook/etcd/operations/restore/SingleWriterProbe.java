package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.action.SshTunnelProbe;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.probes.AuthenticatedApiRequestProbe;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a restore lets no pod run twice on a volume that is meant for one writer. Fails only while the host's API
 * server accepts writes, because nobody can stop a pod otherwise.
 *
 * @param members the endpoints through which the host may reach the data, in the order in which they are tried
 */
@StoredName("probe.single-writer")
public record SingleWriterProbe(
        RestoredVolumes snapshot,
        List<EtcdConnectionConfig> members,
        Probe.HttpsHealthProbe ready,
        Optional<EtcdConnectionConfig.ClientCertificate> identity)
        implements SshTunnelProbe {
    static final String CODE = "pod-runs-twice";

    private static final Duration API_TIMEOUT = Duration.ofSeconds(5);

    /** What one host has observed. */
    sealed interface Finding {}

    /** @param acceptsWrites whether the API accepts writes. Observed only if there are pods. */
    record Compared(List<StoredPod> pods, boolean acceptsWrites) implements Finding {}

    record NotCompared(String reason, boolean apiAnswers) implements Finding {}

    /** Returns the probe for a host with an API server. */
    static Optional<SingleWriterProbe> of(HostFacts host, RestoredVolumes snapshot) {
        return ApiServerAddress.of(host)
                .map(address -> new SingleWriterProbe(
                        snapshot, listEndpoints(host), address.createReadinessProbe(), address.identity()));
    }

    private static List<EtcdConnectionConfig> listEndpoints(HostFacts host) {
        var endpoints = new ArrayList<EtcdConnectionConfig>();
        host.member().ifPresent(member -> endpoints.add(member.access()));
        var server = ApiServerFacts.of(host).orElseThrow();
        for (var url : server.flag("etcd-servers").orElse("").split(",", -1)) {
            EtcdConnectionConfig.fromUrl(url, Optional.of(server.findEtcdTlsFiles()))
                    .filter(access ->
                            endpoints.stream().noneMatch(known -> known.url().equals(access.url())))
                    .ifPresent(endpoints::add);
        }
        return endpoints;
    }

    @Override
    public String describe() {
        return "no pod would run twice on a volume that is meant for one writer";
    }

    @Override
    public String describeProgress() {
        return "checking the pods that write to persistent volumes";
    }

    /** The probe also passes once the API server has stopped. */
    @Override
    public boolean holdsThroughoutStep() {
        return true;
    }

    @Override
    public ProbeResult evaluate(TunnelledMemberConnector connector, Duration timeout) throws NodeUnreachableException {
        return switch (observe(connector.node())) {
            case Compared(var pods, var _) when pods.isEmpty() -> new ProbeResult.ProbeSuccess();
            case Compared(var pods, var acceptsWrites)
            when acceptsWrites ->
                new ProbeResult.ProbeFailure(
                        CODE + ": " + describeDanger(pods) + "\nAfter the rollback, " + advise(pods), true);
            case Compared(var pods, var _) -> new ProbeResult.ProbeSuccess(Optional.of(describeDanger(pods)));
            case NotCompared(var reason, var apiAnswers) ->
                apiAnswers
                        ? new ProbeResult.ProbeFailure(
                                CODE + ": cannot read the current pods: " + reason + "\nTo restore without this check, "
                                        + AcceptanceHint.format(CODE),
                                true)
                        : new ProbeResult.ProbeSuccess();
        };
    }

    Finding observe(Node node) throws NodeUnreachableException {
        Finding best = new NotCompared("the host has no etcd endpoint", false);
        for (var access : members) {
            var found = compare(node, access, snapshot);
            if (found instanceof Compared(var pods, var acceptsWrites) && acceptsWrites) {
                return new Compared(pods, !pods.isEmpty() && answers(node));
            }
            best = best instanceof Compared ? best : found;
            // The other members matter only if the API server responds, because it may then write through one of them.
            if (!answers(node)) {
                return best;
            }
        }
        return best instanceof NotCompared(var reason, var _) ? new NotCompared(reason, !members.isEmpty()) : best;
    }

    /** Compares the snapshot with one member. The result says whether etcd accepts writes. */
    static Finding compare(Node node, EtcdConnectionConfig access, RestoredVolumes snapshot)
            throws NodeUnreachableException {
        try (var member = EtcdMemberClient.open(node, access)) {
            boolean hasLeader = member.readStatus().leaderId().isPresent();
            var pods = snapshot.findDuplicatedPods(member, hasLeader);
            return new Compared(
                    pods, hasLeader && (pods.isEmpty() || member.listAlarms().isEmpty()));
        } catch (MemberUnreachableException e) {
            return new NotCompared(String.valueOf(e.getMessage()), false);
        }
    }

    /** An API server that is not ready may still serve requests. */
    boolean answers(Node node) throws NodeUnreachableException {
        var probe = identity.<Probe>map(own -> new AuthenticatedApiRequestProbe(ready, own))
                .orElse(ready);
        return node.evaluateProbe(probe, API_TIMEOUT) instanceof ProbeResult.ProbeSuccess;
    }

    static String describeDanger(List<StoredPod> pods) {
        return "the restore can start a second writer on the volumes of these pods while they are still running: "
                + pods.stream().map(StoredPod::describe).collect(Collectors.joining(", "));
    }

    static String advise(List<StoredPod> pods) {
        return "stop the pods, and repeat the restore, which brings back the workloads of the snapshot. If an operator"
                + " or an autoscaler replaces the pods, pause it first."
                + Stream.concat(
                                pods.stream().map(StoredPod::formatStopCommand),
                                pods.stream().map(StoredPod::formatWaitCommand))
                        .distinct()
                        .map(command -> "\n  " + command)
                        .collect(Collectors.joining())
                + "\nTo accept that two writers can corrupt a volume, " + AcceptanceHint.format(CODE);
    }

    @Override
    public ProbeResult simulateOn(SimulatedControlPlane host) {
        return new ProbeResult.ProbeSuccess();
    }
}
