package dev.runbook.engine.controller.reports.json;

import dev.runbook.api.step.Doc;
import java.util.List;

/** The JSON output records for the results of simulating a plan in all failure scenarios. */
public sealed interface SimulationJsonOutput extends JsonOutputRecord {
    @Doc("The result of simulating a plan in every failure scenario.")
    record SimulationSummary(
            String runbook,

            @Doc("The number of failure scenarios that were simulated.")
            int scenarios,

            @Doc("The number of scenarios that violate an invariant.")
            int failed,

            @Doc("The number of scenarios for each kind of fault, in execution order.")
            List<ScenarioCount> kinds,

            @Doc("The number of scenarios for each final state.")
            List<ScenarioCount> ends,

            @Doc("The duration in seconds.") double took)
            implements SimulationJsonOutput {}

    @Doc("The number of simulated failure scenarios in one category.")
    record ScenarioCount(String name, int count) {}

    @Doc("A scenario that violates an invariant. One example is reported for each distinct cause.")
    record FailedScenario(
            @Doc("The faults that were injected in the scenario.")
            String kind,

            @Doc("The number of scenarios that failed with this cause.")
            int count,

            @Doc("The final state of the scenario.") String end,

            @Doc("The violated invariants, each described in one sentence.")
            List<String> violations,

            @Doc("The events of the scenario, one per line.")
            List<String> trace)
            implements SimulationJsonOutput {}
}
