package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.NodeSet;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/** Sends requests whose failure the caller can ignore, because a later request to the same host reports it. */
final class ReachableHosts {
    interface Request<T> {
        Optional<T> send(String host) throws NodeUnreachableException;
    }

    private ReachableHosts() {}

    /** Sends a request to all hosts in parallel. Returns the results that are present, in the order of the hosts. */
    static <T> Map<String, T> query(Collection<String> hosts, Request<T> request) {
        return NodeSet.findInParallel(hosts, host -> {
            try {
                return request.send(host);
            } catch (NodeUnreachableException e) {
                return Optional.empty();
            }
        });
    }
}
