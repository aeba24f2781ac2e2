package dev.runbook.cli.runs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.SimulatedBackup;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.StopAfterStep;
import dev.runbook.engine.controller.hosts.DefaultHostConnector;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.controller.takeover.RecoveryRequest;
import dev.runbook.engine.language.RunbookLoadRequest;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the question before a rollback of a restore, on simulated hosts and without a terminal. */
class RunRecoveryWorkflowTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @TempDir
    private Path directory;

    @Test
    void asksAboutNewWritesUnlessYesIsGiven() throws Exception {
        var engine = new Engine(
                RunStore.forDirectory(directory.resolve("state")),
                DefaultHostConnector.withDefaults(directory),
                Clock.systemUTC());
        var request = RunbookTargetOptions.buildRequest(
                CliRunner.createEnvironment(),
                CliRunner.shippedRunbook("restore.yml"),
                List.of(CliRunner.home().resolve("inventory/simulated.yml")),
                List.of("snapshot=" + SimulatedBackup.writeTo(directory.resolve("snapshot.db"))));
        var plan = (PlanResult.PreparedPlan) engine.plan(request, _ -> {});
        var start = plan.plan().steps().stream()
                .filter(step -> step.type().equals("start-etcd"))
                .findFirst()
                .orElseThrow();
        var run = engine.findRun(
                engine.apply(plan, new StopAfterStep(start.index())).run());

        // The user has confirmed only a takeover.
        assertThat(confirmRollback(createWorkflow(engine, request, false), run, plan))
                .isFalse();
        assertThat(output.toString(UTF_8))
                .containsSubsequence("has run on the restored data on cp1, cp2, cp3", "cannot ask for confirmation");
        assertThat(confirmRollback(createWorkflow(engine, request, true), run, plan))
                .isTrue();
    }

    private RunRecoveryWorkflow createWorkflow(Engine engine, RunbookLoadRequest request, boolean hasYesOption) {
        var stream = new PrintStream(output, true, UTF_8);
        var environment = CliRunner.createEnvironment().withStreams(stream, stream);
        return new RunRecoveryWorkflow(
                Terminal.of(environment, new OutputOptions()),
                engine,
                new ConnectionOptions(environment),
                request,
                /* assumeYes= */ true,
                hasYesOption);
    }

    private static boolean confirmRollback(
            RunRecoveryWorkflow workflow, PreviousRun run, PlanResult.PreparedPlan plan) {
        return workflow.confirmAfterInspection(run, plan.fleet(), RecoveryRequest.Purpose.ROLLBACK, "Roll back?");
    }
}
