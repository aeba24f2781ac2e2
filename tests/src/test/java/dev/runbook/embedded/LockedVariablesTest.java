package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.language.RunbookLoadRequest;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that no run uses another value in place of one that a file without its key may hold. */
class LockedVariablesTest extends LocalShellsTestBase {
    private static final Map<String, String> FILES = Map.of(
            "vault", "$ANSIBLE_VAULT;1.1;AES256\n6162\n",
            "age", "age-encryption.org/v1\n-> X25519 AAAA\nAAAA\n--- AAAA\n",
            "sops", "word: ENC[AES256_GCM,data:AA==,type:str]\nsops: {lastmodified: '2026-01-01T00:00:00Z'}\n");

    private void write(String file, String text) throws Exception {
        Files.createDirectories(directory.resolve(file).resolveSibling(""));
        Files.writeString(directory.resolve(file), text);
    }

    private void assertRefused(String sections, String file) throws Exception {
        problems.clear();
        assertThat(plan(sections)).isInstanceOf(PlanResult.Refusal.class);
        assertThat(problems)
                .filteredOn(Problem::isError)
                .anyMatch(problem -> problem.toString().contains(file));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "group_vars/all/locked.yml | tasks: [ping:]",
                "host_vars/a.yml | tasks: [ping:]",
                "host_vars/b.yml | tasks: [{ping: , delegate_to: b}]",
                "locked.yml | vars_files: [locked.yml], tasks: [ping:]",
                "locked.yml | tasks: [{include_vars: locked.yml}, ping:]",
                "roles/app/vars/main.yml | roles: [app], tasks: [ping:]",
                "roles/app/defaults/main.yml | roles: [app], tasks: [ping:]",
                "extra.yml | tasks: [ping:]"
            })
    void refusesAPlayWithALockedFile(String file, String play) throws Exception {
        if (file.equals("extra.yml")) {
            extraVariables.add(new RunbookLoadRequest.InputArgument("@extra.yml", "-e"));
        }
        for (var content : FILES.values()) {
            write(file, content);
            assertRefused("- {hosts: a, gather_facts: false, " + play.replace("ping:", "ping: {}") + "}", file);
        }
    }

    @Test
    void acceptsTheLockedFileOfAnotherHostUnlessAValueIsUsed() throws Exception {
        write("host_vars/b.yml", FILES.getOrDefault("vault", ""));

        prepare("- {hosts: a, gather_facts: false, tasks: [debug: {var: expected}]}")
                .close();
        assertRefused(
                "- {hosts: a, gather_facts: false, tasks: [copy: {dest: DIR/out, content: '{{ hostvars.b.expected }}'}]}",
                "b.yml");
    }

    @Test
    void refusesARunbookOnlyForAValueThatTheFileMayOverride() throws Exception {
        write("group_vars/all/main.yml", "low: changeme\nhigh: changeme");
        write("group_vars/all/vault.yml", FILES.getOrDefault("vault", ""));
        write("group_vars/all/zone.yml", "high: certain");
        write("roles/app/defaults/main.yml", "word: changeme");
        write("roles/app/tasks/main.yml", "- copy: {dest: /none, content: '{{ word }}'}");

        prepare("steps: [debug: '{{ high }} {{ inventory_hostname }}']").close();
        assertRefused("steps: [debug: '{{ low }}']", "vault.yml");
        assertRefused("steps: [include_role: {name: app}]", "vault.yml");
    }
}
