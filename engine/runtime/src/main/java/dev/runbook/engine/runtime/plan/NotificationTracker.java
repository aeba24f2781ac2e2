package dev.runbook.engine.runtime.plan;

import dev.runbook.api.model.PredictedHostState;
import dev.runbook.engine.language.HandlerCall;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.expression.ExpressionScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Tracks which planned changes notify which handler on which host. */
final class NotificationTracker {
    /**
     * A change that a planned step may make.
     *
     * @param source the index of the step in the runbook
     * @param notifiedHost the host on whose behalf the step runs, which differs from the trigger's host after a delegation
     * @param isCertain false if only the host can tell whether the step changes anything
     */
    record Change(int source, String notifiedHost, HandlerTrigger trigger, String name, boolean isCertain) {}

    private record Delivery(int handler, Change change) {}

    private final Map<String, List<Change>> changesByHost = new HashMap<>();

    /** The first step of the handler call that has taken each notification. */
    private final Map<Delivery, Integer> deliveries = new HashMap<>();

    /** Records the changes of a planned step, given the predicted state of the hosts before the step. */
    void recordChanges(
            Step step,
            PlannedStep planned,
            Map<String, ExpressionScope> scopes,
            Map<String, PredictedHostState> before) {
        planned.hosts().forEach((host, plan) -> {
            var scope = scopes.get(host);
            var actions =
                    plan.actions().stream().filter(HostPlan::notifiesHandlers).toList();
            if (scope != null && !actions.isEmpty()) {
                boolean isCertain = plan.isCertainToChange(Objects.requireNonNull(before.get(host)));
                var notified = scope.host().name();
                changesByHost
                        .computeIfAbsent(notified, _ -> new ArrayList<>())
                        .add(new Change(
                                step.index(),
                                notified,
                                new HandlerTrigger(planned.index(), host),
                                "\"" + step.name() + "\" (line "
                                        + step.position().line() + ")",
                                isCertain));
            }
        });
    }

    /** Returns the changes for which a handler call runs on a host. Later calls of the handler do not get them again. */
    List<Change> takeNotifications(HandlerCall call, String host) {
        var taken = new ArrayList<Change>();
        for (var change : changesByHost.getOrDefault(host, List.of())) {
            if (call.notifiers().contains(change.source())
                    && deliveries.computeIfAbsent(new Delivery(call.handler(), change), _ -> call.firstStep())
                            == call.firstStep()) {
                taken.add(change);
            }
        }
        return taken;
    }

    /** Adds the causes to the plan of a handler. If none of them is certain, the run decides whether the handler runs. */
    static HostPlan addCauses(HostPlan plan, List<Change> causes) {
        var certain = causes.stream().filter(Change::isCertain).toList();
        if (!certain.isEmpty()) {
            return plan.withNote("notified by " + describe(certain, " and ")).withTriggers(Optional.empty());
        }
        var triggers = causes.stream().map(Change::trigger).toList();
        return plan.withNote("runs only if " + describe(causes, " or ") + " changes something")
                .withTriggers(Optional.of(triggers));
    }

    private static String describe(List<Change> changes, String conjunction) {
        return changes.stream().map(Change::name).distinct().collect(Collectors.joining(conjunction));
    }
}
