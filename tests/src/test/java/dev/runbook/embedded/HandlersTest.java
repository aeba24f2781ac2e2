package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.testkit.StepContract;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests handlers, and the other parts of the language that a port of an Ansible role needs. */
class HandlersTest extends LocalShellsTestBase {
    private static final String RELOAD = """
        handlers:
          - name: reload
            command:
              argv: &reload [sh, -c, 'cat DIR/{{ inventory_hostname }}.conf >>DIR/{{ inventory_hostname }}.log']
              undo: *reload
        steps:
        """;
    private static final String COMMAND = "- command: {argv: [echo], undo: ['true']}\n";
    private static final String CONFIGURE =
            "- {copy: {dest: 'DIR/{{ inventory_hostname }}.conf', content: new}, notify: reload}\n";
    private static final String FAIL = "- command: {argv: ['false'], read_only: true}\n";

    @BeforeEach
    void writeConfiguration() throws IOException {
        Files.writeString(directory.resolve("a.conf"), "old");
        Files.writeString(directory.resolve("b.conf"), "new");
    }

    @Test
    void planNamesTheCauseOnEachHost() throws Exception {
        try (var prepared = prepare(RELOAD + CONFIGURE)) {
            var handler = prepared.plan().steps().getLast();
            assertThat(handler.hosts().firstEntry().getValue().notes())
                    .contains("triggered by \"copy\" (" + directory.resolve("runbook.yml") + ":8)");
            assertThat(handler.actionsOn("b")).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", COMMAND})
    void rollbackRepeatsHandlerWithOldFilesOnlyWhereItRan(String first) throws Exception {
        var result = apply(RELOAD + first + CONFIGURE + "- meta: flush_handlers\n" + FAIL);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(directory.resolve("a.log")).hasContent("newold");
        assertThat(directory.resolve("b.log")).doesNotExist();
    }

    @Test
    void skipsFileHandlerThatDirectlyFollowsAnUnchangedFile() throws Exception {
        apply("handlers: [{name: reload, copy: {dest: 'DIR/{{ inventory_hostname }}.log', content: ran}}]\nsteps:\n"
                + COMMAND + CONFIGURE);

        assertThat(directory.resolve("a.log")).exists();
        assertThat(directory.resolve("b.log")).doesNotExist();
    }

    @Test
    void runsHandlersBeforeCheckpoint() throws Exception {
        apply("serial: 1\n" + RELOAD + CONFIGURE + "- checkpoint:\n" + FAIL);

        assertThat(directory.resolve("a.log")).hasContent("new");
    }

    @Test
    void delegatedStepNotifiesTheHostThatItActsFor() throws Exception {
        apply(RELOAD + COMMAND + CONFIGURE.replace("notify:", "delegate_to: b, notify:"));

        assertThat(directory.resolve("a.log")).hasContent("new");
        assertThat(directory.resolve("b.log")).doesNotExist();
    }

    @Test
    void eachInclusionNotifiesItsOwnHandler() throws Exception {
        Files.writeString(directory.resolve("role.yml"), """
            inputs: {path: string}
            steps: [{copy: {dest: '{{ inputs.path }}', content: new}, notify: 'report {{ inputs.path }}'}]
            handlers: [{name: 'report {{ inputs.path }}', debug: {msg: '{{ inputs.path }}'}}]
            """);

        apply("""
            steps:
              - {include: role.yml, hosts: a, with: {path: DIR/a.conf}}
              - {include: role.yml, hosts: a, with: {path: DIR/b.conf}}
            """);

        assertThat(messages).containsExactly("a: " + directory.resolve("a.conf"));
    }

    @Test
    void loopsOverDefaultsThatTheInventoryOverrides() throws Exception {
        Files.writeString(
                Files.createDirectory(directory.resolve("group_vars")).resolve("all.yml"),
                "services: {Linux: {web: yes}}");

        apply("""
            steps:
              - hosts: a
                loop: '{{ services[ansible_system] | dict2items }}'
                debug: {msg: '{{ item.key }} {{ item.value }} {{ expected }}'}
            """);

        assertThat(messages).containsExactly("a: web True ready");
    }

    @Test
    void gathersNoHostFactsUnlessTheyAreUsed() throws Exception {
        try (var prepared = prepare("steps: [debug: {msg: '{{ expected }}'}]")) {
            assertThat(prepared.call().supplementaryPlanDataOrEmpty().probes()).isEmpty();
        }
    }

    @Test
    @Tag("thorough")
    void skippedHandlerSurvivesFaults() throws Exception {
        StepContract.forSteps("""
            - command: {argv: [touch, $DIR/made], changes: [$DIR/made]}
            - {copy: {dest: $DIR/same, content: same}, notify: never}
            - meta: flush_handlers
            - copy: {dest: $DIR/last, content: last}
            handlers: [{name: never, command: {argv: [echo], undo: [echo]}}]
            """)
                .withFile("same", "same")
                .withoutComparingSimulation()
                .changing(StepContract.Change.EVERY_RUN)
                .verify();
    }
}
