package dev.runbook.system;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs a command directly, without a shell. */
public final class CommandStep extends AbstractStepType<CommandStep.Parameters> {

    // These values of `restarts` name a service that need not be a unit. The plugin that knows it adds health checks.
    public static final String ETCD = "etcd";
    public static final String API_SERVER = "api-server";

    public record Parameters(
            @Doc("The command and its arguments, one per list entry. They are not interpreted by a shell.")
            List<String> argv,

            @Doc("Whether the command is read-only and therefore needs no undo command.") @Default("false")
            boolean readOnly,

            @Doc(
                    "Whether the command cannot be undone. Once such a command has started, a failure stops the run instead of rolling it back.")
            @Default("false")
            boolean irreversible,

            @Doc("The command and arguments that undo this step. The undo command also runs if the main command was"
                    + " interrupted or may not have run, and it can run twice. It must therefore succeed when"
                    + " there is nothing to undo. If the undo command is the same as `argv`, or if the step sets"
                    + " `restarts`, it runs after the rollback has restored the files of earlier steps.")
            List<String> undo,

            @Doc("The absolute paths of the files that the command creates, changes or removes. The step saves them"
                    + " first, and a rollback restores them. If the command changes nothing else, it needs no"
                    + " `undo`.")
            List<String> changes,

            @Doc("Working directory of the command on the host.")
            Optional<String> chdir,

            @Doc("What the command and its undo command restart or reload before they exit: systemd units, etcd or"
                    + " api-server. A rollback runs the undo command after it has restored the files of earlier"
                    + " steps, on one host at a time. If etcd or an API server is affected, the command itself also"
                    + " runs on one host at a time, with health checks before and after each host.")
            List<String> restarts,

            @Doc("The exit statuses that mean success.") @Default("[0]")
            List<Integer> okCodes,

            @Doc(
                    "Whether it is safe to run the command again after an interrupted attempt. If true, `resume` repeats the"
                            + " command without asking.")
            @Default("false")
            boolean repeatable,

            @Doc(CommandSettings.ENVIRONMENT_DOC) Map<String, SecretText> environment,

            @Doc(CommandSettings.NO_LOG_DOC) @Default("false")
            boolean noLog) {
        public Parameters {
            if (argv.isEmpty()) {
                throw new IllegalArgumentException("argv must not be empty");
            }
            int declared = (readOnly ? 1 : 0) + (irreversible ? 1 : 0) + (undo.isEmpty() && changes.isEmpty() ? 0 : 1);
            if (declared != 1) {
                throw new IllegalArgumentException(
                        "specify how the command is undone by setting exactly one of `undo` (or `changes`),"
                                + " `read_only: true` or `irreversible: true`");
            }
            if (readOnly && !restarts.isEmpty()) {
                throw new IllegalArgumentException("`read_only` cannot be set on a command that restarts a service");
            }
            restarts.forEach(SystemdServiceStep.Parameters::validateName);
            if (irreversible && !List.of(ETCD, API_SERVER).containsAll(restarts)) {
                throw new IllegalArgumentException("without `undo`, `restarts` can only list etcd and api-server");
            }
            changes.forEach(path -> PathSteps.validatePath("changes", path));
            CommandOptions.validate(environment, okCodes);

            if (!changes.isEmpty() && !restarts.isEmpty()) {
                throw new IllegalArgumentException(
                        "`changes` cannot be combined with `restarts`; restart the service in a later step or in a"
                                + " handler");
            }
        }

        CommandSideEffect sideEffect() {
            if (readOnly) {
                return new CommandSideEffect.NoSideEffect();
            }
            var units = restarts.stream()
                    .filter(name -> !name.equals(ETCD) && !name.equals(API_SERVER))
                    .map(SystemdServiceStep::toUnitName)
                    .toList();
            return irreversible
                    ? new CommandSideEffect.IrreversibleSideEffect()
                    : new CommandSideEffect.ReversibleSideEffect(
                            undo.isEmpty() ? RunCommandAction.NO_UNDO_COMMAND : undo, units);
        }
    }

    public CommandStep() {
        super(
                "command",
                Parameters.class,
                "Runs a command on the host. The runbook must specify how the command is undone.");
    }

    @Override
    public boolean canContinueAfterFailure(RawStepParameter parameters) {
        // A command must not run after its files could not be saved.
        return !hasRestartsParameter(parameters) && !hasItems(parameters.field("changes"));
    }

    /** Returns whether the runbook may declare that the command restarts a service. */
    public static boolean hasRestartsParameter(RawStepParameter parameters) {
        return hasItems(parameters.field("restarts"));
    }

    private static boolean hasItems(RawStepParameter list) {
        return list instanceof RawStepParameter.ExpressionValue || !list.items().isEmpty();
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {

        if (parameters.field("read_only").hasValue(true)) {
            return StepConditions.of(StepCategory.CHECKS);
        }
        var nature = parameters.field("irreversible").hasValue(true) ? StepCategory.IRREVERSIBLE : StepCategory.CHANGES;
        return StepConditions.of(nature);
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        var program = new RunCommandAction(
                        parameters.argv(),
                        parameters.chdir(),
                        context.timeoutOrDefault(Duration.ofMinutes(5)),
                        parameters.sideEffect())
                .withOptions(new CommandOptions(
                        parameters.environment(),
                        parameters.okCodes(),
                        parameters.repeatable(),
                        parameters.noLog(),
                        Optional.empty(),
                        Optional.empty()));
        var actions = new ArrayList<Action>();
        parameters.changes().forEach(path -> actions.add(new CommandFileAction.SaveFile(path)));
        actions.add(program);
        parameters.changes().forEach(path -> actions.add(new CommandFileAction.RecordFile(path)));
        return StepPlan.PlannedActions.of(actions);
    }
}
