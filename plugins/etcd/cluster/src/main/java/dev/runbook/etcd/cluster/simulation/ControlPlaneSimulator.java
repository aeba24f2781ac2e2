package dev.runbook.etcd.cluster.simulation;

import dev.runbook.api.facts.Facts;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.runtime.simulator.Simulation;
import dev.runbook.engine.runtime.simulator.SimulationModel;
import dev.runbook.engine.runtime.simulator.SimulatorExtension;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.simulation.files.MemberJoinScenario;
import dev.runbook.etcd.cluster.simulation.files.QuorumLossScenario;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Simulates etcd and the Kubernetes control plane. The role of each host is derived from its groups or its facts. */
public final class ControlPlaneSimulator implements SimulatorExtension {
    private static final String ETCD_GROUP = "etcd";
    private static final String CONTROL_PLANE_GROUP = "kube_control_plane";
    private static final String VERSION_VARIABLE = "etcd_version";
    private static final String QUORUM_VARIABLE = "etcd_quorum";
    private static final String MEMBER_VARIABLE = "etcd_member";

    @Override
    public SimulationModel createModel(Simulation simulation, Facts facts) {
        return ClusterFactsLoader.createModel(simulation, ClusterFacts.from(facts));
    }

    /**
     * Creates a healthy cluster. A member's address is its {@code ip} variable, as in kubespray, or else
     * {@code ansible_host}. {@code etcd_version} sets the running version.
     */
    @Override
    public SimulationModel createModel(Simulation simulation, List<InventoryHost> hosts) {
        Map<String, String> addresses = new LinkedHashMap<>();
        for (var host : hosts) {
            var other = Optional.ofNullable(addresses.put(resolveAddress(host), host.name()));
            if (other.isPresent()) {
                throw new IllegalArgumentException(other.get() + " and " + host.name() + " have the same address, "
                        + resolveAddress(host) + "; set a unique `ip` variable for each host to simulate them");
            }
        }
        var specs = hosts.stream()
                .map(host -> new SimulatedHostSpec(
                        host.name(),
                        resolveAddress(host),
                        host.groups().contains(ETCD_GROUP),
                        host.groups().contains(CONTROL_PLANE_GROUP)))
                .toList();
        var version = findEtcdVersion(hosts);
        try {
            return new SimulatedClusterSpec(specs, version).createModel(simulation);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("cannot simulate these hosts: " + e.getMessage(), e);
        }
    }

    /**
     * Simulates a host with {@code etcd_member} as a {@link MemberJoinScenario}. With {@code etcd_quorum: lost}, no
     * member runs and only one member's data is readable.
     */
    @Override
    public Optional<UnaryOperator<Facts>> findDeclaredDamage(List<InventoryHost> hosts) {
        for (var host : hosts) {
            var scenario = host.variableText(MEMBER_VARIABLE).map(ControlPlaneSimulator::parseMemberJoinScenario);
            if (scenario.isPresent()) {
                return Optional.of(facts -> scenario.get()
                        .applyToClusterFacts(host.name(), ClusterFacts.from(facts))
                        .toFacts());
            }
        }
        return hosts.stream()
                        .anyMatch(host -> host.variableText(QUORUM_VARIABLE).equals(Optional.of("lost")))
                ? Optional.of(
                        facts -> QuorumLossScenario.of(ClusterFacts.from(facts)).toFacts())
                : Optional.empty();
    }

    private static MemberJoinScenario parseMemberJoinScenario(String value) {
        for (var scenario : MemberJoinScenario.values()) {
            if (scenario.name().toLowerCase(Locale.ROOT).equals(value)) {
                return scenario;
            }
        }
        throw new IllegalArgumentException(
                MEMBER_VARIABLE + " must be \"lost\", \"new\" or \"replacement\", but is \"" + value + "\"");
    }

    private static String resolveAddress(InventoryHost host) {
        return host.variableText("ip")
                .or(() -> host.variableText("ansible_host"))
                .orElse(host.name());
    }

    private static String findEtcdVersion(List<InventoryHost> hosts) {
        var versions = hosts.stream()
                .flatMap(host -> host.variableText(VERSION_VARIABLE).stream())
                .map(text -> text.startsWith("v") ? text.substring(1) : text)
                .distinct()
                .toList();
        if (versions.size() > 1) {
            throw new IllegalArgumentException(
                    VERSION_VARIABLE + " differs between hosts: " + String.join(", ", versions));
        }
        return versions.isEmpty() ? SimulatedClusterSpec.DEFAULT_VERSION : versions.getFirst();
    }
}
