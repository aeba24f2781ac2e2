/** Runs etcdctl, etcdutl and etcd from the shell of a host, either directly or in the etcd image. */
@NullMarked
package dev.runbook.etcd.cluster.shell;

import org.jspecify.annotations.NullMarked;
