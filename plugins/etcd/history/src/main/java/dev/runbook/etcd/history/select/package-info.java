/** Decides what can be recovered and what may be deleted. No class here reads a store, a host or a clock. */
@NullMarked
package dev.runbook.etcd.history.select;

import org.jspecify.annotations.NullMarked;
