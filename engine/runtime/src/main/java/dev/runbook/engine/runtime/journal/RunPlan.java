package dev.runbook.engine.runtime.journal;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.ConfirmationPrompt;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.plan.HandlerTrigger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The plan of a run as far as it is known, or some consecutive stages of that plan. It contains everything that another
 * process needs to execute and undo its steps.
 *
 * @param stages at least one stage, in order
 */
public record RunPlan(List<Step> steps, List<Stage> stages) {
    /** The role of a step whose failure the interpreter judges. The step finishes even if its actions fail. */
    public static final StepExecutionRole JUDGED = new StepExecutionRole("JUDGED");

    /** The role of a step of {@code always} that runs after a failure. */
    public static final StepExecutionRole CLEANUP = new StepExecutionRole("CLEANUP");

    /** Stands for the plan of a run that has stopped before recording its plan. */
    public static final RunPlan EMPTY = new RunPlan(List.of());

    /** Creates a plan of one stage. */
    public RunPlan(List<Step> steps) {
        this(steps, List.of(new Stage(0, StageKind.LAST, false, List.of(), 0, Optional.empty())));
    }

    public RunPlan {
        steps = List.copyOf(steps);
        stages = List.copyOf(stages);
        if (stages.isEmpty()) {
            throw new IllegalArgumentException("a plan needs at least one stage");
        }
    }

    /**
     * Consecutive steps that were planned together.
     *
     * @param firstStep the number of steps in the earlier stages
     * @param insideAlways whether a failure in this stage leaves tasks of an {@code always} section to run
     * @param verdicts the verdicts for steps of earlier stages
     * @param resultsLength how much of the controller's results file the interpreter had used at this point
     * @param retriesFrom for the stage with which a stopped run was resumed, the first step that had not finished
     */
    public record Stage(
            int firstStep,
            StageKind kind,
            boolean insideAlways,
            List<StepVerdict> verdicts,
            long resultsLength,
            Optional<Integer> retriesFrom) {
        public Stage {
            verdicts = List.copyOf(verdicts);
        }
    }

    public enum StageKind {
        /** Another stage must follow before the run can succeed. */
        INTERMEDIATE,
        LAST,
        /** The stage runs tasks of {@code always} after a failure. */
        CLEANUP
    }

    /** Returns the actions of all steps on all hosts. */
    public Stream<Action> streamActions() {
        return steps.stream().flatMap(Step::streamActions);
    }

    /** Returns whether the plan has its last stage. */
    public boolean hasLastStage() {
        return stages.getLast().kind() == StageKind.LAST;
    }

    /** Returns whether a step stops members or begins an outage. */
    public boolean hasOutage() {
        return steps.stream()
                .anyMatch(step -> step.roles().contains(StepExecutionRole.STOPS_MEMBERS)
                        || step.roles().contains(StepExecutionRole.BEGINS_OUTAGE));
    }

    /** Returns the steps of the newest stage. */
    public List<Step> listNewestSteps() {
        return steps.subList(stages.getLast().firstStep() - stages.getFirst().firstStep(), steps.size());
    }

    /** Returns the newest stage that is not a cleanup stage. */
    public Stage findNewestForwardStage() {
        return stages.get(countForwardStages() - 1);
    }

    /** Returns the number of steps up to the end of {@link #findNewestForwardStage}. */
    public int countForwardSteps() {
        return countStepsBefore(countForwardStages());
    }

    /** Returns the number of stages up to {@link #findNewestForwardStage}. */
    public int countForwardStages() {
        int count = stages.size();
        while (count > 1 && stages.get(count - 1).kind() == StageKind.CLEANUP) {
            count--;
        }
        return count;
    }

    private int countStepsBefore(int stage) {
        return stage < stages.size() ? stages.get(stage).firstStep() : steps.size();
    }

    /** Returns the stage at a zero-based position, with only its own steps. */
    public RunPlan extractStage(int stage) {
        return new RunPlan(
                steps.subList(countStepsBefore(stage), countStepsBefore(stage + 1)), List.of(stages.get(stage)));
    }

    /**
     * Returns whether a step belongs to the part of the plan that a resume has replaced with a new stage. Such a step
     * never runs again, and later steps do not prove that it has finished.
     */
    public boolean isSuperseded(int step) {
        for (var stage : stages) {
            if (step >= stage.retriesFrom().orElse(Integer.MAX_VALUE) && step < stage.firstStep()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether another plan is one stage that can follow this plan. */
    public boolean canAppend(RunPlan next) {
        if (next.stages.size() != 1 || next.stages.getFirst().firstStep() != steps.size()) {
            return false;
        }
        if (hasLastStage() && next.stages.getFirst().retriesFrom().isEmpty()) {
            return false;
        }
        if (stages.getLast().kind() == StageKind.CLEANUP
                && next.stages.getFirst().kind() != StageKind.CLEANUP
                && next.stages.getFirst().retriesFrom().isEmpty()) {
            return false;
        }
        int index = steps.size();
        for (var step : next.steps) {
            if (step.index() != index
                    || step.barrier().orElse(index) < steps.size()
                    || (step.commits() && !next.hasLastStage())) {
                return false;
            }
            index++;
        }
        return true;
    }

    /** Returns this plan, followed by further stages. */
    public RunPlan append(RunPlan later) {
        var allSteps = new ArrayList<>(steps);
        allSteps.addAll(later.steps);
        var allStages = new ArrayList<>(stages);
        allStages.addAll(later.stages);
        return new RunPlan(allSteps, allStages);
    }

    /** Returns a copy in which the same steps have other content. */
    public RunPlan withSteps(List<Step> replacements) {
        return new RunPlan(replacements, stages);
    }

    /** Names the steps of the controller that a takeover can neither run nor undo, as in "step 2 (Pause GitOps)". */
    public List<String> describeOmittedSteps(Predicate<Step> isSelected) {
        var names = new ArrayList<String>();
        for (var step : steps) {
            if (isSelected.test(step) && step.actions().keySet().stream().anyMatch(step::isOmittedOn)) {
                names.add(step.describe());
            }
        }
        return names;
    }

    /** Returns whether the plan lacks the content of a host's actions. */
    public boolean isWithheldFor(String host) {
        return steps.stream().flatMap(step -> step.actionsOn(host).stream()).anyMatch(WithheldAction::isWithheld);
    }

    /**
     * A step and its actions on each host.
     *
     * @param index the zero-based position in the plan
     * @param actions the actions of each host in execution order, sorted by host so that a plan has a canonical form
     * @param commits whether the run can no longer be rolled back after this step
     * @param rollsBack whether a failure rolls the run back instead of just stopping it
     * @param question the prompt that the operator must confirm before the step starts
     * @param barrier the index of the most recent step at which all hosts synchronize, or empty if this step is itself
     *     a synchronization point
     * @param triggers for a handler, the steps of which one must have changed its host, by the host of the handler. A
     *     host without an entry runs its actions unconditionally.
     * @param location the task of a playbook to which the step belongs, as {@code FILE:LINE}
     */
    public record Step(
            int index,
            String name,
            String type,
            Set<StepExecutionRole> roles,
            Map<String, List<Action>> actions,
            boolean commits,
            boolean rollsBack,
            Optional<ConfirmationPrompt> question,
            Optional<Integer> barrier,
            Optional<Map<String, List<HandlerTrigger>>> triggers,
            Optional<String> location) {

        public Step {
            roles = StepExecutionRole.copyOf(roles);
            actions = Collections.unmodifiableSortedMap(new TreeMap<>(actions));

            triggers = triggers.map(byHost -> Collections.unmodifiableSortedMap(new TreeMap<>(byHost)));
        }

        /** Refers to the step in a message, as {@code step 2 (Stop)} or as {@code task "Stop" (site.yml:7)}. */
        public String describe() {
            return location.isPresent()
                    ? "task \"" + name + "\" (" + location.get() + ")"
                    : "step " + (index + 1) + " (" + name + ")";
        }

        /** Returns where the step is, as {@code step 2} or as {@code site.yml:7}. */
        public String describePosition() {
            return location.orElse("step " + (index + 1));
        }

        /** Returns whether the host is the controller, and a takeover has lost its actions in this step. */
        public boolean isOmittedOn(String host) {
            return actionsOn(host).stream().anyMatch(WithheldAction::isOmitted);
        }

        /** Returns whether the step is a checkpoint and is not skipped by its {@code when} condition. */
        public boolean isCheckpoint() {
            return roles.contains(StepExecutionRole.CHECKPOINT) && !actions.isEmpty();
        }

        /** Returns whether the step may make a change without an undo. */
        public boolean canPreventRollback() {
            return streamActions().anyMatch(Action::canPreventRollback);
        }

        /** Returns the actions of all hosts. */
        public Stream<Action> streamActions() {
            return actions.values().stream().flatMap(List::stream);
        }

        /** Returns the steps on which the actions of a host depend, or an empty list if the actions always run. */
        public List<HandlerTrigger> triggersOn(String host) {
            return triggers.orElse(Map.of()).getOrDefault(host, List.of());
        }

        /** Returns a copy with the given parts, which are those that a host stores only for itself. */
        public Step withContent(String name, Map<String, List<Action>> actions, Optional<ConfirmationPrompt> question) {
            return new Step(
                    index, name, type, roles, actions, commits, rollsBack, question, barrier, triggers, location);
        }

        public List<Action> actionsOn(String host) {
            return actions.getOrDefault(host, List.of());
        }

        /** Returns whether the run may continue after the step has failed. */
        public boolean toleratesFailure() {
            return roles.contains(StepExecutionRole.CONTINUES_AFTER_FAILURE) || roles.contains(JUDGED);
        }

        public RunEvent.StepIntended toWriteAheadEvent(Instant at) {
            return new RunEvent.StepIntended(at, index, name, type, roles, actions);
        }
    }
}
