package dev.runbook.etcd.operations.maintenance;

import dev.runbook.api.action.Action;
import dev.runbook.etcd.operations.ScriptContract;
import dev.runbook.etcd.operations.ScriptExamples;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

class MaintenanceScriptTest extends ScriptContract {
    @Override
    protected List<Class<?>> storedTypes() {
        return new MaintenanceCapability().storedTypes();
    }

    @Override
    protected List<Action> actions() {
        return List.of(
                new CompactHistory(ScriptExamples.clusterAccess(ScriptExamples.HOST), 1234, ScriptExamples.MINUTE),
                new DefragmentMember(
                        ScriptExamples.clusterAccess(ScriptExamples.IMAGE),
                        ScriptExamples.MINUTE,
                        Optional.of(Duration.ofSeconds(7)),
                        Optional.of("/var/lib/etcd/member/snap")));
    }
}
