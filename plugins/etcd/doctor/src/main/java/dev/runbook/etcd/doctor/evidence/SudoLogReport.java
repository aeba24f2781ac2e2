package dev.runbook.etcd.doctor.evidence;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.engine.transport.SudoLogPolicy;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reports sudo's I/O log on one host. Each further line of a problem's summary is a piece of evidence. */
record SudoLogReport(Node node) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** etcd allocates each segment of its log in advance. */
    private static final long MIN_FREE_BYTES = 64_000_000;

    /** Returns a warning for a host that was examined completely, or a note if the operator has accepted the log. */
    Problem describe() {
        var setting = node.sessionLimits().describeSudoLog();
        return node.sudoLogPolicy() == SudoLogPolicy.ACCEPT
                ? Problem.onHost(node.name(), SudoLogException.CODE, setting, "")
                        .asNote()
                : createProblem(List.of(setting + ", so restores are refused")).asWarning();
    }

    /**
     * Runs the checks that print no file of the host, and names the others. Returns an error if a check has failed, and
     * otherwise a warning.
     *
     * @param groups the host names by inventory group
     */
    Problem examineWithoutKeys(Map<String, List<String>> groups) throws NodeUnreachableException {
        var required = new ArrayList<String>();
        Map.of("etcd", ETCD, "kube_control_plane", API_SERVER).forEach((group, component) -> {
            if (groups.getOrDefault(group, List.of()).contains(node.name())) {
                required.add(component);
            }
        });
        var components = new ArrayList<>(ControlPlaneComponent.ALL);
        components.add(ComponentState.KUBELET);
        var arguments = new ArrayList<>(List.of("", ""));
        components.forEach(component -> arguments.addAll(List.of(component, "")));
        var samples = HostServiceCollector.splitSamples(
                new ServiceQuery("doctor_sample_processes", arguments).sendTo(node), components.size());
        var faults = new ArrayList<String>();
        var running = new ArrayList<String>();
        for (int index = 0; index < components.size(); index++) {
            var component = components.get(index);
            if (!(samples.get(index) instanceof HostQueryResult.TextResult(var output))) {
                continue;
            }
            if (!output.isBlank()) {
                running.add(component);
                if (new ProcessSample(node.name(), component, output).failsHealthCheck()) {
                    faults.add(component + " fails its health check.");
                }
            } else if (required.contains(component)) {
                faults.add(component + " is not running.");
            }
        }
        faults.addAll(checkDisks());
        var lines = new ArrayList<>(List.of(node.sessionLimits().describeSudoLog()
                + (faults.isEmpty() ? ", so most checks were skipped" : ", and the remaining checks found a fault")));
        lines.addAll(faults);
        if (!running.isEmpty()) {
            lines.add("Running: " + String.join(", ", running) + ".");
        }
        lines.add("Not checked, to keep keys and Secrets out of the log: the member's leader, alarms and latency, its"
                + " database and write-ahead log, other copies of the data, the backups, certificates, configuration,"
                + " encryption keys, API requests, and unfinished runs.");
        lines.add("Backups, restores and all other commands that examine etcd are refused.");
        return faults.isEmpty() ? createProblem(lines).asWarning() : createProblem(lines);
    }

    /** Checks the usual locations, because the configuration names the real data directory. */
    private List<String> checkDisks() throws NodeUnreachableException {
        return node
                .query(
                        List.of(
                                new HostQuery.FileSystemQuery("/var/lib/etcd"),
                                new HostQuery.FileSystemQuery("/var/lib")),
                        TIMEOUT)
                .stream()
                .filter(HostQueryResult.FileSystemInfo.class::isInstance)
                .map(HostQueryResult.FileSystemInfo.class::cast)
                .filter(disk -> disk.readOnly() || disk.freeBytes() < MIN_FREE_BYTES)
                .map(disk -> "The file system " + disk.mountPoint()
                        + (disk.readOnly()
                                ? " is mounted read-only."
                                : " has only " + ByteSizeFormatter.format(disk.freeBytes()) + " free."))
                .distinct()
                .toList();
    }

    private Problem createProblem(List<String> lines) {
        return Problem.onHost(
                node.name(), SudoLogException.CODE, String.join("\n", lines), SudoLogException.formatAdvice());
    }
}
