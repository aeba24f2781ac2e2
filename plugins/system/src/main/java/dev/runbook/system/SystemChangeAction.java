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
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Makes or undoes a {@link SystemChange}. */
sealed interface SystemChangeAction extends PluginAction {
    SystemChange change();

    /** Returns the number of the step, which names the record that the two actions share. */
    int step();

    /** Returns the time limit of each program that the action runs. */
    Duration timeout();

    /** Allows for a download, an installation and the wait for an earlier attempt. */
    @Override
    default Duration deadline() {
        return timeout().multipliedBy(3).plusMinutes(1);
    }

    @Override
    default boolean requiresRoot() {
        return true;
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
    record Apply(SystemChange change, int step, Duration timeout, Optional<SecretText> password)
            implements SystemChangeAction {
        @Override
        public String describe() {
            return change.description();
        }

        @Override
        public boolean requiresFreeDiskSpace() {
            return true;
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return change.options().containsKey("irreversible")
                    ? new RollbackStrategy.UnsupportedRollback("the step is marked as irreversible")
                    : RollbackStrategy.ofActions(new Undo(change, step, timeout));
        }

        @Override
        public Execution execution(ActionId id) {
            var call = change.call("system_apply", Optional.of(nameRecord(step)), timeout);
            return password.map(hash -> call.withSecret(SecretText.join(List.of("password=", hash))))
                    .orElse(call);
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            change.findSimulatedDifferences(host).forEach((key, value) -> {
                host.runRecords()
                        .putIfAbsent(nameRecord(step) + "/" + key, host.state().getOrDefault(key, ""));
                setState(host, key, value);
            });
            return toResult(listRecords(host, step));
        }
    }

    /** Returns to the recorded state. Without a record, the host was never changed. */
    @StoredName("system.undo-change")
    record Undo(SystemChange change, int step, Duration timeout) implements SystemChangeAction {
        @Override
        public String describe() {
            return "restore the previous state of " + SystemChange.toWord(change.kind()) + " "
                    + change.getOption("name").replace(" ", ", ");
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return new RollbackStrategy.NoOpRollback("this action runs only in a rollback");
        }

        @Override
        public Execution execution(ActionId id) {
            return change.call("system_undo", Optional.of(nameRecord(step)), timeout);
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            var records = listRecords(host, step);
            for (var record : records) {
                setState(
                        host,
                        record.substring(record.indexOf('/') + 1),
                        Objects.requireNonNull(host.runRecords().remove(record)));
            }
            return toResult(records);
        }
    }

    private static String nameRecord(int step) {
        return "system-" + step;
    }

    private static List<String> listRecords(SimulatedHost host, int step) {
        return host.runRecords().keySet().stream()
                .filter(key -> key.startsWith(nameRecord(step) + "/"))
                .toList();
    }

    private static void setState(SimulatedHost host, String key, String value) {
        host.state().compute(key, (_, _) -> value.isEmpty() ? null : value);
    }

    private static ActionResult toResult(List<String> records) {
        return records.isEmpty()
                ? new ActionResult.UnchangedResult(Duration.ZERO)
                : new ActionResult.SuccessResult(Duration.ZERO);
    }
}
