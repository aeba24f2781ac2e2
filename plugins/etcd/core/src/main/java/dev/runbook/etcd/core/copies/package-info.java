/** Compares copies of etcd's data: running members, data directories, snapshots and backups. */
@NullMarked
package dev.runbook.etcd.core.copies;

import org.jspecify.annotations.NullMarked;
