package dev.runbook.etcd.cluster.action;

import dev.runbook.api.model.StoredName;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import java.time.Duration;

/**
 * Triggers a Raft snapshot without a restart. etcd has no API for this, but it saves a snapshot every
 * {@code --snapshot-count} entries. The action therefore sends alarm list requests until the member's applied Raft
 * index has grown by the given number of entries. Each request adds a Raft log entry and changes no key or revision
 * (etcd: server/etcdserver/v3_server.go, {@code Alarm}).
 */
@StoredName("raft.advance-index")
public record AdvanceRaftIndexAction(EtcdConnectionConfig access, long entries, Duration deadline)
        implements ControlPlaneAction {
    @Override
    public String describe() {
        return "trigger a Raft snapshot on the member by sending up to "
                + CountFormatter.format(entries, "request that changes", "requests that change") + " no data";
    }

    @Override
    public boolean changesHostState() {
        return false;
    }
}
