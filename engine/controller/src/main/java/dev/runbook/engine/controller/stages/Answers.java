package dev.runbook.engine.controller.stages;

import dev.runbook.api.model.CommandResult;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the hosts and the controller have answered while the first stage was evaluated. The answers can hold secrets.
 *
 * @param constants the clock, the random seeds and the environment, which stay fixed when the reads are repeated
 * @param files the reads of the controller's files
 * @param reads the results of commands that only read
 * @param facts the facts of each host
 */
record Answers(
        Map<String, List<String>> constants,
        Map<String, List<String>> files,
        Map<String, Optional<CommandResult>> reads,
        Map<String, Map<String, Object>> facts) {
    /** Returns answers with which an evaluation reads everything else again. */
    static Answers ofConstants(Map<String, List<String>> constants) {
        return new Answers(new TreeMap<>(constants), new HashMap<>(), new HashMap<>(), new HashMap<>());
    }

    /** Returns a copy in which the reads of {@code newer} replace the own reads. */
    Answers with(Answers newer) {
        var all = ofConstants(constants);
        for (var each : List.of(this, newer)) {
            all.files.putAll(each.files);
            all.reads.putAll(each.reads);
            all.facts.putAll(each.facts);
        }
        return all;
    }

    /** Returns the reads for which {@code other} has another answer. */
    Answers retainDifferencesFrom(Answers other) {
        var changed = ofConstants(Map.of()).with(this);
        changed.files.entrySet().removeIf(read -> isUnchanged(read, other.files));
        changed.reads.entrySet().removeIf(read -> isUnchanged(read, other.reads));
        return changed;
    }

    /** Returns a copy with only the reads that have one of the given keys. */
    Answers retainReads(Set<String> keys) {
        var common = with(this);
        common.files.keySet().retainAll(keys);
        common.reads.keySet().retainAll(keys);
        return common;
    }

    Set<String> listKeys() {
        var keys = new HashSet<>(files.keySet());
        keys.addAll(reads.keySet());
        return keys;
    }

    private static <T> boolean isUnchanged(Map.Entry<String, T> read, Map<String, T> others) {
        return read.getValue().equals(others.getOrDefault(read.getKey(), read.getValue()));
    }

    boolean hasReads() {
        return !files.isEmpty() || !reads.isEmpty();
    }
}
