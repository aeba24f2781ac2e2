package dev.runbook.system;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Changes whether a systemd unit starts at boot. */
sealed interface UnitEnablementAction extends PluginAction {
    @Override
    default boolean requiresRoot() {
        return true;
    }

    @Override
    default Duration deadline() {
        return Duration.ofMinutes(2);
    }

    @Override
    default List<Effect> effects() {
        return List.of(new Effect.ReloadsUnitFiles());
    }

    private static Execution callSystemctl(ActionId id, String verb, String unit) {
        return SystemChange.SCRIPT.call(
                "system_apply",
                "enablement",
                "system-links-" + id.record(),
                "name=" + unit,
                "verb=" + verb,
                "timeout=90");
    }

    /** Enables or disables a unit, and records the changed links. */
    @StoredName("unit.set-enabled")
    record SetEnabled(String unit, boolean enabled) implements UnitEnablementAction {
        @Override
        public String describe() {
            return (enabled ? "enable " : "disable ") + unit;
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new RestoreLinks(unit));
        }

        @Override
        public Execution execution(ActionId id) {
            return callSystemctl(id, enabled ? "enable" : "disable", unit);
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            var previous = host.state().put("system enabled " + unit, String.valueOf(enabled));
            if (String.valueOf(enabled).equals(previous)) {
                return new ActionResult.UnchangedResult(Duration.ZERO);
            }
            host.record().putIfAbsent(unit, Objects.requireNonNullElse(previous, ""));
            return new ActionResult.SuccessResult(Duration.ZERO);
        }
    }

    /** Masks or unmasks a unit, and records the changed link. */
    @StoredName("unit.set-masked")
    record SetMasked(String unit, boolean masked) implements UnitEnablementAction {
        @Override
        public String describe() {
            return (masked ? "mask " : "unmask ") + unit;
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new RestoreLinks(unit));
        }

        @Override
        public Execution execution(ActionId id) {
            return callSystemctl(id, masked ? "mask" : "unmask", unit);
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            var previous = host.state().getOrDefault("system enabled " + unit, "");
            if (previous.equals("masked") == masked) {
                return new ActionResult.UnchangedResult(Duration.ZERO);
            }
            host.state().put("system enabled " + unit, masked ? "masked" : "false");
            host.record().putIfAbsent(unit, previous);
            return new ActionResult.SuccessResult(Duration.ZERO);
        }
    }

    /** Restores the links that {@link SetEnabled} or {@link SetMasked} changed. */
    @StoredName("unit.restore-links")
    record RestoreLinks(String unit) implements UnitEnablementAction, RevertRecordedChange.RecordedUndo {
        @Override
        public String describe() {
            return "restore whether " + unit + " starts at boot";
        }

        @Override
        public List<String> listSubjects() {
            return List.of("links of " + unit);
        }

        @Override
        public Execution execution(ActionId id) {
            return SystemChange.SCRIPT.call("system_undo", "enablement", "system-links-" + id.record(), "timeout=90");
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            var previous = host.record().remove(unit);
            if (previous != null) {
                host.state().compute("system enabled " + unit, (_, _) -> previous.isEmpty() ? null : previous);
            }
            return new ActionResult.SuccessResult(Duration.ZERO);
        }
    }
}
