package dev.runbook.engine.language.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests values that were encrypted by ansible-vault 2.14 with the password "open sesame". */
class OpaqueValuesTest {
    private static final String INVENTORY = """
        all:
          vars:
            ansible_become: true
            ansible_become_password: "{{ vault_sudo }}"
            ansible_port: "{{ ssh_port }}"
            ssh_port: 2222
            vault_sudo: !vault |
              $ANSIBLE_VAULT;1.2;AES256;prod
              65306538356633343761643639333932383730333261323239376363613036343866303837646264
              3237303531323534363735333335333530396336333662650a383731303063626332613033656434
              64396266636538616463326530326136313738396433356666316462653566653433616532666538
              6632623939313761650a623836376238363335323131323330653161653137393830373562313630
              6461
          hosts:
            cp1:
            shown: {ansible_user: "{{ vault_user }}"}
        """;

    private static final String FILE = """
        $ANSIBLE_VAULT;1.1;AES256
        65313231356531386432613865646634613637353963393638313364323534313066396232363061
        3539396436623361333162356139303532313533643831320a346131346333306666613236393736
        65303531383139373839333137363866336636316665623430646262383533376332383561346134
        3461323032653064340a356261666537373364646435353236383733363833336137396133616165
        35383161393037303266396332663131333733393934396366663662663566303630613265613134
        3563336437393237323465616636643666613337613366393439
        """;

    @TempDir
    Path directory;

    private final List<Problem> problems = new ArrayList<>();

    private Inventory load(String... passwords) throws IOException {
        Files.writeString(directory.resolve("hosts.yml"), INVENTORY);
        Files.createDirectories(directory.resolve("group_vars/all"));
        Files.writeString(directory.resolve("group_vars/all/vault.yml"), FILE);
        var here = new InvocationEnvironment(directory, directory, "me")
                .with(_ -> List.of(passwords).stream().map(SensitiveString::new).toList());
        return new InventoryLoader(here, SudoPasswordAvailability.NOT_GIVEN, Map.of(), problems::add)
                .load(List.of(Path.of("hosts.yml")));
    }

    @Test
    void decryptsOnlyPasswordVariables() throws IOException {
        var inventory = load("wr0ng", "open sesame");
        var ssh = (HostConnectionConfig.SshConnection)
                inventory.hosts().getFirst().connection();
        assertThat(ssh.password()).contains(new SensitiveString("s3cret-file"));
        assertThat(ssh.become())
                .isInstanceOfSatisfying(
                        HostConnectionConfig.PrivilegeEscalation.SudoEscalation.class,
                        sudo -> assertThat(sudo.password()).contains(new SensitiveString("s3cret-vault ü")));
        assertThat(ssh.port()).isEqualTo(2222);
        assertThat(problems).isEmpty();
        assertThat(inventory.toString()).doesNotContain("s3cret", "ops");
        // An encrypted user name is not decrypted, because it would be printed and passed to ssh as an argument.
        assertThat(inventory.hosts().get(1).connectionSettings())
                .isInstanceOfSatisfying(
                        ConnectionSettingsResult.InvalidSettings.class,
                        unusable -> assertThat(unusable.problems().getFirst().summary())
                                .startsWith("cannot use ansible_user: the value is encrypted"));
    }

    @Test
    void reportsWrongVaultPassword() throws IOException {
        var inventory = load("wr0ng");
        assertThat(inventory.hosts().getFirst().connectionSettings())
                .isInstanceOf(ConnectionSettingsResult.InvalidSettings.class);
        assertThat(problems).extracting(Problem::code).containsOnly("vault-password", "vault-file");
        assertThat(problems.toString() + inventory).doesNotContain("wr0ng");
    }
}
