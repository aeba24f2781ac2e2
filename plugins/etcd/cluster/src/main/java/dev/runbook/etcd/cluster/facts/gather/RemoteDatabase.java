package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.core.bbolt.RemoteBboltFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A member's database file on a host. */
public record RemoteDatabase(Node node, String path) implements RemoteBboltFile.RangeReader<NodeUnreachableException> {
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    /** Returns false if the file is missing, empty or unreadable. */
    public boolean isReadable() throws NodeUnreachableException {
        return fetch(0, 1).length > 0;
    }

    /** Opens the database, whose pages are fetched on demand. */
    public RemoteBboltFile<NodeUnreachableException> open() throws NodeUnreachableException {
        return RemoteBboltFile.open(this);
    }

    @Override
    public byte[] fetch(long offset, int length) throws NodeUnreachableException {
        return fetchAll(List.of(new RemoteBboltFile.Range(offset, length))).getFirst();
    }

    @Override
    public List<byte[]> fetchAll(List<RemoteBboltFile.Range> ranges) throws NodeUnreachableException {
        var queries = new ArrayList<HostQuery>();
        for (var range : ranges) {
            long first = range.offset() / HostQuery.FileBlocksQuery.BLOCK_BYTES;
            long last = (range.offset() + range.length() - 1) / HostQuery.FileBlocksQuery.BLOCK_BYTES;
            queries.add(new HostQuery.FileBlocksQuery(path, first, Math.toIntExact(last - first + 1)));
        }
        return node.query(queries, DEADLINE).stream()
                .map(result ->
                        result instanceof HostQueryResult.BinaryContent content ? content.toByteArray() : new byte[0])
                .toList();
    }
}
