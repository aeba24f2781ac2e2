package dev.runbook.engine.controller.planning;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.HostConnector;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.runtime.plan.UnreachableHostPolicy;
import dev.runbook.engine.transport.ChangedHostKeyException;
import dev.runbook.engine.transport.ConnectionAttempts;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.ShellRefusedException;
import dev.runbook.engine.transport.UnknownHostKeyException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Tries the hosts that the user has declared unreachable, while a run is planned and confirmed without them. The run
 * may only prepare an outage until {@link #confirmUnreachable} has returned no errors.
 */
public final class ExcludedHosts {
    public static final ExcludedHosts NONE =
            new ExcludedHosts(new NodeSet(new LinkedHashMap<>()), new NodeSet(new LinkedHashMap<>()));

    private final ConnectionAttempts duringPlanning;

    /** The attempts directly before the run. They reuse a failure from planning only if it is recent and no prompt has followed it. */
    private final ConnectionAttempts beforeRun;

    private boolean isRetried;

    private ExcludedHosts(NodeSet first, NodeSet second) {
        duringPlanning = new ConnectionAttempts(first);
        beforeRun = new ConnectionAttempts(second);
    }

    /** Starts the attempts in the background. */
    static ExcludedHosts start(HostConnector connector, List<InventoryHost> hosts) throws UsageException {
        // A question from the background could take the answer that is meant for the plan.
        var silent = connector.withKnownHostKeysOnly();
        if (hosts.isEmpty() || silent.isSimulated(hosts)) {
            return NONE;
        }

        var excluded = new ExcludedHosts(silent.open(hosts), silent.open(hosts));
        // Only the results are needed, so each node is closed as soon as its attempt ends.
        try (var attempts = excluded.duringPlanning) {
            attempts.connect(excluded.names());
        }
        return excluded;
    }

    Set<String> names() {
        return duringPlanning.nodes().nodes().keySet();
    }

    /** Returns the reasons for which the hosts have failed so far. */
    List<Problem> listFailures() {
        return FactCollector.describeConnectionFailures(duringPlanning.results());
    }

    /** Returns an error for each host that has responded so far. Does not wait. */
    public List<Problem> findRespondingHosts(Facts facts) {
        for (var attempts : List.of(duringPlanning, beforeRun)) {
            var results = attempts.results();
            var responding = new HashSet<>(results.connected());
            results.failures().forEach((host, failure) -> {
                if (failure instanceof UnknownHostKeyException
                        || failure instanceof ChangedHostKeyException
                        || failure instanceof ShellRefusedException) {
                    responding.add(host);
                }
            });
            var errors = UnreachableHostPolicy.findReachableExcludedHosts(
                    names(), responding, FactCollector.describeConnectionFailures(results), facts);
            if (!errors.isEmpty()) {
                return errors;
            }
        }
        return List.of();
    }

    /** Waits until the first attempt for each host has ended. */
    void awaitFirstAttempts(Function<NodeSet, ProgressTracker> display) {
        if (!duringPlanning.results().pending().isEmpty()) {
            try (var progress = display.apply(duringPlanning.nodes())) {
                var _ = duringPlanning.await(progress::onHostFinished);
            }
        }
    }

    /** Starts the attempts that follow the confirmation of the run, unless a host has already responded. */
    void retryInBackground(Facts facts) {
        if (!names().isEmpty() && !isRetried && findRespondingHosts(facts).isEmpty()) {
            isRetried = true;
            try (beforeRun) {
                beforeRun.connect(names());
            }
        }
    }

    boolean hasPendingAttempts() {
        return !beforeRun.results().pending().isEmpty();
    }

    /** Waits until each host has failed a complete and recent attempt. Returns an error for each other host. */
    List<Problem> confirmUnreachable(Facts facts, Function<NodeSet, ProgressTracker> display) {
        retryInBackground(facts);
        if (!names().isEmpty() && findRespondingHosts(facts).isEmpty()) {
            try (var progress = display.apply(beforeRun.nodes())) {
                var _ = beforeRun.await(progress::onHostFinished);
                var _ = duringPlanning.await();
            }
        }
        return findRespondingHosts(facts);
    }
}
