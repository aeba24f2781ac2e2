/**
 * Writes backups to a store: compresses, encrypts and uploads each part, reads it back, and writes its manifest.
 *
 * <p>Implements the backup interface of {@code node}, and is the only subpackage of {@code backup} that may depend on
 * {@code node}.
 */
@NullMarked
package dev.runbook.etcd.backup.writer;

import org.jspecify.annotations.NullMarked;
