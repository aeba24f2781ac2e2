package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** Runs Ansible's modules and keywords in runbooks, and typed steps in playbooks. */
class RunbookTasksTest extends LocalShellsTestBase {
    @Test
    void passesValuesBetweenModulesAndTypedSteps() throws Exception {
        Files.writeString(directory.resolve("part.yml"), """
            inputs: {text: string}
            steps: [{shell: 'echo {{ inputs.text }} $MARK >DIR/out'}]
            """.replace("DIR", directory.toString()));

        apply("""
            inputs: {word: {type: string, default: one}}
            vars: {both: '{{ first.stdout }}-{{ second }}'}
            environment: {MARK: '{{ inventory_hostname }}'}
            steps:
              - {command: 'echo {{ inputs.word }}', register: first, changed_when: false}
              - set_fact: {second: two}
              - {hosts: b, include: part.yml, when: inputs.word == 'one', with: {text: '{{ both }}'}}
              - {hosts: a, name: 'Print {{ item }}', debug: '{{ item }}', with_items: '{{ both.split("-") }}'}
            """);

        assertThat(directory.resolve("out")).hasContent("one-two b");
        assertThat(messages).containsExactly("a: one", "a: two");
    }

    @Test
    void rescuesTypedStepOnHostWhereItFails() throws Exception {
        var result = apply("""
            steps:
              - block:
                  - command: {argv: [test, '{{ inventory_hostname }}', =, a], read_only: true}
                  - debug: passed
                rescue: [debug: 'rescued {{ ansible_failed_result.rc }}']
                always: [{hosts: a, debug: always}]
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages).containsExactly("a: passed", "b: rescued 1", "a: always");
    }

    @Test
    void finishesBatchWithItsHandlersBeforeNextBatch() throws Exception {
        apply("""
            handlers: [{name: report, debug: 'handler {{ said.stdout }}'}]
            steps:
              - serial: 1
                block:
                  - {command: {argv: [echo, '{{ inventory_hostname }}'], undo: [echo]}, register: said, notify: report}
                  - debug: '{{ item }}'
                    loop: '{{ said.stdout_lines }}'
              - {debug: end, run_once: true}
            """);

        assertThat(messages).containsExactly("a: a", "a: handler a", "b: b", "b: handler b", "a: end");
    }

    @Test
    void undoesTypedCommandOfPlaybook() throws Exception {
        var result = apply("- {hosts: a, gather_facts: false, tasks: [{" + LOG
                + "}, {command: /bin/false, changed_when: false}]}");

        assertThat(result.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(directory.resolve("a.log")).hasContent("do\nundo");
    }

    @Test
    void keepsHiddenResultOutOfJournalAndArguments() throws Exception {
        var read =
                "steps:\n- {hosts: a, command: {argv: [expr, 1234567, +, 7000000], read_only: true}, register: sum, no_log: true}\n";

        var result = apply(read + """
            - {hosts: a, copy: {dest: DIR/out, content: 'key {{ sum.stdout }}'}}
            - {hosts: a, debug: '{{ sum.stdout }}'}
            """);

        assertThat(directory.resolve("out")).hasContent("key 8234567");
        assertThat(engine.store().journalPath(result.run())).content().doesNotContain("8234567");

        plan(read + "- {hosts: a, command: {argv: [echo, '{{ sum.stdout }}'], read_only: true}}");
        assertThat(problems)
                .filteredOn(Problem::isError)
                .extracting(Problem::code)
                .containsExactly("secret-use");
    }
}
