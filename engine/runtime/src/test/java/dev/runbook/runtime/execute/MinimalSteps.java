package dev.runbook.runtime.execute;

import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.formats.catalog.Catalog;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The step types {@code command}, {@code checkpoint} and {@code commit}, reduced to what tests of the executor need. */
final class MinimalSteps {
    static final Catalog CATALOG = new Catalog(List.of(new Command(), new Checkpoint(), new Commit()));

    record CommandParameters(List<String> argv, List<String> undo) {}

    record NoParameters() {}

    private MinimalSteps() {}

    private static final class Command extends AbstractStepType<CommandParameters> {
        Command() {
            super("command", CommandParameters.class, "Runs a command.");
        }

        @Override
        public StepPlan plan(CommandParameters parameters, StepContext context) {
            return StepPlan.PlannedActions.of(List.of(new RunCommandAction(
                    parameters.argv(),
                    Optional.empty(),
                    Duration.ofMinutes(5),
                    new CommandSideEffect.ReversibleSideEffect(parameters.undo()))));
        }
    }

    private static final class Checkpoint extends AbstractStepType<NoParameters> {
        Checkpoint() {
            super("checkpoint", NoParameters.class, "Limits a rollback.", StepExecutionRole.CHECKPOINT);
        }

        @Override
        public StepPlan plan(NoParameters parameters, StepContext context) {
            return StepPlan.PlannedActions.noOp("a rollback stops here");
        }
    }

    private static final class Commit extends AbstractStepType<NoParameters> {
        Commit() {
            super("commit", NoParameters.class, "Commits the run.");
        }

        @Override
        public StepPlan plan(NoParameters parameters, StepContext context) {
            return StepPlan.PlannedActions.builder().markAsCommitStep().build();
        }
    }
}
