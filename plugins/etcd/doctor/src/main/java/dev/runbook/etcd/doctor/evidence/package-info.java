/** Gathers what a diagnosis needs from the hosts and the members, without changing anything. */
@NullMarked
package dev.runbook.etcd.doctor.evidence;

import org.jspecify.annotations.NullMarked;
