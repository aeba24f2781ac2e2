package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.Node;
import java.time.Instant;
import java.util.Optional;

/**
 * Reads when a directory was created. Its modification time does not show that, because etcd tests at every start whether
 * it can write there (etcd: client/pkg/fileutil, {@code TouchDirAll}).
 */
record BirthTimeQuery(String path) implements PluginQuery {
    private static final ShellScript SCRIPT = ShellScript.of(BirthTimeQuery.class, "birth-time.sh");

    /** Returns the time by the host's clock, or empty if the host fails, or if its file system or its stat lacks that time. */
    Optional<Instant> read(Node node) {
        try {
            return new CachingHostQueryClient(node).queryUncached(this) instanceof HostQueryResult.TextResult(var text)
                            && text.strip().matches("[1-9]\\d{0,11}")
                    ? Optional.of(Instant.ofEpochSecond(Long.parseLong(text.strip())))
                    : Optional.empty();
        } catch (NodeUnreachableException e) {
            // Without this evidence, the operator decides. The next query on this host reports the error.
            return Optional.empty();
        }
    }

    @Override
    public ShellCall call() {
        return SCRIPT.call("rb_read_birth_time", path);
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.TextResult("0");
    }
}
