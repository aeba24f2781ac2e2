package dev.runbook.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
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
                filtered: "{{ base | random }}"
                list: [one, "{{ base | random }}"]
                map: {good: one, bad: "{{ base | random }}"}
                cycle: ["{{ cycle }}"]
            """);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
        vars.peers.join(',')                              ; one,two
        vars.ports.nested[0].second                       ; two
        vars.alias.join(',')                              ; one,two
        vars.flag == false                                ; true
        vars.count + 1                                    ; 3
        '[' + vars.padded + ']'                           ; [ two ]
        vars.gaps[2]                                      ; three
        vars.blanks.map(key, key).join(',')               ; key
        has(vars.filtered) && 'bad' in vars.map           ; true
        has(vars.missing) ? vars.missing : 'default'      ; default
        vars.map.good + vars.list[0]                      ; oneone
        size(vars.list)                                   ; 2
        vars.map.map(key, key).join(',')                  ; good,bad
        host.name == 'a' ? 'unused' : vars.filtered       ; unused
        host.name == 'a' || vars.filtered == 'x'          ; true
        hostvars[host.name].ip                            ; 10.0.0.1
        hostvars[groups.first[0]].ip                      ; 10.0.0.1
        groups.first.map(h, hostvars[h].ip).join(',')     ; 10.0.0.1
        groups.all.map(h, h == 'a', hostvars[h].ip)[0]    ; 10.0.0.1
        """)
    void evaluatesExpressionThatUsesOnlyReadableValues(String expression, String expected) throws Exception {
        apply("steps: [{hosts: a, debug: \"${{ " + expression + " }}\"}]");

        assertThat(messages).containsExactly("a: " + expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
        vars.list                                         ; list[1] of host a
        vars.list.join(',')                               ; list[1] of host a
        'TWO' in vars.list                                ; list[1] of host a
        vars.list.exists(each, each == 'TWO')             ; list[1] of host a
        vars.map.map(key, vars.map[key]).join(',')        ; map.bad of host a
        vars.map == {'good': 'one'}                       ; map.bad of host a
        has(vars.map.bad) ? vars.map.bad : 'default'      ; map.bad of host a
        has(vars.filtered) ? vars.filtered : 'default'    ; filtered of host a
        has(vars.filtered.key)                            ; filtered of host a
        'key' in vars.filtered                            ; filtered of host a
        size(vars.filtered)                               ; filtered of host a
        has(hostvars.b.ip) ? hostvars.b.ip : 'default'    ; ip of host b
        groups.all.map(h, hostvars[h].ip).join(',')       ; ip of host b
        has(vars.own) ? vars.own : 'default'              ; filtered of host a
        vars.cycle                                        ; cycle[0] of host a
        has(vars.ansible_become_password) ? vars.ansible_become_password : '' ; is a connection password
        """)
    void rejectsExpressionThatUsesUnreadableValue(String expression, String subject) throws Exception {
        assertRejected("""
            vars: {own: "${{ vars.filtered }}"}
            steps: [{hosts: a, debug: "${{ %s }}"}]
            """.formatted(expression), subject);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{debug: '${{ item }}', loop: '${{ vars.list }}'}",
                "{debug: x, when: 'size(vars.list[1]) > 0'}",
                "{command: {argv: '${{ vars.list }}', read_only: true}}",
                "{command: {argv: [pwd], read_only: true}, until: 'result.stdout in vars.list'}"
            })
    void rejectsUnreadableValueInEveryPartOfStep(String step) throws Exception {
        assertRejected("steps: [" + step + "]", "list[1] of host a");
    }

    @Test
    void comparesCommandResultWithReadablePartOfValue() throws Exception {
        apply("""
            steps:
              - {id: one, hosts: a, command: {argv: [echo, one], read_only: true}}
              - {hosts: a, debug: "${{ steps.one.stdout == vars.map.good && has(vars.map.bad) && vars.gaps[1] == null }}"}
            """);

        assertThat(messages).containsExactly("a: true");
    }

    @Test
    void doesNotUseDefaultForVariableThatEncryptedFileMayDefine() throws Exception {
        Files.writeString(
                Files.createDirectory(directory.resolve("group_vars")).resolve("all.yml"),
                "$ANSIBLE_VAULT;1.1;AES256\n6162\n");

        apply("steps: [{hosts: a, debug: '${{ vars.base + vars.map.good }}'}]");
        assertThat(messages).containsExactly("a: twoone");

        assertRejected("steps: [{hosts: a, debug: '${{ has(vars.port) ? vars.port : 1 }}'}]", "group_vars/all.yml");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        {bastion: {hosts: {jump: {ansible_host: "{{ x | y }}"}}}, etcd: {hosts: {a: }}} ; ansible_host
        {etcd: {hosts: {a: }, vars: {ansible_group_priority: "{{ x }}"}}}               ; ansible_group_priority
        """)
    void rejectsUnreadableSettingThatAffectsHost(String groups, String variable) throws Exception {
        Files.writeString(directory.resolve("inventory.yml"), "all: {children: " + groups + "}");

        assertRejected("steps: [{hosts: a, debug: x}]", variable);
    }

    private void assertRejected(String sections, String subject) throws Exception {
        assertThat(plan(sections)).isNotInstanceOf(PlanResult.PreparedPlan.class);
        assertThat(problems).filteredOn(Problem::isError).first().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("opaque-variable");
            assertThat(problem.summary()).contains(subject);
        });
        assertThat(problems.toString()).doesNotContain("hunter2");
    }
}
