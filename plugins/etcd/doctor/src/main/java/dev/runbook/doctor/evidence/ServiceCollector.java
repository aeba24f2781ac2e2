package dev.runbook.doctor.evidence;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.controlplane.facts.ApiServerFacts;
import dev.runbook.controlplane.facts.ClusterFacts;
import dev.runbook.doctor.evidence.ServiceObservation.DryRunWrite;
import dev.runbook.doctor.evidence.ServiceObservation.RunningProcess;
import dev.runbook.doctor.evidence.ServiceObservation.SkippedCheck;
import dev.runbook.doctor.evidence.ServiceObservation.Symptom;
import dev.runbook.transport.NodeSet;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Observes whether the control plane does its job, on all hosts concurrently.
 *
 * @param onHostLost receives each host that stops responding, on that host's thread
 */
record ServiceCollector(NodeSet nodes, ClusterFacts facts, BiConsumer<String, NodeUnreachableException> onHostLost) {
    private static final String CLUSTER_CHECKS = "the endpoint, writes, Leases, nodes and pods";

    @FunctionalInterface
    private interface HostTask {
        List<? extends ServiceObservation> run() throws NodeUnreachableException;
    }

    @FunctionalInterface
    private interface ServerTask {
        List<? extends ServiceObservation> run(Kubectl server) throws NodeUnreachableException;
    }

    private Map<String, HostServiceCollector> createCollectors() {
        var collectors = new LinkedHashMap<String, HostServiceCollector>();
        facts.hosts().values().stream()
                .filter(host -> host.identity().uid() == 0)
                .forEach(host -> collectors.put(host.host(), new HostServiceCollector(nodes.node(host.host()), host)));
        return collectors;
    }

    /** Observes only the processes and their health checks, which takes one round trip and no kubectl. */
    ServiceEvidence collectProcesses() {
        return new ServiceEvidence(NodeSet.runInParallel(
                        createCollectors().entrySet(), entry -> run(entry.getKey(), entry.getValue()::collectProcesses))
                .values()
                .stream()
                .flatMap(List::stream)
                .toList());
    }

    ServiceEvidence collect() {
        var collectors = createCollectors();
        var found = new ArrayList<ServiceObservation>();
        NodeSet.runInParallel(collectors.entrySet(), entry -> run(entry.getKey(), entry.getValue()::collect))
                .values()
                .forEach(found::addAll);
        var writable = new ServiceEvidence(found)
                .stream(DryRunWrite.class)
                        .filter(write -> write.error().isEmpty())
                        .map(DryRunWrite::host)
                        .toList();
        var ready = collectors.values().stream()
                .flatMap(collector -> collector.ownServer().stream())
                .toList();
        var servers = writable.isEmpty()
                ? ready
                : ready.stream()
                        .filter(server -> writable.contains(server.host().name()))
                        .toList();
        var apiHosts = facts.hosts().values().stream()
                .filter(host -> ApiServerFacts.of(host).isPresent())
                .toList();
        if (servers.isEmpty()) {
            found.add(
                    apiHosts.isEmpty()
                            ? new SkippedCheck("Kubernetes", Optional.empty(), "no examined host has an API server")
                            : new SkippedCheck(CLUSTER_CHECKS, Optional.empty(), "no API server could be queried"));
        }
        // Any server can answer these requests, so the servers share them.
        var tasks = List.<ServerTask>of(
                server -> new ClusterObjectReader(server).readControlPlane(apiHosts),
                server -> new ClusterObjectReader(server).readAdmission(),
                HostServiceCollector::writeOtherKinds);
        NodeSet.runInParallel(
                        servers,
                        server -> run(server.host().name(), () -> {
                            var results = new ArrayList<ServiceObservation>();
                            for (int index = servers.indexOf(server); index < tasks.size(); index += servers.size()) {
                                results.addAll(tasks.get(index).run(server));
                            }
                            return results;
                        }))
                .values()
                .forEach(found::addAll);
        return new ServiceEvidence(found);
    }

    /** Describes a process that has exited, with the message that it left in its log. */
    List<ServiceObservation> describeExit(RunningProcess process, Clock clock) {
        return run(process.host(), () -> {
            var evidence = new ArrayList<String>();
            evidence.add("The process exited about " + process.age().toSeconds()
                    + " s after its start. Earlier restarts: " + process.restarts() + ".");
            new HostEvidenceCollector(nodes, facts.of(process.host()), clock)
                    .readLog(process.component(), Instant.MIN)
                    .findMostRelevantMessage()
                    .ifPresent(message -> evidence.add(process.component() + " log: " + message));
            return List.of(new Symptom(process.host(), process.component(), "keeps restarting", evidence, false));
        });
    }

    private List<ServiceObservation> run(String host, HostTask task) {
        try {
            return List.copyOf(task.run());
        } catch (NodeUnreachableException e) {
            onHostLost.accept(host, e);
            return List.of();
        }
    }
}
