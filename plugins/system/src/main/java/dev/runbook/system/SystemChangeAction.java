package dev.runbook.system;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Makes or undoes a {@link SystemChange}. */
sealed interface SystemChangeAction extends PluginAction {
    SystemChange change();

    /** Returns the time limit of each program that the action runs. */
    Duration timeout();

    /** Allows for a download, an installation and the wait for an earlier attempt. */
    @Override
    default Duration deadline() {
        return timeout().multipliedBy(3).plusMinutes(1);
    }

    @Override
    default boolean requiresRoot() {
        return change().kind() != SystemChange.Kind.TEMPFILE;
    }

    @Override
    default List<Effect> effects() {
        return change().listPaths().stream()
                .<Effect>map(Effect.ChangesPath::new)
                .toList();
    }

    /** Leaves it to the host to decide about the files, accounts and units that later steps use. */
    @Override
    default PredictedHostState applyToPredictedState(PredictedHostState before) {
        return before.withUnpredictableChanges();
    }

    /**
     * Records the state of the host, and then reaches the goal.
     *
     * @param password the password hash of a user
     */
    @StoredName("system.apply-change")
    record Apply(SystemChange change, Duration timeout, Optional<SecretText> password) implements SystemChangeAction {
        @Override
        public String describe() {
            return isConcealed()
                    ? "change the " + SystemChange.toWord(change.kind()) + " " + change.getOption("name")
                    : change.description();
        }

        @Override
        public Apply conceal() {
            return new Apply(change.with("concealed", "yes"), timeout, password);
        }

        @Override
        public boolean isConcealed() {
            return change.options().containsKey("concealed");
        }

        @Override
        public boolean requiresFreeDiskSpace() {
            return true;
        }

        @Override
        public List<Effect> effects() {
            var effects = new ArrayList<>(SystemChangeAction.super.effects());
            if (isIrreversible()) {
                effects.add(new Effect.HasNoUndo(/* canPreventRollback= */ true));
            }
            if (!change.getOption("restarts").isEmpty()) {
                effects.add(new Effect.MayRestartServices(
                        change.getOption("restarts").lines().toList(), new RestartAgain(change, timeout)));
            }
            return effects;
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return isIrreversible()
                    ? new RollbackStrategy.PermanentChange("a step has no undo, so its changes remain: " + describe())
                    : RollbackStrategy.ofActions(new Undo(change, timeout));
        }

        private boolean isIrreversible() {
            return change.options().containsKey("irreversible");
        }

        @Override
        public Execution execution(ActionId id) {
            var call = change.call("system_apply", Optional.of("system-" + id.record()), timeout);
            return password.map(hash -> call.withSecret(SecretText.join(List.of("password=", hash))))
                    .orElse(call);
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            change.findSimulatedDifferences(host).forEach((key, value) -> {
                host.record().putIfAbsent(key, host.state().getOrDefault(key, ""));
                setState(host, key, value);
            });
            return toResult(!host.record().isEmpty());
        }
    }

    /** Returns to the recorded state. Without a record, the host was never changed. */
    @StoredName("system.undo-change")
    record Undo(SystemChange change, Duration timeout)
            implements SystemChangeAction, RevertRecordedChange.RecordedUndo {
        @Override
        public String describe() {
            return "restore the previous state of " + SystemChange.toWord(change.kind()) + " "
                    + change.getOption("name").replace(" ", ", ");
        }

        @Override
        public List<String> listSubjects() {
            var subjects = new ArrayList<String>();
            for (var name : change.getOption("name").split(" ", -1)) {
                // The name of a package may be followed by its version.
                subjects.add(change.kind() + " " + name.split("=", 2)[0]);
            }
            return subjects;
        }

        @Override
        public Undo retainingData() {
            return new Undo(change.with("retain", "yes"), timeout);
        }

        @Override
        public Execution execution(ActionId id) {
            return change.call("system_undo", Optional.of("system-" + id.record()), timeout);
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            var result = toResult(!host.record().isEmpty());
            host.record().forEach((key, value) -> setState(host, key, value));
            host.record().clear();
            return result;
        }
    }

    /** Updates the package lists, unless they are new enough. */
    @StoredName("system.update-package-lists")
    record UpdateLists(SystemChange change, Duration timeout, boolean countsAsChange) implements SystemChangeAction {
        @Override
        public String describe() {
            return change.description();
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.NONE;
        }

        @Override
        public boolean hasEffectToUndo() {
            return false;
        }

        @Override
        public boolean mayChangeUnknownPaths() {
            return false;
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before;
        }

        @Override
        public Execution execution(ActionId id) {
            return change.call("system_update_lists", Optional.of("lists-" + id.record()), timeout);
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            return toResult(true);
        }
    }

    /** Restarts the services that the upgrade in the same step has restarted. */
    @StoredName("system.restart-upgraded-services")
    record RestartAgain(SystemChange change, Duration timeout)
            implements SystemChangeAction, RevertRecordedChange.RecordedUndo {
        @Override
        public String describe() {
            return "restart the services that the upgrade has restarted";
        }

        @Override
        public List<Effect> effects() {
            return List.of();
        }

        @Override
        public Execution execution(ActionId id) {
            return change.call("system_restart_again", Optional.of("system-" + id.record()), timeout);
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            return toResult(false);
        }
    }

    private static void setState(SimulatedHost host, String key, String value) {
        host.state().compute(key, (_, _) -> value.isEmpty() ? null : value);
    }

    private static ActionResult toResult(boolean hasChanged) {
        return hasChanged
                ? new ActionResult.SuccessResult(Duration.ZERO)
                : new ActionResult.UnchangedResult(Duration.ZERO);
    }
}
