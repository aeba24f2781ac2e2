package dev.runbook.engine.interpreter.stage;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The point at which the interpreter has stopped to wait for the engine. */
public sealed interface Progress {

    /**
     * Steps to plan and execute. Only the last stage may be empty.
     *
     * @param number counts the stages of the run from 1
     * @param runbook the loaded runbook with only the steps and the new warnings of this stage
     * @param boundary the reason why another stage follows, or empty for the last stage
     * @param isCleanup whether the stage belongs to an {@code always} section that runs after a failure
     * @param awaitsCleanup whether a failure in this stage leaves tasks of {@code always} to run
     * @param judgedSteps the indexes of the steps that get a verdict. Their failure must not stop the stage.
     * @param verdicts the verdicts for the previous stage
     * @param tasks the tasks of a playbook whose steps the engine has with this stage
     * @param secrets the values of the secrets that the interpreter has named since the previous stage
     * @param parts the steps on each of their hosts
     */
    record Stage(
            int number,
            RunbookLoadResult.LoadedRunbook runbook,
            Optional<Boundary> boundary,
            boolean isCleanup,
            boolean awaitsCleanup,
            Set<Integer> judgedSteps,
            List<Verdict> verdicts,
            List<EvaluatedTask> tasks,
            Map<String, String> secrets,
            List<HostStep> parts)
            implements Progress {
        public Stage withSteps(List<Step> steps) {
            var other = runbook.withSteps(steps, runbook.warnings());
            return new Stage(
                    number, other, boundary, isCleanup, awaitsCleanup, judgedSteps, verdicts, tasks, secrets, parts);
        }

        public boolean isLast() {
            return boundary.isEmpty();
        }

        @Override
        public String toString() {
            return "stage " + number;
        }
    }

    /**
     * The task that ends a stage.
     *
     * @param reason a clause such as {@code task "join" needs the result of task "create a token"}
     */
    record Boundary(SourcePosition position, String reason) {
        /** Returns the boundary at a task. {@code predicate} completes a sentence about that task. */
        public static Boundary of(Task task, String predicate) {
            return new Boundary(task.own().position(), "task \"" + task.describe() + "\" " + predicate);
        }
    }

    /**
     * A failure that nothing handles. Before the first stage, it rejects the playbook.
     *
     * @param problems the problems that no earlier progress has reported. Empty if the engine has reported the failure.
     * @param verdicts the verdicts for the previous stage
     * @param tasks the tasks of a playbook since the previous progress, including the task that has failed
     * @param awaitsCleanup whether {@code Interpreter.next} continues with tasks of {@code always}, until the next failure
     * @param isRetriable whether {@code Interpreter.retry} repeats the failed task
     * @param dueHandlers the hosts on which a handler has been notified and has not run, by the name of the handler
     * @param host the host of the first problem, if a task has failed there
     */
    record Failure(
            List<Problem> problems,
            List<Verdict> verdicts,
            List<EvaluatedTask> tasks,
            boolean awaitsCleanup,
            boolean isRetriable,
            Map<String, List<String>> dueHandlers,
            Optional<String> host)
            implements Progress {}

    /** The request must be loaded again with {@code Interpreter.ESCALATION}. This replaces only the first stage. */
    record EscalationNeeded() implements Progress {}
}
