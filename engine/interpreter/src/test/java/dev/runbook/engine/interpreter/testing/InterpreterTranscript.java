package dev.runbook.engine.interpreter.testing;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ControllerEvaluatedAction.PrintMessage;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.interpreter.stage.InheritedHandlers;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.language.bind.StepInvocation;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ParameterBindingResult.BindFailure;
import dev.runbook.engine.language.expression.ParameterBindingResult.BoundValue;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Loads and interprets a runbook or a playbook through the entry points that the engine uses, and lists its errors and
 * the actions of its steps. No action is executed, so the result of every step is "unchanged". The option
 * {@code forecast} lists the warnings, the errors and the steps of the forecast instead, and where its stages end.
 */
final class InterpreterTranscript {

    private static final StepResult UNCHANGED =
            new StepResult(StepResult.Status.UNCHANGED, Optional.empty(), Optional.empty(), Map.of());

    private final Catalog catalog;
    private final RunIdentity run;
    private final List<String> lines = new ArrayList<>();

    private InterpreterTranscript(Catalog catalog, Path directory) {
        this.catalog = catalog;
        run = new RunIdentity("run", "token", Instant.EPOCH, directory);
    }

    /** Returns the transcript of {@code runbook.yml} in a directory. */
    static String create(Catalog catalog, Path directory, Map<String, String> options) {
        var request = new RunbookLoadRequest(
                Path.of(InterpreterCase.RUNBOOK),
                List.of(Path.of(options.getOrDefault("inventory", "inventory.yml"))),
                List.of(),
                Optional.ofNullable(options.get("limit")),
                Set.of(),
                new InvocationEnvironment(directory, directory, "root"));
        var transcript = new InterpreterTranscript(catalog, directory);
        switch (new RunbookLoader(catalog).load(request)) {
            case RunbookLoadResult.LoadFailure failure -> transcript.addErrors(failure.problems());
            case RunbookLoadResult.LoadedRunbook loaded
            when options.containsKey("forecast") -> transcript.forecast(request, loaded);
            case RunbookLoadResult.LoadedRunbook loaded
            when loaded.runbook().hasAnsibleContent() -> transcript.interpret(request, loaded);
            case RunbookLoadResult.LoadedRunbook loaded -> transcript.addSteps(loaded);
        }
        return (String.join("\n", transcript.lines) + "\n")
                .replace(directory + "/", "")
                .replace(directory.toString(), "DIR");
    }

    private void forecast(RunbookLoadRequest request, RunbookLoadResult.LoadedRunbook loaded) {
        try (var interpreter =
                new Interpreter(catalog, request, loaded, new UnknownHosts(), run, new InheritedHandlers(Map.of()))) {
            var forecast = interpreter.forecast(new UnknownHosts());
            forecast.problems().forEach(this::addProblem);
            if (forecast.problems().stream().anyMatch(Problem::isError)) {
                return;
            }
            lines.add("hosts of the run: "
                    + forecast.hosts().stream().map(InventoryHost::name).toList());
            for (int index = 0; index <= forecast.steps().size(); index++) {
                var boundary = forecast.boundaries().get(index);
                if (boundary != null) {
                    lines.add("stage ends at line " + boundary.position().line() + ": " + boundary.reason());
                }
                if (index < forecast.steps().size()) {
                    var step = forecast.steps().get(index);
                    lines.add("expected on " + step.hosts().text()
                            + step.delegate().map(host -> " -> " + host).orElse("") + ": " + step.name());
                }
            }
        }
    }

    private void interpret(RunbookLoadRequest request, RunbookLoadResult.LoadedRunbook loaded) {
        try (var interpreter =
                new Interpreter(catalog, request, loaded, new UnknownHosts(), run, new InheritedHandlers(Map.of()))) {
            var progress = interpreter.start();
            if (progress instanceof Progress.Stage first && !first.isLast()) {
                addErrors(interpreter.forecast(new UnknownHosts()).problems());
                if (!lines.isEmpty()) {
                    return;
                }
            }
            while (progress instanceof Progress.Stage stage) {
                var results = addSteps(stage.runbook());
                if (stage.isLast()) {
                    return;
                }
                progress = interpreter.next(results);
            }
            addErrors(((Progress.Failure) progress).problems());
        }
    }

    private Map<StepResult.Key, StepResult> addSteps(RunbookLoadResult.LoadedRunbook loaded) {
        var results = new HashMap<StepResult.Key, StepResult>();
        for (var step : loaded.selectedSteps()) {
            for (var host : loaded.selectHostsOf(step)) {
                var scope = new ExpressionScope(host, loaded.inputs(), Map.of(), run.id());
                var condition = step.when().orElse(new StepWhenCondition.LiteralCondition(true));
                switch (condition.evaluate(scope)) {
                    case BindFailure<Boolean>(var problems) -> addErrors(problems);
                    case BoundValue<Boolean>(var holds) -> {
                        if (holds) {
                            addActions(step.call(), scope);
                            results.put(new StepResult.Key(step.index(), host.name()), UNCHANGED);
                        }
                    }
                }
            }
        }
        return results;
    }

    private <P extends Record> void addActions(StepInvocation<P> call, ExpressionScope scope) {
        var host = scope.host().name();
        switch (call.bindParameters(scope)) {
            case BindFailure<P>(var problems) -> addErrors(problems);
            case BoundValue<P>(var parameters) -> {
                var plan = (StepPlan.PlannedActions) call.type().plan(parameters, createContext(host));
                plan.actions().forEach(action -> lines.add(host + ": " + describe(action)));
            }
        }
    }

    private StepContext createContext(String host) {
        return new StepContext(
                host,
                0,
                List.of(host),
                new Facts(new LinkedHashMap<>(), Map.of()),
                Map.of(),
                run,
                _ -> Optional.empty(),
                Set.of(),
                Set.of(),
                Optional.empty());
    }

    private static String describe(Action action) {
        return action instanceof PrintMessage(var message) ? message : "<" + action.describe() + ">";
    }

    private void addErrors(List<Problem> problems) {
        problems.stream().filter(Problem::isError).forEach(this::addProblem);
    }

    private void addProblem(Problem problem) {
        var location =
                problem.where() instanceof Problem.ProblemLocation.FileLocation(var position) ? position + ": " : "";
        lines.add(location + problem.severity().label() + "[" + problem.code() + "]: " + problem.summary());
        if (!problem.next().isEmpty()) {
            lines.add("  = " + problem.next());
        }
    }
}
