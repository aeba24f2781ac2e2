/** Reconstructs the past of an etcd cluster from snapshots and write-ahead logs. */
@NullMarked
package dev.runbook.etcd.core.history;

import org.jspecify.annotations.NullMarked;
