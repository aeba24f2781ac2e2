/**
 * Reads the end of a member's write-ahead log, and builds the record that makes the member apply all of its entries.
 *
 * <p>May depend on {@code dev.runbook.etcd.store}, {@code dev.runbook.etcd.bbolt} and the JDK.
 */
@NullMarked
package dev.runbook.etcd.wal;

import org.jspecify.annotations.NullMarked;
