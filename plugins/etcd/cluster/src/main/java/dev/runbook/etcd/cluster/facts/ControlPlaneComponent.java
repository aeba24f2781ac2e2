package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.core.config.StaticPod;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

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

    /**
     * Derives the name of the node from the static pods, to whose names the kubelet appends it. The pod etcd-events-cp1
     * alone would suggest the node events-cp1, so the name that fits the most pods wins.
     */
    public static Optional<String> findNodeName(List<HostQueryResult.ContainerInfo> containers) {
        List<String> names = containers.stream()
                .filter(container ->
                        ALL.contains(container.name()) && container.pod().startsWith(container.name() + "-"))
                .map(container -> container.pod().substring(container.name().length() + 1))
                .filter(name -> name.matches("[a-z0-9][a-z0-9.-]*"))
                .toList();
        return names.stream()
                .max(Comparator.comparingLong(name -> names.stream()
                        .filter(other -> ("-" + other).endsWith("-" + name))
                        .count()));
    }

    /** Returns the running container of a component. Another static pod, such as a second etcd, may use the same name. */
    public static Optional<HostQueryResult.ContainerInfo> findContainer(HostFacts facts, String component) {
        var named = facts.containers().stream()
                .filter(container -> container.name().equals(component))
                .toList();
        Optional<String> node = findNodeName(facts.containers());
        if (node.isEmpty()
                || facts.manifests()
                        .filter(directory -> !directory.otherFiles().isEmpty())
                        .isEmpty()) {
            return named.stream().findFirst();
        }
        String pod = facts.manifest(component)
                        .flatMap(file -> StaticPod.read(file.text()))
                        .map(StaticPod::name)
                        .orElse(component)
                + "-" + node.get();
        // The name of the node is only inferred, so a pod that does not end with it may still be the right one.
        return named.stream()
                .filter(container ->
                        container.pod().equals(pod) || !container.pod().endsWith("-" + node.get()))
                .max(Comparator.comparing(container -> container.pod().equals(pod)));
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

    /** Returns the container of a pod's spec that has the component's name, or else the first container. */
    public static JsonNode findContainerSpec(JsonNode podSpec, String component) {
        for (var container : podSpec.path("containers")) {
            if (container.path("name").asString("").equals(component)) {
                return container;
            }
        }
        return podSpec.path("containers").path(0);
    }
}
