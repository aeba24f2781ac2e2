package dev.runbook.engine.language.inventory.sops;

import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.BackupCryptoException;
import java.util.List;

/** Supplies the age identities for a command, which are looked up only when the first encrypted value is read. */
@FunctionalInterface
public interface AgeIdentities {
    AgeIdentities NONE = () -> new SearchResult(AgeDecryptionKeys.NONE, List.of());

    /** The age identities found, and all locations that were searched, including those without an identity. */
    record SearchResult(AgeDecryptionKeys identities, List<String> locations) {
        public SearchResult {
            locations = List.copyOf(locations);
        }
    }

    SearchResult find() throws BackupCryptoException;
}
