package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import java.util.List;
import java.util.stream.Stream;

/** The names of the control-plane components, in startup order. */
public final class ControlPlaneComponent {
    public static final String ETCD = "etcd";
    public static final String API_SERVER = "kube-apiserver";
    public static final String SCHEDULER = "kube-scheduler";
    public static final List<String> KUBERNETES_COMPONENTS = List.of(API_SERVER, "kube-controller-manager", SCHEDULER);
    public static final List<String> ALL =
            Stream.concat(Stream.of(ETCD), KUBERNETES_COMPONENTS.stream()).toList();
    public static final String KUBELET_UNIT = "kubelet.service";

    private ControlPlaneComponent() {}

    public static String unitName(String component) {
        return component + ".service";
    }

    public static List<String> findStaticPods(HostFacts facts) {
        return KUBERNETES_COMPONENTS.stream()
                .filter(component -> facts.manifest(component).isPresent())
                .toList();
    }

    public static List<String> findSystemdUnits(HostFacts facts) {
        return KUBERNETES_COMPONENTS.stream()
                .filter(component -> facts.units().containsKey(unitName(component)))
                .toList();
    }

    public static List<String> findPodsWithContainer(HostFacts facts, String name) {
        return facts.containers().stream()
                .filter(container -> container.name().equals(name))
                .map(HostQueryResult.ContainerInfo::pod)
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Returns whether the running kubelet has not loaded its current settings. A new kubelet might not start, even if its
     * binary accepts the settings, because it checks some values only after it has connected to the container runtime.
     */
    public static boolean hasUntestedKubeletSettings(HostFacts facts) {
        return facts.start().orElse(List.of()).stream()
                .anyMatch(found -> found.requirement() instanceof StartupRequirement.RequiredKubeletSettings);
    }
}
