/** The shell functions for etcd and the Kubernetes control plane. */
@NullMarked
package dev.runbook.etcd.cluster.shell;

import org.jspecify.annotations.NullMarked;
