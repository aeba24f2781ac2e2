package dev.runbook.etcd.operations.restore;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.engine.transport.shell.DownloadedFileWriter;
import dev.runbook.engine.transport.shell.NodeFileReader;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.wire.ProgressOutputStream;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.gather.RemoteDatabase;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotOnHost;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader.ExpectedRevisionAndHash;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.copies.DatabaseSampler;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.snapshot.MetadataBuckets;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Records on the controller that a snapshot is on a host, together with what the plan of a restore reads from it. If
 * an isolated etcd cannot supply that, the snapshot is downloaded, so that the plan never knows less.
 *
 * @param path the snapshot on the host
 * @param target the path that stands for the snapshot on the controller
 * @param origin the data that the snapshot was made from
 * @param examination the member that runs on a restored copy, or empty to download the snapshot
 */
@StoredName("temporary.record-snapshot")
public record RecordSnapshotOnHost(
        RemoteTemporaryDirectory scratch,
        String path,
        Path target,
        String origin,
        Optional<Examination> examination,
        Duration deadline)
        implements TemporaryClusterAction {
    /**
     * An isolated member on a restored copy of the snapshot.
     *
     * @param bump the revision bump of that restore
     * @param leaseKey the key of a Lease that the control plane renews all the time
     */
    public record Examination(int clientPort, OptionalLong bump, String leaseKey) {}

    /** Prints the SHA-256 and the size of the snapshot, and then the reason why its examination was skipped. */
    private record SnapshotQuery(String directory, String path) implements PluginQuery {
        @Override
        public ShellCall call() {
            return SCRIPT.call("rb_print_snapshot_state", directory, normalizePath(path));
        }

        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            return new HostQueryResult.NotFoundResult();
        }
    }

    private static final class NotExaminedException extends Exception {
        NotExaminedException(String reason) {
            super(reason);
        }
    }

    @Override
    public String describe() {
        return examination.isPresent()
                ? "read the revision, the KV hash and the settings of " + path + ", and download it only if that fails"
                : "download " + path + " to " + target;
    }

    @Override
    public String describeProgress() {
        return (examination.isPresent() ? "examining " : "downloading ") + path;
    }

    @Override
    public boolean changesHostState() {
        return false;
    }

    @Override
    public boolean requiresFreeDiskSpace() {
        return false;
    }

    @Override
    public Execution.ControllerTask execution(ActionId id) {
        return context -> {
            var watch = Stopwatch.createStarted();
            try {
                var note = record(context);
                return new ActionResult.SuccessResult(watch.elapsed(), note);
            } catch (IOException e) {
                return ActionResultParser.createFailedResult(
                        "cannot read " + path + " for the plan: " + e.getMessage(), watch);
            }
        };
    }

    /** Returns a note if the examination has failed. */
    private Optional<String> record(Execution.Context context) throws IOException, NodeUnreachableException {
        if (!(context.host() instanceof RemoteShellNode node)) {
            throw new IOException("the connection to the host cannot transfer files");
        }
        var result = node.query(List.<HostQuery>of(new SnapshotQuery(directory(), path)), deadline)
                .getFirst();
        if (!(result instanceof HostQueryResult.TextResult(var text))
                || !text.matches("(?s)[0-9a-f]{64} \\d{1,18} .*")) {
            throw new IOException(
                    result instanceof HostQueryResult.QueryFailure(var reason) ? reason : "the file is missing");
        }
        var fields = text.split(" ", 3);
        var sha256 = fields[0];
        long size = Long.parseLong(fields[1]);
        Optional<SnapshotOnHost.Contents> contents = Optional.empty();
        var obstacle =
                Optional.of(fields[2].lines().findFirst().orElse("").strip()).filter(reason -> !reason.equals("-"));
        if (examination.isPresent() && obstacle.isEmpty()) {
            context.reportStatus("waiting for the KV hash");
            try {
                contents = Optional.of(examine(node, examination.get(), size, sha256));
            } catch (NotExaminedException | MemberUnreachableException | CorruptPageException e) {
                obstacle = Optional.of(String.valueOf(e.getMessage()));
            }
        }
        if (contents.isEmpty()) {
            download(context, node, size, sha256);
        }
        new SnapshotOnHost(scratch.run(), node.name(), path, sha256, origin, contents).save(target);
        return obstacle.map(reason -> "the snapshot was downloaded for the checks of the plan: " + reason);
    }

    private SnapshotOnHost.Contents examine(RemoteShellNode node, Examination copy, long size, String sha256)
            throws NodeUnreachableException, MemberUnreachableException, NotExaminedException {
        var database = new RemoteDatabase(node, path).open();
        var summary = MetadataBuckets.summarize(database, size, sha256, 0);
        if (summary.leftovers().authEnabled()) {
            throw new NotExaminedException("etcd authentication is enabled");
        }
        // Leases expire on the member, so every query names the revision at which the member has started.
        var revisions = summary.revisions();
        long revision = Math.max(
                revisions.latest() + copy.bump().orElse(0),
                Math.max(
                        revisions.scheduledCompact().orElse(1),
                        revisions.finishedCompact().orElse(1)));
        try (var member = EtcdMemberClient.open(
                node, new EtcdConnectionConfig(directory(), copy.clientPort(), Optional.empty()))) {
            long keys = member.countKeys(revision);
            if (keys == 0) {
                // The hash of such a store depends on the progress of its compaction.
                throw new NotExaminedException("the data has no keys");
            }
            var hash = OptionalLong.of(member.computeHashAt(revision).hash());
            // The host has appended the checksum, and the restore tool on that host verifies it.
            var facts = CachingSnapshotReader.toSnapshotFacts(
                    target, MetadataBuckets.summarize(database, size, sha256, keys), true);
            return new SnapshotOnHost.Contents(
                    facts,
                    copy.bump(),
                    new ExpectedRevisionAndHash(revision, hash),
                    DatabaseSampler.sampleWrites(database, facts.revision()),
                    member.readValue(copy.leaseKey())
                            .map(MemorySegment::ofArray)
                            .flatMap(LogClock::readRenewTime));
        }
    }

    private void download(Execution.Context context, RemoteShellNode node, long size, String sha256)
            throws IOException, NodeUnreachableException {
        DownloadedFileWriter.replaceAtomically(target, file -> {
            var digest = Sha256.newDigest();
            try (var bytes = DecodingStreams.limitSize(
                    NodeFileReader.open(node, path), size, () -> new IOException("the file has grown"))) {
                bytes.transferTo(new ProgressOutputStream(
                        new DigestOutputStream(file, digest), count -> context.reportTransfer(count, size)));
            } catch (ShellDisconnectedException e) {
                throw new IOException(e.getMessage(), e);
            }
            if (!HexFormat.of().formatHex(digest.digest()).equals(sha256)) {
                throw new IOException("the file changed during the download");
            }
        });
    }

    /** Always succeeds. A plan for simulated hosts downloads its snapshot, because those hosts end with their run. */
    @Override
    public ActionResult simulateInDirectory(SimulatedControlPlane host) {
        return createSuccessResult();
    }
}
