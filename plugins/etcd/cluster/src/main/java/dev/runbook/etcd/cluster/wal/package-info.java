/** Finds and reads the write-ahead logs on the hosts. */
@NullMarked
package dev.runbook.etcd.cluster.wal;

import org.jspecify.annotations.NullMarked;
