package dev.runbook.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Runs the Ansible role on localhost, with a temporary directory as its target. */
class AnsibleRoleTest {
    private static final Path ROLES = CliRunner.home().resolve("src/dist/ansible");

    @TempDir
    private Path directory;

    private StubArchive.ProcessOutput install(StubArchive archive, String sha256)
            throws IOException, InterruptedException {
        Files.writeString(directory.resolve("play.yml"), """
            - hosts: localhost
              gather_facts: false
              vars:
                runbook_package: %s
                runbook_sha256: '%s'
                runbook_install_dir: %3$s/opt
                runbook_link: %3$s/runbook
                runbook_cache: %3$s/cache
              roles: [runbook]
            """.formatted(archive.file(), sha256, directory));
        var environment = Map.of(
                "ANSIBLE_ROLES_PATH",
                ROLES.toString(),
                "ANSIBLE_LOCAL_TEMP",
                directory + "/tmp",
                "ANSIBLE_PIPELINING",
                "1",
                "ANSIBLE_PYTHON_INTERPRETER",
                "/usr/bin/python3");
        return StubArchive.run(
                directory, environment, "ansible-playbook", "-i", "localhost,", "-c", "local", "play.yml");
    }

    @Test
    @Tag("slow")
    void installsArchiveOnlyIfChecksumMatches() throws Exception {
        var archive = StubArchive.createIn(directory);

        var refused = install(archive, "0".repeat(64));
        assertThat(refused.output()).contains("Nothing was installed");
        assertThat(directory.resolve("opt")).doesNotExist();

        var installed = install(archive, archive.sha256());
        assertThat(installed.status()).as(installed.output()).isZero();
        assertThat(StubArchive.run(directory, Map.of(), "./runbook", "--version")
                        .output())
                .isEqualTo("--version\n");
    }

    @Test
    void requiresEveryAnsibleTaskToHaveNameAndUseBuiltinModule() throws IOException {
        assertValidTasks(new YAMLMapper().readTree(Files.readString(ROLES.resolve("runbook/tasks/main.yml"))));
    }

    private static void assertValidTasks(JsonNode tasks) {
        assertThat(tasks).isNotEmpty().allSatisfy(task -> {
            assertThat(task.path("name").asString()).isNotBlank();
            if (task.has("block")) {
                assertValidTasks(task.path("block"));
            } else {
                assertThat(task.propertyNames())
                        .filteredOn(name -> name.startsWith("ansible.builtin."))
                        .hasSize(1);
            }
        });
    }
}
