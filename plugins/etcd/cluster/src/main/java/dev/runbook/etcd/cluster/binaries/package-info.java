/** Locates etcd, etcdctl and etcdutl on a host or in a container image, for the current or a staged version. */
@NullMarked
package dev.runbook.etcd.cluster.binaries;

import org.jspecify.annotations.NullMarked;
