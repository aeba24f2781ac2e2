/** Copies a cluster's log to a store. The catalog describes the pieces, and reads them. */
@NullMarked
package dev.runbook.etcd.backup.shipping;

import org.jspecify.annotations.NullMarked;
