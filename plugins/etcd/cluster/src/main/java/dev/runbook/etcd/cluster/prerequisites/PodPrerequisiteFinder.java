package dev.runbook.etcd.cluster.prerequisites;

import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.core.config.ContainerMounts;
import dev.runbook.etcd.core.config.KubernetesYaml;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Finds the prerequisites of a static pod: its hostPath volumes, the files that its flags refer to, and its images. */
public record PodPrerequisiteFinder(String component, JsonNode spec) {

    /**
     * Collects the prerequisites of a static pod. An invalid manifest is skipped, because other checks report that
     * error.
     *
     * @param flags the component's effective flags, or empty to use the flags on the container command lines
     */
    public static void collectPrerequisites(
            PrerequisiteCollector prerequisites,
            String component,
            String manifest,
            Optional<Map<String, String>> flags) {
        new PodPrerequisiteFinder(
                        component, KubernetesYaml.readTreeOrMissing(manifest).path("spec"))
                .collectPrerequisites(prerequisites, flags);
    }

    private void collectPrerequisites(PrerequisiteCollector prerequisites, Optional<Map<String, String>> flags) {
        for (var volume : ContainerMounts.read(spec, spec.path("containers").path(0))
                .hostVolumes()
                .values()) {
            if (volume.path().startsWith("/")) {
                toRequiredFileType(volume.type())
                        .ifPresent(kind -> prerequisites.addPath(component, kind, volume.path(), Optional.empty()));
            }
        }
        for (var container : spec.path("initContainers")) {
            addImage(prerequisites, container);
        }
        for (var container : spec.path("containers")) {
            addImage(prerequisites, container);
            boolean own = container.path("name").asString("").equals(component)
                    || spec.path("containers").size() == 1;
            var used = own && flags.isPresent()
                    ? toFlagList(flags.get())
                    : FilePathFlags.parseCommandLineFlags(readCommandLine(container));
            prerequisites.addFilesFromFlags(
                    component, used, Optional.empty(), ContainerMounts.read(spec, container)::toHostPath);
        }
    }

    private static List<FilePathFlags.CommandLineFlag> toFlagList(Map<String, String> flags) {
        return flags.entrySet().stream()
                .map(flag -> new FilePathFlags.CommandLineFlag(flag.getKey(), flag.getValue()))
                .toList();
    }

    private void addImage(PrerequisiteCollector prerequisites, JsonNode container) {
        var name = container.path("image").asString("");
        if (!name.isEmpty()) {
            prerequisites.addRequirement(new StartupRequirement.RequiredImage(
                    component,
                    name,
                    isAlwaysPulled(name, container.path("imagePullPolicy").asString(""))));
        }
    }

    /**
     * Returns whether the image is always pulled. The default policy is Always for untagged images and for the latest
     * tag. The kubelet applies this API server default to static pods as well.
     */
    private static boolean isAlwaysPulled(String image, String policy) {
        var name = image.substring(image.lastIndexOf('/') + 1);
        boolean latest = !name.contains("@") && (!name.contains(":") || name.endsWith(":latest"));
        return policy.equals("Always") || (policy.isEmpty() && latest);
    }

    /** Returns the file type that a hostPath volume type requires, or empty if the volume type is not checked. */
    private static Optional<StartupRequirement.RequiredFileType> toRequiredFileType(String type) {
        return switch (type) {
            case "Directory" -> Optional.of(StartupRequirement.RequiredFileType.FOLDER);
            case "DirectoryOrCreate" -> Optional.of(StartupRequirement.RequiredFileType.FOLDER_OR_NOTHING);
            case "File" -> Optional.of(StartupRequirement.RequiredFileType.PLAIN_FILE);
            case "FileOrCreate" -> Optional.of(StartupRequirement.RequiredFileType.FILE_OR_NOTHING);
            case "Socket" -> Optional.of(StartupRequirement.RequiredFileType.SOCKET);
            case "CharDevice" -> Optional.of(StartupRequirement.RequiredFileType.CHARACTER_DEVICE);
            case "BlockDevice" -> Optional.of(StartupRequirement.RequiredFileType.BLOCK_DEVICE);
            default -> Optional.empty();
        };
    }

    private static List<String> readCommandLine(JsonNode container) {
        var arguments = new ArrayList<String>();
        container.path("command").forEach(word -> arguments.add(word.asString("")));
        container.path("args").forEach(word -> arguments.add(word.asString("")));
        return arguments;
    }
}
