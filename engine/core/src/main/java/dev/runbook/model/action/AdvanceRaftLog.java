package dev.runbook.model.action;

import dev.runbook.model.EtcdAccess;
import java.time.Duration;

/**
 * Lists alarms through a member until its applied raft index has grown by a number of entries. etcd has no request that saves
 * a raft snapshot, but every member saves one after {@code --snapshot-count} entries. Listing alarms adds an entry to the raft
 * log and changes no key or revision (etcd: server/etcdserver/v3_server.go, {@code Alarm}), so no member has to restart.
 */
public record AdvanceRaftLog(EtcdAccess access, long entries, Duration deadline) implements Action {
    @Override
    public String describe() {
        return "make the member save a raft snapshot, with up to " + entries + " requests that change no data";
    }

    @Override
    public Compensation compensation() {
        return new Compensation.Nothing("no data changes");
    }

    @Override
    public boolean mutates() {
        return false;
    }

    @Override
    public boolean needsSpace() {
        return false;
    }

    @Override
    public boolean worksOutside() {
        return true;
    }
}
