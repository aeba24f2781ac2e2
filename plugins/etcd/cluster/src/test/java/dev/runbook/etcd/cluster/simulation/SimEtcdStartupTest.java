package dev.runbook.etcd.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.NodeLockRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Verifies that simulated etcd rejects the same configurations as real etcd. */
class SimEtcdStartupTest {
    private static final String ENVIRONMENT = "/etc/default/etcd";
    private static final String DROP_IN = "/etc/systemd/system/etcd.service.d/";

    private static SimulatedNode externalEtcdNode() {
        return new SimulatedClusterSpec(List.of(new SimulatedHostSpec("etcd1", "192.0.2.21", true, false)), "3.5.16")
                .build(Instant.EPOCH)
                .node("etcd1");
    }

    private static ActionResult execute(SimulatedNode node, Action action) throws NodeUnreachableException {
        if (!node.isLocked()) {
            node.acquireLock(new NodeLockRequest("r", 1, "test", Instant.EPOCH));
        }
        return node.execute(new ActionBatch("r", 1, node.executedActions().size(), List.of(action)), (_, _) -> {})
                .results()
                .getFirst();
    }

    private static void restart(SimulatedNode node) throws NodeUnreachableException {
        execute(node, new SystemdUnitAction.ReloadUnits(ActionExecutionPhase.FORWARD));
        execute(node, new SystemdUnitAction.RestartUnit("etcd.service"));
    }

    private static void write(SimulatedNode node, String path, String text) {
        node.fileSystem().removePath(path);
        node.fileSystem().createEntry(path, text, new PathAttributes("0644", 0, 0));
    }

    @Test
    void failsToStartUnitWhenFlagConflictsWithEnvironmentVariable() throws Exception {
        var node = externalEtcdNode();
        write(node, DROP_IN + "80-x.conf", "[Service]\nExecStart=\nExecStart=/usr/bin/etcd --name=etcd1\n");
        restart(node);

        assertThat(node.serviceManager().runningStateByUnit()).containsEntry("etcd.service", false);
        assertThat(node.simulation().invariantViolations())
                .singleElement()
                .asString()
                .contains("starts etcd, which exits immediately", "and the environment variable ETCD_NAME are set");
    }

    @Test
    void failsToStartEtcdWithUnsupportedFlag() throws Exception {
        var node = externalEtcdNode();
        write(node, DROP_IN + "80-x.conf", "[Service]\nExecStart=\nExecStart=/usr/bin/etcd --feature-gates=A=true\n");
        restart(node);

        assertThat(node.serviceManager().runningStateByUnit()).containsEntry("etcd.service", false);
        assertThat(node.simulation().invariantViolations())
                .singleElement()
                .asString()
                .contains("--feature-gates");
    }

    @Test
    void failsToStartEtcdWhenDiscoveryAndInitialClusterAreBothSet() throws Exception {
        var node = externalEtcdNode();
        write(node, DROP_IN + "80-x.conf", "[Service]\nEnvironment=ETCD_DISCOVERY_SRV=example.org\n");
        restart(node);

        assertThat(node.serviceManager().runningStateByUnit()).containsEntry("etcd.service", false);
        assertThat(node.simulation().invariantViolations())
                .singleElement()
                .asString()
                .contains("both --initial-cluster and --discovery-srv");
    }

    @Test
    void failsToStartPodWhenFlagConflictsWithEnvironmentVariable() throws Exception {
        var node = new SimulatedClusterSpec(List.of(new SimulatedHostSpec("cp1", "192.0.2.11", true, true)), "3.5.16")
                .build(Instant.EPOCH)
                .node("cp1");
        var path = ControlPlaneServices.MANIFESTS + "/etcd.yaml";
        var text = node.fileSystem().findContent(path).orElseThrow();
        execute(node, new FileAction.MovePath(path, "/etc/kubernetes/etcd.yaml"));
        assertThat(SimulatedControlPlane.of(node).cluster().members()).isEmpty();
        write(
                node,
                "/etc/kubernetes/edited.yaml",
                text.replace("    image:", "    env:\n    - name: ETCD_NAME\n      value: cp1\n    image:"));
        execute(node, new FileAction.MovePath("/etc/kubernetes/edited.yaml", path));

        assertThat(SimulatedControlPlane.of(node).cluster().members()).isEmpty();
        assertThat(node.simulation().invariantViolations())
                .last()
                .asString()
                .contains("and the environment variable ETCD_NAME are set");
    }

    @Test
    void appliesDropInsInLexicalOrder() throws Exception {
        var node = externalEtcdNode();
        var units = node.serviceManager();
        units.install(
                "etcd.service",
                Map.of(
                        "ExecStart",
                        "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd --name=old ; ignore_errors=no ; pid=0 }",
                        "DropInPaths",
                        DROP_IN + "override.conf"),
                true);
        var text = "[Service]\nExecStart=\nExecStart=/usr/bin/etcd --name=new\n";

        write(node, DROP_IN + "80-runbook.conf", text);
        execute(node, new SystemdUnitAction.ReloadUnits(ActionExecutionPhase.FORWARD));
        assertThat(units.properties("etcd.service").orElseThrow().get("ExecStart"))
                .contains("--name=old");

        write(node, DROP_IN + "zz-runbook.conf", text);
        execute(node, new SystemdUnitAction.ReloadUnits(ActionExecutionPhase.FORWARD));
        assertThat(units.properties("etcd.service").orElseThrow().get("ExecStart"))
                .contains("--name=new");
    }

    @Test
    void readsUnitPropertyFromDropIn() throws Exception {
        var node = externalEtcdNode();
        write(node, DROP_IN + "80-x.conf", "[Service]\nEnvironment=\"A=b c\"\n");
        execute(node, new SystemdUnitAction.ReloadUnits(ActionExecutionPhase.FORWARD));

        assertThat(node.evaluateProbe(
                        new Probe.SystemdUnitPropertyProbe("etcd.service", "Environment", "A=b c"),
                        Duration.ofSeconds(1)))
                .isInstanceOf(ProbeResult.ProbeSuccess.class);
        assertThat(node.evaluateProbe(
                        new Probe.SystemdUnitPropertyProbe("etcd.service", "Environment", "A=d"),
                        Duration.ofSeconds(1)))
                .isInstanceOf(ProbeResult.ProbeFailure.class);
        assertThat(node.fileSystem().findContent(ENVIRONMENT)).isPresent();
    }
}
