/** Changes the version of etcd and reverts that change, or returns to the manifests from before a Kubernetes upgrade. */
@NullMarked
package dev.runbook.etcd.operations.upgrade;

import org.jspecify.annotations.NullMarked;
