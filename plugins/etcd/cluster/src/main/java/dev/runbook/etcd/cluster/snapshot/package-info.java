/** Reads and checks snapshot files on the controller, and compares them with a running cluster. */
@NullMarked
package dev.runbook.etcd.cluster.snapshot;

import org.jspecify.annotations.NullMarked;
