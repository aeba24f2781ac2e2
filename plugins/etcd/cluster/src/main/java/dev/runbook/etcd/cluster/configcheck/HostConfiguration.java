package dev.runbook.etcd.cluster.configcheck;

import static dev.runbook.etcd.cluster.configcheck.ComponentConfiguration.ETCD;
import static dev.runbook.etcd.cluster.configcheck.ComponentConfiguration.KUBELET;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The configuration of the control plane, the kubelet and the container runtime on one host. It contains no secrets.
 *
 * @param settings the settings by component, from the lowest layer to the highest
 * @param modified the modification times of the files, by path
 * @param addresses the host's IP addresses
 */
public record HostConfiguration(
        Map<String, List<ComponentSetting>> settings,
        List<ConfigurationFault> faults,
        Map<String, Instant> modified,
        List<String> addresses) {
    public static final HostConfiguration UNKNOWN = new HostConfiguration(Map.of(), List.of(), Map.of(), List.of());

    /** The container runtimes, by the names of their units. */
    public static final List<String> RUNTIMES = List.of("crio", "cri-docker", "containerd");

    /** Answers queries in one round trip, in their order. */
    @FunctionalInterface
    public interface QueryRunner {
        List<HostQueryResult> run(List<HostQuery> queries) throws NodeUnreachableException;
    }

    public HostConfiguration {
        settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
        faults = List.copyOf(faults);
        modified = Map.copyOf(modified);
        addresses = List.copyOf(addresses);
    }

    /** Reads and checks the configuration, with one round trip for each level of references. Requires root. */
    public static HostConfiguration collect(HostFacts host, QueryRunner runner) throws NodeUnreachableException {
        return collect(host, runner, resources -> readComponents(host, resources));
    }

    /** Like {@link #collect}, but omits the runtime, which no run restarts, and also checks the values of settings. */
    public static HostConfiguration collectForRestart(HostFacts host, QueryRunner runner)
            throws NodeUnreachableException {
        return collect(host, runner, resources -> {
            var components = new ArrayList<>(readControlPlane(host, resources));
            var kubelet = host.units().get(KUBELET + ".service");
            if (kubelet != null
                    && ControlPlaneComponent.ALL.stream()
                            .anyMatch(name -> host.manifest(name).isPresent())) {
                components.add(readService(KUBELET, kubelet, resources));
            }
            components.forEach(component -> new StartupValueChecks(component, host).checkAll());
            return components;
        });
    }

    private static HostConfiguration collect(
            HostFacts host, QueryRunner runner, Function<HostResources, List<ComponentConfiguration>> reader)
            throws NodeUnreachableException {
        var resources = new HostResources();
        var components = reader.apply(resources);
        for (var queries = resources.takePendingQueries();
                !queries.isEmpty();
                queries = resources.takePendingQueries()) {
            var results = runner.run(List.copyOf(queries));
            for (int index = 0; index < queries.size(); index++) {
                resources.addResult(queries.get(index), results.get(index));
            }
            components = reader.apply(resources);
        }
        var settings = new LinkedHashMap<String, List<ComponentSetting>>();
        var faults = new ArrayList<ConfigurationFault>();
        for (var component : components) {
            settings.put(component.component(), component.settings());
            faults.addAll(component.findFaults(components, host.identity().clock()));
        }
        return new HostConfiguration(settings, faults, resources.modificationTimes(), resources.listAddresses());
    }

    private static List<ComponentConfiguration> readComponents(HostFacts host, HostResources resources) {
        var components = new ArrayList<ComponentConfiguration>();
        if (host.isUnitActive(KUBELET + ".service")
                || ControlPlaneComponent.ALL.stream()
                        .anyMatch(name -> host.manifest(name).isPresent())) {
            components.addAll(readRuntimeAndKubelet(host, resources));
        }
        components.addAll(readControlPlane(host, resources));
        return components;
    }

    private static List<ComponentConfiguration> readControlPlane(HostFacts host, HostResources resources) {
        var components = new ArrayList<ComponentConfiguration>();
        for (var name : ControlPlaneComponent.ALL) {
            Optional<MemberFacts> member = name.equals(ETCD) ? host.member() : Optional.empty();
            var unit = member.flatMap(MemberFacts::findUnit).orElse(name + ".service");
            host.manifest(name)
                    .map(file -> ComponentConfiguration.readManifest(name, file.path(), file.text(), resources))
                    .or(() -> Optional.ofNullable(host.units().get(unit))
                            .map(found -> readService(name, found, resources)))
                    .ifPresent(components::add);
        }
        return components;
    }

    private static ComponentConfiguration readService(String name, SystemdUnitFacts unit, HostResources resources) {
        var configuration = new ComponentConfiguration(name, resources);
        new UnitSettingsReader(configuration, unit).read();
        new FileReferenceResolver(configuration, Optional.empty()).resolveAll();
        return configuration;
    }

    private static List<ComponentConfiguration> readRuntimeAndKubelet(HostFacts host, HostResources resources) {
        // The facts contain neither the runtime's unit nor a unit that systemd cannot load.
        var missing = Stream.concat(RUNTIMES.stream(), Stream.of(KUBELET))
                .map(name -> name + ".service")
                .filter(unit -> !host.units().containsKey(unit))
                .toList();
        var units = new HashMap<>(host.units());
        units.putAll(UnitSettingsReader.parseUnits(
                resources.lookUpText(new ConfigurationQuery(ConfigurationQuery.Subject.UNITS, missing))));
        var kubeletUnit = units.get(KUBELET + ".service");
        if (kubeletUnit == null) {
            return List.of();
        }
        var kubelet = readService(KUBELET, kubeletUnit, resources);
        var endpoint = kubelet.findValue("--container-runtime-endpoint", "containerRuntimeEndpoint")
                .orElse("");
        var name = RUNTIMES.stream().filter(endpoint::contains).findFirst().orElse(RUNTIMES.getLast());
        var runtimeUnit = units.get(name + ".service");
        if (runtimeUnit == null) {
            return List.of(kubelet);
        }
        var runtime = new ComponentConfiguration(name, resources);
        new UnitSettingsReader(runtime, runtimeUnit).read();
        new ContainerdSettingsReader(runtime, kubelet).read();
        return List.of(runtime, kubelet);
    }

    public Optional<ComponentSetting> find(String component, String name) {
        return settings.getOrDefault(component, List.of()).stream()
                .filter(setting -> setting.name().equals(name))
                .findFirst();
    }

    /** Finds the setting that describes the file to which the setting {@code parent} refers. */
    public Optional<ComponentSetting> findInFile(String component, String parent, ComponentSetting.Kind kind) {
        return settings.getOrDefault(component, List.of()).stream()
                .filter(setting -> setting.kind() == kind && setting.parent().equals(parent))
                .findFirst();
    }

    /** Returns whether a word is one of the host's addresses, in any notation. */
    public boolean hasAddress(String word) {
        return addresses.stream().anyMatch(address -> NetworkEndpoint.isSameHost(address, word));
    }
}
