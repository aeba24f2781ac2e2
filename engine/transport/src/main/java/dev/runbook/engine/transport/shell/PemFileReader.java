package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.HostConnection;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads certificates and keys from a host in one round trip. */
public record PemFileReader(HostConnection node) {
    private static final int MAX_PEM_BYTES = 256 << 10;

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

    /** Returns the content of each file by path. Throws an {@link IOException} if a file cannot be read. */
    public Map<String, String> readPemFiles(List<String> paths) throws NodeUnreachableException, IOException {
        var texts = new HashMap<String, String>();
        if (paths.isEmpty()) {
            return texts;
        }
        var queries = paths.stream()
                .map(path -> (HostQuery) new HostQuery.TextFileQuery(path, MAX_PEM_BYTES))
                .toList();
        var answers = node.query(queries, READ_TIMEOUT);
        for (var index = 0; index < paths.size(); index++) {
            texts.put(paths.get(index), extractPem(paths.get(index), answers.get(index)));
        }
        return texts;
    }

    private String extractPem(String path, HostQueryResult answer) throws IOException {
        if (answer instanceof HostQueryResult.TextResult(var text)) {
            return text;
        }
        if (answer instanceof HostQueryResult.NotFoundResult) {
            throw new IOException(path + " does not exist on " + node.name());
        }
        if (answer instanceof HostQueryResult.QueryFailure(var reason)) {
            throw new IOException("cannot read " + path + " on " + node.name() + ": " + reason);
        }
        throw new IllegalStateException(
                "internal error: the host returned an unexpected type of response when a certificate or key file was"
                        + " read");
    }
}
