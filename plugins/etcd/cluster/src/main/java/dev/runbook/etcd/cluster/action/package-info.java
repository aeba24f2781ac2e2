/** The actions, probes and queries for etcd and the Kubernetes control plane. */
@NullMarked
package dev.runbook.etcd.cluster.action;

import org.jspecify.annotations.NullMarked;
