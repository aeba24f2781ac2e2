/** Step types that change the version of etcd, or return to the manifests from before a Kubernetes upgrade. */
@NullMarked
package dev.runbook.etcd.operations.upgrade;

import org.jspecify.annotations.NullMarked;
