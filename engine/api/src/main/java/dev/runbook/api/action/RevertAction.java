package dev.runbook.api.action;

import dev.runbook.api.model.ActionResult;

/**
 * Takes back a change of a finished run, as an action of a new run. The action reads the record of the finished run
 * without changing it, and has an undo of its own. See {@link PluginAction#toRevert}.
 */
public interface RevertAction extends PluginAction {
    /**
     * Returns the call of a shell function that changes nothing, and reports with {@code rb_report_revert}:
     *
     * <ul>
     *   <li>{@code changed KEY MESSAGE [OTHER-KEY]} if something is not as the recorded action left it. A key is a path, or
     *       another name for a part of the host.
     *   <li>{@code covers KEY}, and {@code covers-tree PATH} for a path and everything below it, for what the recorded action
     *       changed. The engine then ignores {@code changed} from earlier actions of the run for these keys.
     *   <li>{@code diff PATH CURRENT RESTORED} with two texts that every user may read.
     *   <li>{@code note TEXT} for the plan.
     * </ul>
     */
    ShellCall check();

    @Override
    default ActionResult simulate(SimulatedHost host) {
        throw new IllegalArgumentException("a simulated host has no records of earlier runs");
    }
}
