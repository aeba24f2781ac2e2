/** Compacts and defragments the etcd database, and disarms alarms. */
@NullMarked
package dev.runbook.etcd.operations.maintenance;

import org.jspecify.annotations.NullMarked;
