/** Copies a cluster's log to a store. The catalog describes the pieces, and reads them. */
@NullMarked
package dev.runbook.etcd.history.shipping;

import org.jspecify.annotations.NullMarked;
