/** Reads what a backup store holds, and copies and prunes its backups and its shipped log. */
@NullMarked
package dev.runbook.etcd.history.store;

import org.jspecify.annotations.NullMarked;
