/** Executes the actions and probes of the control plane on real hosts. */
@NullMarked
package dev.runbook.etcd.cluster.action.execution;

import org.jspecify.annotations.NullMarked;
