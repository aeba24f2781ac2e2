package dev.runbook.runner;

import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Secrets;
import dev.runbook.api.model.Sha256;
import dev.runbook.inventory.InventoryHost;
import dev.runbook.inventory.SecretResolver;
import dev.runbook.language.ProbeDeclaration;
import dev.runbook.language.ProbeResults;
import dev.runbook.language.RunbookLoadResult;
import dev.runbook.language.expression.ExpressionScope;
import dev.runbook.language.expression.ParameterBindingResult;
import dev.runbook.runtime.journal.SupplementaryPlanData;
import dev.runbook.transport.Node;
import dev.runbook.transport.NodeSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Runs the probes of a runbook before the plan is built, and repeats them once the hosts are locked. */
final class ProbeRunner {
    private final RunbookLoadResult.LoadedRunbook loaded;
    private final Secrets secrets;
    private final Map<ProbeResults.ProbeKey, ProbeDeclaration.ProbeParameters> probes = new LinkedHashMap<>();
    private final Set<Problem> problems = Collections.synchronizedSet(new LinkedHashSet<>());

    /** Evaluates the parameters of every probe on each of its hosts. */
    ProbeRunner(RunbookLoadResult.LoadedRunbook loaded, String run) {
        this.loaded = loaded;
        for (var probe : loaded.runbook().probes()) {
            for (var host : probe.hosts().selectHostsWithinLimit(loaded.inventory(), loaded.limit())) {
                if (loaded.unreachable().contains(host.name())) {
                    continue;
                }
                switch (probe.call().bindParameters(new ExpressionScope(host, loaded.inputs(), Map.of(), run))) {
                    case ParameterBindingResult.BindFailure<ProbeDeclaration.ProbeParameters> failure ->
                        problems.addAll(failure.problems());
                    case ParameterBindingResult.BoundValue<ProbeDeclaration.ProbeParameters> bound ->
                        probes.put(new ProbeResults.ProbeKey(probe.name(), host.name()), bound.value());
                }
            }
        }
        secrets = new SecretResolver(loaded.inventory(), Secrets.of(loaded.inputs()))
                .resolve(
                        probes.values().stream()
                                .flatMap(probe -> probe.toCommand().streamSecretNames())
                                .toList(),
                        problems::add);
    }

    /** Returns the problems that were found so far. */
    List<Problem> problems() {
        return List.copyOf(problems);
    }

    /** Returns the hosts that run a probe, in inventory order. */
    List<InventoryHost> hosts() {
        return loaded.inventory().hosts().stream()
                .filter(host -> !listProbesOnHost(host.name()).isEmpty())
                .toList();
    }

    private List<ProbeResults.ProbeKey> listProbesOnHost(String host) {
        return probes.keySet().stream().filter(key -> key.host().equals(host)).toList();
    }

    /** Returns the sample probe results, which are used for simulated hosts. */
    ProbeResults collectSampleResults() {
        var results = new HashMap<ProbeResults.ProbeKey, CommandResult>();
        probes.forEach((key, probe) -> results.put(key, probe.toSimulatedResult()));
        return new ProbeResults(results);
    }

    /** Runs the probes on all hosts in parallel. On each host, execution stops at the first failed probe. */
    ProbeResults run(NodeSet fleet) {
        var results = new ConcurrentHashMap<ProbeResults.ProbeKey, CommandResult>();
        NodeSet.runInParallel(fleet.nodes().keySet(), host -> {
            for (var key : listProbesOnHost(host)) {
                var command = createProbeCommand(key);
                fleet.node(host)
                        .setSecrets(
                                secrets.filterByName(command.streamSecretNames().toList()));
                var result = fleet.node(host).executeReadOnlyActionWithoutLock(command);
                if (!(result instanceof ActionResult.SuccessResult success)) {
                    problems.add(createProbeFailureProblem(
                            key, command, result.findFailure().orElseThrow()));
                    break;
                }
                results.put(key, success.output().orElseThrow());
            }
            return host;
        });
        return new ProbeResults(results);
    }

    private RunCommandAction createProbeCommand(ProbeResults.ProbeKey key) {
        return Objects.requireNonNull(probes.get(key)).toCommand();
    }

    private static Problem createProbeFailureProblem(
            ProbeResults.ProbeKey key, RunCommandAction command, OperationFailure failure) {
        var lastLine = failure.stderr()
                .lines()
                .reduce((_, next) -> next)
                .map(line -> ": " + line)
                .orElse("");
        return Problem.onHost(
                key.host(),
                "probe-failed",
                "probe " + key.probe() + " (`" + CommandText.formatCommandLine(command.argv()) + "`) failed: "
                        + failure.summary() + lastLine,
                failure.exitCode().isPresent()
                        ? "if this exit status is a valid result, add it to the ok_codes of the probe"
                        : "");
    }

    /** Returns a check for each probe result that the plan used, so that later changes can be detected. */
    List<SupplementaryPlanData.RecordedProbeResult> listProbeResultChecks(ProbeResults results) {
        var checks = new ArrayList<SupplementaryPlanData.RecordedProbeResult>();
        for (var key : probes.keySet()) {
            var digests = new HashMap<String, String>();
            results.collectUsedValues(key).forEach((field, value) -> digests.put(field, computeDigest(value)));
            if (!digests.isEmpty()) {
                checks.add(new SupplementaryPlanData.RecordedProbeResult(
                        key.probe(), key.host(), createProbeCommand(key), digests));
            }
        }
        return checks;
    }

    /** Repeats a probe, and describes how its result differs from the result that the plan used. */
    static Optional<String> findChangedProbeResult(SupplementaryPlanData.RecordedProbeResult check, Node node) {
        var result = node.executeReadOnlyActionWithoutLock(check.command());
        if (!(result instanceof ActionResult.SuccessResult success)) {
            return Optional.of("probe " + check.probe() + " succeeded during planning but now fails ("
                    + result.findFailure().orElseThrow().summary() + ")");
        }
        var now = success.output().orElseThrow();
        return new TreeMap<>(check.digests())
                .entrySet().stream()
                        .filter(used -> (now.truncated() && used.getKey().startsWith("stdout"))
                                || !computeDigest(now.getField(used.getKey())).equals(used.getValue()))
                        .map(used -> check.probe().equals(HostFactGatherer.PROBE)
                                ? "a host fact, such as the name or an address, has changed"
                                : "probes." + check.probe() + "." + used.getKey() + " has changed")
                        .findFirst();
    }

    private static String computeDigest(Object value) {
        return Sha256.hashText(
                value instanceof List<?> lines
                        ? lines.stream().map(Object::toString).collect(Collectors.joining("\n"))
                        : value.toString());
    }
}
