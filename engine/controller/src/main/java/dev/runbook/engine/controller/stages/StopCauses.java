package dev.runbook.engine.controller.stages;

import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.runtime.execute.StageResults;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepVerdict;
import java.util.List;
import java.util.Optional;

/** Converts the problems of the interpreter and the planner into the cause with which a run stops. */
final class StopCauses {
    private StopCauses() {}

    /** Returns the failed action behind a verdict, which has more details than the problem of the interpreter. */
    static Optional<StopCause> findFailedAction(
            List<StepVerdict> verdicts, List<Problem> problems, RunState state, StageResults ended, Secrets secrets) {
        for (var verdict : verdicts) {
            var step = state.plan().orElseThrow().steps().get(verdict.step());
            var actionResults = ended.resultsOf(verdict.step(), verdict.host());
            for (int index = 0; index < actionResults.size(); index++) {
                var failure = actionResults.get(index).findFailure();
                if (verdict.status() == StepVerdict.Status.FAILED && failure.isPresent()) {
                    return Optional.of(new StopCause.ActionFailed(
                            step.index(),
                            step.name(),
                            verdict.host(),
                            step.actionsOn(verdict.host()).get(index).describe(),
                            addExhaustedRetries(failure.get(), problems, secrets)));
                }
            }
        }
        return Optional.empty();
    }

    /** Only the interpreter knows that a failed command was the last attempt, and which condition it has not met. */
    private static OperationFailure addExhaustedRetries(
            OperationFailure failure, List<Problem> problems, Secrets secrets) {
        for (var problem : problems) {
            if (failure.exitCode().isPresent() && problem.summary().endsWith(" attempts: " + failure.summary())) {
                return failure.withSummary(secrets.mask(problem.summary()));
            }
        }
        return failure;
    }

    /** Returns the first error without its source line, which can hold a secret. */
    static Optional<StopCause.TaskFailed> fromFirstError(List<Problem> problems) {
        return problems.stream().filter(Problem::isError).findFirst().map(error -> {
            var reason = error.summary() + (error.next().isEmpty() ? "" : "; " + error.next());
            return switch (error.where()) {
                case Problem.ProblemLocation.FileLocation(var position) ->
                    new StopCause.TaskFailed(position.toString(), Optional.empty(), reason);
                case Problem.ProblemLocation.HostLocation(var host, var _) ->
                    new StopCause.TaskFailed("", Optional.of(host), reason);
                case Problem.ProblemLocation.CommandLineLocation() ->
                    new StopCause.TaskFailed("", Optional.empty(), reason);
            };
        });
    }

    static String describeFirstError(List<Problem> problems) {
        return fromFirstError(problems).orElseThrow().describe();
    }
}
