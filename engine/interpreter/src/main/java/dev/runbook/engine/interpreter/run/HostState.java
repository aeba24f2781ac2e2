package dev.runbook.engine.interpreter.run;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.stage.Trigger;
import dev.runbook.engine.interpreter.variables.HostData;
import dev.runbook.engine.interpreter.variables.Variable;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Where one host is in a play: its notifications, its roles and its failures. */
final class HostState {
    final HostData data;

    /** The names and topics that tasks have notified since the last flush. */
    final Map<String, Trigger> topics = new LinkedHashMap<>();

    /** The handlers that have been notified. */
    final IdentityHashMap<Task, Trigger> notifications = new IdentityHashMap<>();

    /** The identities of the roles that have completed in the current play. */
    final Set<List<Object>> finishedRoles = new HashSet<>();

    /** The identities of the roles of which a task or a handler has run in the current play. */
    final Set<List<Object>> startedRoles = new HashSet<>();

    /** The failures that make the host skip tasks. Each {@code rescue} section that the host reaches takes one. */
    final Deque<Problem> failures = new ArrayDeque<>();

    /** The number of {@code rescue} sections that cover the current task. */
    int rescueDepth;

    boolean hasLeftPlay;

    /** Whether the host skips the rest of the innermost role. */
    boolean hasLeftRole;

    /** Whether this play or an earlier play has begun by gathering the facts of the host. */
    boolean hasFactsOfPlay;

    /** In a forecast, the unknown value that decides whether the host reaches the current task. */
    Optional<String> doubt = Optional.empty();

    /** In a forecast, the unknown value that decides whether the host is on its way to a {@code rescue} section. */
    Optional<String> possibleFailure = Optional.empty();

    /** In a forecast, the unknown value that decides whether the host has left the play. */
    Optional<String> possibleExit = Optional.empty();

    /** In a forecast, the unknown value that decides whether the host has left the current role. */
    Optional<String> possibleEndOfRole = Optional.empty();

    HostState(HostData data) {
        this.data = data;
    }

    InventoryHost host() {
        return data.host();
    }

    String name() {
        return data.name();
    }

    boolean isActive() {
        return !hasLeftPlay && !hasLeftRole && failures.isEmpty();
    }

    Optional<String> findDoubt() {
        return doubt.or(() -> possibleFailure).or(() -> possibleExit).or(() -> possibleEndOfRole);
    }

    void leaveRole(Optional<String> unknown) {
        hasLeftRole = unknown.isEmpty();
        possibleEndOfRole = unknown;
    }

    void clearFacts() {
        data.clearFacts();
        hasFactsOfPlay = false;
    }

    /** Ends the play for this host. With a doubt, a forecast only notes that the play may have ended. */
    void leavePlay(Optional<String> unknown) {
        hasLeftPlay = hasLeftPlay || unknown.isEmpty();
        possibleExit = hasLeftPlay ? Optional.empty() : unknown;
    }

    /** Notes in a forecast that an unknown value may send the host to a {@code rescue} section. */
    void recordPossibleFailure(String subject) {
        if (rescueDepth > 0) {
            possibleFailure = Optional.of(subject);
            data.setVariable("ansible_failed_task", Variable.unknown(subject, false));
            data.setVariable("ansible_failed_result", Variable.unknown(subject, false));
        }
    }

    /** Leaves a block, an include or a role. The enclosing block sees at most one failure. */
    void leaveBlock() {
        while (failures.size() > 1) {
            failures.removeLast();
        }
    }

    void finishPlay() {
        data.clearPlayVariables();
        topics.clear();
        notifications.clear();
        finishedRoles.clear();
        startedRoles.clear();
        hasLeftPlay = false;
        possibleExit = Optional.empty();
    }
}
