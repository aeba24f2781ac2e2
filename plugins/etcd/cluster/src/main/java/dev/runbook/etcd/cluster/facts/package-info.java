/** Defines the facts about etcd members, API servers and their hosts. */
@NullMarked
package dev.runbook.etcd.cluster.facts;

import org.jspecify.annotations.NullMarked;
