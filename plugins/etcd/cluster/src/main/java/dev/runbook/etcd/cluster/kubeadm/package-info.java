/** Keeps the ConfigMap {@code kube-system/kubeadm-config} consistent with the changes that a run makes on the hosts. */
@NullMarked
package dev.runbook.etcd.cluster.kubeadm;

import org.jspecify.annotations.NullMarked;
