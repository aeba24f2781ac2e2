/** The probes of etcd members and API servers, which the controller evaluates through an SSH tunnel. */
@NullMarked
package dev.runbook.etcd.cluster.probes;

import org.jspecify.annotations.NullMarked;
