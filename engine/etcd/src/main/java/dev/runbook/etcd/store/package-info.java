/**
 * Reads etcd's key-value store from the {@code key} bucket. Covers revisions, their protobuf values, the index of live
 * keys, and CRC-32C checksums.
 *
 * <p>May depend on {@code dev.runbook.etcd.bbolt} and the JDK.
 */
@NullMarked
package dev.runbook.etcd.store;

import org.jspecify.annotations.NullMarked;
