/** Writes backups to a store: compresses, encrypts and uploads each part, reads it back, and writes its manifest. */
@NullMarked
package dev.runbook.etcd.backup.writer;

import org.jspecify.annotations.NullMarked;
