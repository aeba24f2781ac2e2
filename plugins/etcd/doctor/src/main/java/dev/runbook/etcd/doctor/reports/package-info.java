/** Renders a diagnosis as JSON lines, as an HTML page and as Prometheus metrics. */
@NullMarked
package dev.runbook.etcd.doctor.reports;

import org.jspecify.annotations.NullMarked;
