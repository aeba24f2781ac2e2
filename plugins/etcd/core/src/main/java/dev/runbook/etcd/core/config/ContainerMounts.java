package dev.runbook.etcd.core.config;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * The volume mounts of one container, which map its paths to paths on the host.
 *
 * @param mounts one entry for each item of the container's {@code volumeMounts}, in order
 * @param hostVolumes the pod's hostPath volumes by name, whether or not the container mounts them
 * @param volumeNames the names of the pod's volumes of all types
 */
public record ContainerMounts(List<Mount> mounts, Map<String, HostVolume> hostVolumes, Set<String> volumeNames) {
    /** A hostPath volume. {@code type} is empty if the kubelet does not check the path. */
    public record HostVolume(String path, String type) {}

    /**
     * A volume in a container.
     *
     * @param hostPath the mounted path on the host, including the subPath. It is empty for other types of volume, and
     *     for a subPathExpr, which only the kubelet can expand.
     */
    public record Mount(String volume, String mountPath, Optional<String> hostPath, boolean readOnly) {
        boolean contains(String path) {
            return path.startsWith("/")
                    && (mountPath.equals("/") || (normalize(path) + "/").startsWith(mountPath + "/"));
        }
    }

    /** Reads the mounts of a container, given the spec of its pod. Neither needs to be valid. */
    public static ContainerMounts read(JsonNode spec, JsonNode container) {
        var names = new HashSet<String>();
        var hostVolumes = new LinkedHashMap<String, HostVolume>();
        for (var volume : spec.path("volumes")) {
            var name = volume.path("name").asString("");
            var hostPath = volume.path("hostPath");
            names.add(name);
            if (hostPath.hasNonNull("path")) {
                hostVolumes.put(
                        name,
                        new HostVolume(
                                hostPath.path("path").asString(""),
                                hostPath.path("type").asString("")));
            }
        }
        var mounts = new ArrayList<Mount>();
        for (var mount : container.path("volumeMounts")) {
            var name = mount.path("name").asString("");
            var hostPath = Optional.ofNullable(hostVolumes.get(name))
                    .filter(volume -> volume.path().startsWith("/")
                            && mount.path("subPathExpr").asString("").isEmpty())
                    .map(volume -> normalize(
                            volume.path() + "/" + mount.path("subPath").asString("")));
            // Kubernetes reads YAML 1.1.
            boolean readOnly = mount.path("readOnly").asString("").matches("(?i)true|y|yes|on");
            mounts.add(new Mount(name, normalize(mount.path("mountPath").asString("")), hostPath, readOnly));
        }
        return new ContainerMounts(mounts, hostVolumes, names);
    }

    /** Returns the innermost volume mount that contains a container path. */
    public Optional<Mount> findMount(String containerPath) {
        return mounts.stream()
                .filter(mount -> mount.contains(containerPath))
                .max(Comparator.comparingInt(mount -> mount.mountPath().length()));
    }

    /** Returns the host path for a container path, or empty if the path is not in a mount whose host path is known. */
    public Optional<String> toHostPath(String containerPath) {
        return findMount(containerPath)
                .flatMap(mount -> mount.hostPath()
                        .map(base -> normalize(base + "/"
                                + normalize(containerPath)
                                        .substring(mount.mountPath().length()))));
    }

    /** Returns an absolute path without empty segments, {@code .} and {@code ..}. */
    static String normalize(String path) {
        var segments = new ArrayDeque<String>();
        for (var segment : path.split("/", -1)) {
            if (segment.equals("..")) {
                segments.pollLast();
            } else if (!segment.isEmpty() && !segment.equals(".")) {
                segments.add(segment);
            }
        }
        return "/" + String.join("/", segments);
    }
}
