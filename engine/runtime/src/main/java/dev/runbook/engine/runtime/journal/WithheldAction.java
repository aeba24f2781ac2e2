package dev.runbook.engine.runtime.journal;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stands for an action whose content only its own host stores. The record has no text. It keeps only the properties
 * that a run needs to continue on the other hosts while that host is unreachable. No host stores the actions of the
 * controller, so a takeover omits them for good (see {@link #omit}).
 *
 * @param undoActions the number of undo actions, on which the sequence numbers in the host's journal depend
 */
@StoredName("action.withheld")
public record WithheldAction(ActionExecutionPhase direction, List<Trait> traits, int undoActions)
        implements PluginAction {
    /** Replaces a final action of the controller in the plan that a host stores. */
    public static final Action OMITTED_FINALLY_ACTION = new ControllerEvaluatedAction.PrintMessage(
            "omitted, because only the machine that started the run has this step");

    /** A property of the original action. */
    public enum Trait {
        CHANGES_HOST,
        NEEDS_UNDO,
        REPEATABLE_CHECK,
        TRANSFER,
        REBOOTS_HOST,
        IRREVERSIBLE,
        PERMANENT,
        COMMAND_WITHOUT_UNDO,
        CAN_PREVENT_ROLLBACK,
        AUTHOR_COMMAND,
        /** The action belongs to the controller. */
        OMITTED
    }

    /** An action with the usual kinds of component, for warming up the serializers. */
    static final Action SAMPLE = new RunCommandAction(
            List.of("true"),
            Optional.empty(),
            Duration.ZERO,
            new RunCommandAction.CommandSideEffect.ReversibleSideEffect(List.of()));

    private static final String DESCRIPTION = "an action that has not been read from its host";

    public WithheldAction {
        traits = List.copyOf(traits);
    }

    /** Returns an action without the content of the given action. */
    static Action of(Action action) {
        return new WithheldAction(
                action.direction(),
                Arrays.stream(Trait.values())
                        .filter(trait -> hasTrait(action, trait))
                        .toList(),
                action.listUndoActions().size());
    }

    private static boolean hasTrait(Action action, Trait trait) {
        var strategy = action.rollbackStrategy();
        return switch (trait) {
            case CHANGES_HOST -> action.changesHostState();
            case NEEDS_UNDO -> action.hasEffectToUndo();

            case REPEATABLE_CHECK -> action.isRepeatableCheck();
            case TRANSFER -> action.isTransfer();
            case REBOOTS_HOST -> action.hasEffect(Effect.RebootsHost.class);
            case IRREVERSIBLE -> strategy instanceof RollbackStrategy.UnsupportedRollback;
            case PERMANENT -> strategy instanceof RollbackStrategy.PermanentChange;
            case COMMAND_WITHOUT_UNDO -> action.hasEffect(Effect.HasNoUndo.class);
            case CAN_PREVENT_ROLLBACK -> action.canPreventRollback();
            case AUTHOR_COMMAND -> action.hasEffect(Effect.RunsAuthorCommand.class);
            case OMITTED -> false;
        };
    }

    /** Returns the substitute for an action of the controller. The executor passes over it, and its changes have no undo. */
    static Action omit(Action action) {
        var traits = new ArrayList<>(List.of(Trait.OMITTED));
        if (action.changesHostState()) {
            traits.add(Trait.CHANGES_HOST);
            traits.add(Trait.PERMANENT);
        }
        Stream.of(Trait.COMMAND_WITHOUT_UNDO, Trait.CAN_PREVENT_ROLLBACK, Trait.AUTHOR_COMMAND)
                .filter(trait -> hasTrait(action, trait))
                .forEach(traits::add);
        return new WithheldAction(action.direction(), traits, 0);
    }

    /** Returns whether an action stands for an action of the controller that started the run. */
    public static boolean isOmitted(Action action) {
        return action instanceof WithheldAction withheld && withheld.traits.contains(Trait.OMITTED);
    }

    /** Returns whether the content of an action still has to be read from its host. */
    public static boolean isWithheld(Action action) {
        return action instanceof WithheldAction && !isOmitted(action);
    }

    @Override
    public String describe() {
        return isOmitted(this) ? "an action that only the machine that started the run has" : DESCRIPTION;
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        if (traits.contains(Trait.IRREVERSIBLE)) {
            return new RollbackStrategy.UnsupportedRollback("the action has no undo");
        }
        if (traits.contains(Trait.PERMANENT)) {
            return new RollbackStrategy.PermanentChange("the change of " + describe() + " remains");
        }
        return undoActions == 0
                ? RollbackStrategy.NONE
                : new RollbackStrategy.CompensatingActions(Collections.nCopies(
                        undoActions, new WithheldAction(ActionExecutionPhase.FORWARD, List.of(Trait.CHANGES_HOST), 0)));
    }

    @Override
    public boolean changesHostState() {
        return traits.contains(Trait.CHANGES_HOST);
    }

    @Override
    public boolean hasEffectToUndo() {
        return traits.contains(Trait.NEEDS_UNDO);
    }

    @Override
    public boolean isRepeatableCheck() {
        return traits.contains(Trait.REPEATABLE_CHECK);
    }

    @Override
    public boolean isTransfer() {
        return traits.contains(Trait.TRANSFER);
    }

    @Override
    public List<Effect> effects() {
        if (traits.contains(Trait.COMMAND_WITHOUT_UNDO)) {
            return List.of(new Effect.HasNoUndo(traits.contains(Trait.CAN_PREVENT_ROLLBACK)));
        }
        if (traits.contains(Trait.AUTHOR_COMMAND)) {
            return List.of(new Effect.RunsAuthorCommand());
        }
        return traits.contains(Trait.REBOOTS_HOST) ? List.of(new Effect.RebootsHost()) : List.of();
    }

    @Override
    public Stream<String> streamSecretNames() {
        return Stream.empty();
    }

    @Override
    public Execution execution(ActionId id) {
        throw new IllegalArgumentException("cannot execute " + describe());
    }

    @Override
    public ActionResult simulate(SimulatedHost host) {
        throw new IllegalArgumentException("cannot simulate " + describe());
    }
}
