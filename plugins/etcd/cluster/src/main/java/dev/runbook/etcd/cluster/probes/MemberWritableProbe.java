package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdAlarms;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import java.util.List;
import java.util.Optional;

/**
 * Checks that no alarm is raised and that the member accepts a write. The write changes no key, revision or HashKV.
 *
 * @param accepted the alarms that existed before the run, in the form that {@link EtcdAlarms#findUnexpected}
 *     accepts. While one of them is raised, the probe succeeds with a warning that explains how to clear the alarm.
 */
@StoredName("probe.member-writable")
public record MemberWritableProbe(EtcdConnectionConfig access, List<String> accepted) implements MemberProbe {
    public MemberWritableProbe {
        accepted = List.copyOf(accepted);
    }

    @Override
    public String describe() {
        return "the member at " + access.url() + " has no alarms and accepts writes"
                + (accepted.isEmpty() ? "" : ", unless " + String.join(" or ", accepted) + " is still active");
    }

    @Override
    public String describeProgress() {
        return "testing a write to " + access.url();
    }

    /**
     * Returns true, because this probe can explain why an API server did not become ready: an etcd alarm that
     * blocks writes also prevents readiness.
     */
    @Override
    public boolean isUsefulForFailureDiagnosis() {
        return true;
    }

    /**
     * Checks the etcd alarms and then tests a write. An unexpected alarm is a permanent failure, because alarms never
     * clear by themselves.
     */
    @Override
    public ProbeResult check(MemberConnector connector) throws NodeUnreachableException, MemberUnreachableException {
        try (var member = connector.open(access)) {
            var alarms = member.listAlarms();
            if (alarms.isEmpty()) {
                // A database at its quota rejects this write and raises NOSPACE, which the next attempt reports.
                member.probeWrite();
                return new ProbeResult.ProbeSuccess();
            }
            var cause = " because " + EtcdAlarms.describe(alarms) + "; " + EtcdAlarms.suggestRemedy(alarms);
            return EtcdAlarms.findUnexpected(alarms, accepted).isEmpty()
                    ? new ProbeResult.ProbeSuccess(Optional.of("etcd still rejects writes" + cause))
                    : new ProbeResult.ProbeFailure("etcd rejects writes" + cause, true);
        }
    }
}
