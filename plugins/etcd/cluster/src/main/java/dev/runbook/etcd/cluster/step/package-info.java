/** Defines what the step types of a control plane need for planning. */
@NullMarked
package dev.runbook.etcd.cluster.step;

import org.jspecify.annotations.NullMarked;
