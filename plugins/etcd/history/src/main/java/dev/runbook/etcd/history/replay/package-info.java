/** Finds the snapshot and the log that lead to a point, on the hosts and in a store. */
@NullMarked
package dev.runbook.etcd.history.replay;

import org.jspecify.annotations.NullMarked;
