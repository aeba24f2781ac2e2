package dev.runbook.etcd.doctor.evidence;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.doctor.evidence.Kubectl.RequestFailedException;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.DryRunWrite;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.LoggedError;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.RunningProcess;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.SkippedCheck;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.Symptom;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Observes whether the control plane does its job, on all hosts concurrently.
 *
 * @param onHostLost receives each host that stops responding, on that host's thread
 */
record ServiceCollector(NodeSet nodes, ClusterFacts facts, BiConsumer<String, NodeUnreachableException> onHostLost) {
    private static final String CLUSTER_CHECKS = "the endpoint, writes, Leases, nodes and pods";

    @FunctionalInterface
    private interface HostTask {
        List<? extends ServiceObservation> run() throws NodeUnreachableException, RequestFailedException;
    }

    /** Returns whether members have answered, and none of them has a leader. A timeout does not show that. */
    static boolean lacksLeader(ClusterFacts facts) {
        return facts.memberStatuses().findAny().isPresent()
                && facts.memberStatuses().allMatch(status -> status.leaderId().isEmpty());
    }

    private Map<String, HostServiceCollector> createCollectors() {
        var collectors = new LinkedHashMap<String, HostServiceCollector>();
        facts.hosts().values().stream()
                .filter(host -> host.identity().uid() == 0)
                .forEach(host -> collectors.put(
                        host.host(), new HostServiceCollector(nodes.node(host.host()), host, lacksLeader(facts))));
        return collectors;
    }

    /** Observes only the processes and their health checks, which takes one round trip and no kubectl. */
    ServiceEvidence collectProcesses() {
        var collectors = createCollectors().entrySet();
        return new ServiceEvidence(
                runAll(collectors, entry -> run(entry.getKey(), entry.getValue()::collectProcesses)));
    }

    private static <T> List<ServiceObservation> runAll(
            Collection<T> items, Function<T, List<ServiceObservation>> work) {
        var results = NodeSet.runInParallel(items, work).values();
        return results.stream().flatMap(List::stream).toList();
    }

    ServiceEvidence collect() {
        var collectors = createCollectors();
        var found =
                new ArrayList<>(runAll(collectors.entrySet(), entry -> run(entry.getKey(), entry.getValue()::collect)));
        var ready = collectors.values().stream()
                .flatMap(collector -> collector.ownServer().stream())
                .toList();
        var writable = ready.stream()
                .filter(server -> found.contains(new DryRunWrite(server.host().name(), "Pod", Optional.empty())))
                .toList();
        var servers = writable.isEmpty() ? ready : writable;
        var apiHosts = new ArrayList<>(facts.hosts().values());
        apiHosts.removeIf(host -> ApiServerFacts.of(host).isEmpty());
        if (apiHosts.isEmpty()) {
            found.add(new SkippedCheck("Kubernetes", Optional.empty(), "no examined host has an API server"));
        } else if (servers.isEmpty()) {
            var reason = lacksLeader(facts) ? "no etcd member has a leader" : "no API server could be queried";
            found.add(new SkippedCheck(CLUSTER_CHECKS, Optional.empty(), reason));
        }
        var errors = new ServiceEvidence(found).stream(LoggedError.class).toList();
        found.addAll(runAll(servers, server -> {
            var host = facts.of(server.host().name());
            var tasks = List.<HostTask>of(
                    () -> new ClusterObjectReader(server).readControlPlane(apiHosts),
                    new ExtensionReader(server)::read,
                    () -> new ControllerReader(server).readWork(host.identity().clock()),
                    () -> new ControllerReader(server).readPermissions(errors),
                    () -> HostServiceCollector.writeOtherKinds(server),
                    () -> new ClusterObjectReader(server).readKubeadmPin());
            // Any server can answer these requests, so the servers share them.
            var results = new ArrayList<ServiceObservation>();
            for (int index = servers.indexOf(server); index < tasks.size(); index += servers.size()) {
                results.addAll(run(host.host(), tasks.get(index)));
            }
            return results;
        }));
        return new ServiceEvidence(found);
    }

    /** Describes a process that has exited, with the message that it left in its log. */
    List<ServiceObservation> describeExit(RunningProcess process, Clock clock) {
        return run(process.host(), () -> {
            var evidence = "The process exited about " + process.age().toSeconds()
                    + " s after its start. Earlier restarts: " + process.restarts() + ".";
            var message = new HostEvidenceCollector(nodes, facts.of(process.host()), clock)
                    .readLog(process.component(), Instant.MIN)
                    .findMostRelevantMessage();
            return List.of(new Symptom(process.host(), process.component(), "keeps restarting", evidence)
                    .withLoggedError(message));
        });
    }

    private List<ServiceObservation> run(String host, HostTask task) {
        try {
            return List.copyOf(task.run());
        } catch (NodeUnreachableException e) {
            onHostLost.accept(host, e);
            return List.of();
        } catch (RequestFailedException e) {
            return List.of(
                    new Symptom(host, API_SERVER, "fails to list objects", String.valueOf(e.getMessage())),
                    new SkippedCheck("some objects", Optional.empty(), "a request failed"));
        }
    }
}
