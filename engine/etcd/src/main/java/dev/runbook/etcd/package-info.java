/**
 * Standalone etcd support: snapshot files, member configuration, a read-only client, and the prediction of restore
 * results.
 *
 * <p>May depend on its own subpackages and the JDK, but not on the rest of the engine. Within this package,
 * {@code snapshot} may depend on {@code store}, which may depend on {@code bbolt}.
 */
@NullMarked
package dev.runbook.etcd;

import org.jspecify.annotations.NullMarked;
