package dev.runbook.etcd.operations;

import dev.runbook.GoldenFiles;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.Probe;
import dev.runbook.engine.runtime.journal.JournalTest;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.action.ControlPlaneProbe;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests journals that also contain the actions and probes of the etcd plugin. */
class ControlPlaneJournalTest extends JournalTest {
    @Override
    protected List<Class<?>> listStoredTypes() {
        return List.of(Action.class, ControlPlaneAction.class, Probe.class, ControlPlaneProbe.class);
    }

    @Override
    protected Map<Class<?>, List<?>> listFixedValues() {
        return Map.of(
                EtcdConnectionConfig.class,
                List.of(new EtcdConnectionConfig("127.0.0.1", 2379, Optional.empty())),
                EtcdTool.class,
                List.of(
                        new EtcdTool.ContainerdImageBinary("etcdutl", "etcd:1"),
                        new EtcdTool.HostBinary("etcdutl", "/x")));
    }

    /**
     * Checks that the journal format does not change, because later versions of runbook must read existing journals. If
     * the format has to change, increment its number.
     */
    @Test
    void keepsJournalFormatStable() throws IOException {
        GoldenFiles.assertMatches("journal/everything.jsonl", encodeSampleEvents());
    }
}
