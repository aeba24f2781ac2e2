package dev.runbook.engine.language.inventory.vault;

import dev.runbook.api.model.SensitiveString;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Supplies the Ansible Vault passwords, which are requested only when the first encrypted value is needed. */
@FunctionalInterface
public interface AnsibleVaultPasswordProvider {
    AnsibleVaultPasswordProvider NONE = _ -> List.of();

    final class PasswordUnavailableException extends Exception {
        public PasswordUnavailableException(String reason) {
            super(reason);
        }
    }

    /**
     * Returns the Ansible Vault passwords to try. The password file in ansible.cfg is used only if the command line
     * specifies no password.
     */
    List<SensitiveString> find(Optional<Path> configured) throws PasswordUnavailableException;
}
