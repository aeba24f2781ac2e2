package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** Tests when facts get new values. A playbook that names a backup after the time relies on that. */
class FactRenewalTest extends LocalShellsTestBase {
    @Test
    void keepsTimeUntilAnsibleWouldGatherItAgain() throws Exception {
        Files.writeString(directory.resolve("ansible.cfg"), "[defaults]\ngathering = smart");

        var result = apply("""
            - hosts: a
              tasks:
                - set_fact: {first: "{{ ansible_date_time.iso8601_micro }}"}
                - {command: "true", register: started, failed_when: started.rc != 0}
            - hosts: a
              tasks:
                - debug: {msg: "play {{ ansible_date_time.iso8601_micro == first }}"}
                - setup: {filter: "ansible_distribution*"}
                - setup: {gather_subset: "!all,!min,network"}
                - debug: {msg: "others {{ ansible_date_time.iso8601_micro == first }}"}
                - setup: {filter: "date_t[a-z]?e"}
                - debug: {msg: "time {{ ansible_date_time.iso8601_micro == first }} {{ ansible_system }}"}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages).contains("a: play True", "a: others True", "a: time False Linux");
        assertThat(listRecapRows(result)).singleElement().asString().startsWith("a: ok=9 ");
    }

    @Test
    void givesBatchTheFactsThatEarlierBatchesHaveLeft() throws Exception {
        var result = apply("""
            - hosts: a,b
              serial: 1
              environment: {SITE: north, PATH: "{{ ansible_env.PATH }}:/opt"}
              tasks:
                - debug: {msg: "early {{ hostvars.b.ansible_facts.system is defined }} {{ ansible_env.SITE }}"}
                - set_fact: {started: "{{ ansible_date_time.iso8601_micro }}", cacheable: true}
                - {command: "true", delegate_to: b}
                - debug: {msg: "later {{ ansible_facts.started > hostvars.a.started }}"}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages).contains("a: early False north", "b: early True north", "b: later True");
    }

    @Test
    void lacksFactsBeforeBatchAndAfterClearing() throws Exception {
        var result = apply("""
                - hosts: a,b
                  serial: 1
                  environment: {EXTRA: "{{ hostvars[inventory_hostname].ansible_env.PATH }}"}
                  tasks:
                    - debug: {msg: "early {{ hostvars.b.ansible_system | default('none') }} {{ ansible_env.PATH is string }}"}
                    - set_fact: {kept: 1, cacheable: true}
                    - meta: clear_facts
                    - debug: {msg: "cleared {{ ansible_system is defined }} {{ ansible_facts.kept is defined }} {{ kept }}"}
                    - setup:
                    - debug: {msg: "again {{ ansible_system }}"}
                """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages)
                .contains("a: early none True", "b: early Linux True", "a: cleared False False 1", "b: again Linux");
    }

    @Test
    void hasFactsOfLaterBatchIfAnsibleCachesThem() throws Exception {
        Files.writeString(directory.resolve("ansible.cfg"), "[defaults]\nfact_caching = jsonfile");

        apply("- {hosts: 'a,b', serial: 1, tasks: [debug: {msg: '{{ hostvars.b.ansible_system }}'}]}");

        assertThat(messages).contains("a: Linux");
    }
}
