package dev.runbook.etcd.cluster.configcheck;

import dev.runbook.etcd.cluster.configcheck.ConfigurationFault.Certainty;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.core.config.ContainerMounts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Reads the settings of a static pod, and checks its volumes. */
record PodSettingsReader(ComponentConfiguration configuration, String file, JsonNode pod) {
    void read() {
        var spec = pod.path("spec");
        var container = ControlPlaneComponent.findContainerSpec(spec, configuration.component());
        if (!pod.path("kind").asString("").equals("Pod")
                || !pod.path("apiVersion").asString("").equals("v1")
                || !container.isObject()) {
            configuration.addFault(
                    ConfigurationFault.MANIFEST,
                    file,
                    Certainty.CERTAIN,
                    file + " does not define a pod",
                    "correct apiVersion, kind and spec.containers in " + file);
            return;
        }
        configuration.addCommandLine(
                Stream.of("command", "args")
                        .flatMap(list -> container.path(list).valueStream())
                        .map(word -> word.asString(""))
                        .toList(),
                _ -> file);
        addFieldsExcept(container, Set.of("command", "args"));
        addFieldsExcept(spec, Set.of("containers"));
        for (var field : List.of("name", "namespace")) {
            configuration.addFields("metadata." + field, pod.path("metadata").path(field), file, "");
        }
        var mounts = ContainerMounts.read(spec, container);
        mounts.mounts().forEach(mount -> checkVolume(mount.volume(), mounts));
        new FileReferenceResolver(configuration, Optional.of(mounts)).resolveAll();
    }

    private void addFieldsExcept(JsonNode node, Set<String> excluded) {
        node.properties().stream()
                .filter(field -> !excluded.contains(field.getKey()))
                .forEach(field -> configuration.addFields(field.getKey(), field.getValue(), file, ""));
    }

    private void checkVolume(String name, ContainerMounts mounts) {
        if (!mounts.volumeNames().contains(name)) {
            configuration.addFault(
                    "volumeMounts[" + name + "]",
                    file,
                    Certainty.CERTAIN,
                    "volumeMounts refers to the volume " + name + ", but the pod has no such volume",
                    "add the volume, or correct its name");
        }
        Optional.ofNullable(mounts.hostVolumes().get(name))
                .ifPresent(volume -> configuration
                        .find("volumes[" + name + "].hostPath.path")
                        .ifPresent(path -> checkType(path, volume.type())));
    }

    private void checkType(ComponentSetting path, String type) {
        var found = configuration.resources().lookUpFile(path.value()).type();
        boolean matches = switch (found) {
            case MISSING -> type.endsWith("OrCreate");
            case FILE -> type.startsWith("File");
            case DIRECTORY -> type.startsWith("Directory");
            case OTHER -> type.equals("Socket") || type.endsWith("Device");
            case UNKNOWN -> true;
        };
        if (!matches && !type.isEmpty()) {
            configuration.reject(
                    path,
                    Certainty.CERTAIN,
                    found == HostFile.Type.MISSING
                            ? "the path does not exist, which the type " + type + " requires"
                            : "the path does not have the type " + type,
                    "correct the path or the type of the volume");
        }
    }
}
