package dev.runbook.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.Program;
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
    private static final Path ROLES = Program.home().resolve("src/dist/ansible");

    @TempDir
    private Path folder;

    private SmallArchive.Ended install(SmallArchive archive, String sha256) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("play.yml"), """
            - hosts: localhost
              gather_facts: false
              vars:
                runbook_package: %s
                runbook_sha256: '%s'
                runbook_folder: %3$s/opt
                runbook_link: %3$s/runbook
                runbook_cache: %3$s/cache
              roles: [runbook]
            """.formatted(archive.file(), sha256, folder));
        var environment = Map.of("ANSIBLE_ROLES_PATH", ROLES.toString(), "ANSIBLE_LOCAL_TEMP", folder + "/tmp");
        return SmallArchive.run(folder, environment, "ansible-playbook", "-i", "localhost,", "-c", "local", "play.yml");
    }

    @Test
    @Tag("slow")
    void installsTheArchiveWithThisHashOnly() throws Exception {
        var archive = SmallArchive.in(folder);

        var refused = install(archive, "0".repeat(64));
        assertThat(refused.output()).contains("nothing was installed");
        assertThat(folder.resolve("opt")).doesNotExist();

        var installed = install(archive, archive.sha256());
        assertThat(installed.status()).as(installed.output()).isZero();
        assertThat(SmallArchive.run(folder, Map.of(), "./runbook", "--version").output())
                .isEqualTo("--version\n");
    }

    @Test
    void everyTaskHasANameAndAModuleOfAnsibleItself() throws IOException {
        check(new YAMLMapper().readTree(Files.readString(ROLES.resolve("runbook/tasks/main.yml"))));
    }

    private static void check(JsonNode tasks) {
        assertThat(tasks).isNotEmpty().allSatisfy(task -> {
            assertThat(task.path("name").asString()).isNotBlank();
            if (task.has("block")) {
                check(task.path("block"));
            } else {
                assertThat(task.propertyNames())
                        .filteredOn(name -> name.startsWith("ansible.builtin."))
                        .hasSize(1);
            }
        });
    }
}
