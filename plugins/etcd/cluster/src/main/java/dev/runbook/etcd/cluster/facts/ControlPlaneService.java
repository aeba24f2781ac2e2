package dev.runbook.etcd.cluster.facts;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A service that must keep running on enough hosts for the control plane to be available. */
public enum ControlPlaneService {
    ETCD("etcd", "the etcd member"),
    API_SERVER("kube-apiserver", "the API server");

    private static final String DOCKER = "docker.service";
    private static final Set<String> CRI_RUNTIMES = Set.of("containerd.service", "crio.service");

    private final String component;
    private final String description;

    ControlPlaneService(String component, String description) {
        this.component = component;
        this.description = description;
    }

    /** Returns the name of the service's static pod and container. */
    public String component() {
        return component;
    }

    /** Returns the name of the service as used in messages, such as "the API server". */
    public String description() {
        return description;
    }

    /** Returns the systemd unit that runs the service on the host. Empty for a static pod. */
    public Optional<String> findUnit(HostFacts host) {
        return switch (this) {
            case ETCD -> host.member().flatMap(MemberFacts::findUnit);
            case API_SERVER -> findApiServerUnit(host);
        };
    }

    private Optional<String> findApiServerUnit(HostFacts host) {
        var apiServer = ApiServerFacts.of(host);
        if (apiServer.isEmpty()) {
            return Optional.empty();
        }
        var unit = apiServer.get().starter();
        // The starter can be just the name of the component. Without a manifest, that name refers to a systemd unit.
        if (unit.equals(component) && host.manifest(component).isEmpty()) {
            unit = component + ".service";
        }
        return host.units().containsKey(unit) ? Optional.of(unit) : Optional.empty();
    }

    /** Returns the path of the service's static pod manifest on the host. Empty for a systemd unit. */
    public Optional<String> findManifestPath(HostFacts host) {
        if (findUnit(host).isPresent()) {
            return Optional.empty();
        }
        return host.manifest(component).map(file -> file.path());
    }

    /** Returns whether a host has an etcd member or an API server that a step could interrupt. */
    public static boolean isAnyConfiguredOn(HostFacts host) {
        return ETCD.isConfiguredOn(host) || API_SERVER.isConfiguredOn(host);
    }

    public boolean isConfiguredOn(HostFacts host) {
        return findUnit(host).isPresent() || host.manifest(component).isPresent();
    }

    /** Returns the systemd units on the host that interrupt this service when they stop. */
    public Stream<String> streamRequiredUnits(HostFacts host) {
        var runtimes = Stream.concat(CRI_RUNTIMES.stream().sorted(), Stream.of(DOCKER))
                .filter(runtime -> isConfiguredOn(host) && mayRunInContainerRuntime(runtime, host));
        return Stream.concat(findUnit(host).stream(), runtimes);
    }

    /**
     * Returns whether the systemd unit is a container runtime in which this service may be running. Plans assume that
     * stopping a runtime also stops its containers, because the runtime settings that control this behavior are not
     * read from the host.
     */
    public boolean mayRunInContainerRuntime(String runtimeUnit, HostFacts host) {
        var tools = host.tools();
        if (findUnit(host).isPresent()) {
            return runtimeUnit.equals(DOCKER) && tools.containsKey("docker");
        }
        boolean kubeletUsesDocker = ContainerRuntime.of(host).client() == ContainerRuntime.Client.DOCKER
                || tools.containsKey("cri-dockerd")
                || (tools.containsKey("docker") && !tools.containsKey("crictl"));
        return CRI_RUNTIMES.contains(runtimeUnit) || (runtimeUnit.equals(DOCKER) && kubeletUsesDocker);
    }
}
