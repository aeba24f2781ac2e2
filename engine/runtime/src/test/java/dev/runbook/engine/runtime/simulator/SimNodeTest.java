package dev.runbook.engine.runtime.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeContractTest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Runs the tests that every Node implementation must pass against a simulated host. */
class SimNodeTest extends NodeContractTest {
    private final SimulatedNode sim =
            new SimulatedNode("sim1", new Simulation(SimulationContext.createForDryRun(), Instant.EPOCH, 1));

    @Override
    protected Node open() {
        sim.fileSystem().createEntry(directory(), SimulatedFileSystem.DIRECTORY, new PathAttributes("0755", 0, 0));
        return sim;
    }

    @Override
    protected String directory() {
        return "/work";
    }

    @Test
    void doesNotMistakeFileForDirectoryBecauseOfItsContent() throws Exception {
        createFile(directory() + "/file", "folder:a1@c1");
        assertThat(read(directory() + "/file")).isEqualTo("folder:a1@c1");
        assertRefused(new FileAction.CreateDirectory(directory() + "/file", fileAttributes("0700")), "not a directory");
    }

    @Test
    void reportsCommandThatCannotBeSimulated() {
        assertDone(commandAction("/opt/drain", "--all"));
        assertThat(sim.listOperationsAssumedToSucceed())
                .containsExactly(
                        "cannot run `/opt/drain --all` on a simulated host; assuming that the command succeeds and"
                                + " does what its step describes");
        assertThat(execute(commandAction("false")).getLast()).isInstanceOf(ActionResult.FailedResult.class);
    }

    @Test
    void doesNotMistakeRetriedActionForUndoAction() {
        var action = commandAction("true");
        sim.execute(new ActionBatch(RUN, 2, 10_000_000_000_003L, List.of(action)), (_, _) -> {});
        assertThat(sim.executedActions()).containsExactly(action.describe());
        assertThat(sim.executedUndoActions()).isEmpty();

        sim.execute(new ActionBatch(RUN, 2, 11_000_000_000_003L, List.of(action)), (_, _) -> {});
        assertThat(sim.executedUndoActions()).containsExactly(action.describe());
    }

    private static Action commandAction(String... argv) {
        return new RunCommandAction(
                List.of(argv), Optional.empty(), Duration.ofSeconds(1), new CommandSideEffect.NoSideEffect());
    }
}
