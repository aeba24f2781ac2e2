/**
 * Reads snapshot files without running etcd. Provides a snapshot's summary, its keys and values at any revision, and
 * the HashKV that a restored store will report.
 *
 * <p>May depend on {@code dev.runbook.etcd.store}, {@code bbolt}, {@code identity}, the JDK and Jackson (snapshots
 * store members as JSON).
 */
@NullMarked
package dev.runbook.etcd.snapshot;

import org.jspecify.annotations.NullMarked;
