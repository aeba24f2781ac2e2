package dev.runbook.etcd.cluster.action;

import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import java.time.Duration;

/**
 * Fails if a member's write-ahead log has gained an entry since the plan read the log. Only a leader adds entries, so a
 * member that restarts or votes without quorum passes.
 *
 * @param segment the name of the last segment that the plan saw
 * @param term the term of the last entry that the plan saw
 * @param index the index of that entry
 */
@StoredName("data.verify-log-unchanged")
public record VerifyLogUnchangedAction(String directory, String segment, long term, long index)
        implements ControlPlaneAction {
    public VerifyLogUnchangedAction(MemberDataOnDisk.RecoverableData data) {
        this(data.files().walDirectory(), data.files().segment(), data.term(), data.index());
    }

    @Override
    public String describe() {
        return "verify that the write-ahead log in " + directory + " still ends at index " + index;
    }

    @Override
    public Duration deadline() {
        return Duration.ofMinutes(5);
    }

    @Override
    public boolean changesHostState() {
        return false;
    }
}
