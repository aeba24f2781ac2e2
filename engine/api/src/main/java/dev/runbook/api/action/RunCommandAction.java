package dev.runbook.api.action;

import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs a command on a host. The command comes either from the runbook's author or from a built-in step.
 *
 * @param description the text that plans show instead of the command line of a built-in step, as an imperative phrase
 * @param options the options that the runbook's author set, or empty if the command comes from a built-in step
 */
@StoredName("command.run")
public record RunCommandAction(
        List<String> argv,
        Optional<String> workingDirectory,
        Duration deadline,
        CommandSideEffect effect,
        Optional<String> description,
        Optional<CommandOptions> options)
        implements Action {
    /** The undo of a command whose changes the other actions of its step undo. */
    public static final List<String> NO_UNDO_COMMAND = List.of("sh", "-c", ":");

    public RunCommandAction(
            List<String> argv,
            Optional<String> workingDirectory,
            Duration deadline,
            CommandSideEffect effect,
            Optional<String> description) {
        this(argv, workingDirectory, deadline, effect, description, Optional.empty());
    }

    public RunCommandAction(
            List<String> argv, Optional<String> workingDirectory, Duration deadline, CommandSideEffect effect) {
        this(argv, workingDirectory, deadline, effect, Optional.empty());
    }

    public RunCommandAction {
        argv = List.copyOf(argv);
        if (argv.isEmpty()) {
            throw new IllegalArgumentException("the command must not be empty");
        }
    }

    /** Returns a command that changes nothing, succeeds with status 0, and is shown as {@code description}. */
    public static RunCommandAction createReadOnly(
            List<String> argv, Optional<String> workingDirectory, Duration deadline, String description) {
        return new RunCommandAction(
                argv,
                workingDirectory,
                deadline,
                new CommandSideEffect.NoSideEffect(),
                Optional.of(description),
                Optional.of(CommandOptions.of(Map.of(), List.of(0))));
    }

    /** The effect of a command on a host, as declared by the runbook author. */
    public sealed interface CommandSideEffect {
        @StoredName("effect.none")
        record NoSideEffect() implements CommandSideEffect {}

        /**
         * The effect of a command that has an undo.
         *
         * @param restartedUnits the units that the command and its undo restart or reload
         */
        @StoredName("effect.reversible")
        record ReversibleSideEffect(List<String> undoCommand, List<String> restartedUnits)
                implements CommandSideEffect {
            public ReversibleSideEffect(List<String> undoCommand) {
                this(undoCommand, List.of());
            }

            public ReversibleSideEffect {
                undoCommand = List.copyOf(undoCommand);
                restartedUnits = List.copyOf(restartedUnits);
            }
        }

        @StoredName("effect.irreversible")
        record IrreversibleSideEffect() implements CommandSideEffect {}

        /** The effect of a playbook's command without an undo. {@code mayChange} is false for {@code changed_when: false}. */
        @StoredName("effect.permanent")
        record PermanentSideEffect(boolean mayChange) implements CommandSideEffect {
            public PermanentSideEffect() {
                this(true);
            }
        }
    }

    @Override
    public List<Effect> effects() {
        var run = new Effect.RunsCommand(
                isRepeatable(),
                options.flatMap(CommandOptions::resultName).isPresent(),
                isConcealed()
                        || (description.isPresent()
                                && options.flatMap(CommandOptions::request).isEmpty()));
        var effects = new ArrayList<Effect>(List.of(run));

        if (effect instanceof CommandSideEffect.PermanentSideEffect(var mayChange)) {
            effects.add(new Effect.HasNoUndo(mayChange));
        } else if (effect instanceof CommandSideEffect.IrreversibleSideEffect && options.isPresent()) {
            effects.add(new Effect.HasNoUndo(true));
        } else if (effect instanceof CommandSideEffect.ReversibleSideEffect reversible) {
            reversible.restartedUnits().forEach(unit -> effects.add(new Effect.RestartsService(unit)));
        }
        if (isAuthorCommandWithEffect()) {
            effects.add(new Effect.RunsAuthorCommand());
        }
        if (options.flatMap(CommandOptions::background).orElse(false)) {
            effects.add(new Effect.StartsBackgroundCommand());
        }
        return List.copyOf(effects);
    }

    private boolean isAuthorCommandWithEffect() {
        return options.isPresent()
                && (!isObservation() || (options.get().resultName().isPresent() && !isReadOfModule()));
    }

    /** Returns whether the command is the read of a module, such as {@code stat}, whose output is parsed and never shown. */
    public boolean isReadOfModule() {
        return isObservation()
                && description.isPresent()
                && options.filter(given -> given.request().isEmpty()).isPresent();
    }

    @Override
    public String describe() {
        if (isConcealed()) {
            return (options.flatMap(CommandOptions::request).isPresent() ? "send a request" : "run a command")
                    + " that `no_log` hides";
        }
        if (!isTextShown()) {
            return options.flatMap(CommandOptions::request).isPresent() ? "send a request" : "run a command";
        }
        return description.orElseGet(() -> "run `" + CommandText.formatCommandLine(argv) + "`");
    }

    /** Returns whether the current output may quote this command. Only an author's command can hold unknown secrets. */
    public boolean isTextShown() {
        return !isConcealed()
                && (options.isEmpty()
                        || isReadOfModule()
                        || OutputPolicy.current().showsCommands());
    }

    @Override
    public String describeInPlan() {
        if (isConcealed() || description.isPresent()) {
            return describe();
        }
        return describe()
                + switch (effect) {
                    case CommandSideEffect.NoSideEffect() -> "  (read-only)";
                    case CommandSideEffect.ReversibleSideEffect(var undo, var _) ->
                        undo.equals(NO_UNDO_COMMAND)
                                ? "  (has no undo command)"
                                : isTextShown()
                                        ? "  (undone by `" + CommandText.formatCommandLine(undo) + "`)"
                                        : "  (has an undo command)";
                    case CommandSideEffect.PermanentSideEffect _
                    when !canPreventRollback() -> "  (declared to change nothing)";
                    case CommandSideEffect.IrreversibleSideEffect _, CommandSideEffect.PermanentSideEffect _ ->
                        "  (cannot be undone)";
                };
    }

    @Override
    public boolean isRepeatableCheck() {
        return !changesHostState();
    }

    /** An HTTP request leaves the host unchanged, but only GET and HEAD leave the server unchanged too (RFC 9110, 9.2.1). */
    @Override
    public boolean isObservation() {
        return !changesHostState()
                && (options.flatMap(CommandOptions::request).isEmpty()
                        || argv.contains("GET")
                        || argv.contains("--head"));
    }

    @Override
    public boolean changesHostState() {
        return !(effect instanceof CommandSideEffect.NoSideEffect);
    }

    @Override
    public PredictedHostState applyToPredictedState(PredictedHostState before) {
        return changesHostState() ? before.withUnpredictableChanges() : before;
    }

    @Override
    public List<String> command() {
        return isConcealed() ? List.of() : argv;
    }

    @Override
    public RunCommandAction conceal() {
        return options.isPresent() ? withOptions(options.get().conceal()) : this;
    }

    @Override
    public boolean isConcealed() {
        return options.flatMap(CommandOptions::concealed).orElse(false);
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return switch (effect) {
            case CommandSideEffect.NoSideEffect() -> RollbackStrategy.NONE;
            case CommandSideEffect.ReversibleSideEffect(var undoCommand, var _) ->
                // The undo command changes the host, so it needs the host lock like any other mutating action.
                RollbackStrategy.ofActions(new RunCommandAction(
                        undoCommand,
                        workingDirectory,
                        deadline,
                        new CommandSideEffect.IrreversibleSideEffect(),
                        Optional.empty(),
                        options.map(CommandOptions::toUndoOptions)));
            case CommandSideEffect.PermanentSideEffect _, CommandSideEffect.IrreversibleSideEffect _ ->
                hasEffect(Effect.HasNoUndo.class)
                        ? new RollbackStrategy.PermanentChange(
                                "a command has no undo, so its changes remain: " + describe())
                        : new RollbackStrategy.UnsupportedRollback("the command is irreversible");
        };
    }

    @Override
    public Stream<String> streamSecretNames() {
        return options.stream()
                .flatMap(CommandOptions::streamValuesThatMayContainSecrets)
                .flatMap(SecretText::streamSecretNames);
    }

    /** Returns whether the runbook's author has given the command an undo command. */
    public boolean hasUndoOfAuthor() {
        return options.isPresent()
                && effect instanceof CommandSideEffect.ReversibleSideEffect reversible
                && !reversible.undoCommand().equals(NO_UNDO_COMMAND);
    }

    /** Returns whether the undo repeats the command, which can help only after the files of earlier steps are back. */
    public boolean isOwnUndo() {
        return effect instanceof CommandSideEffect.ReversibleSideEffect reversible
                && reversible.undoCommand().equals(argv);
    }

    /** Returns whether the command may run again after an attempt that failed or has an unknown outcome. */
    public boolean isRepeatable() {
        return !changesHostState() || options.filter(CommandOptions::repeatable).isPresent();
    }

    public RunCommandAction withSideEffect(CommandSideEffect other) {
        return new RunCommandAction(argv, workingDirectory, deadline, other, description, options);
    }

    public RunCommandAction withOptions(CommandOptions other) {
        return new RunCommandAction(argv, workingDirectory, deadline, effect, description, Optional.of(other));
    }
}
