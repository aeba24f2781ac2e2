/** Member IDs, cluster IDs, and the initial cluster from which etcd computes them. */
@NullMarked
package dev.runbook.etcd.core.identity;

import org.jspecify.annotations.NullMarked;
