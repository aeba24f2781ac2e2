/** Stops and inspects the kubelet's containers, and checks the files and images that components need to start. */
@NullMarked
package dev.runbook.etcd.cluster.containers;

import org.jspecify.annotations.NullMarked;
