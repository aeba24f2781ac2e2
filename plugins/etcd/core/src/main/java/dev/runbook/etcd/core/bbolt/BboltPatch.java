package dev.runbook.etcd.core.bbolt;

/**
 * The result of a {@link BboltTransaction}. To apply it, cut the file at the offset, append the pages, and overwrite
 * the start of the file with the meta pages. Repeating these steps does no harm.
 *
 * @param offset the high-water mark of the file, in bytes. A snapshot's checksum lies after that mark.
 */
@SuppressWarnings("ArrayRecordComponent") // patches are never compared, and must not print their content
public record BboltPatch(long offset, byte[] pages, byte[] metaPages) {}
