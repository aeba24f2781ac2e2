package dev.runbook.etcd.cluster.simulation;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.simulator.SimulatedFileSystem;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.etcd.cluster.action.ControlPlaneQuery;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.simulation.files.SimulatedMemberFiles;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Answers the queries whose results depend on a simulated control plane. */
final class ControlPlaneQuerySimulator {
    /**
     * The simulated database size, as in a small cluster. etcd preallocates 64 MB per WAL segment (server/storage/wal).
     */
    static final long DATABASE_BYTES = 1 << 20;

    private static final long WAL_BYTES = 64 << 20;
    private static final String DATABASE_FILE = "/member/snap/db";
    private static final String WAL_DIRECTORY = "/member/wal";
    private static final Pattern IMAGE = Pattern.compile("(?m)^\\s*image: (\\S+)");
    private static final HostQueryResult NOT_FOUND = new HostQueryResult.NotFoundResult();

    private final SimulatedControlPlane host;
    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final SimulatedFileSystem tree;

    ControlPlaneQuerySimulator(SimulatedControlPlane host) {
        this.host = host;
        this.node = host.node;
        this.cluster = host.cluster();
        this.tree = host.tree;
    }

    HostQueryResult answer(ControlPlaneQuery query) {
        return switch (query) {
            case ControlPlaneQuery.ContainerLogQuery _ -> NOT_FOUND;
            case ControlPlaneQuery.KubeadmConfigQuery _ ->
                cluster.kubeadmConfig().read(host);
            // A simulated member holds no files open.
            case ControlPlaneQuery.OpenWalFilesQuery() -> new HostQueryResult.NameList(List.of());
            case ControlPlaneQuery.StartupRequirementQuery(var need) ->
                new HostQueryResult.RequirementCheckResult(host.findMissingPrerequisiteReason(need));
            case ControlPlaneQuery.RunningContainersQuery() -> listContainers();
        };
    }

    /** Answers a query about the files in a member's data directory, which the simulated file system does not store. */
    Optional<HostQueryResult> intercept(HostQuery query) {
        return host.surviving.stream()
                .flatMap(found -> found instanceof MemberDataOnDisk.RecoverableData usable
                        ? new SimulatedMemberFiles(usable).respondToFileQuery(query).stream()
                        : Stream.empty())
                .findFirst()
                .or(() -> querySize(query));
    }

    private Optional<HostQueryResult> querySize(HostQuery query) {
        if (query instanceof HostQuery.FileStatQuery(var path)
                && path.endsWith(DATABASE_FILE)
                && hasMemberData(path, DATABASE_FILE)
                && tree.findLinkTarget(path).isEmpty()) {
            var member = tree.findEntry(toMemberDirectory(path, DATABASE_FILE)).orElseThrow();
            return Optional.of(new HostQueryResult.PathInfo(
                    HostQueryResult.FileType.FILE,
                    member.attributes(),
                    DATABASE_BYTES,
                    Instant.EPOCH,
                    false,
                    1,
                    Optional.empty(),
                    Optional.empty()));
        }
        return query instanceof HostQuery.DirectorySizeQuery(var path) && containsWal(path)
                ? Optional.of(new HostQueryResult.ByteCount(WAL_BYTES))
                : Optional.empty();
    }

    private boolean containsWal(String path) {
        return (path.endsWith(WAL_DIRECTORY) && hasMemberData(path, WAL_DIRECTORY))
                || tree.findEntry(path)
                        .filter(SimulatedMemberData::isMemberData)
                        .isPresent();
    }

    private boolean hasMemberData(String path, String suffix) {
        return tree.findContent(toMemberDirectory(path, suffix))
                .filter(content -> content.contains("@"))
                .isPresent();
    }

    private static String toMemberDirectory(String path, String suffix) {
        return path.substring(0, path.length() - suffix.length()) + "/member";
    }

    private HostQueryResult listContainers() {
        if (node.serviceManager().properties(ControlPlaneServices.KUBELET).isEmpty()) {
            return NOT_FOUND;
        }
        return new HostQueryResult.ContainerList(host.services.containers.stream()
                .map(pod ->
                        new HostQueryResult.ContainerInfo(pod + "-id", pod, pod + "-" + node.name(), findImage(pod)))
                .toList());
    }

    private String findImage(String pod) {
        return tree.findContent(host.services.manifestPath(pod))
                .map(IMAGE::matcher)
                .filter(Matcher::find)
                .map(matcher -> matcher.group(1))
                .orElse("");
    }
}
