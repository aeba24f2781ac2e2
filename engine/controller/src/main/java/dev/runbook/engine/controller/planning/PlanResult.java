package dev.runbook.engine.controller.planning;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.stages.SavedDecisions;
import dev.runbook.engine.controller.stages.StageDriver;
import dev.runbook.engine.controller.store.HiddenText;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.PrerequisiteRunbook;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.TaskRecord;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.planfile.HostFingerprint;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.function.Supplier;

/** The result of planning. No host has been changed. */
public sealed interface PlanResult {
    /**
     * A plan that can be applied once. It holds the connections to the hosts, so the caller must close it.
     *
     * @param fingerprints the fingerprints of the hosts that the plan was built from
     * @param inventory computes the fingerprint of the inventory, for saving the plan
     * @param files the local files that were read during planning
     * @param saved whether the plan was read from a file
     * @param driver present if the run needs its interpreter after the first stage has been planned
     * @param savedTasks the tasks of a playbook whose plan was read from a file
     * @param excluded the hosts that must prove unreachable before the run starts
     * @param savedDecisions present if the tasks of a saved plan can be evaluated again
     */
    record PreparedPlan(
            NodeSet fleet,
            Plan plan,
            RunEvent.RunInvocation call,
            SequencedMap<String, HostFingerprint> fingerprints,
            Supplier<SortedMap<String, String>> inventory,
            ControllerFileAccess files,
            boolean saved,
            Secrets secrets,
            Optional<StageDriver> driver,
            Optional<List<TaskRecord>> savedTasks,
            ExcludedHosts excluded,
            Optional<SavedDecisions> savedDecisions)
            implements PlanResult, AutoCloseable {
        /**
         * Throws unless the plan is all that the run needs.
         *
         * @param operation completes "cannot", such as "save the plan"
         */
        public void requireSingleStage(String operation) throws UsageException {
            if (plan.forecast().isPresent()) {
                var boundary = plan.forecast().get().boundary();
                throw new UsageException(
                        Problem.at(
                                boundary.position(),
                                "several-stages",
                                "cannot " + operation + ", because the run has more than one stage: "
                                        + boundary.reason(),
                                "apply the file directly, or pass the value as a variable so that no task depends on a result"));
            }
        }

        /** Returns the plan as the journal may store it, with the hidden text among its secrets. */
        public PreparedPlan moveHiddenText(HiddenText hidden) throws IOException {
            var journaled = hidden.moveOutOf(plan);
            return copyWith(journaled, fingerprints, secrets.with(hidden.toSecrets()), excluded);
        }

        /** Returns a plan that starts without waiting for the excluded hosts. Use only for a run that changes no service. */
        public PreparedPlan withoutWaitingForExcludedHosts() {
            return copyWith(plan, fingerprints, secrets, ExcludedHosts.NONE);
        }

        /**
         * Returns a plan that starts without a second collection of facts. Use only for a plan that has just been built, and
         * whose actions are right in every state that its hosts can reach in the meantime.
         */
        public PreparedPlan withoutComparingFacts() {
            return copyWith(plan, new LinkedHashMap<>(), secrets, excluded);
        }

        /** Returns a plan whose run records further options. */
        public PreparedPlan withOptions(Map<String, String> options) {
            return new PreparedPlan(
                    fleet,
                    plan,
                    call.withOptions(options),
                    fingerprints,
                    inventory,
                    files,
                    saved,
                    secrets,
                    driver,
                    savedTasks,
                    excluded,
                    savedDecisions);
        }

        private PreparedPlan copyWith(
                Plan plan,
                SequencedMap<String, HostFingerprint> fingerprints,
                Secrets secrets,
                ExcludedHosts excluded) {
            return new PreparedPlan(
                    fleet,
                    plan,
                    call,
                    fingerprints,
                    inventory,
                    files,
                    saved,
                    secrets,
                    driver,
                    savedTasks,
                    excluded,
                    savedDecisions);
        }

        /** Notes that time passes before the plan is applied, as at a prompt. The run then repeats the reads of its tasks. */
        public void noteWait() {
            driver.ifPresent(StageDriver::noteWait);
        }

        /** Returns the tasks of the first stage of a playbook. Returns empty for a runbook. */
        public Optional<List<TaskRecord>> listTasks() {
            return driver.isPresent() ? driver.get().listTasks() : savedTasks;
        }

        @Override
        public void close() {
            try (fleet) {
                driver.ifPresent(StageDriver::close);
            }
        }
    }

    /** A result without a plan, with the problems that prevented planning. */
    sealed interface Refusal extends PlanResult {
        List<Problem> problems();
    }

    /** The runbook, an inventory or an input is invalid. No host was contacted. */
    record InvalidInput(List<Problem> problems) implements Refusal {}

    /** A host is unreachable, or a pre-flight check failed. */
    record PreflightFailure(List<Problem> problems) implements Refusal {}

    /**
     * Planning cannot start because an input file is missing, but another runbook can create that file. No other input
     * is missing.
     *
     * @param file the file to create, in the directory of the requested run
     * @param problems the problems to report if the other runbook cannot be run first
     */
    record MissingInput(PrerequisiteRunbook source, Path file, List<Problem> problems) implements Refusal {}
}
