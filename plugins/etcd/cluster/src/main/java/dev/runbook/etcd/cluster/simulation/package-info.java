/** Adds etcd members, kubelets, static pods and API servers to simulated hosts, with their faults and invariants. */
@NullMarked
package dev.runbook.etcd.cluster.simulation;

import org.jspecify.annotations.NullMarked;
