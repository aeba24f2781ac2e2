/** Measures the latencies and the load of etcd members from their metrics and their hosts. */
@NullMarked
package dev.runbook.etcd.cluster.health;

import org.jspecify.annotations.NullMarked;
