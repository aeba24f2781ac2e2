/** Decides which backups are kept and which may be deleted, without side effects. */
@NullMarked
package dev.runbook.etcd.backup.retention;

import org.jspecify.annotations.NullMarked;
