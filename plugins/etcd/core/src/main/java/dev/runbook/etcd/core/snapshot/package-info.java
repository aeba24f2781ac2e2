/**
 * Reads snapshot files without running etcd. Provides a snapshot's summary, its keys and values at any revision, and
 * the HashKV that a restored store will report.
 */
@NullMarked
package dev.runbook.etcd.core.snapshot;

import org.jspecify.annotations.NullMarked;
