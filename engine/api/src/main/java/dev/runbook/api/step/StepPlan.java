package dev.runbook.api.step;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.ConfirmationPrompt;
import dev.runbook.api.model.Problem;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The result of planning a step on one host. */
public sealed interface StepPlan {
    /**
     * The plan of a step that can run.
     *
     * @param actions the actions in execution order. If there are none, the notes explain why.
     * @param outputs the values of the outputs that the step type declares, each a String, Long, Boolean or List of
     *     String
     * @param notes additional lines to show in the plan next to the actions
     * @param diffs the diffs of the files that will change
     * @param commits whether the run can no longer be rolled back once this step has finished on every host
     * @param question a prompt that the operator must confirm, once for all hosts, before the step starts
     * @param routineNote a note that cannot affect a decision, such as which host does the work. A summary may omit it.
     */
    record PlannedActions(
            List<Action> actions,
            Map<String, Object> outputs,
            List<String> notes,
            List<FileDiff> diffs,
            List<Problem> warnings,
            boolean commits,
            Optional<ConfirmationPrompt> question,
            Optional<String> routineNote)
            implements StepPlan {

        public PlannedActions {
            actions = List.copyOf(actions);
            outputs = Map.copyOf(outputs);
            notes = List.copyOf(notes);
            diffs = List.copyOf(diffs);
            warnings = List.copyOf(warnings);
        }

        public static PlannedActions of(List<Action> actions) {
            return builder().actions(actions).build();
        }

        public static PlannedActions of(List<Action> actions, List<String> notes) {
            return builder().actions(actions).notes(notes).build();
        }

        /**
         * Returns a plan without actions, for a host on which the step's goal already holds or whose work another host
         * does. A step that cannot do its work must return a {@link PlanningFailure} instead.
         */
        public static PlannedActions noOp(String note) {
            return builder().notes(List.of(note)).build();
        }

        /** Returns a plan without actions, like {@link #noOp}, whose reason a summary may omit. */
        public static PlannedActions routineNoOp(String note) {
            return builder().routineNote(Optional.of(note)).build();
        }

        public PlannedActions withActions(List<Action> other) {
            return new PlannedActions(other, outputs, notes, diffs, warnings, commits, question, routineNote);
        }

        /** Names the result of the user-defined command, because a later task may read that result. */
        public PlannedActions withStoredResult(String name) {
            var storing = actions.stream()
                    .map(action -> action instanceof RunCommandAction command
                                    && command.options().isPresent()
                            ? command.withOptions(command.options().get().withResultName(name))
                            : action)
                    .toList();
            return new PlannedActions(storing, outputs, notes, diffs, warnings, commits, question, routineNote);
        }

        public static Builder builder() {
            return new Builder();
        }

        /** Builds the plan of a step for one host. All properties are empty by default. */
        public static final class Builder {
            private List<Action> actions = List.of();
            private Map<String, Object> outputs = Map.of();
            private List<String> notes = List.of();
            private List<FileDiff> diffs = List.of();
            private List<Problem> warnings = List.of();
            private boolean commits;
            private Optional<ConfirmationPrompt> question = Optional.empty();
            private Optional<String> routineNote = Optional.empty();

            private Builder() {}

            public Builder actions(List<Action> actions) {
                this.actions = actions;
                return this;
            }

            public Builder outputs(Map<String, Object> outputs) {
                this.outputs = outputs;
                return this;
            }

            public Builder notes(List<String> notes) {
                this.notes = notes;
                return this;
            }

            public Builder routineNote(Optional<String> routineNote) {
                this.routineNote = routineNote;
                return this;
            }

            public Builder diffs(List<FileDiff> diffs) {
                this.diffs = diffs;
                return this;
            }

            public Builder warnings(List<Problem> warnings) {
                this.warnings = warnings;
                return this;
            }

            public Builder markAsCommitStep() {
                this.commits = true;
                return this;
            }

            public Builder confirmationPrompt(ConfirmationPrompt question) {
                this.question = Optional.of(question);
                return this;
            }

            public PlannedActions build() {
                return new PlannedActions(actions, outputs, notes, diffs, warnings, commits, question, routineNote);
            }
        }
    }

    /** Indicates that the step cannot run on this host, which prevents the entire run from starting. */
    record PlanningFailure(List<Problem> problems) implements StepPlan {
        /** The problem code of {@link StepContext#reportMissingComponent}. */
        public static final String COMPONENT_MISSING = "component-missing";

        public PlanningFailure {
            problems = List.copyOf(problems);
        }

        public static PlanningFailure createFailure(Problem problem) {
            return new PlanningFailure(List.of(problem));
        }
    }

    /** The content of a file before and after the step, with secrets masked. */
    record FileDiff(String path, String before, String after) {}
}
