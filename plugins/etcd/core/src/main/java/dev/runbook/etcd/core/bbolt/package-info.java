/**
 * Reads bbolt database files: meta pages, branch and leaf pages, buckets, the freelist and the checksum trailer.
 *
 * <p>This package does not interpret etcd's keys and may depend only on the JDK.
 */
@NullMarked
package dev.runbook.etcd.core.bbolt;

import org.jspecify.annotations.NullMarked;
