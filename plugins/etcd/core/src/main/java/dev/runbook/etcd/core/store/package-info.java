/**
 * Reads etcd's key-value store from the {@code key} bucket. Covers revisions, their protobuf values, the index of live
 * keys, and CRC-32C checksums.
 */
@NullMarked
package dev.runbook.etcd.core.store;

import org.jspecify.annotations.NullMarked;
