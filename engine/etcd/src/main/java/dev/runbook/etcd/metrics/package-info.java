/**
 * Parses the Prometheus metrics of a running member and defines the metrics for which an operator can set limits.
 *
 * <p>May depend only on the JDK.
 */
@NullMarked
package dev.runbook.etcd.metrics;

import org.jspecify.annotations.NullMarked;
