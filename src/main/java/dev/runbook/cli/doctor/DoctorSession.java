package dev.runbook.cli.doctor;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand.Invocation;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.inventory.SudoPasswordProvider;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.LockOwnerName;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.transport.ConnectionAttempts;
import dev.runbook.engine.transport.ConnectionFailedException;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.doctor.diagnosis.Diagnoser;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis;
import dev.runbook.etcd.doctor.diagnosis.ShellCommandBuilder;
import dev.runbook.etcd.doctor.evidence.Evidence;
import dev.runbook.etcd.doctor.evidence.EvidenceCollector;
import dev.runbook.etcd.doctor.evidence.ExaminationSchedule;
import dev.runbook.etcd.doctor.evidence.LocalRunRecords;
import dev.runbook.etcd.doctor.evidence.ServiceEvidence;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The connections to the control plane hosts of an inventory, for gathering evidence and diagnosing it.
 *
 * <p>The hosts that respond are examined while the attempts to reach the other hosts still run. That evidence assumes
 * that those attempts will time out, and is discarded unless they do.
 */
final class DoctorSession implements AutoCloseable {
    static final Duration DEFAULT_EXPIRY_WARNING = Duration.ofDays(30);

    private final Terminal terminal;
    private final ConnectionOptions connections;
    private final Scope scope;
    private final EvidenceCollector collector;
    private final ConnectionAttempts attempts;
    private final HostTable table;

    /** The hosts that were still pending when they were left out of an examination. */
    private final Set<String> assumedUnreachable = new HashSet<>();

    private boolean waitsForAllHosts;

    /** The part of an inventory on which the evidence depends. */
    private record Scope(SequencedMap<String, HostConnectionConfig> hosts, Map<String, List<String>> groups) {}

    /**
     * The evidence for one diagnosis.
     *
     * @param earlier the evidence from before a pause, if the conclusion needs confirmation
     */
    record Observations(Evidence latest, Optional<Evidence> earlier) {}

    /** Gathers the evidence of a first examination, starting with {@link #collectEvidence}. */
    interface FirstExamination {
        Evidence gather() throws InterruptedException;
    }

    private DoctorSession(
            Terminal terminal,
            ConnectionOptions connections,
            Scope scope,
            EvidenceCollector collector,
            boolean showsProgress) {
        this.terminal = terminal;
        this.connections = connections;
        this.scope = scope;
        this.collector = collector;
        this.attempts = new ConnectionAttempts(collector.nodes());
        this.table = new HostTable(terminal, collector.nodes(), collector.clock(), showsProgress);
    }

    /** Opens a session without connecting yet. If the inventory is invalid, prints the problems and returns empty. */
    static Optional<DoctorSession> open(
            Terminal terminal, List<Path> inventories, ConnectionOptions connections, boolean showsProgress)
            throws UsageException, IOException {
        return open(
                terminal,
                inventories,
                connections,
                showsProgress,
                new BackupStoreConnector(new BackupKeyOptions(), connections)::readJournalLineages);
    }

    /** Opens a session with the given source of the cluster records that are not on the hosts. */
    static Optional<DoctorSession> open(
            Terminal terminal,
            List<Path> inventories,
            ConnectionOptions connections,
            boolean showsProgress,
            Supplier<List<Lineage>> otherRecords)
            throws UsageException, IOException {
        var selected =
                ClusterSession.selectHosts(terminal, inventories, connections, List.of("etcd", "kube_control_plane"));
        if (selected.isEmpty()) {
            return Optional.empty();
        }

        var scope = new Scope(new LinkedHashMap<>(), selected.get().groups());
        var addresses = new LinkedHashMap<String, String>();
        for (var host : selected.get().hosts()) {
            scope.hosts().put(host.name(), host.connection());
            addresses.put(
                    host.name(),
                    host.connection() instanceof HostConnectionConfig.SshConnection ssh ? ssh.address() : host.name());
        }
        var store = new StateDirectory(terminal.environment()).openRunStore();
        var localRuns = new LocalRunRecords(
                Set.copyOf(store.listRuns()),
                LockOwnerName::hasExited,
                run -> JournalFile.replayEvents(store.readEventsBeforeCorruption(run))
                                .phase()
                        == RunState.RunPhase.COMMITTED);

        var nodes = new CliHostConnector(connections.withoutReconnecting())
                .open(selected.get().hosts());
        var clock = nodes.findVirtualClock().orElse(terminal.environment().clock());
        var collector = new EvidenceCollector(
                nodes,
                addresses,
                scope.groups(),
                localRuns,
                nodes.isSimulated() ? List::of : otherRecords,
                clock,
                new ExaminationSchedule(System::nanoTime));
        return Optional.of(new DoctorSession(terminal, connections, scope, collector, showsProgress));
    }

    EvidenceCollector collector() {
        return collector;
    }

    NodeSet nodes() {
        return collector.nodes();
    }

    Clock clock() {
        return collector.clock();
    }

    /** Returns whether evidence from the other session is valid for the inventory of this session. */
    boolean hasSameHostsAs(DoctorSession other) {
        return scope.equals(other.scope);
    }

    private ShellCommandBuilder createCommandBuilder() {
        boolean sudoNeedsPassword =
                SudoPasswordProvider.determineSudoPasswordStatus(connections) == SudoPasswordAvailability.GIVEN;
        return new ShellCommandBuilder(
                Invocation.current(), connections.toSshArguments(), sudoNeedsPassword, scope.hosts());
    }

    /**
     * Starts an attempt for each host that is not connected. Call this method after a pause too.
     *
     * @param known the problems that the caller has just found. A host whose connection failed is not tried again.
     */
    void connect(List<Problem> known) {
        var hosts = new ArrayList<>(scope.hosts().keySet());
        hosts.removeAll(collector.findConnectionFailures(known).keySet());
        attempts.connect(hosts);
    }

    /** Gathers the evidence from the hosts that {@link #connect} reaches. */
    Evidence collectEvidence(List<Problem> known, Consumer<ClusterFacts> onFacts) {
        Evidence evidence;
        try (var progress = table.trackProgress()) {
            attempts.awaitFirstConnection();
            var results = attempts.awaitPromptHosts(assumedUnreachable);
            // A question about a host key shows that the host responds.
            if (waitsForAllHosts || Terminal.isAsking()) {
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
        table.show(Diagnoser.summarizeHosts(evidence), attempts.results().pending());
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
        if (hasAssumedHostConnected(Duration.ZERO) || Diagnoser.hasLastingFault(evidence, createCommandBuilder())) {
            return evidence;
        }
        return collector.awaitSettled(
                evidence,
                reason -> terminal.printNote(
                        "Watching the cluster for up to " + ServiceEvidence.STARTUP_PERIOD.toSeconds()
                                + " s before a second examination, because " + reason + "."));
    }

    boolean needsConfirmation(Evidence evidence) {
        return Diagnoser.needsConfirmation(evidence, createCommandBuilder());
    }

    /** Examines the hosts. If the conclusion needs confirmation, pauses and examines all hosts again. */
    Observations observe(FirstExamination examination) throws InterruptedException {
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
            var first = examination.gather();
            if (!needsConfirmation(first)) {
                return awaitAssumedFailures()
                        .map(failures -> new Observations(first.withConnectionFailures(failures), Optional.empty()));
            }
            if (!pauseAfter(first)) {
                return Optional.empty();
            }

            connect(List.of());
            var second = collector.compareCopies(
                    collectEvidence(List.of(), _ -> {}), first.backup().stream().toList(), Optional.empty());
            return awaitAssumedFailures()
                    .map(failures -> new Observations(
                            second.withConnectionFailures(failures),
                            Optional.of(first.withConnectionFailures(failures))));
        } finally {
            table.hide();
        }
    }

    /** Pauses before the second examination. Returns false if a further host has connected. */
    private boolean pauseAfter(Evidence evidence) {
        if (hasAssumedHostConnected(Duration.ZERO)) {
            return false;
        }

        Diagnoser.findPrecaution(evidence, createCommandBuilder()).ifPresent(step -> {
            terminal.printNote(step.description());
            step.commands().forEach(command -> terminal.printNote("    " + command));
        });
        terminal.printNote("Repeating each observation after " + Diagnoser.CONFIRMATION_PAUSE.toSeconds()
                + " s to confirm the diagnosis.");

        boolean isConnected = hasAssumedHostConnected(collector.schedule().beginPause(Diagnoser.CONFIRMATION_PAUSE));
        connections.environment().hosts().pool().forgetFailures();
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
        try (var progress = table.trackProgress()) {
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

    Diagnosis diagnose(Observations observations, Duration expiryWarning) {
        return Diagnoser.diagnose(observations.latest(), observations.earlier(), createCommandBuilder(), expiryWarning);
    }

    @Override
    public void close() {
        attempts.close();
    }
}
