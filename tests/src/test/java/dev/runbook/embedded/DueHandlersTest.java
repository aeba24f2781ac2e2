package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    private Optional<Path> checkout = Optional.empty();

    @Override
    protected RunbookLoadRequest createRequest() {
        var all = super.createRequest();
        if (checkout.isPresent()) {
            return new RunbookLoadRequest(
                    checkout.get().resolve("runbook.yml"),
                    List.of(checkout.get().resolve("inventory.yml")),
                    all.values(),
                    limit,
                    Set.of(),
                    all.environment());
        }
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
    void takesOverTheHandlerOfAPlanThatWasAppliedAfterAnotherRun() throws Exception {
        try (var early = prepare(PLAY + CHANGE + STOP)) {
            succeed(PLAY + STOP);
            Files.delete(directory.resolve("ready"));
            assertThat(engine.apply(early, listener).outcome()).isInstanceOf(RunOutcome.StoppedOutcome.class);
        }

        succeed(PLAY + CHANGE + STOP);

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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "  - {include_role: {name: app}, when: seen.rc != 0}\n",
                "  - {meta: end_host, when: seen.rc == 0}\n  - include_role: {name: app}\n"
            })
    void refusesAPlaybookInWhichAResultDecidesWhetherTheHandlerRuns(String include) throws Exception {
        Files.writeString(
                Files.createDirectories(directory.resolve("roles/app/tasks")).resolve("main.yml"),
                CHANGE.replace("DIR", directory.toString()));
        Files.writeString(
                Files.createDirectories(directory.resolve("roles/app/handlers")).resolve("main.yml"),
                "- {name: Reload, command: 'true'}");
        var start = """
            - hosts: a
              gather_facts: false
              tasks:
              - {command: test -e DIR/a.conf, register: seen, failed_when: false}
            """;
        stop(start + include + STOP);

        assertThat(plan(start + include + STOP)).isInstanceOf(PlanResult.PreflightFailure.class);
        assertThat(problems.getLast().toString()).contains("-e allow=handler-due");
        succeed(start + "  - include_role: {name: app}\n");
    }

    @Test
    void takesOverTheHandlerInAnotherCheckout() throws Exception {
        stop(PLAY + CHANGE + STOP);
        for (var name : List.of("second", "third")) {
            checkout = Optional.of(Files.createDirectory(directory.resolve(name)));
            for (var file : List.of("runbook.yml", "inventory.yml")) {
                Files.copy(directory.resolve(file), checkout.get().resolve(file));
            }
            succeed(PLAY + CHANGE + STOP);

            assertThat(directory.resolve("a.log")).hasContent("reload");
        }
    }

    @Test
    void refusesAPlaybookThatNoLongerHasTheHandler() throws Exception {
        stop(PLAY + CHANGE + STOP);
        var renamed = (PLAY + CHANGE + STOP).replace("Reload", "Restart");

        assertThat(plan(renamed)).isInstanceOf(PlanResult.PreflightFailure.class);
        assertThat(problems.getLast().toString())
                .contains(
                        "\"Reload\" on a, b",
                        "-e allow=handler-due",
                        "runbook resume " + engine.store().listRuns().getFirst());

        extraVariables.add(new RunbookLoadRequest.InputArgument("allow=handler-due", "-e"));
        succeed(renamed);
        extraVariables.clear();
        succeed(renamed);
    }
}
