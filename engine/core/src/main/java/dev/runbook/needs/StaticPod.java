package dev.runbook.needs;

import static dev.runbook.needs.KubeletYaml.text;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The pod that a file of the kubelet's folder defines.
 *
 * @param id its namespace and name: of two files with the same the kubelet runs one
 * @param programs of its containers by their names; empty where the image has the program
 */
public record StaticPod(String id, Map<String, String> programs) {
    public StaticPod {
        programs = Map.copyOf(programs);
    }

    /** Reads a file's text; empty where the kubelet would find no pod in it. */
    public static Optional<StaticPod> read(String manifest) {
        try {
            var pod = KubeletYaml.MAPPER.readTree(manifest);
            var name = text(pod.path("metadata").path("name"));
            if (!text(pod.path("kind")).equals("Pod") || name.isEmpty()) {
                return Optional.empty();
            }
            var namespace = text(pod.path("metadata").path("namespace"));
            var programs = new LinkedHashMap<String, String>();
            for (var container : pod.path("spec").path("containers")) {
                var program = text(container.path("command").path(0));
                programs.put(text(container.path("name")), program.substring(program.lastIndexOf('/') + 1));
            }
            return Optional.of(new StaticPod((namespace.isEmpty() ? "default" : namespace) + "/" + name, programs));
        } catch (JacksonException noYaml) {
            return Optional.empty();
        }
    }

    /**
     * A hostPath volume that a container mounts.
     *
     * @param hostPath including the mount's subPath
     * @param created whether the kubelet creates the path if it is missing
     */
    public record Mount(String container, String hostPath, boolean created) {}

    /** Returns the hostPath mounts of a manifest, which are none if the text is not YAML. */
    public static List<Mount> mounts(String manifest) {
        var spec = spec(manifest);
        var mounts = new ArrayList<Mount>();
        for (var container : spec.path("containers")) {
            for (var mount : container.path("volumeMounts")) {
                for (var volume : spec.path("volumes")) {
                    var hostPath = volume.path("hostPath");
                    var path = text(hostPath.path("path"));
                    if (path.startsWith("/") && volume.path("name").equals(mount.path("name"))) {
                        mounts.add(new Mount(
                                text(container.path("name")),
                                Path.of(path, text(mount.path("subPath")))
                                        .normalize()
                                        .toString(),
                                text(hostPath.path("type")).endsWith("OrCreate")));
                    }
                }
            }
        }
        return mounts;
    }

    /** Returns the literal values that the containers of a manifest have for an environment variable. */
    public static List<String> environmentValues(String manifest, String variable) {
        return spec(manifest)
                .path("containers")
                .valueStream()
                .flatMap(container -> container.path("env").valueStream())
                .filter(entry -> text(entry.path("name")).equals(variable))
                .map(entry -> text(entry.path("value")))
                .toList();
    }

    private static JsonNode spec(String manifest) {
        try {
            return KubeletYaml.MAPPER.readTree(manifest).path("spec");
        } catch (JacksonException notYaml) {
            return KubeletYaml.MAPPER.missingNode();
        }
    }

    /** The container that is or runs a component, such as {@code etcd}. */
    public Optional<String> containerOf(String component) {
        return programs.containsKey(component)
                ? Optional.of(component)
                : programs.entrySet().stream()
                        .filter(container -> container.getValue().equals(component))
                        .map(Map.Entry::getKey)
                        .findFirst();
    }

    public boolean isNamed(String name) {
        return id.endsWith("/" + name);
    }
}
