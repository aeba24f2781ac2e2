package dev.runbook.engine.controller;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.ProbeDeclaration;
import dev.runbook.engine.language.ProbeResults;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ParameterBindingResult;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.runtime.journal.SupplementaryPlanData;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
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
    private final Map<ProbeResults.ProbeKey, List<String>> printedSecrets = new ConcurrentHashMap<>();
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

    /** Returns one line for each distinct command, with its hosts. */
    List<String> describeCommands() {
        var hostsByCommand = new LinkedHashMap<String, List<String>>();
        probes.forEach((key, probe) -> hostsByCommand
                .computeIfAbsent(CommandText.formatCommandLine(probe.argv()), _ -> new ArrayList<>())
                .add(key.host()));
        var lines = new ArrayList<String>();
        hostsByCommand.forEach((command, hosts) -> lines.add(String.join(", ", hosts) + ": " + command));
        return lines;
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
                var result = execute(fleet.node(host), command, secrets, List.of());
                if (!(result instanceof ActionResult.SuccessResult success)) {
                    problems.add(createProbeFailureProblem(
                            key, command, result.findFailure().orElseThrow()));
                    break;
                }
                var output = success.output().orElseThrow();
                var printed = listPrintedSecrets(output);
                printedSecrets.put(key, printed);
                results.put(key, output.mapOutput(secrets.filterByName(printed)::mask));
            }
            return host;
        });
        return new ProbeResults(results);
    }

    /**
     * Runs a probe. The host gets only the secrets that the probe uses, so that its output is the same before and after
     * planning. The controller masks the secrets that {@code masked} names.
     */
    private static ActionResult execute(Node node, Action command, Secrets secrets, List<String> masked) {
        node.setSecrets(secrets.filterByName(command.streamSecretNames().toList()));
        node.setMaskedSecrets(secrets.filterByName(masked));
        return node.executeReadOnlyActionWithoutLock(command);
    }

    private List<String> listPrintedSecrets(CommandResult output) {
        return secrets.values().keySet().stream()
                .filter(name -> !output.mapOutput(secrets.filterByName(List.of(name))::mask)
                        .equals(output))
                .sorted()
                .toList();
    }

    /** Returns a notice for each probe whose masked output the plan uses, because a step may write the mask to a file. */
    List<String> describeMaskedResults(ProbeResults results) {
        return probes.keySet().stream()
                .filter(key -> !printedSecrets.getOrDefault(key, List.of()).isEmpty())
                .filter(key -> results.collectUsedValues(key).values().stream()
                        .anyMatch(value -> value.toString().contains(SecretMasker.MASK)))
                .map(key -> "warning: the output of probe " + key.probe() + " on " + key.host()
                        + " contains the secret " + String.join(", ", printedSecrets.getOrDefault(key, List.of()))
                        + ". Expressions see " + SecretMasker.MASK + " in its place.")
                .toList();
    }

    private RunCommandAction createProbeCommand(ProbeResults.ProbeKey key) {
        return Objects.requireNonNull(probes.get(key)).toCommand();
    }

    private Problem createProbeFailureProblem(
            ProbeResults.ProbeKey key, RunCommandAction command, OperationFailure failure) {
        var lastLine = secrets.mask(failure.stderr())
                .lines()
                .reduce((_, next) -> next)
                .map(line -> ": " + line)
                .orElse("");
        return Problem.onHost(
                key.host(),
                "probe-failed",
                "probe " + key.probe() + " (`" + CommandText.formatCommandLine(command.argv()) + "`) failed: "
                        + secrets.mask(failure.summary()) + lastLine,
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
                        key.probe(),
                        key.host(),
                        createProbeCommand(key),
                        digests,
                        Optional.ofNullable(printedSecrets.get(key)).filter(names -> !names.isEmpty())));
            }
        }
        return checks;
    }

    /**
     * Repeats a probe, and describes how its result differs from the result that the plan used. Replaces the secrets of
     * the node.
     */
    static Optional<String> findChangedProbeResult(
            SupplementaryPlanData.RecordedProbeResult check, Node node, Secrets secrets) {
        var result =
                execute(node, check.command(), secrets, check.maskedSecrets().orElse(List.of()));
        if (!(result instanceof ActionResult.SuccessResult success)) {
            return Optional.of("probe " + check.probe() + " succeeded during planning but now fails ("
                    + secrets.mask(result.findFailure().orElseThrow().summary()) + ")");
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
