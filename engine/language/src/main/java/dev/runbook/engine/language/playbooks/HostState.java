package dev.runbook.engine.language.playbooks;

import dev.runbook.engine.language.inventory.InventoryHost;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What a playbook has done on one host so far. A variable is YAML, an evaluated value, or a {@link Choice}. */
final class HostState {
    /** A variable that has a value only if a condition holds. Otherwise it has its previous value, if any. */
    record Choice(Condition condition, Object value, Optional<Object> previous) {}

    final InventoryHost host;

    /** The {@code vars_files} of the current play. */
    final Map<String, Object> playVariables = new HashMap<>();

    final Map<String, Object> includedVariables = new HashMap<>();

    /** The variables of {@code set_fact} and {@code register}. */
    final Map<String, Object> variables = new HashMap<>();

    /** The facts of modules other than {@code setup}. */
    final Map<String, Object> moduleFacts = new HashMap<>();

    /** The conditions under which each name or topic has been notified since the last flush. */
    final Map<String, List<Condition>> topics = new LinkedHashMap<>();

    /** The conditions under which each handler has been notified. */
    final IdentityHashMap<Task, List<Condition>> notifications = new IdentityHashMap<>();

    /** The conditions under which each role has completed in the current play, by its identity. */
    final Map<List<Object>, List<Condition>> finishedRoles = new HashMap<>();

    /** The conditions under which a task or a handler of each role has run in the current play, by its identity. */
    final Map<List<Object>, List<Condition>> executions = new HashMap<>();

    /** The conditions under which a task has failed that an enclosing block will rescue. */
    final List<Condition> failures = new ArrayList<>();

    /** The conditions under which the host has left the current play. */
    final List<Condition> exits = new ArrayList<>();

    final Set<String> moduleFlags = new HashSet<>();
    boolean hasFacts;

    /** Whether an earlier task runs a command of the author on this host. */
    boolean hasPendingCommand;

    /** The user as whom Ansible would have gathered the facts, unless that is the user of the connection. */
    Optional<String> factUser = Optional.empty();

    HostState(InventoryHost host) {
        this.host = host;
    }

    String name() {
        return host.name();
    }

    static void assign(Map<String, Object> target, String name, Condition condition, Object value) {
        target.put(
                name,
                condition.isAlways() ? value : new Choice(condition, value, Optional.ofNullable(target.get(name))));
    }

    /** Adds to a condition that the host has neither failed nor left the play. Returns empty if it certainly has. */
    Optional<Condition> requireActive(Condition base) {
        var stops = Stream.concat(failures.stream(), exits.stream()).toList();
        return exclude(base, stops);
    }

    /** Adds to a condition that none of the others holds. Returns empty if one certainly does. */
    static Optional<Condition> exclude(Condition base, List<Condition> others) {
        var result = Optional.of(base);
        for (var other : others) {
            result = result.filter(known -> !known.literals().containsAll(other.literals()))
                    .flatMap(known -> other.negate().map(known::and));
        }
        return result;
    }
}
