package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.nio.file.Files;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that the next run of a playbook takes over the handlers that an earlier run has left due. */
class DueHandlersTest extends LocalShellsTestBase {
    private static final String PLAY = """
            - hosts: all
              gather_facts: false
              handlers: [{name: Reload, shell: 'echo reload >>DIR/{{ inventory_hostname }}.log'}]
              tasks:
            """;
    private static final String CHANGE =
            "  - {copy: {dest: 'DIR/{{ inventory_hostname }}.conf', content: x}, notify: Reload}\n";
    private static final String STOP = "  - shell: test -e DIR/ready\n";

    private Optional<String> limit = Optional.empty();

    @Override
    protected RunbookLoadRequest createRequest() {
        var all = super.createRequest();
        return new RunbookLoadRequest(
                all.runbook(), all.inventories(), all.values(), limit, Set.of(), all.environment());
    }

    private String stop(String playbook) throws Exception {
        var result = apply(playbook);
        assertThat(result.outcome()).isInstanceOf(RunOutcome.StoppedOutcome.class);
        return result.run();
    }

    private void succeed(String playbook) throws Exception {
        Files.writeString(directory.resolve("ready"), "");
        assertThat(apply(playbook).outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @Test
    void runsTheHandlerOnceOnEachHostAfterTwoStops() throws Exception {
        stop(PLAY + CHANGE + STOP);
        stop(PLAY + STOP + CHANGE);

        limit = Optional.of("a");
        succeed(PLAY + CHANGE + STOP);
        assertThat(directory.resolve("b.log")).doesNotExist();
        limit = Optional.empty();
        succeed(PLAY + CHANGE + STOP);
        succeed(PLAY + CHANGE + STOP);

        assertThat(directory.resolve("a.log")).hasContent("reload");
        assertThat(directory.resolve("b.log")).hasContent("reload");
    }

    @Test
    void runsTheHandlerAtTheFlushAfterItsTaskAndNotAgain() throws Exception {
        var playbook = PLAY + "  - shell: echo first >>DIR/{{ inventory_hostname }}.log\n" + CHANGE + STOP
                + "  - meta: flush_handlers\n  - shell: echo last >>DIR/{{ inventory_hostname }}.log; test -e DIR/done\n";
        stop(playbook);
        Files.createFile(directory.resolve("ready"));
        stop(playbook);
        Files.createFile(directory.resolve("done"));
        succeed(playbook);

        assertThat(directory.resolve("a.log")).hasContent("first\nfirst\nreload\nlast\nfirst\nlast");
    }

    @Test
    void resumesARunThatHasTakenOverAHandler() throws Exception {
        stop(PLAY + CHANGE + STOP);
        var second = stop(PLAY + "  - {shell: test -e DIR/ready, register: ready}\n  - debug: {var: ready.rc}");
        Files.createFile(directory.resolve("ready"));

        assertThat(resume(second)).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("a.log")).hasContent("reload");
    }

    @Test
    void dropsTheHandlerOnlyWhereTheRunIsReverted() throws Exception {
        revert(stop(PLAY + CHANGE + STOP), Optional.of("a"));

        succeed(PLAY + STOP);

        assertThat(directory.resolve("a.log")).doesNotExist();
        assertThat(directory.resolve("b.log")).hasContent("reload");
    }

    @Test
    void takesOverTheHandlerAfterARollbackToACheckpoint() throws Exception {
        var playbook = PLAY + CHANGE.replace("notify:", "vars: {runbook_checkpoint: true}, notify:")
                + "  - {shell: test -e DIR/ready, changed_when: false, register: ready}\n  - debug: {var: ready.rc}";
        assertThat(apply(playbook).outcome()).isInstanceOf(RunOutcome.CheckpointOutcome.class);

        succeed(playbook);

        assertThat(directory.resolve("a.log")).hasContent("reload");
    }

    @Test
    void refusesAPlaybookThatNoLongerHasTheHandler() throws Exception {
        stop(PLAY + CHANGE + STOP);
        var renamed = (PLAY + CHANGE + STOP).replace("Reload", "Restart");

        assertThat(plan(renamed)).isInstanceOf(PlanResult.PreflightFailure.class);
        assertThat(problems.getLast().toString()).contains("\"Reload\" on a, b", "-e allow=handler-due");

        extraVariables.add(new RunbookLoadRequest.InputArgument("allow=handler-due", "-e"));
        succeed(renamed);
        extraVariables.clear();
        succeed(renamed);
    }
}
