package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Probe;
import dev.runbook.etcd.operations.ScriptContract;
import dev.runbook.etcd.operations.ScriptExamples;
import java.util.List;

class UpgradeScriptTest extends ScriptContract {
    @Override
    protected List<Class<?>> storedTypes() {
        return new UpgradeCapability().storedTypes();
    }

    @Override
    protected List<Action> actions() {
        return List.of(
                new EnableDowngrade(ScriptExamples.clusterAccess(ScriptExamples.HOST), "3.6"),
                new CancelDowngrade(ScriptExamples.clusterAccess(ScriptExamples.HOST)),
                new AdvanceRaftIndexAction(
                        ScriptExamples.clusterAccess(ScriptExamples.HOST)
                                .members()
                                .getFirst(),
                        10_001,
                        ScriptExamples.MINUTE));
    }

    @Override
    protected List<Probe> probes() {
        return List.of(
                new RaftSnapshotVersionProbe("/var/lib/etcd/member/snap", "/var/lib/etcd/member/wal"),
                new V2StoreEmptyProbe("/var/lib/etcd/member/snap"),
                new WalV2RequestProbe("/var/lib/etcd/member/wal"),
                new BinaryVersionProbe("/usr/bin/.runbook-1/etcd", "3.5.30"));
    }
}
