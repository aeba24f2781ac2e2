/** Computes the API downtime of a restore by phase, either estimated from a plan or measured from a run. */
@NullMarked
package dev.runbook.etcd.cluster.downtime;

import org.jspecify.annotations.NullMarked;
