package dev.runbook.engine.interpreter.stage;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The handlers that earlier runs of a playbook have left due, and which of them a run or its forecast has found. */
public final class InheritedHandlers {
    private final Map<String, List<String>> due;
    private final Set<List<String>> found = new HashSet<>();

    /** @param due the hosts on which a handler is due, by the name of the handler */
    public InheritedHandlers(Map<String, List<String>> due) {
        this.due = new TreeMap<>(due);
    }

    public Map<String, List<String>> due() {
        return due;
    }

    public void markFound(String handler, String host) {
        found.add(List.of(handler, host));
    }

    public boolean isFound(String handler, String host) {
        return found.contains(List.of(handler, host));
    }
}
