package dev.runbook.engine.controller.reports.json;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.controller.reports.ActionRecord;
import dev.runbook.engine.controller.reports.StepDocGenerator;
import dev.runbook.engine.controller.reports.live.ProgressMessage;
import dev.runbook.engine.language.lint.RunbookLintRule;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.UnifiedDiff;
import dev.runbook.engine.runtime.simulator.prove.SimulationResults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;

/**
 * Converts plans, errors, progress messages and documentation to JSON output records. {@link RunJsonOutputMapper}
 * converts runs.
 */
public final class JsonOutputMapper {
    private JsonOutputMapper() {}

    public static ProblemJsonOutput.Problem of(Problem problem) {
        return new ProblemJsonOutput.Problem(
                problem.severity(), problem.code(), toLocation(problem.where()), problem.summary(), problem.next());
    }

    private static ProblemJsonOutput.ProblemLocation toLocation(Problem.ProblemLocation where) {
        return switch (where) {
            case Problem.ProblemLocation.FileLocation(var position) ->
                new ProblemJsonOutput.ProblemLocation(
                        JsonOutputEnums.LocationKind.TEXT,
                        Optional.of(position.file()),
                        OptionalInt.of(position.line()),
                        OptionalInt.of(position.column()),
                        OptionalInt.of(position.length()),
                        Optional.empty(),
                        Optional.empty());
            case Problem.ProblemLocation.HostLocation(var host, var step) ->
                toLocation(JsonOutputEnums.LocationKind.HOST, Optional.of(host), step);
            case Problem.ProblemLocation.CommandLineLocation() ->
                toLocation(JsonOutputEnums.LocationKind.COMMAND_LINE, Optional.empty(), Optional.empty());
        };
    }

    private static ProblemJsonOutput.ProblemLocation toLocation(
            JsonOutputEnums.LocationKind kind, Optional<String> host, Optional<String> step) {
        return new ProblemJsonOutput.ProblemLocation(
                kind, Optional.empty(), OptionalInt.empty(), OptionalInt.empty(), OptionalInt.empty(), host, step);
    }

    public static DocumentationJsonOutput.StepType of(StepType<?> type) {
        return new DocumentationJsonOutput.StepType(
                type.name(),
                type.summary(),
                StepDocGenerator.listFields(type).stream()
                        .map(field -> new DocumentationJsonOutput.StepField(
                                field.name(), field.type(), field.required(), field.defaultValue(), field.doc()))
                        .toList(),
                type.outputs().stream()
                        .map(output -> new DocumentationJsonOutput.StepOutput(
                                output.name(), output.type().name().toLowerCase(Locale.ROOT), output.doc()))
                        .toList());
    }

    public static DocumentationJsonOutput.LintRule of(RunbookLintRule rule) {
        return new DocumentationJsonOutput.LintRule(
                rule.code(),
                rule.kebabCaseName(),
                rule.severity(),
                rule.title(),
                rule.documentation(),
                rule.requiredInput());
    }

    static RunEventJsonOutput.Failure of(OperationFailure failure) {
        return new RunEventJsonOutput.Failure(
                failure.summary(), failure.command(), failure.exitCode(), failure.stderr());
    }

    /** Converts a plan to a JSON output record, which contains diffs instead of full file contents. */
    public static PlanJsonOutput.Plan of(Plan plan) {
        return new PlanJsonOutput.Plan(
                plan.run().id(),
                plan.runbook(),
                List.copyOf(plan.hosts()),
                plan.hasChanges(),
                plan.steps().stream().map(JsonOutputMapper::toStepJsonRecord).toList(),
                plan.forecast()
                        .map(forecast -> new PlanJsonOutput.LaterStages(
                                forecast.boundary().reason(),
                                forecast.steps().stream()
                                        .map(JsonOutputMapper::toStepJsonRecord)
                                        .toList())));
    }

    private static PlanJsonOutput.PlannedStep toStepJsonRecord(PlannedStep step) {
        var hosts = new ArrayList<PlanJsonOutput.HostPlan>();
        step.hosts().forEach((host, planned) -> hosts.add(toHostPlanJsonRecord(host, planned)));
        return new PlanJsonOutput.PlannedStep(step.index() + 1, step.name(), step.type(), step.commits(), hosts);
    }

    private static PlanJsonOutput.HostPlan toHostPlanJsonRecord(String host, HostPlan planned) {
        return new PlanJsonOutput.HostPlan(
                host,
                planned.actions().stream().map(JsonOutputMapper::of).toList(),
                planned.listAllNotes(),
                planned.listShownDiffs().stream()
                        .map(diff -> new PlanJsonOutput.Diff(diff.path(), UnifiedDiff.render(diff)))
                        .toList());
    }

    static PlanJsonOutput.Action of(Action action) {
        return new PlanJsonOutput.Action(
                action.kind(),
                action.describe(),
                action.changesHostState(),
                action.direction(),
                ActionRecord.listShownCommand(action));
    }

    /** Converts a progress message to the JSON output record for a file transfer or a wait. */
    public static ProgressJsonOutput of(ProgressMessage notice) {
        if (notice.transfer().isPresent()
                && notice.host().isPresent()
                && notice.action().isPresent()) {
            var moved = notice.transfer().get();
            return new ProgressJsonOutput.Transfer(
                    notice.at(),
                    notice.host().get(),
                    notice.action().get().step() + 1,
                    notice.action().get().index() + 1,
                    notice.description(),
                    toSeconds(notice.elapsed()),
                    toSeconds(notice.deadline().orElse(Duration.ZERO)),
                    notice.nearDeadline(),
                    moved.bytes(),
                    moved.total(),
                    moved.bytesPerSecond());
        }
        var action = notice.action();
        return new ProgressJsonOutput.WaitProgress(
                notice.at(),
                notice.host(),
                action.map(position -> OptionalInt.of(position.step() + 1)).orElse(OptionalInt.empty()),
                action.map(position -> OptionalInt.of(position.index() + 1)).orElse(OptionalInt.empty()),
                action.filter(ProgressMessage.ActionPosition::undo).isPresent(),
                notice.description(),
                toSeconds(notice.elapsed()),
                notice.deadline().map(JsonOutputMapper::toSeconds),
                notice.nearDeadline(),
                notice.lastObservation(),
                notice.downtime().map(JsonOutputMapper::toSeconds));
    }

    /**
     * Converts failure simulation results to JSON output records, with one example scenario for each failure cause,
     * followed by the totals.
     */
    public static List<JsonOutputRecord> of(String runbook, SimulationResults results, Duration duration) {
        var lines = new ArrayList<JsonOutputRecord>();
        results.groupFailuresByCause()
                .forEach((verdict, count) -> lines.add(new SimulationJsonOutput.FailedScenario(
                        verdict.scenario().faultCategory(),
                        count,
                        verdict.finalState(),
                        verdict.violations(),
                        verdict.trace())));
        lines.add(new SimulationJsonOutput.SimulationSummary(
                runbook,
                results.scenarioCount(),
                results.failed().size(),
                toScenarioCounts(results.kinds()),
                toScenarioCounts(results.finalStates()),
                toSeconds(duration)));
        return lines;
    }

    private static List<SimulationJsonOutput.ScenarioCount> toScenarioCounts(SequencedMap<String, Integer> counts) {
        return counts.entrySet().stream()
                .map(entry -> new SimulationJsonOutput.ScenarioCount(entry.getKey(), entry.getValue()))
                .toList();
    }

    /** Converts a duration to the seconds of a JSON output line, with millisecond precision. */
    public static double toSeconds(Duration time) {
        return time.toMillis() / 1000.0;
    }
}
