package dev.runbook.engine.runtime.plan;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.FactRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.bind.StepInvocation;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ParameterBindingResult;
import dev.runbook.engine.runtime.facts.FactProvider;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the files and other inputs that the steps of a runbook require, before the plan is built. */
public final class StepRequirementCollector {
    private StepRequirementCollector() {}

    /**
     * Returns the distinct problems with local input files. Steps whose parameters depend on host facts or earlier
     * steps are checked later, during planning.
     */
    public static List<Problem> findFileProblems(RunbookLoadResult.LoadedRunbook loaded, ControllerFileAccess files) {
        var problems = new LinkedHashSet<Problem>();
        forEachStepAndHost(loaded, (step, scope) -> problems.addAll(checkLocalFiles(step.call(), scope, files)));
        return List.copyOf(problems);
    }

    /** Returns the distinct facts that the steps request, in step order. Unreachable hosts are skipped. */
    public static List<FactProvider.HostFactRequest> collectFactRequests(
            RunbookLoadResult.LoadedRunbook loaded, Facts facts, ControllerFileAccess files) {
        var requests = new LinkedHashSet<FactProvider.HostFactRequest>();
        forEachStepAndHost(loaded, (step, scope) -> {
            var host = loaded.findDelegateHost(step).orElse(scope.host()).name();
            if (facts.hosts().containsKey(host)) {
                listFactRequests(step.call(), scope, host, facts, files)
                        .forEach(request -> requests.add(new FactProvider.HostFactRequest(host, request)));
            }
        });
        return requests.stream()
                .map(each -> each.request() instanceof FactRequest.OtherHostRequest(var host, var request)
                        ? new FactProvider.HostFactRequest(host, request)
                        : each)
                .filter(each -> facts.hosts().containsKey(each.host()))
                .distinct()
                .toList();
    }

    /** Returns the names of the hosts from which steps read, whether or not any step runs there. */
    public static Set<String> findOtherHosts(RunbookLoadResult.LoadedRunbook loaded) {
        var hosts = new LinkedHashSet<String>();
        var readers = loaded.selectedSteps().stream()
                .filter(step ->
                        step.call().type().readsOtherHosts(step.call().resolveStaticParameters(loaded.inputs())))
                .map(Step::call)
                .collect(Collectors.toSet());
        if (!readers.isEmpty()) {
            forEachStepAndHost(loaded, (step, scope) -> {
                if (readers.contains(step.call())) {
                    addOtherHosts(step.call(), scope, hosts);
                }
            });
        }
        return hosts;
    }

    private static <P extends Record> void addOtherHosts(
            StepInvocation<P> call, ExpressionScope scope, Set<String> hosts) {
        if (call.bindParameters(scope) instanceof ParameterBindingResult.BoundValue<P>(P parameters)) {
            for (var request : call.type().listFactRequests(parameters)) {
                if (request instanceof FactRequest.OtherHostRequest other) {
                    hosts.add(other.host());
                }
            }
        }
    }

    private static <P extends Record> List<FactRequest> listFactRequests(
            StepInvocation<P> call, ExpressionScope scope, String host, Facts facts, ControllerFileAccess files) {
        return call.bindParameters(scope) instanceof ParameterBindingResult.BoundValue<P>(P parameters)
                ? Stream.concat(
                                call.type().listFactRequests(parameters, host, facts).stream(),
                                call.type().listFactRequestsForLocalFiles(parameters, files).stream())
                        .toList()
                : List.of();
    }

    private static <P extends Record> List<Problem> checkLocalFiles(
            StepInvocation<P> call, ExpressionScope scope, ControllerFileAccess files) {
        return call.bindParameters(scope) instanceof ParameterBindingResult.BoundValue<P>(P parameters)
                ? call.type().checkLocalFiles(parameters, files)
                : List.of();
    }

    private static void forEachStepAndHost(
            RunbookLoadResult.LoadedRunbook loaded, BiConsumer<Step, ExpressionScope> visitor) {
        for (var step : loaded.selectedSteps()) {
            for (var host : loaded.selectHostsOf(step)) {
                var scope = new ExpressionScope(host, loaded.inputs(), Map.of(), "");
                if (isStepConditionMet(step, scope)) {
                    visitor.accept(step, scope);
                }
            }
        }
    }

    private static boolean isStepConditionMet(Step step, ExpressionScope scope) {
        return step.when()
                .map(condition ->
                        condition.evaluate(scope) instanceof ParameterBindingResult.BoundValue<Boolean>(Boolean holds)
                                && holds)
                .orElse(true);
    }
}
