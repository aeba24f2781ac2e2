/** Gathers facts from hosts, without changing anything or making decisions. */
@NullMarked
package dev.runbook.etcd.cluster.facts.gather;

import org.jspecify.annotations.NullMarked;
