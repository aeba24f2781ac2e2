package dev.runbook.engine.language.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.AgeRecipients;
import dev.runbook.engine.crypto.EncodingStreams;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.inventory.sops.AgeIdentities;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests inventories in which SOPS 3.13 and age 1.1 encrypted some values, all values or entire files. */
class AgeFilesTest {
    private static final Path FILES = Path.of("src/test/resources/load/age").toAbsolutePath();
    private static final String PUBLIC_KEY = "age14gwfud7lj7ddk3xt9qdfm2ef5ghadjcpj4yax8tlw7v2z597cyvqge2wf3";

    @TempDir
    Path directory;

    private final List<Problem> problems = new ArrayList<>();

    @BeforeEach
    void copyFixtures() throws IOException {
        try (var files = Files.walk(FILES)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                var copy = directory.resolve(FILES.relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
    }

    private Inventory load(AgeIdentities identities) {
        var here = new InvocationEnvironment(directory, directory, "me")
                .with(identities)
                .with(Map.of("PATH", System.getenv("PATH"), "HOME", directory.toString()));
        var inventory = new InventoryLoader(here, SudoPasswordAvailability.NOT_GIVEN, Map.of(), problems::add)
                .load(List.of(Path.of("hosts.yml")));
        assertThat(inventory.toString() + problems).doesNotContain("s3cret", "AGE-SECRET-KEY");
        return inventory;
    }

    private Inventory load() {
        return load(() -> new AgeIdentities.SearchResult(
                AgeDecryptionKeys.read(directory.resolve("key.txt")), List.of("key.txt")));
    }

    private void replace(String file, String from, String to) throws IOException {
        var path = directory.resolve(file);
        assertThat(path).content().contains(from);
        Files.writeString(path, Files.readString(path).replace(from, to));
    }

    private static HostConnectionConfig.SshConnection connection(Inventory inventory) {
        return (HostConnectionConfig.SshConnection) inventory.hosts().getFirst().connection();
    }

    private static SensitiveString sudoPassword(Inventory inventory) {
        return ((PrivilegeEscalation.SudoEscalation) connection(inventory).become())
                .password()
                .orElseThrow();
    }

    @Test
    void decryptsOnlyPasswordVariables() {
        var inventory = load();
        assertThat(problems).isEmpty();
        assertThat(connection(inventory).password()).contains(new SensitiveString("s3cret-login ü"));
        assertThat(connection(inventory).port()).isEqualTo(2222);
        // A host variable takes precedence over group variables.
        assertThat(sudoPassword(inventory)).isEqualTo(new SensitiveString("s3cret-sudo"));
        // An encrypted user name is not decrypted, because it would be printed and passed to ssh as an argument.
        assertThat(inventory.hosts().get(1).connectionSettings())
                .isInstanceOfSatisfying(
                        ConnectionSettingsResult.InvalidSettings.class,
                        unusable -> assertThat(unusable.problems().getFirst().summary())
                                .isEqualTo("cannot use ansible_user: the value is encrypted, but would be printed and"
                                        + " passed as an argument"));
    }

    @Test
    void readsFullyEncryptedVariablesFile() throws IOException {
        Files.writeString(directory.resolve("hosts.yml"), "etcd: {hosts: {cp1: {ansible_become: yes}}}");
        assertThat(sudoPassword(load())).isEqualTo(new SensitiveString("s3cret-age"));

        var armored = directory.resolve("group_vars/etcd.yml.age");
        var lines = Files.readAllLines(armored);
        Files.write(
                directory.resolve("group_vars/etcd.age"),
                Base64.getDecoder().decode(String.join("", lines.subList(1, lines.size() - 1))));
        Files.delete(armored);
        assertThat(sudoPassword(load())).isEqualTo(new SensitiveString("s3cret-age"));
        assertThat(problems).isEmpty();
    }

    @Test
    void reportsRecipientAndSearchedLocationsWhenIdentityIsMissing() {
        load(() ->
                new AgeIdentities.SearchResult(AgeDecryptionKeys.NONE, List.of("SOPS_AGE_KEY", "/home/me/keys.txt")));
        assertThat(problems).allSatisfy(problem -> assertThat(problem.isError()).isFalse());
        assertThat(problems).extracting(Problem::code).containsExactlyInAnyOrder("sops-key", "sops-key", "age-file");
        assertThat(problems)
                .filteredOn(problem -> problem.where().toString().contains("hosts.yml:17:1"))
                .singleElement()
                .satisfies(problem -> assertThat(problem.summary())
                        .startsWith(
                                "sops has no key that can decrypt this file (searched SOPS_AGE_KEY, /home/me/keys.txt)")
                        .contains(PUBLIC_KEY));
    }

    @Test
    void rejectsFileModifiedOutsideSops() throws IOException {
        replace("hosts.yml", "192.0.2.1", "192.0.2.66");
        assertThat(load().hosts().getFirst().connectionSettings())
                .isInstanceOf(ConnectionSettingsResult.InvalidSettings.class);
        assertThat(problems).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("sops-modified");
            assertThat(problem.isError()).isTrue();
        });
        problems.clear();
        replace("hosts.yml", "192.0.2.66", "192.0.2.1");
        assertThat(sudoPassword(load())).isEqualTo(new SensitiveString("s3cret-sudo"));
        assertThat(problems).isEmpty();

        replace("hosts.yml", "ansible_become_password", "ansible_password");
        load();
        assertThat(problems).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("sops-modified");
            // sops does not report which value was moved, so the problem points to the metadata.
            assertThat(problem.where().toString()).contains("hosts.yml:17:1");
        });
    }

    @Test
    void namesCauseWhenValueIsFirstNeededAfterLoading() throws IOException {
        replace("host_vars/cp2.yml", "ansible_user", "token");
        var resolver = new SecretResolver(load(), new Secrets(Map.of()));
        assertThat(problems).isEmpty();
        var later = new ArrayList<Problem>();

        resolver.resolve(List.of("hostvars.cp2.token"), later::add);

        assertThat(later)
                .singleElement()
                .extracting(Problem::summary)
                .asString()
                .contains("host_vars/cp2.yml:1:8: the file was modified outside SOPS");
    }

    @Test
    void ignoresOversizedEncryptedFileInsteadOfTruncatingIt() throws IOException {
        Files.writeString(directory.resolve("hosts.yml"), "etcd: {hosts: {cp1: }}");
        var file = Files.newOutputStream(directory.resolve("group_vars/etcd.yml.age"));
        try (var out = EncodingStreams.open(file, AgeRecipients.of(List.of(PUBLIC_KEY)))) {
            out.write(("ansible_password: s3cret\n" + "\n".repeat(16 << 20)).getBytes(StandardCharsets.UTF_8));
        }
        // The encrypted password is defined in a separate variables file.
        assertThat(connection(load()).password()).contains(new SensitiveString("s3cret-login ü"));
        assertThat(problems)
                .singleElement()
                .extracting(Problem::summary)
                .asString()
                .contains("larger than 16 MiB");
    }

    @Test
    void rejectsFullyEncryptedInventory() throws IOException {
        Files.copy(directory.resolve("group_vars/etcd.yml.age"), directory.resolve("all.age"));
        new InventoryLoader(
                        new InvocationEnvironment(directory, directory, "me"),
                        SudoPasswordAvailability.NOT_GIVEN,
                        Map.of(),
                        problems::add)
                .load(List.of(Path.of("all.age")));
        assertThat(problems).extracting(Problem::code).contains("inventory-encrypted");
    }
}
