package dev.runbook.example;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.Objects;

/** Changes the administrative state of a server through HAProxy's runtime API. */
sealed interface ServerAction extends PluginAction {
    ShellScript SCRIPT = ShellScript.of(ServerAction.class, "haproxy.sh");

    /** Returns false, so that later file steps can still rely on what the plan knows about the host's files. */
    @Override
    default boolean mayChangeUnknownPaths() {
        return false;
    }

    /**
     * Records the state of a server, and then sets it.
     *
     * @param state {@code ready}, {@code drain} or {@code maint}
     *
     */
    @StoredName("haproxy.set-state")
    record SetState(String socket, String server, String state) implements ServerAction {
        @Override
        public String describe() {
            return "set the state of " + server + " to " + state;
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new RestoreState(socket, server));
        }

        @Override
        public Execution execution(ActionId id) {
            return SCRIPT.call("haproxy_set_state", socket, server, state, id.record());
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            var previous = swapState(host, server, state);
            if (previous.equals(state)) {
                return new ActionResult.UnchangedResult(Duration.ZERO);
            }
            host.record().putIfAbsent("state", previous);
            return new ActionResult.SuccessResult(Duration.ZERO);
        }
    }

    /** Sets the recorded state again. Without a record, the server was never changed. */
    @StoredName("haproxy.restore-state")
    record RestoreState(String socket, String server) implements ServerAction {
        @Override
        public String describe() {
            return "restore the previous state of " + server;
        }

        @Override
        public Execution execution(ActionId id) {
            return SCRIPT.call("haproxy_restore_state", socket, server, id.record());
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            var recorded = host.record().remove("state");
            if (recorded == null) {
                return new ActionResult.UnchangedResult(Duration.ZERO);
            }
            swapState(host, server, recorded);
            return new ActionResult.SuccessResult(Duration.ZERO);
        }
    }

    /** Sets the simulated state and returns the previous one. A server without an entry is ready. */
    private static String swapState(SimulatedHost host, String server, String state) {
        var key = "haproxy " + server;
        var previous =
                state.equals("ready") ? host.state().remove(key) : host.state().put(key, state);
        return Objects.requireNonNullElse(previous, "ready");
    }
}
