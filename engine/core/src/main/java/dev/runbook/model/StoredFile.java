package dev.runbook.model;

/**
 * A file as a store has it: compressed with zstd, and not encrypted.
 *
 * @param store URL of the store
 * @param object its name there
 * @param downloaded whether the plan was made from a copy on this machine, which a host is sent that does not reach the store
 */
public record StoredFile(String store, String object, boolean downloaded) {
    /** The store without its options. */
    @Override
    public String toString() {
        int options = store.indexOf('?');
        return (options < 0 ? store : store.substring(0, options)).replaceAll("/+$", "") + "/" + object;
    }
}
