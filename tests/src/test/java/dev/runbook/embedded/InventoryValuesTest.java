package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.PlanResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an inventory value is either evaluated as in Ansible, or is an error where it is used. */
class InventoryValuesTest extends LocalShellsTestBase {
    @BeforeEach
    void writeInventory() throws IOException {
        Files.writeString(directory.resolve("inventory.yml"), """
            all:
              hosts:
                a: {ip: 10.0.0.1}
                b: {ip: "{{ lookup('dig', 'b') }}"}
              children:
                first: {hosts: {a: }}
              vars:
                ansible_connection: local
                ansible_become_password: hunter2
                base: two
                number: 2
                disabled: false
                peers: [one, "{{ base }}"]
                ports: {first: one, nested: [{second: "{{ base }}"}]}
                alias: "{{ peers }}"
                flag: "{{ disabled }}"
                count: "{{ number }}"
                padded: " {{ base }} "
                gaps: [one, null, three]
                blanks: {key: }
                filtered: "{{ base | password_hash('blowfish') }}"
                list: [one, "{{ base | password_hash('blowfish') }}"]
                map: {good: one, bad: "{{ base | password_hash('blowfish') }}"}
                cycle: ["{{ cycle }}"]
            """);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
        peers | join(',')                                 ; one,two
        ports.nested[0].second                            ; two
        alias | join(',')                                 ; one,two
        flag == false                                     ; True
        count + 1                                         ; 3
        '[' + padded + ']'                                ; [ two ]
        gaps[2]                                           ; three
        blanks | join(',')                                ; key
        'bad' in map                                      ; True
        missing | default('default')                      ; default
        map.good + vars['base']                           ; onetwo
        map | join(',')                                   ; good,bad
        'unused' if inventory_hostname == 'a' else filtered ; unused
        inventory_hostname == 'a' or filtered == 'x'      ; True
        hostvars[inventory_hostname].ip                   ; 10.0.0.1
        hostvars[groups.first[0]].ip                      ; 10.0.0.1
        groups.first | map('extract', hostvars, 'ip') | join(',') ; 10.0.0.1
        """)
    void evaluatesExpressionThatUsesOnlyReadableValues(String expression, String expected) throws Exception {
        apply("steps: [{hosts: a, debug: \"{{ " + expression + " }}\"}]");

        assertThat(messages).containsExactly("a: " + expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
        list                                              ; jinja-unsupported ; inventory.yml:22:
        list | join(',')                                  ; jinja-unsupported ; inventory.yml:22:
        'TWO' in list                                     ; jinja-unsupported ; inventory.yml:22:
        map.values() | join(',')                          ; jinja-unsupported ; inventory.yml:23:
        map == {'good': 'one', 'bad': 'x'}                ; jinja-unsupported ; inventory.yml:23:
        map.bad | default('default')                      ; jinja-unsupported ; inventory.yml:23:
        filtered | default('default')                     ; jinja-unsupported ; inventory.yml:21:
        filtered.key is defined                           ; jinja-unsupported ; inventory.yml:21:
        'key' in filtered                                 ; jinja-unsupported ; inventory.yml:21:
        hostvars.b.ip | default('default')                ; jinja-unsupported ; inventory.yml:4:
        groups.all | map('extract', hostvars, 'ip') | list ; jinja-unsupported ; inventory.yml:4:
        own | default('default')                          ; jinja-unsupported ; inventory.yml:21:
        cycle                                             ; expression-failed ; cycle[0] refers to itself
        ansible_become_password | default('')             ; opaque-variable   ; is a connection password
        """)
    void rejectsExpressionThatUsesUnreadableValue(String expression, String code, String subject) throws Exception {
        assertRejected("""
            vars: {own: "{{ filtered }}"}
            steps: [{hosts: a, debug: "{{ %s }}"}]
            """.formatted(expression), code, subject);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{debug: '{{ item }}', loop: '{{ list }}'}",
                "{debug: x, when: 'list[1] | length > 0'}",
                "{command: {argv: '{{ list }}', read_only: true}}",
                "{command: {argv: [pwd], read_only: true}, register: r, until: 'r.stdout in list'}",
                "{command: {argv: [pwd], read_only: true}, register: r, failed_when: 'r.stdout in list'}"
            })
    void rejectsUnreadableValueInEveryPartOfStep(String step) throws Exception {
        assertRejected("steps: [" + step + "]", "jinja-unsupported", "inventory.yml:22:");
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

    @Test
    void doesNotUseDefaultForVariableThatEncryptedFileMayDefine() throws Exception {
        Files.writeString(
                Files.createDirectory(directory.resolve("group_vars")).resolve("all.yml"),
                "$ANSIBLE_VAULT;1.1;AES256\n6162\n");

        apply("steps: [{hosts: a, debug: '{{ base + map.good }}'}]");
        assertThat(messages).containsExactly("a: twoone");

        assertRejected(
                "steps: [{hosts: a, debug: '{{ port | default(1) }}'}]", "opaque-variable", "group_vars/all.yml");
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
