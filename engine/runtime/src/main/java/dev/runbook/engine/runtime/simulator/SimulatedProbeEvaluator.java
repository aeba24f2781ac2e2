package dev.runbook.engine.runtime.simulator;

import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import java.time.Duration;
import java.util.Optional;

/** Evaluates probes on a simulated host. */
final class SimulatedProbeEvaluator {
    private final SimulatedNode node;
    private final SimulatedServiceManager services;

    SimulatedProbeEvaluator(SimulatedNode node) {
        this.node = node;
        this.services = node.services;
    }

    /** Evaluates a probe, using the same failure messages as a real host. */
    ProbeResult check(Probe probe) {
        return node.findInModels(model -> model.interceptProbe(probe)).orElseGet(() -> checkNodeState(probe));
    }

    private ProbeResult checkNodeState(Probe probe) {
        return switch (probe) {
            case Probe.PathExistsProbe(var path) -> toResult(node.tree.exists(path), "the path does not exist");
            case Probe.PathAbsentProbe(var path) -> toResult(!node.tree.exists(path), "the path exists");
            case Probe.FileUnlockedProbe _ -> new ProbeResult.ProbeSuccess();
            case Probe.SystemdUnitActiveProbe(var unit) -> toResult(services.isRunning(unit), "the unit is inactive");
            case Probe.SystemdUnitInactiveProbe(var unit) -> toResult(!services.isRunning(unit), "the unit is active");
            case Probe.SystemdUnitPropertyProbe(var unit, var property, var text) ->
                toResult(
                        readUnitProperty(unit, property).contains(" " + text + " "),
                        "property " + property + " of " + unit
                                + " has an unexpected value because a later drop-in overrides it");
            case Probe.ProcessLoadedFileProbe(var program, var _, var _) ->
                toResult(services.isRunning(program + ".service"), "no " + program + " process is running");
            case Probe.ExecProbe(var argv) ->
                node.commands
                        .findProbeCommandFailure(argv)
                        .<ProbeResult>map(ProbeResult.ProbeFailure::new)
                        .orElseGet(ProbeResult.ProbeSuccess::new);
            case Probe.HttpsHealthProbe _ -> {
                node.recordAssumption("a simulated host serves no requests; assuming that " + probe.describe());
                yield new ProbeResult.ProbeSuccess();
            }
            case PluginProbe plugin -> plugin.simulate(node);
        };
    }

    private String readUnitProperty(String unit, String property) {
        var value = services.properties(unit)
                .flatMap(properties -> Optional.ofNullable(properties.get(property)))
                .orElse("");
        return " " + value.replace("\"", "").replace('\n', ' ') + " ";
    }

    private static ProbeResult toResult(boolean holds, String found) {
        return holds ? new ProbeResult.ProbeSuccess() : new ProbeResult.ProbeFailure(found);
    }

    /** Returns the virtual time at which the probe succeeds, assuming the awaited change is already under way. */
    Duration computeEarliestSuccessTime(Probe probe) {
        return node.models.stream()
                .map(model -> model.computeEarliestSuccessTime(probe))
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }
}
