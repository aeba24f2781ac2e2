package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an unreadable inventory value is an error in every part of a run that uses it. The cases for expressions
 * are in {@code interpreter/inventory-values.txt} of the module interpreter.
 */
class InventoryValuesTest extends LocalShellsTestBase {
    @BeforeEach
    void writeInventory() throws IOException {
        Files.writeString(directory.resolve("inventory.yml"), """
            all:
              hosts: {a: {}}
              vars:
                ansible_connection: local
                ansible_become_password: hunter2
                base: two
                gaps: [one, null, three]
                list: [one, "{{ base | password_hash('blowfish') }}"]
                map: {good: one, bad: "{{ base | password_hash('blowfish') }}"}
            """);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{debug: x, when: 'list[1] | length > 0'}",
                "{command: {argv: '{{ list }}', read_only: true}}",
                "{command: {argv: [pwd], read_only: true}, register: r, until: 'r.stdout in list'}",
                "{command: {argv: [pwd], read_only: true}, register: r, failed_when: 'r.stdout in list'}"
            })
    void rejectsUnreadableValueInEveryPartOfStep(String step) throws Exception {
        assertRejected("steps: [" + step + "]", "jinja-unsupported", "inventory.yml:8:");
    }

    @Test
    void comparesCommandResultWithReadablePartOfValue() throws Exception {
        apply("""
            steps:
              - {register: one, hosts: a, command: {argv: [echo, one], read_only: true}, until: one.stdout == map.good}
              - {hosts: a, debug: "{{ one.stdout == map.good and gaps[1] is none }}"}
            """);

        assertThat(messages).containsExactly("a: True");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        {bastion: {hosts: {jump: {ansible_host: "{{ x | y }}"}}}, etcd: {hosts: {a: }}} ; ansible_host
        {etcd: {hosts: {a: }, vars: {ansible_group_priority: "{{ x }}"}}}               ; ansible_group_priority
        """)
    void rejectsUnreadableSettingThatAffectsHost(String groups, String variable) throws Exception {
        Files.writeString(directory.resolve("inventory.yml"), "all: {children: " + groups + "}");

        assertRejected("steps: [{hosts: a, debug: x}]", "opaque-variable", variable);
    }

    private void assertRejected(String sections, String code, String subject) throws Exception {
        assertThat(plan(sections)).isNotInstanceOf(PlanResult.PreparedPlan.class);
        assertThat(problems).filteredOn(Problem::isError).first().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo(code);
            assertThat(problem.where() + problem.summary()).contains(subject);
        });
        assertThat(problems.toString()).doesNotContain("hunter2");
    }
}
