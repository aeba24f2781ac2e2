/** Reports about etcd and the Kubernetes control plane: verification, replaced data and cluster health. */
@NullMarked
package dev.runbook.etcd.operations.reports;

import org.jspecify.annotations.NullMarked;
