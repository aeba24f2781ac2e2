package dev.runbook.etcd.doctor.rounds;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.hosts.HostConnector;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.transport.ConnectionAttempts;
import dev.runbook.engine.transport.ConnectionFailedException;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.doctor.diagnosis.Diagnoser;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis;
import dev.runbook.etcd.doctor.diagnosis.HostSummary;
import dev.runbook.etcd.doctor.diagnosis.ShellCommandBuilder;
import dev.runbook.etcd.doctor.evidence.Evidence;
import dev.runbook.etcd.doctor.evidence.EvidenceCollector;
import dev.runbook.etcd.doctor.evidence.ServiceEvidence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The connections to the control plane hosts of an inventory, for gathering evidence and diagnosing it.
 *
 * <p>The hosts that respond are examined while the attempts to reach the other hosts still run. That evidence assumes
 * that those attempts will time out, and is discarded unless they do.
 */
public final class DoctorSession implements AutoCloseable {
    public static final Duration DEFAULT_EXPIRY_WARNING = Duration.ofDays(30);

    private final Map<String, HostConnectionConfig> hosts;
    private final EvidenceCollector collector;
    private final HostConnector connector;
    private final Supplier<ShellCommandBuilder> commands;
    private final ConnectionAttempts attempts;
    private final Listener listener;

    /** The hosts that were still pending when they were left out of an examination. */
    private final Set<String> assumedUnreachable = new HashSet<>();

    private boolean waitsForAllHosts;

    /** Shows the progress of the examinations. */
    public interface Listener {
        /** Returns a tracker for one wait for the hosts. */
        ProgressTracker trackProgress();

        /** Shows the result of an examination, during which the {@code pending} hosts had not responded yet. */
        void show(List<HostSummary> hosts, Set<String> pending);

        /** Removes the progress, because a diagnosis or a new examination follows. */
        void hide();

        void onNotice(String text);

        /** Returns whether a question to the user is waiting for its answer. */
        boolean isAsking();
    }

    /**
     * The evidence for one diagnosis.
     *
     * @param earlier the evidence from before a pause, if the conclusion needs confirmation
     */
    public record Observations(Evidence latest, Optional<Evidence> earlier) {}

    /** Gathers the evidence of a first examination, starting with {@link #collectEvidence}. */
    interface FirstExamination {
        Evidence gather() throws InterruptedException;
    }

    /**
     * Takes over the nodes of the collector, without connecting yet.
     *
     * @param hosts the connection of each host by name, in inventory order
     * @param connector the connector that has opened the nodes
     * @param commands supplies the builder of the commands that a diagnosis suggests
     */
    public DoctorSession(
            Map<String, HostConnectionConfig> hosts,
            EvidenceCollector collector,
            HostConnector connector,
            Supplier<ShellCommandBuilder> commands,
            Listener listener) {
        this.hosts = hosts;
        this.collector = collector;
        this.connector = connector;
        this.commands = commands;
        this.listener = listener;
        this.attempts = new ConnectionAttempts(collector.nodes());
    }

    EvidenceCollector collector() {
        return collector;
    }

    /** Allows a new attempt to reach the hosts whose connection has failed. */
    void forgetFailures() {
        connector.forgetFailures();
    }

    /** Returns whether evidence from the other session is valid for the inventory of this session. */
    boolean hasSameHostsAs(DoctorSession other) {
        return hosts.equals(other.hosts) && collector.groups().equals(other.collector.groups());
    }

    /**
     * Starts an attempt for each host that is not connected. Call this method after a pause too.
     *
     * @param known the problems that the caller has just found. A host whose connection failed is not tried again.
     */
    void connect(List<Problem> known) {
        var names = new ArrayList<>(hosts.keySet());
        names.removeAll(collector.findConnectionFailures(known).keySet());
        attempts.connect(names);
    }

    /** Gathers the evidence from the hosts that {@link #connect} reaches. */
    Evidence collectEvidence(List<Problem> known, Consumer<ClusterFacts> onFacts) {
        Evidence evidence;
        try (var progress = listener.trackProgress()) {
            attempts.awaitFirstConnection();
            var results = attempts.awaitPromptHosts(assumedUnreachable);
            // A question about a host key shows that the host responds.
            if (waitsForAllHosts || listener.isAsking()) {
                results = attempts.await();
            }
            results.failures().keySet().forEach(progress::onHostFinished);

            var problems = new ArrayList<>(known);
            problems.addAll(FactCollector.describeConnectionFailures(results));
            for (var host : results.pending()) {
                assumedUnreachable.add(host);
                problems.add(FactCollector.describeConnectionFailure(
                        host, new ConnectionFailedException("the host has not responded yet", "")));
            }
            reportEndsOfAttempts(results.pending(), progress);
            evidence = collector.collect(problems, progress::onHostFinished, onFacts);
        }
        listener.show(Diagnoser.summarizeHosts(evidence), attempts.results().pending());
        return evidence;
    }

    /** Marks each pending host as finished when its connection attempt ends, even during the examination. */
    private void reportEndsOfAttempts(Set<String> pending, ProgressTracker progress) {
        var _ = NodeSet.startAsync(() -> attempts.await(host -> {
            if (pending.contains(host)) {
                progress.onHostFinished(host);
            }
        }));
    }

    /** Returns newer evidence if the given evidence shows a state that is about to change. */
    Evidence awaitSettled(Evidence evidence) throws InterruptedException {
        if (hasAssumedHostConnected(Duration.ZERO) || Diagnoser.hasLastingFault(evidence, commands.get())) {
            return evidence;
        }
        return collector.awaitSettled(
                evidence,
                reason ->
                        listener.onNotice("Watching the cluster for up to " + ServiceEvidence.STARTUP_PERIOD.toSeconds()
                                + " s before a second examination, because " + reason + "."));
    }

    boolean needsConfirmation(Evidence evidence) {
        return Diagnoser.needsConfirmation(evidence, commands.get());
    }

    /** Examines the hosts after the given problems have refused a run. Does not wait for the cluster to settle. */
    public Observations observeAfter(List<Problem> known) throws InterruptedException {
        return observe(
                known, () -> collector.compareCopies(collectEvidence(known, _ -> {}), List.of(), Optional.empty()));
    }

    /** Examines the hosts. If the conclusion needs confirmation, pauses and examines all hosts again. */
    Observations observe(List<Problem> known, FirstExamination examination) throws InterruptedException {
        connect(known);
        var observations = observeDuringAttempts(examination, Set.of());
        if (observations.isPresent()) {
            return observations.get();
        }

        waitsForAllHosts = true;
        try {
            return observeDuringAttempts(examination, Set.of()).orElseThrow();
        } finally {
            waitsForAllHosts = false;
        }
    }

    /**
     * Like {@link #observe}, but returns empty if a host has responded too late to be examined.
     *
     * @param slow the hosts for which the caller has already waited
     */
    Optional<Observations> observeDuringAttempts(FirstExamination examination, Set<String> slow)
            throws InterruptedException {
        assumedUnreachable.clear();
        assumedUnreachable.addAll(slow);
        try {
            long start = System.nanoTime();
            var first = examination.gather();
            if (!needsConfirmation(first)) {
                return awaitAssumedFailures()
                        .map(failures -> new Observations(first.withConnectionFailures(failures), Optional.empty()));
            }
            var repeated = new ArrayList<>(hosts.keySet());
            // An SSH attempt that has been pending for the length of the pause counts for both examinations.
            if (System.nanoTime() - start >= Diagnoser.CONFIRMATION_PAUSE.toNanos()) {
                repeated.removeAll(attempts.results().pending());
            }
            if (!pauseAfter(first)) {
                return Optional.empty();
            }
            attempts.connect(repeated);
            var second = collector.compareCopies(
                    collectEvidence(List.of(), _ -> {}), first.backup().stream().toList(), Optional.empty());
            return awaitAssumedFailures()
                    .map(failures -> new Observations(
                            second.withConnectionFailures(failures),
                            Optional.of(first.withConnectionFailures(failures))));
        } finally {
            listener.hide();
        }
    }

    /** Pauses before the second examination. Returns false if a further host has connected. */
    private boolean pauseAfter(Evidence evidence) {
        if (hasAssumedHostConnected(Duration.ZERO)) {
            return false;
        }

        Diagnoser.findPrecaution(evidence, commands.get()).ifPresent(step -> {
            listener.onNotice(step.description());
            step.commands().forEach(command -> listener.onNotice("    " + command));
        });
        listener.onNotice("Repeating each observation after " + Diagnoser.CONFIRMATION_PAUSE.toSeconds()
                + " s to confirm the diagnosis.");

        boolean isConnected = hasAssumedHostConnected(collector.schedule().beginPause(Diagnoser.CONFIRMATION_PAUSE));
        forgetFailures();
        return !isConnected;
    }

    private boolean hasAssumedHostConnected(Duration wait) {
        return attempts.awaitConnectionToAny(assumedUnreachable, wait);
    }

    /** Returns the failure of each host that was assumed to be unreachable, or empty if such a host has responded. */
    private Optional<Map<String, Problem>> awaitAssumedFailures() {
        if (assumedUnreachable.isEmpty()) {
            return Optional.of(Map.of());
        }

        var problems = new HashMap<String, Problem>();
        try (var progress = listener.trackProgress()) {
            var failures = attempts.await(progress::onHostFinished).failures();
            for (var host : assumedUnreachable) {
                if (!(failures.get(host) instanceof ConnectionFailedException failure)) {
                    return Optional.empty();
                }
                problems.put(host, FactCollector.describeConnectionFailure(host, failure));
            }
        }
        return Optional.of(problems);
    }

    public Diagnosis diagnose(Observations observations, Duration expiryWarning) {
        return Diagnoser.diagnose(observations.latest(), observations.earlier(), commands.get(), expiryWarning);
    }

    @Override
    public void close() {
        attempts.close();
    }
}
