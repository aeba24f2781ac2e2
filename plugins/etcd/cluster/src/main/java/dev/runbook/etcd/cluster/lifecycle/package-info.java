/** Step types that stop, start, restart and reconfigure etcd, the API servers and the kubelet. */
@NullMarked
package dev.runbook.etcd.cluster.lifecycle;

import org.jspecify.annotations.NullMarked;
