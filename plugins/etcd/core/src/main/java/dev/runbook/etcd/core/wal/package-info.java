/** Reads the end of a member's write-ahead log, and builds a WAL record that marks all entries as committed. */
@NullMarked
package dev.runbook.etcd.core.wal;

import org.jspecify.annotations.NullMarked;
