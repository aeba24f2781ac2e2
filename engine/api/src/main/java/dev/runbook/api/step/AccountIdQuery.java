package dev.runbook.api.step;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.RequestedFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Looks up the name of an owner or group, in the same way as the action will. The result is the ID as text, which is empty
 * if the name is unknown.
 *
 * @param kind {@code user} or {@code group}
 */
record AccountIdQuery(String kind, String name) implements PluginQuery {
    static List<AccountIdQuery> listFor(RequestedFileAttributes attributes) {
        var queries = new ArrayList<AccountIdQuery>();
        if (attributes.ownerName().isPresent()) {
            queries.add(new AccountIdQuery("user", attributes.ownerName().get()));
        }
        if (attributes.groupName().isPresent()) {
            queries.add(new AccountIdQuery("group", attributes.groupName().get()));
        }
        return queries;
    }

    @Override
    public ShellCall call() {
        return PathComparison.SCRIPT.call("rb_print_account_id", kind.equals("user") ? "passwd" : "group", name);
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return name.equals("root") ? new HostQueryResult.TextResult("0") : new HostQueryResult.NotFoundResult();
    }

    /** Adds the IDs from before the run. Without an ID, the plan leaves the decision to the host. */
    static RequestedFileAttributes addIds(StepContext context, RequestedFileAttributes requested) {
        return requested.withIds(
                requested
                        .ownerName()
                        .flatMap(name -> findId(context, "user", name))
                        .or(requested::owner),
                requested
                        .groupName()
                        .flatMap(name -> findId(context, "group", name))
                        .or(requested::group));
    }

    private static Optional<Integer> findId(StepContext context, String kind, String name) {
        return context.findResult(new AccountIdQuery(kind, name)).orElse(null)
                                instanceof HostQueryResult.TextResult(var id)
                        && id.matches("[0-9]{1,9}")
                ? Optional.of(Integer.parseInt(id))
                : Optional.empty();
    }

    /** Returns a failure if a name is unknown, and no earlier action can have created it. */
    static Optional<StepPlan> findUnknownName(
            StepContext context, PredictedHostState state, RequestedFileAttributes requested) {
        for (var query : listFor(requested)) {
            if (state.hasReliableFiles()
                    && context.findResult(query).equals(Optional.of(new HostQueryResult.TextResult("")))) {
                return Optional.of(context.createPlanningFailure(
                        "unknown-owner",
                        query.kind + " " + query.name + " does not exist",
                        "correct the name, or create the " + query.kind + " in an earlier `" + query.kind + "` step"));
            }
        }
        return Optional.empty();
    }
}
