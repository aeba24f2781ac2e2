package dev.runbook.etcd.cluster.discovery;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.HostPlanFile;
import dev.runbook.engine.transport.ConnectionAttempts;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.discovery.ClusterDiscoverer.Connector;
import dev.runbook.etcd.cluster.discovery.ClusterDiscoverer.HostKeyPolicy;
import dev.runbook.etcd.cluster.discovery.ClusterDiscoverer.HostReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the address of each host of a run. An address that worked on the run's controller may not work here, or may be
 * the alias of another machine, so each host is asked whether it stores the run under the expected name.
 */
final class RunHostLocator<E extends Exception> {
    /** What an address has shown, from the worst to the best. */
    private enum Match {
        OTHER_HOST,
        UNREACHABLE,
        REACHABLE,
        CONFIRMED
    }

    private record Attempt(String address, Match match, Optional<String> failure) {}

    private final Connector<E> connector;
    private final HostReader reader;
    private final HoldingRun run;
    private final Map<String, Attempt> best = new HashMap<>();

    RunHostLocator(Connector<E> connector, HostReader reader, HoldingRun run) {
        this.connector = connector;
        this.reader = reader;
        this.run = run;
    }

    /** Returns the hosts by name. {@code seed} is the address of the host whose record was read. */
    List<DiscoveredHost> locate(String seed, Predicate<String> hasSshConfig) throws E {
        var recorded = run.listRecordedHosts();
        best.put(run.findOwnName().orElseThrow(), new Attempt(seed, Match.CONFIRMED, Optional.empty()));
        var candidates = new TreeMap<String, Iterator<String>>();
        recorded.forEach((name, host) -> candidates.put(
                name,
                Stream.concat(Stream.of(name).filter(hasSshConfig), host.addresses().stream())
                        .distinct()
                        .iterator()));
        for (var next = takeNextAddresses(candidates); !next.isEmpty(); next = takeNextAddresses(candidates)) {
            examine(next);
        }
        var hosts = new ArrayList<DiscoveredHost>();
        recorded.forEach((name, host) -> {
            var attempt = Optional.ofNullable(best.get(name));
            hosts.add(new DiscoveredHost(
                    name,
                    attempt.filter(found -> found.match() != Match.OTHER_HOST).map(Attempt::address),
                    host.groups().contains("etcd") ? Optional.of("") : Optional.empty(),
                    host.groups().contains("kube_control_plane"),
                    attempt.map(Attempt::failure).orElse(Optional.of("the run has recorded no address"))));
        });
        return hosts;
    }

    /** Returns the next address to try for each host that is not confirmed. */
    private Map<String, String> takeNextAddresses(Map<String, Iterator<String>> candidates) {
        var next = new TreeMap<String, String>();
        candidates.forEach((name, addresses) -> {
            var attempt = best.get(name);
            if ((attempt == null || attempt.match() != Match.CONFIRMED) && addresses.hasNext()) {
                next.put(name, addresses.next());
            }
        });
        return next;
    }

    private void examine(Map<String, String> addresses) throws E {
        // The first host has the same login settings, and their problems were reported for it.
        var fleet = connector.open(
                addresses.values().stream().distinct().toList(), HostKeyPolicy.AS_REQUESTED, new ArrayList<>());
        try (var attempts = ConnectionAttempts.start(fleet)) {
            reader.await(attempts);
            var failures = attempts.results().failures();
            var results = NodeSet.runInParallel(addresses.keySet(), name -> {
                var address = Objects.requireNonNull(addresses.get(name));
                var failure = failures.get(address);
                return failure == null ? identify(fleet.node(address), name) : describeFailure(address, failure);
            });
            results.forEach((name, attempt) -> best.merge(
                    name, attempt, (earlier, later) -> later.match().compareTo(earlier.match()) > 0 ? later : earlier));
        }
    }

    private Attempt identify(Node node, String name) {
        try {
            var stored = RunOwnershipTransfer.findReadablePlan(node, run.id())
                    .flatMap(HostPlanFile.StoredPlan::findSourceHost);
            if (stored.isPresent() && !stored.get().equals(name)) {
                return new Attempt(
                        node.name(), Match.OTHER_HOST, Optional.of(node.name() + " belongs to " + stored.get()));
            }
            boolean isConfirmed =
                    stored.isPresent() || !run.plan().began().hosts().contains(name);
            return new Attempt(node.name(), isConfirmed ? Match.CONFIRMED : Match.REACHABLE, Optional.empty());
        } catch (NodeUnreachableException e) {
            return describeFailure(node.name(), e);
        }
    }

    private static Attempt describeFailure(String address, NodeUnreachableException failure) {
        return new Attempt(address, Match.UNREACHABLE, Optional.of(failure.formatMessageWithoutHost(address)));
    }
}
