package dev.runbook.engine.interpreter.stage;

import dev.runbook.engine.language.StepWhenCondition.TaskCondition;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition.HostTask;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the work that remains of a stage that has failed, so that a resume can hand it to the engine again. */
final class UnfinishedSteps {
    private UnfinishedSteps() {}

    /** Returns the given steps without the hosts on which they have succeeded, or on which nothing can trigger them any more. */
    static List<StepWriter.Written> list(List<StepWriter.Written> steps, Map<StepResult.Key, StepResult> results) {
        var remaining = new ArrayList<StepWriter.Written>();
        var remainingKeys = new HashSet<StepResult.Key>();
        for (var written : steps) {
            var original = (TaskCondition) written.step().when().orElseThrow();
            var tasks = new HashMap<String, HostTask>();
            var parts = new ArrayList<HostStep>();
            for (var part : written.parts()) {
                if (isFinished(results.get(part.key()), written.isJudged())) {
                    continue;
                }
                var task = resolveTriggers(
                        Objects.requireNonNull(original.hosts().get(part.host())), results, remainingKeys);
                if (task.isPresent()) {
                    tasks.put(part.host(), task.get());
                    parts.add(part);
                    remainingKeys.add(part.key());
                }
            }
            if (!parts.isEmpty()) {
                var step = written.step().withCondition(original.withHosts(tasks));
                remaining.add(new StepWriter.Written(step, parts, written.isJudged(), written.effects()));
            }
        }
        return remaining;
    }

    /** The exit status of a judged command is its result, which the task may accept. */
    private static boolean isFinished(@Nullable StepResult result, boolean isJudged) {
        return result != null
                && (result.status() != StepResult.Status.FAILED
                        || (isJudged && result.command().isPresent()));
    }

    /** Replaces the triggers that have run with their results. Returns empty if the task is certain to be skipped. */
    private static Optional<HostTask> resolveTriggers(
            HostTask task, Map<StepResult.Key, StepResult> results, Set<StepResult.Key> remaining) {
        var open = new ArrayList<HostTask.Cause>();
        for (var cause : task.triggers()) {
            var key = new StepResult.Key(cause.step(), cause.host());
            if (remaining.contains(key)) {
                open.add(cause);
            } else if (results.getOrDefault(key, StepResult.NOT_RUN).status() == StepResult.Status.CHANGED) {
                return Optional.of(task.withTriggers(List.of()));
            }
        }
        return open.isEmpty() && !task.triggers().isEmpty() ? Optional.empty() : Optional.of(task.withTriggers(open));
    }
}
