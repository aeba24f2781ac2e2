package dev.runbook.etcd.core.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import tools.jackson.databind.JsonNode;

/**
 * A pod defined by a file in the kubelet's static pod directory.
 *
 * @param id the namespace and name. If two files have the same ID, the kubelet runs only one of them.
 * @param executables the executable name by container name, or an empty string if the container uses the image's
 *     entrypoint
 */
public record StaticPod(String id, Map<String, String> executables) {
    public StaticPod {
        executables = Map.copyOf(executables);
    }

    /** Parses a manifest. Returns empty if the kubelet would not recognize the manifest as a pod. */
    public static Optional<StaticPod> read(String manifest) {
        var pod = KubernetesYaml.readTreeOrMissing(manifest);
        var name = pod.path("metadata").path("name").asString("");
        if (!pod.path("kind").asString("").equals("Pod") || name.isEmpty()) {
            return Optional.empty();
        }
        var namespace = pod.path("metadata").path("namespace").asString("");
        var executables = new LinkedHashMap<String, String>();
        for (var container : pod.path("spec").path("containers")) {
            var executable = container.path("command").path(0).asString("");
            executables.put(container.path("name").asString(""), executable.substring(executable.lastIndexOf('/') + 1));
        }
        return Optional.of(new StaticPod((namespace.isEmpty() ? "default" : namespace) + "/" + name, executables));
    }

    /** A hostPath mount, including its subPath. {@code created} is true if the kubelet creates a missing path. */
    public record HostPathMount(String container, String hostPath, boolean created) {}

    /** Returns the hostPath mounts of a manifest, or an empty list if the manifest is not valid YAML. */
    public static List<HostPathMount> readMounts(String manifest) {
        var spec = KubernetesYaml.readTreeOrMissing(manifest).path("spec");
        var mounts = new ArrayList<HostPathMount>();
        for (var container : spec.path("containers")) {
            var found = ContainerMounts.read(spec, container);
            for (var mount : found.mounts()) {
                var volume = found.hostVolumes().get(mount.volume());
                if (volume != null && volume.path().startsWith("/")) {
                    // The whole volume may be visible if the mounted part of it is unknown.
                    mounts.add(new HostPathMount(
                            container.path("name").asString(""),
                            mount.hostPath().orElse(volume.path()),
                            volume.type().endsWith("OrCreate")));
                }
            }
        }
        return mounts;
    }

    /** Returns the literal values of an environment variable in all containers of a manifest. */
    public static List<String> readEnvironmentValues(String manifest, String variable) {
        return KubernetesYaml.readTreeOrMissing(manifest)
                .path("spec")
                .path("containers")
                .valueStream()
                .flatMap(container -> container.path("env").valueStream())
                .filter(entry -> entry.path("name").asString("").equals(variable))
                .map(entry -> entry.path("value").asString(""))
                .toList();
    }

    /** Returns the container that runs a component such as {@code etcd}, matched by name or by binary. */
    public Optional<String> findContainer(String component) {
        return executables.containsKey(component)
                ? Optional.of(component)
                : executables.entrySet().stream()
                        .filter(container -> container.getValue().equals(component))
                        .map(Map.Entry::getKey)
                        .findFirst();
    }

    public String name() {
        return id.substring(id.indexOf('/') + 1);
    }

    public boolean isNamed(String name) {
        return id.endsWith("/" + name);
    }

    /** Summarizes a static pod manifest, with one line for each container and one for its hostPath volumes. */
    public static List<String> summarize(String manifest) {
        JsonNode spec;
        try {
            spec = KubernetesYaml.readTree(manifest).path("spec");
        } catch (YamlEngineException e) {
            return List.of("is not valid YAML");
        }
        var lines = new ArrayList<String>();
        spec.path("initContainers").forEach(container -> lines.add(summarize(container) + " as an init container"));
        spec.path("containers").forEach(container -> lines.add(summarize(container)));
        if (lines.isEmpty()) {
            return List.of("defines no containers");
        }
        var hostPaths = ContainerMounts.read(spec, spec.path("containers").path(0)).hostVolumes().values().stream()
                .map(ContainerMounts.HostVolume::path)
                .toList();
        if (!hostPaths.isEmpty()) {
            lines.add("mounts " + String.join(", ", hostPaths));
        }
        return List.copyOf(lines);
    }

    /** Describes a container without its flags, because a control plane component has dozens of them. */
    private static String summarize(JsonNode container) {
        var command = Stream.concat(
                        container.path("command").valueStream(),
                        container.path("args").valueStream())
                .map(word -> word.asString(""))
                .takeWhile(word -> !word.startsWith("-"))
                .collect(Collectors.joining(" "));
        boolean privileged = container
                .path("securityContext")
                .path("privileged")
                .asString("")
                .equals("true");
        return "runs " + (command.isEmpty() ? "" : "`" + command + "` from ")
                + container.path("image").asString("") + (privileged ? " (privileged)" : "");
    }
}
