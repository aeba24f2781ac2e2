package dev.runbook.etcd.operations.maintenance;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepType;
import dev.runbook.etcd.cluster.Capability;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Compacts and defragments the database, and disarms alarms. */
public final class MaintenanceCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(new CompactStep(), new DefragmentStep(), new DisarmAlarmStep());
    }

    @Override
    public List<Class<?>> storedTypes() {
        return List.of(CompactHistory.class, DefragmentMember.class, LeadersActiveProbe.class);
    }

    @Override
    public Optional<Problem> checkActionDuration(String host, Action action, Duration took) {
        if (action instanceof DefragmentMember && took.compareTo(DefragmentMember.LONG_PAUSE) > 0) {
            return Optional.of(Problem.onHost(
                            host,
                            "long-pause",
                            "the etcd member was unresponsive for " + took.toSeconds() + " s during defragmentation",
                            "check whether any Kubernetes controllers restarted, because requests to this member timed"
                                    + " out during defragmentation")
                    .asWarning());
        }
        return Optional.empty();
    }
}
