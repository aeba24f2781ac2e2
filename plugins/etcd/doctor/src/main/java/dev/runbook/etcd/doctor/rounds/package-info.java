/** Decides when the hosts are examined, and when an examination is repeated before it is diagnosed. */
@NullMarked
package dev.runbook.etcd.doctor.rounds;

import org.jspecify.annotations.NullMarked;
