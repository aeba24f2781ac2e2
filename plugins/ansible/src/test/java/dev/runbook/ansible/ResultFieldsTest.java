package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import org.junit.jupiter.api.Test;

/** Tests the results of tasks that have really run. */
class ResultFieldsTest extends LocalShellsTestBase {
    @Test
    void continuesWithTheFieldsThatAnsibleHas() throws Exception {
        var result = apply("""
            - hosts: a
              gather_facts: false
              tasks:
                - {command: "false", register: probe, until: probe.rc == 0, retries: 1, delay: 0, failed_when: false}
                - {command: echo done, register: judged, changed_when: missing, ignore_errors: true}
                - {raw: echo line, register: raw}
                - {command: "true", register: unchanged, changed_when: false}
                - {command: "true", register: skipped, when: unchanged is changed}
                - debug: {msg: "{{ probe.rc }} {{ judged.stdout }} {{ raw.stdout | length }} {{ skipped.false_condition }}"}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages).contains("a: 1 done 5 unchanged is changed");
    }

    @Test
    void cannotIgnoreSearchThatAnsiblesMessageMightSatisfy() throws Exception {
        var result = apply("""
            - hosts: a
              gather_facts: false
              tasks:
                - {command: {cmd: "true", chdir: DIR/missing}, register: checked, ignore_errors: true}
                - {debug: {msg: found}, when: "'other words' in checked.msg", ignore_errors: true}
                - debug: {msg: continued}
            """);

        assertThat(result.outcome()).isNotInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(result.outcome().toString()).contains("Ansible has other words");
        assertThat(messages).doesNotContain("a: continued");
    }
}
