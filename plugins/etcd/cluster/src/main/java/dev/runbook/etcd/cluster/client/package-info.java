/** Clients for etcd members, which connect directly or through a host. */
@NullMarked
package dev.runbook.etcd.cluster.client;

import org.jspecify.annotations.NullMarked;
