package dev.runbook.engine.runtime.execute;

import com.google.common.base.Suppliers;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.journal.HostPlanFile;
import dev.runbook.engine.runtime.journal.HostPlanFile.StoredPlan;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeJournal;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Takes over a run when the journal of the machine that started it is unavailable. The run is reconstructed from the
 * plan and the journal that each host stores.
 */
public final class RunOwnershipTransfer {
    static final String PLAN = "plan";

    private RunOwnershipTransfer() {}

    public sealed interface TakeoverResult {
        /**
         * This process now owns the run.
         *
         * @param events the reconstructed journal, followed by the start event of this process
         * @param unreachable the hosts that are unreachable, and on which the previous process is therefore not locked
         *     out
         */
        record SuccessfulTakeover(
                List<RunEvent> events, NodeLockRequest claim, List<RunOutcome.UnresolvedAction> unreachable)
                implements TakeoverResult {
            public SuccessfulTakeover {
                events = List.copyOf(events);
                unreachable = List.copyOf(unreachable);
            }
        }

        /** The takeover was rejected. Nothing was changed except for the run's locks. */
        record RejectedTakeover(List<RunOutcome.UnresolvedAction> reasons) implements TakeoverResult {
            public RejectedTakeover {
                reasons = List.copyOf(reasons);
            }
        }
    }

    /** Returns the plan file for each host. The file is empty for a host that keeps no state between processes. */
    static Function<String, NodeLockRequest.RunMetadataFile> splitPlan(
            NodeSet fleet, RunEvent.RunBegan began, RunEvent.RunPlanned planned) {
        // `prove` starts thousands of runs, and few of them read a stored plan.
        var files = Suppliers.memoize(() -> HostPlanFile.split(began, planned, listStoringHosts(fleet)));
        return host -> new NodeLockRequest.RunMetadataFile(
                PLAN, () -> files.get().getOrDefault(host, new HostPlanFile("")).text());
    }

    /** Returns the hosts that store a part of the plan. */
    public static Set<String> listStoringHosts(NodeSet fleet) {
        return fleet.nodes().keySet().stream()
                .filter(host -> fleet.node(host).hasPersistentLockAndJournal())
                .collect(Collectors.toSet());
    }

    /** Returns the hex SHA-256 of the plan that a host stores for a run, or empty if the host has no plan. */
    public static Optional<String> readStoredPlanDigest(NodeSet fleet, String host, String run)
            throws NodeUnreachableException {
        return readPlanFile(fleet.node(host), run).map(file -> file.computeSha256(host));
    }

    /** Returns whether a host stores the plan with the given SHA-256, possibly followed by further stages. */
    public static boolean hasStoredPlan(NodeSet fleet, String host, String run, String sha256)
            throws NodeUnreachableException {
        return readPlanFile(fleet.node(host), run)
                .filter(file -> file.listStageDigests(host).contains(sha256))
                .isPresent();
    }

    private static Optional<HostPlanFile> readPlanFile(Node node, String run) throws NodeUnreachableException {
        // The stored plan is empty if the run failed to acquire its locks.
        return node.readRunFile(run, PLAN).filter(kept -> !kept.isEmpty()).map(HostPlanFile::new);
    }

    /**
     * Reads a run's start event and plan from a host. The plan has the content of only that host's actions. Returns
     * empty if the host has no stored plan, in which case no action was executed there.
     *
     * @throws IOException if the stored plan is corrupt
     */
    public static Optional<StoredPlan> readStoredPlan(Node node, String run)
            throws NodeUnreachableException, IOException {
        return joinPlanFiles(readPlanFile(node, run).stream().toList(), run);
    }

    /** Like {@link #readStoredPlan}, but also returns empty for a plan that is corrupt or of another version. */
    public static Optional<StoredPlan> findReadablePlan(Node node, String run) throws NodeUnreachableException {
        try {
            return readStoredPlan(node, run);
        } catch (IOException unreadable) {
            // `runbook runs --from-node` reports such runs.
            return Optional.empty();
        }
    }

    /**
     * Reads each part of a plan from its own host. Leaves out the hosts that are unreachable or store another plan, and
     * returns empty if no host remains.
     *
     * @throws IOException if the stored plan is corrupt
     */
    public static Optional<StoredPlan> collectStoredPlan(NodeSet fleet, String run, String sha256) throws IOException {
        return joinPlanFiles(limitPlanFiles(readPlanFiles(fleet, run), sha256), run);
    }

    /**
     * Like {@link #collectStoredPlan}, but returns the stages that all reachable hosts with that plan share. A forward stage
     * that one of them lacks has not started.
     */
    public static Optional<StoredPlan> collectSharedStages(NodeSet fleet, String run, String sha256)
            throws IOException {
        var files = readPlanFiles(fleet, run);
        return joinPlanFiles(limitPlanFiles(files, findSharedDigest(files, sha256)), run);
    }

    private static List<HostPlanFile> limitPlanFiles(Map<String, HostPlanFile> files, String sha256) {
        var limited = new ArrayList<HostPlanFile>();
        files.forEach((host, file) -> file.limitTo(host, sha256).ifPresent(limited::add));
        return limited;
    }

    /** Returns the digest of the newest stage that all files have whose first stage is that of the given plan. */
    private static String findSharedDigest(Map<String, HostPlanFile> files, String sha256) {
        var chains = new ArrayList<List<String>>();
        files.forEach((host, file) -> chains.add(file.listStageDigests(host)));
        var shared = new ArrayList<>(chains.stream()
                .filter(chain -> chain.contains(sha256))
                .findFirst()
                .orElse(List.of(sha256)));
        for (var chain : chains) {
            if (chain.getFirst().equals(shared.getFirst())) {
                shared.retainAll(Set.copyOf(chain));
            }
        }
        return shared.getLast();
    }

    private static Optional<StoredPlan> joinPlanFiles(List<HostPlanFile> files, String run) throws IOException {
        if (files.isEmpty()) {
            return Optional.empty();
        }
        var stored = HostPlanFile.join(files);
        if (!stored.began().run().equals(run)) {
            throw new IOException("the plan file on the host belongs to another run");
        }
        return Optional.of(stored);
    }

    /**
     * Returns whether the run is committed, or empty if the journals of the reachable hosts are inconclusive. Does not
     * interfere with the process that executes the run.
     */
    public static Optional<Boolean> isCommitted(NodeSet fleet, StoredPlan storedPlan, Clock clock) {
        var journals = peekAtJournals(fleet, storedPlan, clock);
        return switch (new ReconstructedJournal(
                        storedPlan.planned().plan(), listHostsWithJournal(fleet, storedPlan), journals, clock.instant())
                .determineCommitStatus()) {
            case YES -> Optional.of(true);
            case NO, BEGUN -> journals.isEmpty() ? Optional.empty() : Optional.of(false);
            case UNKNOWN -> Optional.empty();
        };
    }

    /** Whether a step has run, as far as the journals on the hosts show it. */
    public enum StepProgress {
        FINISHED,
        NOT_STARTED,
        UNKNOWN
    }

    /** Returns the progress of each step. Does not interfere with the process that executes the run. */
    public static Function<RunPlan.Step, StepProgress> readProgress(NodeSet fleet, StoredPlan storedPlan, Clock clock) {
        return new ReconstructedJournal(
                storedPlan.planned().plan(),
                listHostsWithJournal(fleet, storedPlan),
                peekAtJournals(fleet, storedPlan, clock),
                clock.instant())::determineProgress;
    }

    private static Map<String, NodeJournal> peekAtJournals(NodeSet fleet, StoredPlan storedPlan, Clock clock) {
        return new RunLockManager(fleet, new NodeLockRequest(storedPlan.began().run(), 1, "", clock.instant()))
                .readJournals();
    }

    /** Returns whether a run has stopped the member on a host, and has neither undone that nor been committed. */
    public static boolean hasInterruptedMember(RunPlan plan, String host, NodeJournal journal) {
        var current = RunProgressJournalEntries.dropEarlierAttempts(journal);
        return !hasCommitRecord(journal)
                && plan.steps().stream()
                        .filter(step -> step.roles().contains(StepExecutionRole.STOPS_MEMBERS))
                        .anyMatch(step -> IntStream.range(
                                        0, step.actionsOn(host).size())
                                .filter(index -> step.actionsOn(host).get(index).hasEffectToUndo())
                                .anyMatch(index -> NodeJournalReconciler.isInEffect(step, host, index, current)));
    }

    /** Returns whether a host's journal shows that a rollback began there. */
    public static boolean hasRollbackStarted(NodeJournal journal) {
        return ReconstructedJournal.containsRollbackStart(RunProgressJournalEntries.dropEarlierAttempts(journal));
    }

    /** Returns how a run has ended, if a host's journal shows it. The journal does not record a success. */
    public static Optional<RunEvent.ExitState> findEnding(NodeJournal journal, String run) {
        if (journal.hasEntryWithText(RunProgressJournalEntries.PARTLY_APPLIED)) {
            return Optional.of(RunEvent.ExitState.PARTLY_APPLIED);
        }
        if (RunProgressJournalEntries.hasCurrentNote(journal, RunProgressJournalEntries.STOPPED)) {
            return Optional.of(RunEvent.ExitState.STOPPED);
        }
        boolean isLocked =
                journal.holder().filter(claim -> claim.run().equals(run)).isPresent();
        return !isLocked && hasRollbackStarted(journal)
                ? Optional.of(RunEvent.ExitState.ROLLED_BACK)
                : Optional.empty();
    }

    /** Returns whether a host's journal contains the run's commit record, and neither its revocation nor a rollback. */
    public static boolean hasCommitRecord(NodeJournal journal) {
        return ReconstructedJournal.containsCommit(RunProgressJournalEntries.dropEarlierAttempts(journal))
                && !hasRollbackStarted(journal);
    }

    /** Locks out the run's previous process on every reachable host, and reconstructs its journal from the hosts. */
    public static TakeoverResult takeOver(NodeSet fleet, StoredPlan storedPlan, String owner, Clock clock) {
        var run = storedPlan.began().run();
        var since = clock.instant();
        var copies = readPlanFiles(fleet, run);
        var mismatches = findPlanMismatches(copies, storedPlan);
        if (!mismatches.isEmpty()) {
            return new TakeoverResult.RejectedTakeover(mismatches);
        }
        var before = new RunLockManager(fleet, new NodeLockRequest(run, 1, owner, since)).readJournals();
        var claim = new NodeLockRequest(run, 1 + findHighestEpoch(storedPlan, before), owner, since);
        var locks = new RunLockManager(fleet, claim);
        var lockResult = locks.acquire();
        if (!lockResult.rejected().isEmpty() || before.isEmpty()) {
            return new TakeoverResult.RejectedTakeover(lockResult.allFailures());
        }
        // Read the host journals again, because the previous process may have been active until it lost its locks.
        var journals = locks.readJournals();
        var omitted = findOmittedStages(fleet, storedPlan, journals);
        if (!omitted.isEmpty()) {
            return new TakeoverResult.RejectedTakeover(omitted);
        }
        var rebuilt = new ReconstructedJournal(
                storedPlan.planned().plan(), listHostsWithJournal(fleet, storedPlan), journals, since);
        if (rebuilt.determineCommitStatus() == ReconstructedJournal.CommitStatus.UNKNOWN) {
            return new TakeoverResult.RejectedTakeover(lockResult.unavailable().stream()
                    .map(RunOwnershipTransfer::describeUnknownCommitStatus)
                    .toList());
        }
        var contradictions = copies.keySet().stream()
                .flatMap(host ->
                        rebuilt.findContradiction(host).map(reason -> createTamperingFailure(host, reason)).stream())
                .toList();
        if (!contradictions.isEmpty()) {
            return new TakeoverResult.RejectedTakeover(contradictions);
        }
        var events = new ArrayList<RunEvent>(List.of(storedPlan.began(), storedPlan.planned()));
        events.addAll(rebuilt.reconstructEvents());
        var state = JournalFile.replayEvents(events);
        events.addAll(new NodeJournalReconciler(journals, state.attempt()).resolveInDoubtActions(state, since));
        rebuilt.findRunEndEventAtCheckpoint().ifPresent(events::add);
        events.addAll(rebuilt.reconstructStop(JournalFile.replayEvents(events)));
        events.add(createResumeEvent(storedPlan.began(), claim, clock));
        return new TakeoverResult.SuccessfulTakeover(events, claim, lockResult.unavailable());
    }

    /** Creates the journal event that records that a new process is continuing an existing run. */
    public static RunEvent.RunBegan createResumeEvent(RunEvent.RunBegan began, NodeLockRequest claim, Clock clock) {
        return new RunEvent.RunBegan(
                clock.instant(),
                began.run(),
                began.runbook(),
                began.hosts(),
                claim.epoch(),
                began.call(),
                Optional.of(claim.owner()));
    }

    private static List<String> listHostsWithJournal(NodeSet fleet, StoredPlan storedPlan) {
        return storedPlan.began().hosts().stream()
                .filter(host -> fleet.node(host).hasPersistentLockAndJournal())
                .toList();
    }

    private static long findHighestEpoch(StoredPlan storedPlan, Map<String, NodeJournal> journals) {
        long highest = storedPlan.began().epoch();
        for (var journal : journals.values()) {
            var holder = journal.holder()
                    .filter(claim -> claim.run().equals(storedPlan.began().run()));
            highest = Math.max(highest, holder.map(NodeLockRequest::epoch).orElse(0L));
            for (var record : journal.records()) {
                highest = Math.max(highest, record.epoch());
            }
        }
        return highest;
    }

    /** Returns a failure for each reachable host that stores a different plan. Changes nothing. */
    public static List<RunOutcome.UnresolvedAction> findPlanMismatches(NodeSet fleet, StoredPlan storedPlan) {
        return findPlanMismatches(readPlanFiles(fleet, storedPlan.began().run()), storedPlan);
    }

    private static List<RunOutcome.UnresolvedAction> findPlanMismatches(
            Map<String, HostPlanFile> files, StoredPlan storedPlan) {
        return files.keySet().stream()
                .filter(host -> !Objects.requireNonNull(files.get(host))
                        .listStageDigests(host)
                        .contains(storedPlan.sha256()))
                .map(host -> createTamperingFailure(
                        host,
                        "the plan stored on this host differs from the plan on the host specified with --from-node"))
                .toList();
    }

    /** Checks, after the previous process is locked out, that the adopted stages include every forward stage that may have started. */
    private static List<RunOutcome.UnresolvedAction> findOmittedStages(
            NodeSet fleet, StoredPlan storedPlan, Map<String, NodeJournal> journals) {
        var plan = storedPlan.planned().plan();
        if (plan.hasLastStage() && plan.stages().size() == 1) {
            return List.of();
        }
        var files = readPlanFiles(fleet, storedPlan.began().run());
        if (!findSharedDigest(files, storedPlan.sha256()).equals(storedPlan.sha256())
                || !findPlanMismatches(files, storedPlan).isEmpty()) {
            return List.of(
                    new RunOutcome.UnresolvedAction(
                            files.keySet().iterator().next(),
                            "takeover",
                            "confirm the stages of the run",
                            "the previous process has stored another stage since the plan was read. That process is now locked out, so repeat this command"));
        }
        var failures = new ArrayList<RunOutcome.UnresolvedAction>();
        files.forEach((host, file) -> {
            var journal = journals.get(host);
            if (journal != null
                    && ReconstructedJournal.hasActionBeyond(plan, journal)
                    && (file.hasForwardStage(plan.stages().size()) || !ReconstructedJournal.containsFailure(journal))) {
                failures.add(createTamperingFailure(
                        host, "this host has executed a stage that is missing or different on one of the hosts"));
            }
        });
        return List.copyOf(failures);
    }

    private static Map<String, HostPlanFile> readPlanFiles(NodeSet fleet, String run) {
        return ReachableHosts.query(fleet.nodes().keySet(), host -> readPlanFile(fleet.node(host), run));
    }

    private static RunOutcome.UnresolvedAction createTamperingFailure(String host, String reason) {
        return new RunOutcome.UnresolvedAction(
                host,
                "takeover",
                "confirm what the other hosts have stored",
                reason + ". The files of the run were damaged or changed on one of the hosts. Continue the run"
                        + " on the machine that started it. If that is impossible, find the host with the"
                        + " changed files, disconnect it, and use --from-node with another host");
    }

    private static RunOutcome.UnresolvedAction describeUnknownCommitStatus(RunOutcome.UnresolvedAction unreachable) {
        return new RunOutcome.UnresolvedAction(
                unreachable.host(),
                "commit",
                "determine whether the run is committed",
                "all other hosts have the commit record, but this host is unreachable: "
                        + unreachable.failure().summary()
                        + ". Bring the host back online to determine whether the run must be continued or"
                        + " rolled back. If the host is lost for good, "
                        + SuggestedCommand.of("unlock").withInventory().inBackticks()
                        + " gives up the run: its changes stay, and the steps after the commit do not run");
    }

    /** Releases the locks that a finished run may have left, and returns the hosts that may still be locked. */
    public static List<RunOutcome.UnresolvedAction> releaseLocks(NodeSet fleet, NodeLockRequest ended) {
        return new RunLockManager(fleet, ended).releaseLeftoverLocks();
    }
}
