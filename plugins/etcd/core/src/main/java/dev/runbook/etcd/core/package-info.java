/**
 * Standalone etcd support: snapshot files, member configuration, a read-only client, and the prediction of restore
 * results.
 *
 * <p>Within this package, {@code snapshot} may depend on {@code store}, which may depend on {@code bbolt}.
 */
@NullMarked
package dev.runbook.etcd.core;

import org.jspecify.annotations.NullMarked;
