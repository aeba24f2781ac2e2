package dev.runbook.engine.language.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that ansible.cfg is located in the order that Ansible documents. */
class AnsibleSettingsTest {
    @TempDir
    Path directory;

    private final List<Problem> problems = new ArrayList<>();

    @BeforeEach
    void writeFixtures() throws IOException {
        for (var name : List.of("here", "home", "inv", "named")) {
            Files.createDirectories(directory.resolve(name));
        }
        writeConfig("home/.ansible.cfg", "home");
        writeConfig("here/ansible.cfg", "here");
        writeConfig("inv/ansible.cfg", "inv");
        writeConfig("named/ansible.cfg", "named");
        Files.writeString(directory.resolve("inv/hosts"), "a\nb ansible_ssh_user=own\n");
    }

    private void writeConfig(String file, String user) throws IOException {
        Files.writeString(
                directory.resolve(file), "[defaults]\nremote_user = " + user + "\nprivate_key_file = keys/id\n");
    }

    private String loadUsersAndKeys(Map<String, String> environment) {
        var surroundings =
                new InvocationEnvironment(directory.resolve("here"), directory.resolve("home"), "me").with(environment);
        var inventory = new InventoryLoader(surroundings, SudoPasswordAvailability.LATER, Map.of(), problems::add)
                .load(List.of(directory.resolve("inv/hosts")));
        return String.join(
                " ",
                inventory.hosts().stream()
                        .map(InventoryHost::connection)
                        .map(HostConnectionConfig.SshConnection.class::cast)
                        .map(ssh -> ssh.user() + ":"
                                + directory.relativize(ssh.keys().getFirst()))
                        .toList());
    }

    @Test
    void usesFirstConfigFileInAnsibleSearchOrder() throws IOException {
        assertThat(loadUsersAndKeys(
                        Map.of("ANSIBLE_CONFIG", directory.resolve("named").toString())))
                .isEqualTo("named:named/keys/id own:named/keys/id");
        assertThat(loadUsersAndKeys(Map.of("ANSIBLE_REMOTE_USER", "variable")))
                .isEqualTo("variable:here/keys/id own:here/keys/id");
        assertThat(loadUsersAndKeys(Map.of())).isEqualTo("here:here/keys/id own:here/keys/id");
        // An ansible.cfg in a world-writable working directory must be ignored, because any user could change its SSH
        // settings.
        Files.setPosixFilePermissions(directory.resolve("here"), PosixFilePermissions.fromString("rwxrwxrwx"));
        assertThat(loadUsersAndKeys(Map.of())).isEqualTo("home:home/keys/id own:home/keys/id");
    }

    @Test
    void warnsAboutIgnoredConfigFileNextToInventory() {
        loadUsersAndKeys(Map.of());
        assertThat(problems).singleElement().satisfies(problem -> {
            assertThat(problem.summary()).contains("inv/ansible.cfg sets remote_user, private_key_file");
            var named = problem.next().replaceAll(".*ANSIBLE_CONFIG=", "");
            assertThat(loadUsersAndKeys(Map.of("ANSIBLE_CONFIG", named))).startsWith("inv:");
        });
    }
}
