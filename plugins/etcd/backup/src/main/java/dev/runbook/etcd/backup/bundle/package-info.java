/**
 * Reads the files of a host from a backup archive, and checks whether they are sufficient to rebuild the machine.
 *
 * <p>This package writes no files.
 */
@NullMarked
package dev.runbook.etcd.backup.bundle;

import org.jspecify.annotations.NullMarked;
