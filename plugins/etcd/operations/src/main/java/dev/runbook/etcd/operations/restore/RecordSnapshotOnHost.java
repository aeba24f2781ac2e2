package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.facts.gather.RemoteDatabase;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotOnHost;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.RemoteBboltFile;
import dev.runbook.etcd.core.copies.DatabaseSampler;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.objects.SnapshotAgeEstimator;
import dev.runbook.etcd.core.snapshot.MetadataBuckets;
import dev.runbook.etcd.core.snapshot.RestoredKeyspaceSummary;
import dev.runbook.etcd.core.store.KeyRevision;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.databind.json.JsonMapper;

/**
 * Records on the controller that a snapshot is on a host, together with what the plan of a restore reads from it. If
 * the isolated etcd has not supplied that, the snapshot is downloaded, so that the plan does not know less.
 *
 * @param path the database on the host
 * @param target the path that stands for the snapshot on the controller
 * @param origin says where the data comes from
 * @param report the file that {@link ExamineTemporaryMember} may have written, or empty to download the snapshot
 */
@StoredName("temporary.record-snapshot")
public record RecordSnapshotOnHost(
        RemoteTemporaryDirectory scratch,
        String path,
        Path target,
        String origin,
        Optional<Path> report,
        Duration deadline)
        implements TemporaryClusterAction {
    static final String DOWNLOAD_NOTE = "the snapshot is also downloaded, for the checks of the plan: ";

    private static final Pattern CHECKSUM_AND_SIZE = Pattern.compile("([0-9a-f]{64}) (\\d{1,18})\n");

    /** The number of revisions that date the data. Kubernetes renews some Lease every second. */
    private static final int LAST_REVISIONS = 12;

    /** Returns whether a step writes a file that only the next run of the same command reads. */
    static boolean canStayOnHost(ControlPlaneContext context, Path target) {
        return target.startsWith(context.run().artifacts().resolveSibling(""))
                && context.facts().member().isPresent()
                && context.facts().identity().uid() == 0
                && !RunIdentityGenerator.isSimulatedRunId(context.run().id());
    }

    @Override
    public String describe() {
        return report.isPresent()
                ? "read the members, the alarms and the settings from " + path
                : "download " + path + " to " + target;
    }

    @Override
    public String describeProgress() {
        return "reading " + path;
    }

    @Override
    public boolean changesHostState() {
        return false;
    }

    @Override
    public Execution.ControllerTask execution(ActionId id) {
        return context -> {
            var watch = Stopwatch.createStarted();
            try {
                var note = record(context);
                return new ActionResult.SuccessResult(watch.elapsed(), note);
            } catch (IOException | CorruptPageException e) {
                return ActionResultParser.createFailedResult(
                        "cannot read " + path + " for the plan: " + e.getMessage(), watch);
            }
        };
    }

    /** Returns a note if the report does not suffice. */
    private Optional<String> record(Execution.Context context) throws IOException, NodeUnreachableException {
        var node = TunnelledMemberConnector.of(context.host()).node();
        var result = node.query(List.of(new HostQuery.TextFileQuery(path + ".sha256", 100)), deadline)
                .getFirst();
        var fields = CHECKSUM_AND_SIZE.matcher(result instanceof HostQueryResult.TextResult(var text) ? text : "");
        if (!fields.matches()) {
            throw new IOException("its checksum is missing");
        }
        var sha256 = fields.group(1);
        long size = Long.parseLong(fields.group(2));
        Optional<String> obstacle = Optional.empty();
        if (report.isPresent() && Files.exists(report.get())) {
            var examined = JsonMapper.shared().readValue(report.get(), ExamineTemporaryMember.Report.class);
            var contents = readContents(new RemoteDatabase(node, path).open(), examined, size, sha256);
            if (contents.keyspace().lastEntryRevision() <= examined.revision()) {
                new SnapshotOnHost(scratch.run(), node.name(), path, size, sha256, origin, Optional.of(contents))
                        .save(target);
                return Optional.empty();
            }
            obstacle = Optional.of(DOWNLOAD_NOTE + "a lease expired after the KV hash was computed");
        }
        new SnapshotOnHost(scratch.run(), node.name(), path, size, sha256, origin, Optional.empty())
                .download(node, target, count -> context.reportTransfer(count, size));
        return obstacle;
    }

    private SnapshotOnHost.Contents readContents(
            RemoteBboltFile<NodeUnreachableException> database,
            ExamineTemporaryMember.Report examined,
            long size,
            String sha256)
            throws NodeUnreachableException {
        var summary = MetadataBuckets.summarize(database, size, sha256, examined.keys());
        var revisions = summary.revisions();
        long compacted = Math.max(
                revisions.scheduledCompact().orElse(-1),
                revisions.finishedCompact().orElse(-1));
        var writes = DatabaseSampler.sampleWrites(database, examined.sourceRevision());
        var last = new ArrayList<MvccKeyValue>();
        var from = new KeyRevision(Math.max(0, revisions.latest() - LAST_REVISIONS), 0, false);
        database.visitEntries("key", from.toBytes(), (_, value) -> {
            last.add(MvccKeyValue.parseProtobuf(value, reason -> new CorruptPageException(0, 0, reason)));
            return last.size() <= LAST_REVISIONS;
        });
        return new SnapshotOnHost.Contents(
                // Some versions of etcd remove the last revisions in a compaction, if those are deletions.
                CachingSnapshotReader.toSnapshotFacts(target, summary, /* isComplete= */ true)
                        .withRevision(examined.sourceRevision()),
                new RestoredKeyspaceSummary(
                        revisions.latest(), compacted, examined.keys(), examined.hash(), examined.hash()),
                examined.isCompacted(),
                writes,
                last.stream().flatMap(key -> readTime(key).stream()).max(Comparator.naturalOrder()),
                examined.outline());
    }

    private static Optional<Instant> readTime(MvccKeyValue key) {
        return key.keyAsString().contains("/leases/")
                ? LogClock.readRenewTime(key.value())
                : SnapshotAgeEstimator.readCreationTime(key);
    }
}
