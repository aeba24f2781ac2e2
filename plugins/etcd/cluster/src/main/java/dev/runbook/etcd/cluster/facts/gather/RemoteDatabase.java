package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.core.bbolt.RemoteBboltFile;
import java.time.Duration;
import java.util.List;

/** A member's database file on a host. */
public record RemoteDatabase(Node node, String path) {
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    /** Returns false if the file is missing, empty or unreadable. */
    public boolean isReadable() throws NodeUnreachableException {
        return readBlocks(0, 1).length > 0;
    }

    /** Opens the database, whose pages are fetched on demand. */
    public RemoteBboltFile<NodeUnreachableException> open() throws NodeUnreachableException {
        return RemoteBboltFile.open((offset, length) -> {
            long first = offset / HostQuery.FileBlocksQuery.BLOCK_BYTES;
            long last = (offset + length - 1) / HostQuery.FileBlocksQuery.BLOCK_BYTES;
            return readBlocks(first, Math.toIntExact(last - first + 1));
        });
    }

    private byte[] readBlocks(long first, int count) throws NodeUnreachableException {
        return node.query(List.of(new HostQuery.FileBlocksQuery(path, first, count)), DEADLINE)
                                .getFirst()
                        instanceof HostQueryResult.BinaryContent content
                ? content.toByteArray()
                : new byte[0];
    }
}
