/** Defines the values that the actions, probes and facts of a control plane share. */
@NullMarked
package dev.runbook.etcd.cluster.model;

import org.jspecify.annotations.NullMarked;
