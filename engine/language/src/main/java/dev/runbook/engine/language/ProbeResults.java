package dev.runbook.engine.language;

import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.language.expression.EvaluationResult;
import dev.runbook.engine.language.expression.ExpressionType;
import dev.runbook.engine.language.expression.VariableDefinition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The results of a runbook's probe commands. Tracks the fields that expressions read, because only a change in those
 * fields invalidates a plan.
 */
public final class ProbeResults {
    /** Identifies the execution of a probe on one host. */
    public record ProbeKey(String probe, String host) {}

    private final Map<ProbeKey, CommandResult> results;
    private final Map<ProbeKey, Set<String>> usedFields = new HashMap<>();

    public ProbeResults(Map<ProbeKey, CommandResult> results) {
        this.results = Map.copyOf(results);
    }

    /** Returns the fields of a probe result that expressions have read so far, keyed by field name. */
    public Map<String, Object> collectUsedValues(ProbeKey key) {
        return usedFields.getOrDefault(key, Set.of()).stream()
                .collect(Collectors.toMap(
                        field -> field,
                        field -> Objects.requireNonNull(results.get(key)).getField(field)));
    }

    /**
     * Defines the expression variable for one field of a probe result. If the probe ran on a single host, its result
     * applies to all hosts.
     */
    VariableDefinition defineResultField(String probe, String field, ExpressionType type) {
        var keys = results.keySet().stream()
                .filter(key -> key.probe().equals(probe))
                .toList();
        return new VariableDefinition(
                type,
                Set.of("probes." + probe),
                (scope, usage) -> readResultField(
                        keys.size() == 1
                                ? keys.getFirst()
                                : new ProbeKey(probe, scope.host().name()),
                        field,
                        usage));
    }

    private EvaluationResult readResultField(ProbeKey key, String field, SourcePosition usage) {
        var result = results.get(key);
        if (result == null) {
            return new EvaluationResult.EvaluationFailure(Problem.at(
                    usage,
                    "missing-value",
                    "probe " + key.probe() + " did not run on host " + key.host(),
                    "add the host to the \"hosts\" field of the probe"));
        }
        try {
            var value = result.getField(field);
            usedFields.computeIfAbsent(key, _ -> new HashSet<>()).add(field);
            return new EvaluationResult.EvaluatedValue(value);
        } catch (IllegalArgumentException truncated) {
            return new EvaluationResult.EvaluationFailure(Problem.at(
                    usage,
                    "wrong-value",
                    "probe " + key.probe() + " on host " + key.host() + ": " + truncated.getMessage(),
                    ""));
        }
    }
}
