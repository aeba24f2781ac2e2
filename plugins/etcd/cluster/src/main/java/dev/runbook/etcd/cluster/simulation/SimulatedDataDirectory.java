package dev.runbook.etcd.cluster.simulation;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.simulator.SimulatedFileSystem;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.simulation.files.SimulatedMemberFiles;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** Supplies the files in a member's data directory, which the simulated file system does not store. */
final class SimulatedDataDirectory {
    /**
     * The simulated database size, as in a small cluster. etcd preallocates 64 MB per WAL segment (server/storage/wal).
     */
    static final long DATABASE_BYTES = 1 << 20;

    private static final long WAL_BYTES = 64 << 20;

    private static final String DATABASE_FILE = "/member/snap/db";

    private static final String WAL_DIRECTORY = "/member/wal";

    private final SimulatedControlPlane host;

    private final SimulatedCluster cluster;

    private final SimulatedFileSystem tree;

    SimulatedDataDirectory(SimulatedControlPlane host) {
        this.host = host;
        this.cluster = host.cluster();
        this.tree = host.tree;
    }

    /** Writes a copy of a member's data to the controller as a snapshot. Returns empty for any other path. */
    Optional<ActionResult> fetchMemberData(TransferAction.FetchFile fetch) {
        return tree.findEntry(fetch.path())
                .filter(SimulatedMemberData::isMemberData)
                .map(data -> {
                    try {
                        SimulatedSnapshotWriter.write(
                                fetch.target(), cluster.getOrCreateStore(SimulatedEtcdMember.of(data.content())));
                        return createSuccessResult();
                    } catch (IOException | MemberUnreachableException e) {
                        return createFailedResult("cannot write " + fetch.target() + ": " + e.getMessage());
                    }
                });
    }

    /** Answers a query about these files. Returns empty for any other query. */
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
}
