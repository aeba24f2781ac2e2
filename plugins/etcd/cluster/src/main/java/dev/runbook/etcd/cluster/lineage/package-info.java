/** Decides which of several clusters is the current one, and defines the records on which that decision rests. */
@NullMarked
package dev.runbook.etcd.cluster.lineage;

import org.jspecify.annotations.NullMarked;
