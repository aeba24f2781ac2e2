package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.model.ConfirmationPrompt;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.language.catalog.Catalog;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A few step types, reduced to what tests of the executor need. */
final class MinimalSteps {
    static final Catalog CATALOG =
            new Catalog(List.of(new Command(), new Commands(), new Confirm(), new Checkpoint(), new Commit()));

    record CommandParameters(
            List<String> argv,
            List<String> undo,
            @Default("false") boolean irreversible) {
        Action toAction() {
            return new RunCommandAction(
                    argv,
                    Optional.empty(),
                    Duration.ofMinutes(5),
                    irreversible
                            ? new CommandSideEffect.PermanentSideEffect()
                            : new CommandSideEffect.ReversibleSideEffect(undo));
        }
    }

    record CommandsParameters(List<CommandParameters> items) {}

    record ConfirmParameters(String question) {}

    record NoParameters() {}

    private MinimalSteps() {}

    private static final class Command extends AbstractStepType<CommandParameters> {
        Command() {
            super("command", CommandParameters.class, "Runs a command.");
        }

        @Override
        public StepPlan plan(CommandParameters parameters, StepContext context) {
            return StepPlan.PlannedActions.of(List.of(parameters.toAction()));
        }
    }

    private static final class Commands extends AbstractStepType<CommandsParameters> {
        Commands() {
            super("commands", CommandsParameters.class, "Runs several commands as the actions of one step.");
        }

        @Override
        public StepPlan plan(CommandsParameters parameters, StepContext context) {
            return StepPlan.PlannedActions.of(
                    parameters.items().stream().map(CommandParameters::toAction).toList());
        }
    }

    private static final class Confirm extends AbstractStepType<ConfirmParameters> {
        Confirm() {
            super("confirm", ConfirmParameters.class, "Prompts the operator.", StepExecutionRole.READ_ONLY);
        }

        @Override
        public StepPlan plan(ConfirmParameters parameters, StepContext context) {
            return StepPlan.PlannedActions.builder()
                    .confirmationPrompt(new ConfirmationPrompt(
                            parameters.question(), context.timeoutOrDefault(Duration.ofMinutes(15))))
                    .build();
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
