package dev.runbook.system;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Looks up the name of an owner or group. The result is the ID as text, which is empty if the name is unknown.
 *
 * @param database {@code passwd} or {@code group}
 */
record AccountIdQuery(String database, String name) implements PluginQuery {
    static Optional<AccountIdQuery> forOwner(RequestedFileAttributes attributes) {
        return attributes.ownerName().map(name -> new AccountIdQuery("passwd", name));
    }

    static Optional<AccountIdQuery> forGroup(RequestedFileAttributes attributes) {
        return attributes.groupName().map(name -> new AccountIdQuery("group", name));
    }

    static List<AccountIdQuery> listFor(RequestedFileAttributes attributes) {
        return Stream.concat(forOwner(attributes).stream(), forGroup(attributes).stream())
                .toList();
    }

    @Override
    public ShellCall call() {
        return ShellScript.of(AccountIdQuery.class, "owners.sh").call("system_print_account_id", database, name);
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return name.equals("root") ? new HostQueryResult.TextResult("0") : new HostQueryResult.NotFoundResult();
    }

    /** Returns the ID before the run. Without an ID, the plan leaves the decision to the host. */
    Optional<Integer> findId(StepContext context) {
        return context.findResult(this).orElse(null) instanceof HostQueryResult.TextResult(var id)
                        && id.matches("[0-9]{1,9}")
                ? Optional.of(Integer.parseInt(id))
                : Optional.empty();
    }

    /** Returns a failure if the name is unknown, and no earlier step can have created it. */
    Optional<StepPlan> findFailure(StepContext context) {
        var kind = database.equals("passwd") ? "user" : "group";
        return context.findResult(this)
                .filter(new HostQueryResult.TextResult("")::equals)
                .filter(_ -> context.predictedHostState().hasReliableFiles())
                .map(_ -> context.createPlanningFailure(
                        "unknown-owner",
                        kind + " " + name + " does not exist",
                        "correct the name, or create the " + kind + " in an earlier `" + kind + "` step"));
    }
}
