package dev.runbook.engine.controller.reports.json;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.step.Doc;
import java.util.List;
import java.util.Optional;

/** The JSON output record for a plan. Its nested action records are also used in the JSON output of a run. */
public sealed interface PlanJsonOutput extends JsonOutputRecord {
    @Doc("The plan of a run, including every step and action.")
    record Plan(
            @Doc("The run ID.") String run,
            String runbook,
            @Doc("The hosts, in inventory order.") List<String> hosts,

            @Doc("Whether the run would change any host.") boolean changes,

            List<PlannedStep> steps,

            @Doc("Present if `steps` is only the first stage of the run.")
            Optional<LaterStages> forecast)
            implements PlanJsonOutput {}

    @Doc("The forecast of the stages that are planned during the run. The run can differ from it.")
    record LaterStages(@Doc("Why the first stage ends.") String reason, List<PlannedStep> steps) {}

    @Doc("A step of the plan.")
    record PlannedStep(
            @Doc("The step number, starting at 1.") int number,
            String name,
            @Doc("The step type, such as wait-for.") String stepType,

            @Doc("Whether this step commits the run. After the commit, the run can no longer be rolled back.")
            boolean commits,

            List<HostPlan> hosts) {}

    @Doc("The actions of a step on one host.")
    record HostPlan(String host, List<Action> actions, List<String> notes, List<Diff> diffs) {}

    @Doc("An action on one host.")
    record Action(
            @Doc("The kind of action, such as file.move.") String kind,
            @Doc("A one-line description of the action.") String text,

            @Doc("Whether the action changes the host.") boolean changes,

            @Doc("Whether the action runs during normal execution, during a rollback, or both.")
            ActionExecutionPhase direction,

            @Doc("The full command line, if the action runs a command.")
            List<String> command) {}

    @Doc("The changes to a file. Values that look like secrets are masked.")
    record Diff(
            String path,
            @Doc("The lines of the unified diff.") List<String> lines) {}
}
