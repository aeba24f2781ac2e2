/** The interfaces of the actions that run etcdctl against a running cluster, and the actions that capabilities share. */
@NullMarked
package dev.runbook.etcd.cluster.etcdctl;

import org.jspecify.annotations.NullMarked;
