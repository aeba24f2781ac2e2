package dev.runbook.etcd.operations.restore;

import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.simulation.SimulatedClusterSpec;
import dev.runbook.etcd.cluster.simulation.SimulatedHostSpec;
import java.time.Instant;
import java.util.List;

/** Runs the test of a real host's temporary directories against a simulated host. */
class TemporaryClusterSimulatorTest extends TemporaryDirectoryShellTest {
    @Override
    protected Node open() {
        return new SimulatedClusterSpec(
                        List.of(new SimulatedHostSpec("sim1", "192.0.2.1", false, false)),
                        SimulatedClusterSpec.DEFAULT_VERSION)
                .build(Instant.EPOCH)
                .node("sim1");
    }

    @Override
    protected String directory() {
        return "/var/lib";
    }
}
