package dev.runbook.etcd.cluster.simulation.files;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.simulator.SimulatedQueryExecutor;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.core.store.Crc32c;
import dev.runbook.etcd.core.store.KeyRevision;
import dev.runbook.etcd.core.wal.WalFrame;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Generates minimal database and WAL files for a simulated member whose cluster has lost quorum. */
public record SimulatedMemberFiles(MemberDataOnDisk.RecoverableData data) {
    /** Returns the response to a query about this member's files, or empty if the query is about any other file. */
    public Optional<HostQueryResult> respondToFileQuery(HostQuery query) {
        var files = data.files();
        var log = files.walDirectory() + "/" + files.segment();
        return switch (query) {
            case HostQuery.DirectoryListingQuery(var path)
            when path.equals(files.walDirectory()) ->
                Optional.of(new HostQueryResult.NameList(List.of(files.segment())));
            case HostQuery.FileBlocksQuery read
            when read.path().equals(files.databasePath()) ->
                Optional.of(SimulatedQueryExecutor.readBlocks(buildDatabase(), read));
            case HostQuery.FileBlocksQuery read
            when read.path().equals(log) -> Optional.of(SimulatedQueryExecutor.readBlocks(buildWal(), read));
            default -> Optional.empty();
        };
    }

    private byte[] buildDatabase() {
        var meta = BboltFileBuilder.newBucket();
        meta.put(
                "consistent_index".getBytes(StandardCharsets.UTF_8),
                ByteBuffer.allocate(Long.BYTES).putLong(data.applied()).array());
        data.revision()
                .ifPresent(revision -> meta.put(
                        "finishedCompactRev".getBytes(StandardCharsets.UTF_8),
                        new KeyRevision(revision, 0, false).toBytes()));
        return BboltFileBuilder.build(Map.of("meta", meta));
    }

    private byte[] buildWal() {
        var log = new ByteArrayOutputStream();
        long crc = appendFrame(
                log,
                WalFrame.METADATA,
                0,
                HexFormat.fromHexDigitsToLong(data.memberId()),
                HexFormat.fromHexDigitsToLong(data.clusterId()));
        crc = appendFrame(log, WalFrame.ENTRY, crc, 0, data.term(), data.index());
        appendFrame(log, WalFrame.STATE, crc, data.term(), 0, data.committed());
        // etcd preallocates a segment, so zeros follow the last record.
        return Arrays.copyOf(log.toByteArray(), 4 << 20);
    }

    private static long appendFrame(ByteArrayOutputStream log, int type, long crc, long... numbers) {
        var message = WalFrame.encodeVarintFields(numbers);
        log.writeBytes(WalFrame.encodeFrame(type, message, crc));
        return Crc32c.extendChecksum(crc, message);
    }
}
