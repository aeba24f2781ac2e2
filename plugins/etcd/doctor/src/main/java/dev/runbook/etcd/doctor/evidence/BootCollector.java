package dev.runbook.etcd.doctor.evidence;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.BootFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Asks a host what its next boot would not bring back. */
record BootCollector(HostFacts host) {
    private static final ShellScript SCRIPT = ShellScript.of(BootCollector.class, "boot.sh");

    private static final Pattern FINDING =
            Pattern.compile("(?m)^(UNIT_NOT_STARTED|DISK_NOT_MOUNTED|FILE_IN_MEMORY|SWAP_ENABLED) (.+)$");

    List<ServiceObservation> collect(Node node) throws NodeUnreachableException {
        var result = node.query(List.of(new BootQuery(buildArguments())), Duration.ofSeconds(45))
                .getFirst();
        if (result instanceof HostQueryResult.QueryFailure(var reason)) {
            return List.of(new ServiceObservation.SkippedCheck("the next boot", Optional.of(host.host()), reason));
        }
        return FINDING.matcher(result instanceof HostQueryResult.TextResult(var text) ? text : "")
                .results()
                .<ServiceObservation>map(
                        line -> new BootFault(host.host(), BootFault.Type.valueOf(line.group(1)), line.group(2)))
                .distinct()
                .toList();
    }

    private List<String> buildArguments() {
        var directories = host.member().stream()
                .flatMap(member -> member.listDirectories().stream())
                .map(DataDirectoryFacts::path)
                .toList();
        var units = listUnits();
        var files = new TreeSet<String>();
        for (var prerequisite : host.start().orElse(List.of())) {
            if (prerequisite.requirement() instanceof StartupRequirement.RequiredPath path
                    && (path.isHostSpecificFile() || path.fileType() == StartupRequirement.RequiredFileType.PROGRAM)) {
                files.add(path.path());
            }
        }
        host.member().ifPresent(member -> member.listUnitFiles().forEach(file -> files.add(file.path())));
        host.manifests().ifPresent(directory -> directory.manifests().forEach(file -> files.add(file.path())));
        host.units().values().forEach(unit -> files.addAll(unit.listUnitsIn("DropInPaths")));
        var arguments = new ArrayList<>(List.of(String.join(" ", units), String.join("\n", directories)));
        arguments.addAll(files);
        return arguments;
    }

    private List<String> listUnits() {
        var units = new ArrayList<String>();
        ControlPlaneComponent.ALL.forEach(
                component -> ComponentState.findUnit(host, component).ifPresent(unit -> units.add(unit.unit())));
        if (ComponentState.hasStaticPods(host)) {
            units.add(ControlPlaneComponent.KUBELET_UNIT);
            units.addAll(ContainerRuntime.of(host).client().listUnits());
        }
        return units;
    }

    private record BootQuery(List<String> arguments) implements PluginQuery {
        @Override
        public ShellCall call() {
            return SCRIPT.call("doctor_check_boot", arguments);
        }

        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            return new HostQueryResult.NotFoundResult();
        }
    }
}
