package dev.runbook.model;

import java.util.Optional;

/**
 * A file as a store has it: compressed with zstd, and not encrypted.
 *
 * @param store URL of the store
 * @param object its name there
 * @param downloaded whether the plan was made from a copy on this machine, which a host is sent that does not reach the store;
 *     empty in older journals, where it always was
 */
public record StoredFile(String store, String object, Optional<Boolean> downloaded) {
    /** Whether hosts have no other way to it. */
    public boolean staysThere() {
        return !downloaded.orElse(true);
    }

    /** The store without its options. */
    @Override
    public String toString() {
        int options = store.indexOf('?');
        return (options < 0 ? store : store.substring(0, options)).replaceAll("/+$", "") + "/" + object;
    }
}
