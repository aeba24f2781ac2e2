package dev.runbook.engine.runtime.journal;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.step.StepExecutionRole;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A record in a run's journal. The intent to execute an action is always written before the action is executed. */
public sealed interface RunEvent {
    /**
     * The journal format that this version reads and writes. Increment it when a stored name is removed or changes its
     * meaning. The first record has the number in its {@code format} field.
     */
    int FORMAT = 6;

    Instant at();

    /**
     * Records the start of a run.
     *
     * @param format the journal format, see {@link #FORMAT}
     * @param call the arguments that a later command needs to reach the same hosts, without secrets
     * @param epoch the fencing token, which starts at 1 and increases each time another process takes over the run
     * @param controller the user and machine that execute the run, if known
     */
    @StoredName("run.began")
    record RunBegan(
            Instant at,
            int format,
            String run,
            String runbook,
            List<String> hosts,
            long epoch,
            RunInvocation call,
            Optional<String> controller)
            implements RunEvent {
        public RunBegan(
                Instant at,
                String run,
                String runbook,
                List<String> hosts,
                long epoch,
                RunInvocation call,
                Optional<String> controller) {
            this(at, FORMAT, run, runbook, hosts, epoch, call, controller);
        }

        public RunBegan {
            hosts = List.copyOf(hosts);
        }

        public RunBegan withCall(RunInvocation other) {
            return new RunBegan(at, format, run, runbook, hosts, epoch, other, controller);
        }
    }

    /**
     * The arguments with which the run was invoked.
     *
     * @param inputs the inputs by name, excluding secret inputs, and the {@link #OPTIONS} that were used
     * @param runbookSha256 the hex SHA-256 of the runbook file, or empty if it was not computed
     * @param includedSha256 the hex SHA-256 of each file that the runbook includes, by absolute path
     * @param inventorySha256 the SHA-256 of the concatenated inventory files, or empty if it was not computed, as for a
     *     directory
     * @param overriddenInputs the names of the optional inputs that did not have their defaults
     */
    record RunInvocation(
            String runbookFile,
            List<String> inventories,
            Map<String, String> inputs,
            String artifacts,
            Optional<String> runbookSha256,
            Map<String, String> includedSha256,
            Optional<String> inventorySha256,
            Optional<SupplementaryPlanData> supplement,
            Optional<List<String>> overriddenInputs) {
        public static final String LIMIT = "--limit";
        public static final String TAGS = "--tags";
        public static final String SKIP_TAGS = "--skip-tags";
        public static final String ALLOW_OUTAGE = "--allow-outage";
        public static final String ALLOW = "--allow";
        public static final String UNREACHABLE = "--unreachable";
        public static final String BECOME = "ansible_become";

        /** The work of the same command that follows the run. */
        public static final String CONTINUE = "--continue";

        public static final String REPEAT = "--repeat";
        public static final String REPEAT_WITH_INPUTS = "--repeat-with-inputs";

        /** The keys of {@link #inputs} whose values the hosts store. None is an input of the runbook. */
        static final Set<String> OPTIONS =
                Set.of(LIMIT, TAGS, SKIP_TAGS, ALLOW_OUTAGE, ALLOW, UNREACHABLE, BECOME, CONTINUE, REPEAT);

        public RunInvocation(
                String runbookFile, List<String> inventories, Map<String, String> inputs, String artifacts) {
            this(
                    runbookFile,
                    inventories,
                    inputs,
                    artifacts,
                    Optional.empty(),
                    Map.of(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }

        public RunInvocation {
            inventories = List.copyOf(inventories);
            inputs = Map.copyOf(inputs);
            includedSha256 = Collections.unmodifiableMap(new TreeMap<>(includedSha256));
            supplement = supplement.filter(Predicate.not(SupplementaryPlanData.NONE::equals));
            overriddenInputs =
                    overriddenInputs.filter(names -> !names.isEmpty()).map(List::copyOf);
        }

        /** Returns the SHA-256 hashes of the runbook and its included files, keyed by path, with the runbook first. */
        public Map<String, String> listRunbookHashes() {
            var hashes = new LinkedHashMap<String, String>();
            runbookSha256.ifPresent(hash -> hashes.put(runbookFile, hash));
            hashes.putAll(includedSha256);
            return hashes;
        }

        public RunInvocation withSupplementaryPlanData(SupplementaryPlanData other) {
            return new RunInvocation(
                    runbookFile,
                    inventories,
                    inputs,
                    artifacts,
                    runbookSha256,
                    includedSha256,
                    inventorySha256,
                    Optional.of(other),
                    overriddenInputs);
        }

        public RunInvocation withOptions(Map<String, String> options) {
            var all = new LinkedHashMap<>(inputs);
            all.putAll(options);
            return new RunInvocation(
                    runbookFile,
                    inventories,
                    all,
                    artifacts,
                    runbookSha256,
                    includedSha256,
                    inventorySha256,
                    supplement,
                    overriddenInputs);
        }

        public List<String> listOverriddenInputs() {
            return overriddenInputs.orElse(List.of());
        }

        public SupplementaryPlanData supplementaryPlanDataOrEmpty() {
            return supplement.orElse(SupplementaryPlanData.NONE);
        }
    }

    /**
     * Records the first stage of the plan, so that another process can resume the run. After a takeover, the plan has
     * all stages that the hosts have stored.
     *
     * @param missing present if the plan was read from the hosts
     */
    @StoredName("run.planned")
    record RunPlanned(Instant at, RunPlan plan, Optional<PlanReview> review, Optional<MissingPlanParts> missing)
            implements RunEvent {
        public RunPlanned(Instant at, RunPlan plan, Optional<PlanReview> review) {
            this(at, plan, review, Optional.empty());
        }

        /** Returns this record with a further stage. */
        public RunPlanned append(RunPlan stage, Optional<PlanReview> stageReview) {
            var reviews = Stream.concat(review.stream(), stageReview.stream()).toList();
            return new RunPlanned(at, plan.append(stage), Optional.of(PlanReview.merge(reviews)), missing);
        }
    }

    /**
     * Records a further stage, after the hosts have stored it. Synced to disk with the start of its first step.
     *
     * @param plan only the new stage and its steps
     */
    @StoredName("stage.planned")
    record StagePlanned(Instant at, RunPlan plan, Optional<PlanReview> review) implements RunEvent {}

    /**
     * The parts of a plan that a takeover could not read.
     *
     * @param planSha256 identifies the plan, see {@link HostPlanFile#computeSha256}
     * @param hosts the hosts that have not provided their parts, and whose actions are {@link WithheldAction}s
     * @param controller whether the inputs, the {@code finally} section and the actions on the controller are missing
     */
    record MissingPlanParts(String planSha256, List<String> hosts, boolean controller) {
        public MissingPlanParts {
            hosts = List.copyOf(hosts);
        }
    }

    /**
     * The file diffs and one-line warnings that were shown to the user together with the plan. They are used only in
     * reports.
     *
     * @param tasks for a playbook, the tasks whose last steps are in this stage, and the tasks without steps among them
     */
    record PlanReview(List<FileEdit> edits, List<String> warnings, Optional<List<TaskRecord>> tasks) {
        public PlanReview(List<FileEdit> edits, List<String> warnings) {
            this(edits, warnings, Optional.empty());
        }

        public PlanReview {
            edits = List.copyOf(edits);
            warnings = List.copyOf(warnings);
        }

        /** Joins the edits and the distinct warnings of several stages. */
        public static PlanReview merge(List<PlanReview> reviews) {
            return new PlanReview(
                    reviews.stream().flatMap(each -> each.edits.stream()).toList(),
                    reviews.stream()
                            .flatMap(each -> each.warnings.stream())
                            .distinct()
                            .toList());
        }
    }

    /** A change that a step makes to a file, as a unified diff with secrets masked. */
    record FileEdit(int step, String host, String path, List<String> diff) {
        public FileEdit {
            diff = List.copyOf(diff);
        }
    }

    /** Records the actions that a step is about to execute. Synced to disk before anything is sent to a host. */
    @StoredName("step.intended")
    record StepIntended(
            Instant at,
            int step,
            String name,
            String type,
            Set<StepExecutionRole> roles,
            Map<String, List<Action>> actions)
            implements RunEvent {
        public StepIntended {
            roles = StepExecutionRole.copyOf(roles);
            actions = Map.copyOf(actions);
        }
    }

    /**
     * Records that hosts may start a range of steps without waiting for each other. Synced to disk before anything is
     * sent to a host. Each step is still recorded individually and in order.
     */
    @StoredName("steps.released")
    record StepsReleased(Instant at, int first, int last) implements RunEvent {}

    /** Records that the steps from the given index onward were cancelled before any host started them. */
    @StoredName("steps.withdrawn")
    record StepsWithdrawn(Instant at, int first) implements RunEvent {}

    /** Records the result of an action. {@code index} is its position among the host's actions in the step. */
    @StoredName("action.ended")
    record ActionEnded(Instant at, int step, String host, int index, ActionResult result) implements RunEvent {}

    /**
     * Records, by host, the actions that a resumed step is about to retry or start. Synced to disk before anything is
     * sent to a host.
     */
    @StoredName("step.resumed")
    record StepResumed(Instant at, int step, Map<String, List<Integer>> actions) implements RunEvent {
        public StepResumed {
            actions = Collections.unmodifiableSortedMap(new TreeMap<>(actions));
        }
    }

    /** Records the status of an action whose result was lost, as determined by the host's journal or the user. */
    @StoredName("action.resolved")
    record InDoubtResolved(Instant at, int step, String host, int index, RunState.ActionStatus status, String by)
            implements RunEvent {}

    /** Records that every host has finished the step. */
    @StoredName("step.ended")
    record StepEnded(Instant at, int step) implements RunEvent {}

    /** Records that the run's commit step has started. From then on, some hosts may have the commit record. */
    @StoredName("commit.began")
    record CommitBegan(Instant at, int step) implements RunEvent {}

    /** Records that the run is committed, which means that every host has stored the commit record. */
    @StoredName("run.committed")
    record RunCommitted(Instant at, int step) implements RunEvent {}

    /**
     * Records a failure that nothing handles, before {@code always} runs and before the run rolls back or stops. The
     * event is repeated whenever the interpreter reports again. A run without an interpreter has it only if it stops.
     *
     * @param stageCount the number of stages that the plan has
     * @param cleanupProblems what has gone wrong in {@code always}, as sentences without a final period
     */
    @StoredName("run.failed")
    record RunFailed(Instant at, StopCause cause, int stageCount, FailureReport report, List<String> cleanupProblems)
            implements RunEvent {
        public RunFailed {
            cleanupProblems = List.copyOf(cleanupProblems);
        }
    }

    /** Records that a stopped run continues with the remaining actions of its last stage. */
    @StoredName("run.resumed")
    record RunResumed(Instant at) implements RunEvent {}

    /** Records the decision to roll back to the last checkpoint, after a failure or at the user's request. */
    @StoredName("rollback.began")
    record RollbackBegan(Instant at, StopCause cause) implements RunEvent {}

    /**
     * Records the result of undoing an action. {@code index} identifies the original action. An index beyond the
     * actions of the step identifies an action that repeats the step's restart.
     */
    @StoredName("undo.ended")
    record UndoEnded(Instant at, int step, String host, int index, ActionResult result) implements RunEvent {}

    /** Records that the given hosts are about to undo a step. Synced to disk before any undo action is sent. */
    @StoredName("undo.began")
    record StepUndoBegan(Instant at, int step, List<String> hosts) implements RunEvent {
        public StepUndoBegan {
            hosts = List.copyOf(hosts);
        }
    }

    /**
     * Records that a paused run repeats the steps after its last checkpoint.
     *
     * @param attempt identifies the new attempt. It equals the fencing token (epoch) with which the controller locked
     *     the hosts.
     */
    @StoredName("retry.began")
    record RetryBegan(Instant at, long attempt) implements RunEvent {}

    @StoredName("run.ended")
    record RunEnded(Instant at, ExitState ending) implements RunEvent {}

    /** The reason why a run is rolled back or stopped. */
    sealed interface StopCause {
        /** An action failed. */
        @StoredName("cause.action-failed")
        record ActionFailed(int step, String stepName, String host, String action, OperationFailure failure)
                implements StopCause {}

        /**
         * A task has failed without a failed action, as when it cannot be evaluated or planned.
         *
         * @param location the position in the source, as {@code FILE:LINE:COLUMN}, or an empty string
         * @param host empty if the failure does not belong to one host. The reason may name the host too.
         */
        @StoredName("cause.task-failed")
        record TaskFailed(String location, Optional<String> host, String reason) implements StopCause {
            public String describe() {
                return (location.isEmpty() ? "" : location + ": ")
                        + host.filter(name -> !reason.contains(" on " + name + ": "))
                                .map(name -> name + ": ")
                                .orElse("")
                        + reason;
            }
        }

        /** A host was unreachable during a step. */
        @StoredName("cause.host-lost")
        record HostLost(int step, String stepName, String host, String reason) implements StopCause {}

        /**
         * A new login has failed on hosts that the run has changed.
         *
         * @param reasons the reason for each host. Empty after a takeover, because the hosts do not record the check.
         * @param obstacle a sentence without a final period, if a rollback cannot be expected to reopen the login
         */
        @StoredName("cause.login-failed")
        record LoginFailed(Map<String, String> reasons, Optional<String> obstacle) implements StopCause {
            public LoginFailed {
                reasons = Collections.unmodifiableSortedMap(new TreeMap<>(reasons));
            }

            public String describe() {
                if (reasons.isEmpty()) {
                    return "a new login has failed";
                }
                var first = reasons.entrySet().iterator().next();
                return "a new login to " + String.join(", ", reasons.keySet()) + " has failed: "
                        + (reasons.size() > 1 ? first.getKey() + ": " : "") + first.getValue();
            }
        }

        /** The user pressed Ctrl-C or requested the rollback. */
        @StoredName("cause.stop-requested")
        record StopRequested(String by) implements StopCause {}
    }

    enum ExitState {
        SUCCEEDED,
        ROLLED_BACK,
        STUCK,
        INTERRUPTED,
        /** The run was rolled back to its last checkpoint and keeps its locks, so that it can be resumed. */
        PAUSED,
        /** The run was rolled back to its last checkpoint, and has ended there. */
        PARTLY_APPLIED,
        /** The run has failed after a change without an undo. Nothing was undone, and the locks are released. */
        STOPPED
    }
}
