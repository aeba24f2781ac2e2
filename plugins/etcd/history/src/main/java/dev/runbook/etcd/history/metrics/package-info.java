/**
 * Renders the backup status in the Prometheus text format.
 *
 * <p>This package writes no files.
 */
@NullMarked
package dev.runbook.etcd.history.metrics;

import org.jspecify.annotations.NullMarked;
