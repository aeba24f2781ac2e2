/** Parses the Prometheus metrics of a running member and defines the metrics for which users can set limits. */
@NullMarked
package dev.runbook.etcd.core.metrics;

import org.jspecify.annotations.NullMarked;
