/** A backup store in a local directory, which may be a mounted network share. */
@NullMarked
package dev.runbook.etcd.backup.store.directory;

import org.jspecify.annotations.NullMarked;
