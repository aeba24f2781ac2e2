/**
 * Runs real control planes in containers, with systemd, sshd, etcd and, for the stacked topology, a kubelet.
 *
 * <p>Only the demo and the tests use this package. It is never used on a production cluster.
 */
@NullMarked
package dev.runbook.fleet;

import org.jspecify.annotations.NullMarked;
