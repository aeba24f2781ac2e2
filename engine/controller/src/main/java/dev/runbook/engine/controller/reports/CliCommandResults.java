package dev.runbook.engine.controller.reports;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.prove.SimulationResults;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The results of one CLI invocation, from which its reports are generated.
 *
 * @param command the command name, such as {@code apply}
 * @param subject the command's target as given on the command line, such as a runbook file
 * @param problems the problems in the order in which they were found
 * @param events the events of the run, if a run started
 */
public record CliCommandResults(
        String command,
        String subject,
        Instant startTime,
        Duration duration,
        List<Problem> problems,
        Optional<Plan> plan,
        List<RunEvent> events,
        Optional<RunOutcome> outcome,
        Optional<SimulationResults> simulation) {
    public CliCommandResults {
        problems = List.copyOf(problems);
        events = List.copyOf(events);
    }

    public List<Problem> errors() {
        return problems.stream().filter(Problem::isError).toList();
    }

    public List<Problem> warnings() {
        return problems.stream().filter(problem -> !problem.isError()).toList();
    }

    /** Returns the result of each planned step on each host, based on the events of the run. */
    public List<StepResult> buildStepResults() {
        return StepResult.of(plan, events);
    }
}
