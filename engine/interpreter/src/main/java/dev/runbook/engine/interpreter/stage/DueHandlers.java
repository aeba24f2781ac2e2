package dev.runbook.engine.interpreter.stage;

import dev.runbook.engine.interpreter.model.Task;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Knows which handlers are due when a run fails. The interpreter's own notifications cannot tell, because it evaluates
 * tasks and handlers before the steps of the earlier tasks have run.
 */
public final class DueHandlers {
    /**
     * A notification, or the end of a handler.
     *
     * @param nextStep the index of the first step that follows the event
     * @param trigger empty if the handler has run
     */
    private record Event(String handler, String host, int nextStep, Optional<Trigger> trigger) {}

    private record Notification(String handler, String host) {}

    private final StepWriter writer;
    private final List<Event> events = new ArrayList<>();
    private final Set<Notification> fromCleanup = new HashSet<>();

    /** The steps that have notified a handler since its last run, by handler and host. */
    private final IdentityHashMap<Task, Map<String, Set<HostStep>>> notifiers = new IdentityHashMap<>();

    DueHandlers(StepWriter writer) {
        this.writer = writer;
    }

    /** Returns the steps of the tasks that have notified a handler. For any other task, the list is empty. */
    public List<HostStep> listNotifiers(Task task, String host) {
        return List.copyOf(notifiers.getOrDefault(task, Map.of()).getOrDefault(host, Set.of()));
    }

    public void recordNotification(Task handler, String host, Trigger trigger, List<HostStep> steps) {
        notifiers
                .computeIfAbsent(handler, _ -> new HashMap<>())
                .computeIfAbsent(host, _ -> new LinkedHashSet<>())
                .addAll(steps);
        events.add(new Event(describe(handler), host, writer.nextIndex(), Optional.of(trigger)));
    }

    /** Starts with the handlers that earlier runs have left due, so that they stay due if this run stops too. */
    public void inherit(Map<String, List<String>> due) {
        due.forEach((handler, hosts) ->
                hosts.forEach(host -> events.add(new Event(handler, host, 0, Optional.of(Trigger.ALWAYS)))));
    }

    /** Replaces an inherited notification, which has only a name, with a notification of the matching handler. */
    public void recordTakeover(String inherited, Task handler, String host) {
        events.add(new Event(inherited, host, writer.nextIndex(), Optional.empty()));
        recordNotification(handler, host, Trigger.ALWAYS, List.of());
    }

    public void recordRun(Task handler, String host) {
        notifiers.computeIfAbsent(handler, _ -> new HashMap<>()).remove(host);
        events.add(new Event(describe(handler), host, writer.nextIndex(), Optional.empty()));
    }

    /**
     * Keeps the notifications of the {@code always} sections that have followed a failure. A resume goes back to the
     * failure and runs those tasks again, but they then change nothing and notify no handler.
     */
    void adoptFromCleanup(Map<String, List<String>> dueAtFailure, Map<String, List<String>> dueAtStop) {
        dueAtStop.forEach((handler, hosts) -> {
            for (var host : hosts) {
                if (!dueAtFailure.getOrDefault(handler, List.of()).contains(host)) {
                    fromCleanup.add(new Notification(handler, host));
                    events.add(new Event(handler, host, 0, Optional.of(Trigger.ALWAYS)));
                }
            }
        });
    }

    /**
     * Removes and returns the handlers that {@link #adoptFromCleanup} has kept for a host. The last handler of a name
     * counts.
     */
    public List<Task> takeAdopted(List<Task> handlers, String host) {
        var adopted = new ArrayList<Task>();
        for (var handler : handlers.reversed()) {
            if (fromCleanup.remove(new Notification(describe(handler), host))) {
                adopted.add(handler);
            }
        }
        return adopted;
    }

    /** Returns the handlers that are due on a host after a failure. The last handler of a name counts. */
    public List<Task> listDue(List<Task> handlers, String host) {
        var due = list(List.of());
        var found = new ArrayList<Task>();
        for (var handler : handlers.reversed()) {
            var hosts = due.remove(describe(handler));
            if (hosts != null && hosts.contains(host)) {
                found.add(handler);
            }
        }
        return found;
    }

    /** Only its position distinguishes a handler without a name. */
    public static String describe(Task handler) {
        return handler.find("name").isPresent()
                ? handler.describe()
                : handler.describe() + " at " + handler.own().position();
    }

    /** Forgets the events that the run has not reached, because the given steps before them have not succeeded. */
    void discardEventsAfter(List<StepWriter.Written> unfinished) {
        events.removeAll(listEventsAfter(unfinished));
    }

    /** Returns the hosts on which a handler is due, by the name of the handler, given the steps that have not succeeded. */
    Map<String, List<String>> list(List<StepWriter.Written> unfinished) {
        var unreached = listEventsAfter(unfinished);
        var due = new LinkedHashMap<String, List<String>>();
        for (var event : events) {
            if (unreached.contains(event)) {
                continue;
            }
            var hosts = due.computeIfAbsent(event.handler(), _ -> new ArrayList<>());
            if (event.trigger().isEmpty()) {
                hosts.remove(event.host());
            } else if (event.trigger().get().resolve().isCertain() && !hosts.contains(event.host())) {
                hosts.add(event.host());
            }
        }
        due.values().removeIf(List::isEmpty);
        return due;
    }

    private Set<Event> listEventsAfter(List<StepWriter.Written> unfinished) {
        var firstSteps = new HashMap<String, Integer>();
        for (var step : unfinished) {
            step.parts()
                    .forEach(part ->
                            firstSteps.putIfAbsent(part.host(), step.step().index()));
        }
        var later = new HashSet<Event>();
        for (var event : events) {
            if (event.nextStep() > firstSteps.getOrDefault(event.host(), Integer.MAX_VALUE)) {
                later.add(event);
            }
        }
        return later;
    }
}
