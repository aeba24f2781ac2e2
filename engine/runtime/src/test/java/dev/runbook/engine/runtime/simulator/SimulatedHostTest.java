package dev.runbook.engine.runtime.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.NodeLockRequest;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests a simulated host as the action of a plugin sees it. */
class SimulatedHostTest {
    private static final NodeLockRequest CLAIM = new NodeLockRequest("first", 1, "test", Instant.EPOCH);

    private final SimulatedNode node = SimulatedNodeSet.create(List.of("web1"), Instant.EPOCH, _ -> List.of())
            .node("web1");

    private record Change(Consumer<SimulatedHost> effect) implements PluginAction {
        @Override
        public String describe() {
            return "change the host";
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions();
        }

        @Override
        public Execution execution(ActionId id) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            effect.accept(host);
            return SimulatedActionResults.createSuccessResult();
        }
    }

    private SimulatedNodeState apply(Consumer<SimulatedHost> effect) throws NodeUnreachableException {
        node.acquireLock(CLAIM);
        var batch = new ActionBatch(CLAIM.run(), 1, node.executedActions().size(), List.of(new Change(effect)));
        assertThat(node.execute(batch, (_, _) -> {}).results()).allMatch(ActionResult::succeeded);
        return node.captureState(CLAIM.run());
    }

    private void assertUndoRestoresState(Consumer<SimulatedHost> change, Consumer<SimulatedHost> undo)
            throws NodeUnreachableException {
        var before = node.captureState(CLAIM.run());
        assertThat(apply(change)).isNotEqualTo(before);
        assertThat(apply(undo)).isEqualTo(before);
    }

    @Test
    void comparesKeyValueState() throws Exception {
        assertUndoRestoresState(
                host -> host.state().put("lb/web1", "drain"),
                host -> host.state().remove("lb/web1"));
    }

    @Test
    void removesImplicitParentsTogetherWithFile() throws Exception {
        assertUndoRestoresState(host -> host.writeFile("/opt/app/flag", "x"), host -> host.removeFile("/opt/app/flag"));
    }

    @Test
    void restoresOverwrittenOrRemovedFileByWritingItsContent() throws Exception {
        Consumer<SimulatedHost> restore = host -> host.writeFile("/opt/app/config", "old");
        restore.accept(node);
        assertUndoRestoresState(host -> host.writeFile("/opt/app/config", "new"), restore);
        assertUndoRestoresState(host -> host.removeFile("/opt/app"), restore);
        assertThat(node.readFile("/opt/app/config")).contains("old");
        assertThat(node.readFile("/opt/app")).isEmpty();
    }

    @Test
    void restoresStateOfKnownAndUnknownUnits() throws Exception {
        node.setUnitActive("known.service", true);
        for (var unit : List.of("known.service", "unknown.service")) {
            assertThat(node.isUnitActive(unit)).isTrue();
            assertUndoRestoresState(host -> host.setUnitActive(unit, false), host -> host.setUnitActive(unit, true));
        }
    }

    @Test
    void keepsRecordsPerActionWithoutComparingThem() throws Exception {
        var before = node.captureState(CLAIM.run());
        assertThat(apply(host -> host.record().put("previous", "ready"))).isEqualTo(before);
        assertThat(apply(host -> assertThat(host.record()).isEmpty())).isEqualTo(before);
    }

    @Test
    void reportsActionThatChangesStateAgainWhenRepeated() throws Exception {
        node.faultInjector().injectFaultAt(0, InjectedFaultType.REPEATED);
        apply(host -> host.state().merge("count", "1", String::concat));
        assertThat(node.simulation().invariantViolations())
                .singleElement()
                .asString()
                .contains("is not idempotent");
    }

    @Test
    void namesMissingModel() {
        assertThatThrownBy(() -> node.model(HostModel.class)).hasMessageContaining("no installed plugin simulates");
    }
}
