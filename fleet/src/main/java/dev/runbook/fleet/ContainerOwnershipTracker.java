package dev.runbook.fleet;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Labels containers and networks with the process that created them, so that orphans can be removed. */
final class ContainerOwnershipTracker {
    private static final String FLEET = "dev.runbook.fleet";
    private static final String OWNER = "dev.runbook.fleet.owner";
    private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration CONCURRENT_REMOVAL_TIMEOUT = Duration.ofMinutes(3);
    private static final String NAMESPACE = readPidNamespace();
    private static final Pattern IDENTITY = Pattern.compile("(?<namespace>.*)/(?<pid>[0-9]{1,10})#[0-9]+");

    private ContainerOwnershipTracker() {}

    static Map<String, String> buildLabels(String fleetId) {
        return Map.of(FLEET, fleetId, OWNER, formatProcessIdentity(ProcessHandle.current()));
    }

    /** Removes all containers and networks of a test cluster, ignoring any that no longer exist. */
    static void removeTestCluster(String fleetId) {
        removeContainersAndNetworks(Map.of(FLEET, fleetId), owner -> true);
    }

    /** Waits until another shutdown hook has removed the containers of a test cluster. */
    static void awaitTestClusterRemoval(String fleetId) {
        Poller.pollUntil(
                "the removal of test cluster " + fleetId,
                REMOVAL_TIMEOUT,
                () -> DockerEngineClient.getClient()
                        .listContainersCmd()
                        .withShowAll(true)
                        .withLabelFilter(Map.of(FLEET, fleetId))
                        .exec()
                        .stream()
                        .map(container -> "container " + container.getId() + " still exists")
                        .findFirst()
                        .orElse(""));
    }

    /** Removes containers and networks left behind by dead processes, such as killed test runs and crashed demos. */
    static void removeOrphanedContainersAndNetworks() {
        removeContainersAndNetworks(Map.of(), owner -> !isOwnerProcessAlive(owner));
    }

    private static void removeContainersAndNetworks(Map<String, String> filter, Predicate<String> ownerFilter) {
        DockerClient docker = DockerEngineClient.getClient();
        var containers = docker.listContainersCmd().withShowAll(true);
        var networks = docker.listNetworksCmd();
        containers = filter.isEmpty() ? containers.withLabelFilter(List.of(FLEET)) : containers.withLabelFilter(filter);
        List<String> containerIds = containers.exec().stream()
                .filter(container -> ownerFilter.test(container.getLabels().getOrDefault(OWNER, "")))
                .map(container -> container.getId())
                .toList();
        ParallelTasks.mapInParallel(containerIds, ContainerOwnershipTracker::removeContainer);
        networks.exec().stream()
                .filter(network -> {
                    Map<String, String> labels =
                            Optional.ofNullable(network.getLabels()).orElse(Map.of());
                    return labels.containsKey(FLEET)
                            && filter.entrySet().stream()
                                    .allMatch(label -> label.getValue().equals(labels.get(label.getKey())))
                            && ownerFilter.test(labels.getOrDefault(OWNER, ""));
                })
                .forEach(network -> removeNetwork(network.getId()));
    }

    private static String removeContainer(String id) {
        DockerClient docker = DockerEngineClient.getClient();
        remove(
                "container " + id,
                () -> docker.removeContainerCmd(id)
                        .withForce(true)
                        .withRemoveVolumes(true)
                        .exec());
        return id;
    }

    private static void removeNetwork(String id) {
        remove(
                "network " + id,
                () -> DockerEngineClient.getClient().removeNetworkCmd(id).exec());
    }

    /**
     * Repeats a removal until the object is gone. Clusters that start together find the same orphans, and Docker
     * refuses a removal while another one is in progress.
     */
    private static void remove(String object, Runnable removal) {
        Poller.pollUntil("the removal of " + object, CONCURRENT_REMOVAL_TIMEOUT, () -> {
            try {
                removal.run();
                return "";
            } catch (NotFoundException gone) {
                return "";
            } catch (DockerException refused) {
                return refused.toString();
            }
        });
    }

    private static String formatProcessIdentity(ProcessHandle process) {
        return NAMESPACE + "/" + process.pid() + "#" + readStartTime(process);
    }

    /**
     * Returns the start time of a process in clock ticks since boot. This value does not change when the system clock
     * is set.
     */
    private static long readStartTime(ProcessHandle process) {
        try {
            var status = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
            // The command name is enclosed in parentheses and may contain spaces (proc_pid_stat(5)).
            return Long.parseLong(status.substring(status.lastIndexOf(')') + 2).split(" ", -1)[19]);
        } catch (IOException notLinux) {
            return process.info().startInstant().orElse(Instant.EPOCH).toEpochMilli();
        }
    }

    /** Returns this process's PID namespace, because processes in other namespaces may use the same Docker daemon. */
    private static String readPidNamespace() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/ns/pid")).toString();
        } catch (IOException notLinux) {
            return "";
        }
    }

    /**
     * Returns whether the process that created a container is still running. The start time is also compared, because
     * PIDs can be reused. A process in another PID namespace is assumed to be running.
     */
    private static boolean isOwnerProcessAlive(String owner) {
        Matcher parts = IDENTITY.matcher(owner);
        if (!parts.matches() || !parts.group("namespace").equals(NAMESPACE)) {
            return true;
        }
        return ProcessHandle.of(Long.parseLong(parts.group("pid")))
                .map(process -> formatProcessIdentity(process).equals(owner))
                .orElse(false);
    }
}
